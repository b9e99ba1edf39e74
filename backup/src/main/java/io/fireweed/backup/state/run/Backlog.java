package io.fireweed.backup.state.run;

import io.fireweed.archive.object.Head;
import io.fireweed.archive.rows.RowLedger;
import io.fireweed.backup.connect.LinearizableRead;
import io.fireweed.backup.workdir.Workspace;
import java.io.IOException;
import java.util.LongSummaryStatistics;
import java.util.Optional;
import java.util.stream.LongStream;

/// Decides whether a snapshot is the cheaper way for a member to deliver the unsaved changes.
///
/// That is so if the backup is 100,000 revisions behind, or an eighth of the db within the bounds
/// below. It is also so after many new leases, or many keys that were created or deleted in one
/// response of over 8 MiB, unless the db is large for their number. Without disk space for the
/// snapshot, the run asks for the watch all the same, and prints a note.
public record Backlog(Workspace workspace, LinearizableRead now) {
  /// A member needs three to four times a watch's backlog in memory. A backlog up to the lower
  /// bound is always accepted, and up to the upper bound if the db is eight times as large.
  private static final long MIN_WATCHED_BYTES = 64L << 20;

  private static final long MAX_WATCHED_BYTES = 256L << 20;
  private static final int DB_BYTES_A_WATCHED_BYTE = 8;

  /// So much of a snapshot costs a member about as much as a call, or a small event in a fragment.
  private static final long DB_BYTES_A_CALL = 32 << 10;

  private static final int MANY_LEASES = 2_000;
  private static final int MANY_KEYS = 10_000;

  /// {@return why a snapshot is cheaper than asking for the leases}
  public Optional<String> findSnapshotReason(LeaseTtls leases) {
    return Optional.of(leases.unknownCount() + " leases were new")
        .filter(
            _ ->
                leases.unknownCount() >= MANY_LEASES
                    && costMoreThanSnapshot(leases.unknownCount()));
  }

  /// {@return why a snapshot is cheaper, before anything is asked for}
  public Optional<String> findSnapshotReason(Head head, LeaseTtls leases) throws IOException {
    if (findSnapshotReason(leases).isPresent()) {
      return findSnapshotReason(leases);
    }
    long inUse = now.status().getDbSizeInUse();
    long limit = Math.clamp(inUse / DB_BYTES_A_WATCHED_BYTE, MIN_WATCHED_BYTES, MAX_WATCHED_BYTES);
    Optional<Head.Fill> then = head.findFill();
    if (inUse <= limit || now.revision() == head.revision() || then.isEmpty()) {
      return Optional.empty();
    }
    long behind = inUse - then.get().usedBytes() + compactedBytes(head, then.get());
    return Optional.of("the backup was about " + behind / 1_000_000 + " MB behind")
        .filter(_ -> behind > limit);
  }

  /// New rows take the room of those that were compacted, and the db does not grow.
  private long compactedBytes(Head head, Head.Fill then) throws IOException {
    if (now.compactRevision() <= then.compactRevision()) {
      return 0;
    }
    try (RowLedger saved = new RowLedger()) {
      if (!workspace.loadLedger(saved, head.position().link())) {
        return 0;
      }
      saved.compact(then.compactRevision());
      long before = saved.sizeBytes(head.revision());
      saved.compact(now.compactRevision());
      return before - saved.sizeBytes(head.revision());
    }
  }

  /// {@return why a snapshot is cheaper than fragments from that revision on}
  ///
  /// Fragments are expensive only if they hold many small events, which the number of keys shows.
  public Optional<String> findMassChange(long revision) {
    LongSummaryStatistics counts =
        LongStream.of(revision - 1, (revision + now.revision()) / 2, now.revision())
            .distinct()
            .mapToObj(now.member()::findKeyCount)
            .flatMap(Optional::stream)
            .mapToLong(Long::longValue)
            .summaryStatistics();
    long changed = counts.getCount() == 0 ? 0 : counts.getMax() - counts.getMin();
    return Optional.of(changed + " keys came or went at once")
        .filter(_ -> changed >= MANY_KEYS && costMoreThanSnapshot(changed));
  }

  private boolean costMoreThanSnapshot(long callCount) {
    return callCount * DB_BYTES_A_CALL > now.status().getDbSize();
  }

  /// {@return what the next run measures from}
  public Head.Fill fill() {
    return new Head.Fill(now.status().getDbSizeInUse(), now.compactRevision());
  }
}
