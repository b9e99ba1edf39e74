package io.fireweed.recovery.disks;

import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.recovery.context.CommandContext;
import io.fireweed.recovery.context.NodeOptions;
import io.fireweed.recovery.directory.NearbyDirectories;
import io.fireweed.recovery.directory.StrayDb;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;

/// Refuses to ignore a directory, log or db of this member that is ahead of both the data directory
/// and the backups, until the operator passes `--directory`.
public record NeighbourCheck(CommandContext context, OldDirectory old) {

  public NeighbourCheck(OldDirectory old) {
    this(old.context(), old);
  }

  /// Refuses to report an empty data directory if a nearby directory or WAL of this member may have
  /// more writes than the backups. `--at` and `--directory` turn this check off.
  public void requireNoneElsewhere(long savedRevision) throws IOException {
    if (old.findCluster().isEmpty()) {
      NeighbourSearch search = new NeighbourSearch(old);
      for (SeenDirectory other : search.neighbours()) {
        if (!search.isPutAside(other)) {
          requireNotFurther(other, savedRevision);
        }
      }
    }
    if (!old.mustAskOperator() || old.find().isPresent()) {
      return;
    }
    Optional<Path> log = context.directories().findStrayLog();
    if (log.isPresent()) {
      throw misplacedLog(log.get());
    }
  }

  /// Refuses to ignore a db of any name, in or beside the data directory, that is beyond a
  /// revision.
  public void requireNoStray(long reached) throws IOException {
    if (!old.mustAskOperator()) {
      return;
    }
    Optional<StrayDb> stray = context.directories().findStray(old.plan().definition().oldVoters());
    if (stray.isPresent() && stray.get().revision() > reached) {
      throw new RefusedException(
          Code.NEWER_DATA_DIR_NEARBY,
          "%s is a db at revision %d, but the data directory and the backups reach only %d"
              .formatted(stray.get().file(), stray.get().revision(), reached),
          "if that is this member's, move it back to %s, with its own log or none, and run the command again. Else add --directory use, which loses the writes that only it holds"
              .formatted(context.machine().place().db()));
    }
  }

  void requireNotFurther(SeenDirectory other, long reached) throws IOException {
    if (context.options().directory() != NodeOptions.Directory.ASK) {
      return;
    }
    if (NearbyDirectories.isLoneLog(other.place())
        && other.isRecent()
        && old.findCluster().isEmpty()) {
      throw misplacedLog(other.place().walDir());
    }
    long revision = other.findRevision().orElse(0L);
    if (revision > reached) {
      throw new RefusedException(
          Code.NEWER_DATA_DIR_NEARBY,
          "member.data-dir is not the newest directory of %s: %s is at revision %d, and %s and the backups give only %d"
              .formatted(
                  old.memberName(),
                  other.path(),
                  revision,
                  context.machine().place().dataDir(),
                  reached),
          "if that is this member's, set member.data-dir as etcd's --data-dir, or move it back. Else run the command again with --directory use, which loses the writes that only it holds");
    }
  }

  private RefusedException misplacedLog(Path found) {
    return new RefusedException(
        Code.NEWER_DATA_DIR_NEARBY,
        "%s has no log of %s, but there is one in %s, which may have the newest writes"
            .formatted(context.machine().place().walDir(), old.memberName(), found),
        "move it back, and run the command again; or add --directory use, which loses the writes that only it holds");
  }
}
