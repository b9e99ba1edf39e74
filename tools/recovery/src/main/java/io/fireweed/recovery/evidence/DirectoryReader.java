package io.fireweed.recovery.evidence;

import io.fireweed.format.datadir.MemberDir;
import io.fireweed.format.wal.WalMetadata;
import io.fireweed.recovery.context.CommandContext;
import io.fireweed.recovery.directory.Revisions;
import io.fireweed.restore.plan.Plan;
import io.fireweed.restore.salvage.UncommittedTail;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/// Reads to which cluster a data directory belongs, and how far its writes go.
public final class DirectoryReader {
  private final CommandContext context;

  /// The revisions of directories on which no member runs are cached, because reading them takes a
  /// replay of the WAL.
  private final Map<Stopped, Optional<Revisions>> extents = new HashMap<>();

  private final Map<Stopped, Boolean> changedUsers = new HashMap<>();

  /// Identifies a directory's state in the caches. If a member runs on the directory, the log
  /// grows, so the cached answers are no longer used.
  private record Stopped(MemberDir place, Optional<Long> cluster, long logEnd) {}

  DirectoryReader(CommandContext context) {
    this.context = context;
  }

  public Optional<Long> findCluster(Optional<MemberDir> place) throws IOException {
    return place.isEmpty()
        ? Optional.empty()
        : context.directories().findIdentity(place.get()).map(WalMetadata::clusterId);
  }

  /// Finds the revision that a directory reaches with its whole log, including uncommitted entries.
  /// The result is empty if the directory cannot be read.
  public Optional<Long> findRevision(MemberDir place) throws IOException {
    return findExtent(place).map(Revisions::revision);
  }

  /// Returns whether keys or users were changed in a directory since its cluster began.
  boolean hasOwnWrites(MemberDir place) throws IOException {
    Revisions reached = findExtent(place).orElse(Revisions.EMPTY);
    long cluster = findCluster(Optional.of(place)).orElse(0L);
    return reached.isBeyond(Revisions.atStartOf(cluster, context.backups().catalog()));
  }

  /// Returns whether users or roles were changed in a directory since an earlier plan built it. The
  /// revision does not show such changes.
  boolean hasChangedUsers(Plan earlier, MemberDir built) throws IOException {
    Stopped stopped =
        new Stopped(built, earlier.findClusterId(), context.directories().logEnd(built));
    if (!changedUsers.containsKey(stopped)) {
      changedUsers.put(
          stopped,
          context
              .dbOperations()
              .hasLaterUsers(built, earlier, earlier.findRecoveryPoint().orElseThrow()));
    }
    return changedUsers.getOrDefault(stopped, false);
  }

  private Optional<Revisions> findExtent(MemberDir place) throws IOException {
    if (context.directories().isInUse(place)) {
      return context.dbOperations().findExtent(place, UncommittedTail.KEEP);
    }
    Stopped stopped =
        new Stopped(place, findCluster(Optional.of(place)), context.directories().logEnd(place));
    if (!extents.containsKey(stopped)) {
      extents.put(stopped, context.dbOperations().findExtent(place, UncommittedTail.KEEP));
    }
    return extents.getOrDefault(stopped, Optional.empty());
  }
}
