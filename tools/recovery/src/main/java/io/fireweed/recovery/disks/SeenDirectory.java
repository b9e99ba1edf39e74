package io.fireweed.recovery.disks;

import io.fireweed.archive.catalog.Folder;
import io.fireweed.archive.rows.Ancestry;
import io.fireweed.format.datadir.MemberDir;
import io.fireweed.format.fault.Advice;
import io.fireweed.format.text.ShellWord;
import io.fireweed.format.wal.WalMetadata;
import io.fireweed.recovery.context.CommandContext;
import io.fireweed.recovery.context.DbOperations;
import io.fireweed.recovery.directory.Directories;
import io.fireweed.recovery.directory.NearbyDirectories;
import io.fireweed.recovery.directory.Revisions;
import io.fireweed.restore.plan.Peer;
import io.fireweed.restore.salvage.UncommittedTail;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/// One look at a directory. Each fact is read when it is first needed, and then stays as it was.
///
/// A look must not be kept while a member is stopped or started, or a directory is moved. Ask
/// [Disks] for a new one instead.
public final class SeenDirectory {
  private final CommandContext context;
  private final Disks disks;
  private final MemberDir place;
  private final Fact<Optional<WalMetadata>> identity;
  private final Fact<List<Peer>> voters;
  private final Fact<Long> logEnd;
  private final Fact<Boolean> isInUse;

  SeenDirectory(CommandContext context, Disks disks, MemberDir place) {
    this.context = context;
    this.disks = disks;
    this.place = place;
    Directories directories = context.directories();
    this.identity = once(() -> directories.findIdentity(place));
    this.voters = once(() -> directories.findVoters(place));
    this.logEnd = once(() -> directories.logEnd(place));
    this.isInUse = once(() -> directories.isInUse(place));
  }

  public MemberDir place() {
    return place;
  }

  public Path path() {
    return place.dataDir();
  }

  boolean isDataDirectory() {
    return place.equals(context.machine().place());
  }

  /// {@return the ids in the log} A db without its log has none.
  public Optional<WalMetadata> findIdentity() throws IOException {
    return identity.read();
  }

  public Optional<Long> findCluster() throws IOException {
    return findIdentity().map(WalMetadata::clusterId);
  }

  public boolean isOf(long cluster) throws IOException {
    return findCluster().equals(Optional.of(cluster));
  }

  /// {@return the voters in the db; none if it cannot be read}
  public List<Peer> voters() throws IOException {
    return voters.read();
  }

  /// {@return the directory's own member, if it is a voter with this machine's name}
  Optional<Peer> findOwnVoter() throws IOException {
    Optional<Long> id = findIdentity().map(WalMetadata::nodeId);
    return voters().stream()
        .filter(voter -> id.equals(Optional.of(voter.id())))
        .filter(voter -> voter.name().equals(context.machine().name()))
        .findFirst();
  }

  public long logEnd() throws IOException {
    return logEnd.read();
  }

  boolean isInUse() throws IOException {
    return isInUse.read();
  }

  /// A directory that `node join` has prepared has neither a db nor log entries until its member
  /// starts.
  boolean holdsOnlyIds() throws IOException {
    return Files.notExists(place.db()) && logEnd() == 0;
  }

  /// {@return the tag with which a command has moved the directory aside: a plan's id, or `join`}
  Optional<String> findTag() {
    return NearbyDirectories.findTag(place);
  }

  /// {@return false if the cluster has run on for a week since the directory was last written}
  ///
  /// The operator has then evidently given the directory up. The week is measured up to the last
  /// backup, so that a long outage or a clock that is ahead does not count.
  boolean isRecent() throws IOException {
    Instant lastBackup =
        context.backups().catalog().folders().stream()
            .map(Folder::reached)
            .max(Comparator.naturalOrder())
            .filter(context.now()::isAfter)
            .orElse(context.now());
    return context.directories().isRecent(place, lastBackup);
  }

  /// {@return whether the operator has recently moved this nearby directory aside} A command that
  /// moves a directory compares it itself.
  boolean isMovedByHand() throws IOException {
    return findTag().isEmpty() && isRecent() && !isInUse();
  }

  /// {@return what the directory reaches when its log is replayed; nothing if it cannot be read}
  Optional<Revisions> findExtent(UncommittedTail tail) throws IOException {
    return disks.replay(this, tail);
  }

  /// {@return the revision with the whole log, including uncommitted entries; nothing if the
  /// directory cannot be read}
  public Optional<Long> findRevision() throws IOException {
    return findExtent(UncommittedTail.KEEP).map(Revisions::revision);
  }

  /// {@return the revisions with which the directory's cluster began}
  public Revisions start() throws IOException {
    return Revisions.atStartOf(findCluster().orElse(0L), context.backups().catalog());
  }

  /// {@return whether keys or users were changed in the directory since its cluster began}
  boolean hasOwnWrites() throws IOException {
    return findExtent(UncommittedTail.KEEP).orElse(Revisions.EMPTY).isBeyond(start());
  }

  /// {@return whether a cluster with these voters may have been started with `--force-new-cluster`
  /// since the directory was last used}
  boolean mayBeForcedInto(List<Peer> later) throws IOException {
    return WriteComparison.mayBeForced(findIdentity(), voters(), later);
  }

  /// Compares the directory's revision with the gaps of a target. Without gaps, nothing is read.
  Optional<DiskLoss> findLossIn(List<Gap> gaps) throws IOException {
    return gaps.isEmpty()
        ? Optional.empty()
        : findRevision().flatMap(revision -> WriteComparison.byRevision(revision, gaps));
  }

  /// Compares the directory's keys and users with a cluster or a restore point.
  ///
  /// @param tail whether uncommitted log entries count after a possible `--force-new-cluster`
  Optional<DiskLoss> findLossIn(
      DbOperations.Later target, boolean mayBeForced, UncommittedTail tail) throws IOException {
    Optional<Ancestry> whole =
        mayBeForced && context.dbOperations().isWhole(place)
            ? target.of(place, tail)
            : Optional.empty();
    if (whole.equals(Optional.of(Ancestry.CONTAINED))) {
      return Optional.empty();
    }
    Ancestry committed = target.of(place, UncommittedTail.DROP).orElse(Ancestry.UNSHOWN);
    if (mayBeForced) {
      return WriteComparison.withForced(committed, whole);
    }
    if (committed == Ancestry.KEYS_GONE) {
      context
          .waiter()
          .warnSkipped(
              "some of the newest keys in %s are gone from the cluster, and no backup covers that time. That is normal if clients deleted them while this member was down; members that have started on old directories would look the same"
                  .formatted(path()));
    }
    return WriteComparison.withCluster(committed);
  }

  Advice howToSalvage() {
    String word = ShellWord.of(path());
    if (path().equals(place.memberDir())) {
      return Advice.of(
          "move %s into a new folder as member, and get its writes from that with fireweed salvage"
              .formatted(word));
    }
    boolean hasDefaultWalDir = place.equals(MemberDir.of(path()));
    String walFlag = hasDefaultWalDir ? "" : " --wal-dir " + ShellWord.of(place.walDir());
    return Advice.of("get its writes with: ")
        .run("fireweed salvage " + word + walFlag + " --uncommitted keep --output FILE");
  }

  private interface Fact<T> {
    T read() throws IOException;
  }

  /// A failure is not remembered, so each check that needs the fact hears of it.
  private static <T> Fact<T> once(Fact<T> fact) {
    List<T> known = new ArrayList<>();
    return () -> {
      if (known.isEmpty()) {
        known.add(fact.read());
      }
      return known.getFirst();
    };
  }
}
