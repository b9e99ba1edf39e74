package io.fireweed.backup.state.run;

import io.fireweed.archive.object.Head;
import io.fireweed.archive.rows.RowLedger;
import io.fireweed.backup.connect.LinearizableRead;
import io.fireweed.backup.workdir.Workspace;
import java.io.IOException;
import java.util.LongSummaryStatistics;
import java.util.Optional;
import java.util.stream.LongStream;

/// Decides whether a snapshot costs a member less than a watch over the unsaved changes.
///
/// A snapshot is cheaper if the backup is 100,000 revisions behind, or behind by an eighth of the
/// db (at least 64 MiB, at most 256 MiB). It is also cheaper after many new leases, or after many
/// keys were created or deleted in one response of over 8 MiB, unless the db is large for their
/// number. Without disk space for the snapshot, the run uses the watch all the same, and prints a
/// note.
public record Backlog(Workspace workspace, LinearizableRead now) {
  /// Unsaved changes up to this size are always fetched by a watch. For a large db the limit grows
  /// to an eighth of the db, up to [#MAX_WATCHED_BYTES]. The member needs three to four times the
  /// size of the changes in memory.
  private static final long MIN_WATCHED_BYTES = 64L << 20;

  private static final long MAX_WATCHED_BYTES = 256L << 20;
  private static final int DB_BYTES_A_WATCHED_BYTE = 8;

  /// Sending this many bytes of a snapshot costs a member about as much as one request for a
  /// lease's TTL, or as one small event in a fragmented watch response.
  private static final long DB_BYTES_A_CALL = 32 << 10;

  private static final int MANY_LEASES = 2_000;
  private static final int MANY_KEYS = 10_000;

  /// {@return why a snapshot is cheaper than asking for the TTL of each new lease}
  public Optional<String> findSnapshotReason(LeaseTtls leases) {
    int count = leases.unknownCount();
    if (count >= MANY_LEASES && costMoreThanSnapshot(count)) {
      return Optional.of(count + " leases were new");
    }
    return Optional.empty();
  }

  /// {@return why a snapshot is cheaper than a watch, judging by the new leases and the growth of
  /// the db}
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
    if (behind > limit) {
      return Optional.of("the backup was about " + behind / 1_000_000 + " MB behind");
    }
    return Optional.empty();
  }

  /// {@return how many bytes of saved rows were compacted since the previous run} New rows reuse
  /// that space, so the growth of the db alone underestimates the unsaved changes.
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

  /// {@return why a snapshot is cheaper than a fragmented watch from the given revision on}
  ///
  /// Fragments are expensive only if they hold many small events, which shows as a large change in
  /// the number of keys.
  public Optional<String> findMassChange(long revision) {
    LongSummaryStatistics counts =
        LongStream.of(revision - 1, (revision + now.revision()) / 2, now.revision())
            .distinct()
            .mapToObj(now.member()::findKeyCount)
            .flatMap(Optional::stream)
            .mapToLong(Long::longValue)
            .summaryStatistics();
    long changed = counts.getCount() == 0 ? 0 : counts.getMax() - counts.getMin();
    if (changed >= MANY_KEYS && costMoreThanSnapshot(changed)) {
      return Optional.of(changed + " keys came or went at once");
    }
    return Optional.empty();
  }

  private boolean costMoreThanSnapshot(long callCount) {
    return callCount * DB_BYTES_A_CALL > now.status().getDbSize();
  }

  /// {@return the db's used size and compact revision, from which the next run estimates the size
  /// of the unsaved changes}
  public Head.Fill fill() {
    return new Head.Fill(now.status().getDbSizeInUse(), now.compactRevision());
  }
}
