package io.fireweed.backup.check.continuity;

import io.fireweed.api.rpc.RangeResponse;
import io.fireweed.api.rpc.mvcc.KeyValue;
import io.fireweed.archive.compare.Budget;
import io.fireweed.archive.object.Head;
import io.fireweed.archive.object.Keys;
import io.fireweed.archive.object.Position;
import io.fireweed.archive.object.Witness;
import io.fireweed.archive.rows.Chain;
import io.fireweed.archive.rows.RowLedger;
import io.fireweed.archive.rows.RowSource;
import io.fireweed.backup.connect.AnsweringMember;
import io.fireweed.backup.connect.LinearizableRead;
import io.fireweed.backup.connect.LiveCluster;
import io.fireweed.backup.connect.MemberHashCheck;
import io.fireweed.backup.fetch.snapshot.OpenedSnapshot;
import io.fireweed.backup.fetch.watch.SnapshotNeeded;
import io.fireweed.backup.fetch.watch.WatchRows;
import io.fireweed.backup.workdir.Workspace;
import io.fireweed.format.schema.ClusterId;
import io.fireweed.format.wire.Bytes;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/// Checks whether a running cluster contradicts a head. The head must have been read before `now`.
///
/// A cluster contradicts a head in any of these cases:
///
/// - It has another id, or its revision, raft index or auth revision has gone back. A lower raft
///   term counts if the saved revision is compacted.
/// - Its revision has risen by more than its raft log has entries, as after a bump.
/// - The last saved revision has other rows. Of more than 1,000 rows, the last is enough. If the
///   revision was compacted, the older rows that the compaction left are compared.
/// - Its HashKV at that revision differs, which is asked in every run only of a small db. If a
///   compaction has changed the hash, the new one is compared with the ledger; unless they agree, a
///   snapshot is compared with the head's `living`. After a compaction at that very revision, or
///   without `living`, the count of keys and the first keys are compared.
public record Continuity(Keys keys, LinearizableRead now) {

  /// {@return the id or counter that contradicts the head} No rows are read.
  public Optional<String> findContradiction(Head head) {
    if (now.member().clusterId() != head.clusterId()) {
      return Optional.of(
          "the cluster id changed from "
              + new ClusterId(head.clusterId())
              + " to "
              + new ClusterId(now.member().clusterId()));
    }
    if (now.revision() < head.seenRevision()) {
      return Optional.of(
          "the revision went back from " + head.seenRevision() + " to " + now.revision());
    }
    // After a linearizable read a member has all that any member ever applied, restart or not.
    long index = Math.max(now.status().getRaftIndex(), now.status().getRaftAppliedIndex());
    if (index < head.appliedIndex()) {
      return Optional.of("the raft index went back from " + head.appliedIndex() + " to " + index);
    }
    // A forced member may have missed elections and no write, so rows decide while there are some.
    if (now.compactRevision() > head.revision() && now.status().getRaftTerm() < head.term()) {
      return Optional.of(
          "the raft term went back from " + head.term() + " to " + now.status().getRaftTerm());
    }
    // No entry makes more than one revision.
    if (head.appliedIndex() > 0 && now.revision() - head.seenRevision() > index) {
      return Optional.of(
          "the revision rose from %d to %d in a raft log of only %d entries, as after a restore with a bump"
              .formatted(head.seenRevision(), now.revision(), index));
    }
    return Optional.empty();
  }

  /// {@return whether the member has other keys at the head's revision than a member had then}
  public boolean hashesDifferently(Head head) {
    return head.findFingerprint()
        .filter(then -> then.compactRevision() == now.compactRevision())
        .flatMap(then -> findHash(head.revision()).map(this::fingerprint).filter(then::contradicts))
        .isPresent();
  }

  /// {@return whether key names or mod revisions differ from the ledger} This replaces the hash
  /// after a compaction.
  public boolean listsDifferently(Head head, Workspace workspace) throws IOException {
    Optional<RangeResponse> listed =
        head.findFingerprint()
            .filter(then -> then.compactRevision() != now.compactRevision())
            .flatMap(_ -> now.member().findFirstKeys(head.revision(), Budget.COMPARED_KEYS));
    if (listed.isEmpty()) {
      return false;
    }
    Map<Bytes, Long> first = new HashMap<>();
    for (KeyValue pair : listed.get().getKvsList()) {
      first.put(Bytes.of(pair.getKey().toByteArray()), pair.getModRevision());
    }
    try (RowLedger saved = new RowLedger()) {
      return workspace.loadLedger(saved, head.position().link())
          && !saved.hasKeys(head.revision(), listed.get().getCount(), first);
    }
  }

  /// {@return whether a compaction has changed the hash since, and only a snapshot can tell}
  public boolean needsSnapshot(Head head) {
    return head.findLiving().isPresent()
        && now.member().isSmall()
        && now.compactRevision() <= head.revision()
        && !isHashable(head);
  }

  private boolean isHashable(Head head) {
    return head.findFingerprint()
        .filter(then -> then.compactRevision() == now.compactRevision())
        .isPresent();
  }

  /// {@return whether the member's hash at the head's revision is that of the saved rows; nothing
  /// if it has compacted that, or the ledger is lost}
  public Optional<Boolean> hashesAsLedger(Head head, Workspace workspace) throws IOException {
    try (RowLedger saved = new RowLedger()) {
      return workspace.loadLedger(saved, head.position().link())
          ? now.member().findHash(head.revision()).flatMap(saved::agreesWith)
          : Optional.empty();
    }
  }

  /// {@return whether the revisions before the head's last differ} They are watched only if no hash
  /// covers them.
  public boolean hasOtherRecentRevisions(Head head) throws IOException {
    return !(isHashable(head) && now.member().isSmall())
        && new RecentRevisions(keys, head).differAt(now);
  }

  /// {@return a digest of all keys at a revision, unless the next member that answers has another}
  ///
  /// The digest of a damaged member would later make the healthy ones look like another cluster.
  public Optional<Head.Fingerprint> findFingerprint(LiveCluster cluster, long revision) {
    return findHash(revision)
        .map(this::fingerprint)
        .filter(
            own ->
                cluster.voters().stream()
                    .filter(other -> other.id() != now.member().id())
                    .flatMap(other -> MemberHashCheck.ask(other, revision).stream())
                    .limit(1)
                    .map(this::fingerprint)
                    .allMatch(own::equals));
  }

  /// Hashing a large db is expensive, and the hash of a db without keys is not stable.
  private Optional<Witness> findHash(long revision) {
    AnsweringMember member = now.member();
    return member.isSmall() && member.findKeyCount(revision).orElse(0L) > 0
        ? member.findHash(revision)
        : Optional.empty();
  }

  private Head.Fingerprint fingerprint(Witness hash) {
    return Head.Fingerprint.of(keys, hash.compactRevision(), hash.hash());
  }

  /// {@return whether the head's last revision reads as it did; nothing if it cannot be read}
  public Optional<Boolean> hasRowsOf(Head head, RowSource rows) throws IOException {
    return Chain.tip(keys, rows, head.revision(), now::compactRevisionNow)
        .hasRowsOf(head.position());
  }

  /// {@return whether the cluster continues a head, by all available evidence; nothing if unknown}
  ///
  /// @param taken spares the member a watch from far behind
  public Optional<Boolean> continues(Head head, OpenedSnapshot taken) throws IOException {
    if (findContradiction(head).isPresent()
        || hashesDifferently(head)
        || vanishedSince(head).findUnknownTo(taken).isPresent()) {
      return Optional.of(false);
    }
    if (head.revision() <= taken.revision()) {
      return taken.hasOtherLiveKeys(keys, head) || new RecentRevisions(keys, head).differIn(taken)
          ? Optional.of(false)
          : taken.tip(keys, head.revision()).hasRowsOf(head.position());
    }
    return hasRowsByWatch(head.position());
  }

  /// {@return whether a watch gives that revision as it was saved; nothing if it cannot}
  public Optional<Boolean> hasRowsByWatch(Position saved) throws IOException {
    try (WatchRows rows = new WatchRows(now, saved)) {
      return Chain.tip(keys, rows, saved.revision(), now::compactRevisionNow).hasRowsOf(saved);
    } catch (SnapshotNeeded unknown) {
      return Optional.empty();
    }
  }

  VanishedMembers vanishedSince(Head head) {
    return VanishedMembers.since(head, LiveCluster.listedBy(now.member()));
  }

  /// {@return whether its cluster had written nothing, so that no row tells it from another}
  public static boolean isOfEmptyCluster(Head head) {
    return head.revision() <= 1;
  }
}
