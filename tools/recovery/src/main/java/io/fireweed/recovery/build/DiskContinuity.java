package io.fireweed.recovery.build;

import io.fireweed.archive.object.Head;
import io.fireweed.archive.object.RestoreRecord;
import io.fireweed.archive.point.Tail;
import io.fireweed.archive.point.write.BuiltPoint;
import io.fireweed.backup.job.RecoveryRecords;
import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.format.text.ShellWord;
import io.fireweed.format.wire.Bytes;
import io.fireweed.recovery.context.CommandContext;
import io.fireweed.recovery.context.NodeOptions;
import io.fireweed.recovery.evidence.BackupLineage;
import io.fireweed.recovery.machine.Waiter;
import io.fireweed.recovery.saved.Backups;
import io.fireweed.restore.compare.RestoreGraph;
import io.fireweed.restore.salvage.Inquest;
import io.fireweed.restore.salvage.LogPosition;
import io.fireweed.restore.salvage.Loss;
import io.fireweed.restore.salvage.SalvagePlan;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.Stream;

/// Decides whether a stopped member's directory continues the backups, so that a recovery may use
/// its writes.
///
/// All keys at the last backed-up revision are compared, or after a compaction the key versions
/// that remain.
///
/// If the directory lacks some of the newest backed-up keys, a compaction may have removed their
/// deletions. The directory is then used with a warning if all of this holds:
///
/// - The backups know its member, and share a key version with it.
/// - It has seen neither `--force-new-cluster` nor a revision bump since the last backup.
/// - Its raft term and index are no lower than the backups recorded.
///
/// Otherwise the operator decides with `--directory`. A directory that has later writes, but lacks
/// backed-up changes of users, contradicts the backups.
final class DiskContinuity {
  private static final String LACKS_KEYS =
      "lacks keys that the backups have, and shows no delete of them";

  private final Backups backups;
  private final BuiltPoint point;
  private final NodeOptions.Directory trust;
  private final Waiter waiter;
  private final Examined examined;
  private final Consumer<String> doubts;
  private boolean isLackReported;
  private boolean areKeysCounted;

  /// The directory's compact revision when its keys were last found to match the backups. The
  /// comparison is not repeated until the compact revision changes.
  private OptionalLong continuesAt = OptionalLong.empty();

  /// The data directory that is compared with the backups.
  ///
  /// @param cluster the cluster id in the directory's WAL, or 0 without a WAL
  /// @param isRewound whether a plan with `--at` has created that cluster since the last backup
  record Examined(Path dataDir, long cluster, long member, boolean isRewound) {}

  /// @param point the restore point that the backups yield without any member's disk
  /// @param doubts receives a sentence for each possible loss that the disk report must mention
  DiskContinuity(
      CommandContext context,
      Backups backups,
      BuiltPoint point,
      Examined examined,
      Consumer<String> doubts) {
    this.backups = backups;
    this.point = point;
    this.trust = context.options().directory();
    this.waiter = context.waiter();
    this.examined = examined;
    this.doubts = doubts;
  }

  long member() {
    return examined.member();
  }

  /// Returns how a replayed data directory relates to the backups. If the relation cannot be shown,
  /// the recovery is refused unless the operator has passed `--directory use`.
  Tail.Relation judge(Tail tail, Inquest inquest, SalvagePlan how, List<Loss> losses)
      throws IOException {
    Optional<Long> earlyForce = findForce(losses, how).filter(this::haveOthersGoneOnAfter);
    Tail.Relation relation =
        relationToBackups(
            tail, earlyForce.isPresent(), hasRunNormally(logEnd(inquest, how), how, losses));
    if (earlyForce.isPresent() && relation == Tail.Relation.CONTINUES && isAhead(tail)) {
      requireNotLeftBehind(tail, findTerm(inquest, earlyForce.get()).orElse(Long.MAX_VALUE));
    }
    return relation;
  }

  boolean isNewerThanBackups(Tail tail, SalvagePlan how) throws IOException {
    if (isAhead(tail)) {
      return true;
    }
    // A member at the same revision as the backups may still be behind in the raft log, and then
    // has older leases and users.
    return how.limit() >= indexOfPoint() && !tail.lacksUsers();
  }

  /// Returns whether a backup was made under a leader of a later raft term. A backup reads after
  /// that leader's first entry, and so has all that earlier terms will ever commit. The term of a
  /// one-member cluster proves nothing, because it may come from `--force-new-cluster`.
  boolean hasBackupOfLeaderAfter(long term) {
    return heads()
        .filter(head -> head.term() > term && head.seenRevision() <= point.revision())
        .anyMatch(head -> hasSeveralMembers(head) && head.members().listed().containsKey(member()));
  }

  /// Returns the revision of the directory's last revision bump after the backups, or 0 if it has
  /// no such bump. A bump compacts all earlier revisions, and leaves a record with an empty key
  /// that no compaction removes.
  long bumpOf(Tail tail) {
    AtomicLong bump = new AtomicLong();
    if (tail.hasCompactedPoint()) {
      tail.forEachAfter(
          point.revision(),
          (change, key) -> {
            if (key.equals(Bytes.EMPTY)) {
              bump.set(change.revision().main());
            }
          });
    }
    return bump.get();
  }

  /// Finds the index of the log entry that `--force-new-cluster` wrote, if the member is still the
  /// only voter.
  static Optional<Long> findForce(List<Loss> losses, SalvagePlan how) {
    if (how.electorate().voters().size() != 1) {
      return Optional.empty();
    }
    return losses.stream()
        .flatMap(
            loss -> loss instanceof Loss.Forced(long index) ? Stream.of(index) : Stream.empty())
        .max(Comparator.naturalOrder());
  }

  static LogPosition logEnd(Inquest inquest, SalvagePlan how) throws IOException {
    return new LogPosition(
        findTerm(inquest, how.limit()).orElse(how.base().term().orElse(0)), how.limit());
  }

  private static OptionalLong findTerm(Inquest inquest, long index) throws IOException {
    return inquest.evidence().fragments().stream()
        .flatMapToLong(fragment -> fragment.termAt(index).stream())
        .max();
  }

  private boolean haveOthersGoneOnAfter(long forcedIndex) {
    return forcedIndex <= indexOfPoint() && point.metadata().members().size() > 1;
  }

  /// Returns whether a member has simply kept running since the last backup: the backups know the
  /// member, its log has reached all that they saw, and `--force-new-cluster` was not used since.
  private boolean hasRunNormally(LogPosition end, SalvagePlan how, List<Loss> losses) {
    List<Long> known = point.metadata().members().stream().map(row -> row.id().value()).toList();
    long savedIndex = heads().mapToLong(Head::appliedIndex).max().orElse(Long.MAX_VALUE);
    if (!known.contains(member()) || end.index() < savedIndex) {
      return false;
    }
    if (heads().anyMatch(head -> hasGoneOnWithoutMember(head, end.term()))) {
      return false;
    }
    Optional<Long> forcedIndex = findForce(losses, how);
    if (forcedIndex.isPresent() && forcedIndex.get() > savedIndex) {
      return false;
    }
    // The log entry of `--force-new-cluster` may have been purged. Such a start still shows in the
    // voters, because it leaves only one of the earlier members.
    long remaining = how.electorate().voters().stream().filter(known::contains).count();
    return remaining >= Math.min(2, known.size());
  }

  private Tail.Relation relationToBackups(
      Tail tail, boolean isForcedBeforeBackup, boolean hasRunNormally) throws IOException {
    if (examined.isRewound() && isAhead(tail)) {
      return Tail.Relation.CONTINUES;
    }
    Tail.Relation relation = compareKeys(tail);
    if (relation == Tail.Relation.BEHIND && hasDivergedEarlier(tail)) {
      return Tail.Relation.CONTRADICTS;
    }
    if (isAhead(tail) && lacksSavedUsers(tail)) {
      return Tail.Relation.CONTRADICTS;
    }
    if (relation == Tail.Relation.LACKS_KEYS && hasRunNormally && bumpOf(tail) == 0) {
      relation = Tail.Relation.CONTINUES;
    }
    if (relation == Tail.Relation.CONTINUES && hasRunNormally && tail.hasCompactedPoint()) {
      warnOfVanishedKeys(tail);
    }
    boolean isUnproven = isUnproven(relation, tail, isForcedBeforeBackup);
    if (trust != NodeOptions.Directory.USE) {
      if (isUnproven) {
        throw cannotConfirm(tail, isForcedBeforeBackup);
      }
      return relation;
    }
    if (isUnproven || relation == Tail.Relation.CONTINUES) {
      noteLack(tail, isUnproven);
      return Tail.Relation.CONTINUES;
    }
    return relation;
  }

  private Tail.Relation compareKeys(Tail tail) throws IOException {
    // An earlier match with the backups still holds after more log entries are replayed, unless
    // those entries compact the db.
    Tail.Relation relation =
        continuesAt.equals(OptionalLong.of(tail.compactRevision()))
            ? Tail.Relation.CONTINUES
            : tail.relation();
    if (relation == Tail.Relation.CONTINUES && !tail.hasCompactedPoint()) {
      continuesAt = OptionalLong.of(tail.compactRevision());
    }
    return relation;
  }

  private boolean hasDivergedEarlier(Tail tail) throws IOException {
    return !RestoreGraph.isBumpBetween(tail.revision(), point.revision())
        && !tail.leadsToPoint(backups.catalog());
  }

  private boolean lacksSavedUsers(Tail tail) throws IOException {
    boolean isRestoredUnderOtherId =
        RestoreGraph.isBumpBetween(point.revision(), tail.revision()) && !hasClusterIdOfBackups();
    return !isRestoredUnderOtherId && tail.lacksUsers();
  }

  private static boolean isUnproven(
      Tail.Relation relation, Tail tail, boolean isForcedBeforeBackup) {
    if (relation == Tail.Relation.CONTINUES) {
      // After a compaction, the keys that match the backups may all date from before
      // `--force-new-cluster`, so they do not prove that the member has the later backed-up writes.
      return isForcedBeforeBackup && tail.hasCompactedPoint();
    }
    return relation == Tail.Relation.UNCOMPARED || relation == Tail.Relation.LACKS_KEYS;
  }

  private RefusedException cannotConfirm(Tail tail, boolean isForcedBeforeBackup)
      throws IOException {
    return new RefusedException(
        Code.DATA_DIR_OF_OTHER_CLUSTER,
        "cannot confirm that the data directory, at revision %d, has the last writes of the backups, at %d: "
                .formatted(tail.revision(), point.revision())
            + (isForcedBeforeBackup
                ? "it was forced before the last backup, and compacted since"
                : "it has compacted those revisions")
            + (tail.lacksKeys() ? ", and it " + LACKS_KEYS : ""),
        howToChoose());
  }

  private void warnOfVanishedKeys(Tail tail) {
    long count = areKeysCounted ? 0 : tail.vanishedKeyCount();
    areKeysCounted = true;
    if (count > 0) {
      waiter.warnSkipped(
          "the data directory no longer has %d of the keys in the last backup. It is used, because deletes and expired leases before a compaction explain that. The backups keep those keys at revision %d"
              .formatted(count, point.revision()));
    }
  }

  /// Refuses the writes of a member that was started with `--force-new-cluster`, if the backups saw
  /// the other members go on or hold an election without it. Such a member is a clone, or one side
  /// of a split. `--directory use` accepts it anyway.
  private void requireNotLeftBehind(Tail tail, long forcedTerm) {
    boolean isLeftBehind =
        heads()
            .anyMatch(head -> hasSeveralMembers(head) && hasGoneOnWithoutMember(head, forcedTerm));
    if (isLeftBehind && trust != NodeOptions.Directory.USE) {
      throw new RefusedException(
          Code.DATA_DIR_OF_OTHER_CLUSTER,
          "the data directory, at revision %d, may be a clone: it was started with --force-new-cluster, while the backups, at %d, saw the others go on without it"
              .formatted(tail.revision(), point.revision()),
          howToChoose());
    }
  }

  private Advice howToChoose() {
    return Advice.of("look at it: ")
        .run("fireweed ls " + ShellWord.of(examined.dataDir()))
        .and(
            ". If it is the cluster that you want, run the command again with --directory use, which loses what only the backups have; else with --directory ignore, which leaves its writes out");
  }

  /// Reports the backed-up writes that are missing from a directory which the operator chose with
  /// `--directory use`. In a restored cluster they count as lost. In the original cluster they
  /// cause only a warning, because the missing keys were probably deleted.
  private void noteLack(Tail tail, boolean isUnproven) throws IOException {
    boolean isRestored = bumpOf(tail) > 0 || (examined.cluster() != 0 && !hasClusterIdOfBackups());
    Optional<String> lack = findLack(tail, isUnproven, isRestored);
    if (lack.isPresent() && !isLackReported) {
      isLackReported = true;
      String text =
          "its directory %s; they end at revision %d of history %s"
              .formatted(lack.get(), point.revision(), point.generation().id());
      if (isRestored) {
        doubts.accept(text);
      } else {
        waiter.warn(Code.WRITES_MISSING, text);
      }
    }
  }

  private Optional<String> findLack(Tail tail, boolean isUnproven, boolean isRestored)
      throws IOException {
    Optional<RestoreRecord> origin =
        RecoveryRecords.Restored.find(backups.catalog(), examined.cluster())
            .map(RecoveryRecords.Restored::record)
            .filter(restore -> restore.startRevision() > point.revision());
    if (origin.isPresent() && origin.get().revision() < point.revision()) {
      return Optional.of(
          "was restored from revision %d, and lacks the later writes that the backups have"
              .formatted(origin.get().revision()));
    }
    if (origin.isEmpty() && isUnproven && tail.lacksKeys()) {
      return Optional.of(LACKS_KEYS);
    }
    if (isRestored && tail.lacksUsers()) {
      return Optional.of("lacks changes of users or roles that the backups have");
    }
    return Optional.empty();
  }

  private boolean isAhead(Tail tail) {
    return tail.revision() > point.revision();
  }

  private boolean hasClusterIdOfBackups() {
    return BackupLineage.isOf(point.chain().folder(), examined.cluster());
  }

  private boolean hasGoneOnWithoutMember(Head head, long memberTerm) {
    return head.term() > memberTerm || head.apart().contains(member());
  }

  private static boolean hasSeveralMembers(Head head) {
    return head.members().listed().size() > 1;
  }

  private long indexOfPoint() {
    return point.chain().folder().head().map(Head::appliedIndex).orElse(0L);
  }

  /// Returns the status files of the backups that are being restored, as far as they belong to the
  /// data directory's cluster.
  private Stream<Head> heads() {
    return point.generation().folders().stream()
        .flatMap(folder -> folder.head().stream())
        .filter(head -> head.clusterId() == examined.cluster());
  }
}
