package io.fireweed.backup.check.continuity;

import io.fireweed.archive.compare.Budget;
import io.fireweed.archive.object.Head;
import io.fireweed.archive.object.Keys;
import io.fireweed.archive.object.Position;
import io.fireweed.archive.object.Tips;
import io.fireweed.archive.rows.Chain;
import io.fireweed.archive.rows.RowSource;
import io.fireweed.backup.connect.LinearizableRead;
import io.fireweed.backup.fetch.snapshot.OpenedSnapshot;
import io.fireweed.backup.fetch.watch.SnapshotNeeded;
import io.fireweed.backup.fetch.watch.WatchRows;
import io.fireweed.format.wire.Bytes;
import java.io.IOException;
import java.util.stream.LongStream;

/// Compares the revisions just before the last saved revision with their digests in the head. The
/// last revision alone may be a client's heartbeat, which looks the same in a cluster and in an old
/// copy of it.
record RecentRevisions(Keys keys, Head head) {

  /// {@return whether the member's recent revisions differ from the saved revisions; false if they
  /// are compacted or too expensive to fetch}
  boolean differAt(LinearizableRead now) throws IOException {
    long from =
        start(
            now.compactRevision(),
            now.member().isSmall() ? Tips.MAX_COUNT : Budget.WATCHED_REVISIONS_OF_LARGE_DB);
    if (from >= head.revision() - 1
        || now.revision() < head.revision()
        || now.revision() - from > Budget.WATCHED_REVISIONS) {
      return false;
    }
    try (WatchRows rows =
        new WatchRows(
            now,
            new Position(from, Bytes.EMPTY, Bytes.EMPTY, Bytes.EMPTY),
            revision -> {
              throw new SnapshotNeeded("revision " + revision + " is too large to be told again");
            })) {
      return differ(from, rows) && now.compactRevisionNow() <= from;
    } catch (SnapshotNeeded unknown) {
      return false;
    }
  }

  boolean differIn(OpenedSnapshot taken) throws IOException {
    return differ(start(taken.compactRevision(), Tips.MAX_COUNT), taken.rows());
  }

  /// {@return the revision after which the comparison starts} Revisions before the last full
  /// snapshot are left out, because that snapshot may have been taken to replace rows from a
  /// damaged member.
  private long start(long compactRevision, int count) {
    return head.findBaseWanted().isPresent()
        ? head.revision()
        : Math.max(head.revision() - count, Math.max(head.base().to(), compactRevision));
  }

  private boolean differ(long from, RowSource rows) throws IOException {
    Chain chain = new Chain(keys, from, Bytes.EMPTY);
    while (chain.revision() < head.revision() - 1) {
      if (!chain.extend(rows, _ -> {})) {
        return false;
      }
    }
    Tips saved = head.tips();
    Tips read = chain.tips();
    return LongStream.range(from + 1, head.revision())
        .anyMatch(revision -> saved.contradictAt(revision, read));
  }
}
