package io.fireweed.backup.connect;

import com.google.protobuf.ByteString;
import io.fireweed.api.rpc.HashKVRequest;
import io.fireweed.api.rpc.HashKVResponse;
import io.fireweed.api.rpc.RangeRequest;
import io.fireweed.api.rpc.StatusRequest;
import io.fireweed.api.rpc.StatusResponse;
import io.fireweed.api.rpc.mvcc.KeyValue;
import io.fireweed.archive.compare.Agreement;
import io.fireweed.archive.compare.Budget;
import io.fireweed.archive.object.MemberNames;
import io.fireweed.client.CallWords;
import io.fireweed.client.Endpoint;
import io.fireweed.client.EtcdClient;
import io.fireweed.client.Rpc;
import io.fireweed.format.fault.FailureText;
import io.fireweed.format.fault.Fault;
import java.util.Optional;
import java.util.function.Consumer;

/// Compares the serving cluster with a member that has no quorum, or with a learner, which reports
/// a leader even when it is cut off. Such a member serves no linearizable reads, but every write
/// that it has applied was committed. A cluster with the same id that lacks such a write was
/// started with `--force-new-cluster` or from old copies.
public record LeaderlessMember(Endpoint endpoint, StatusResponse status, Calls calls) {

  /// Sends requests to one member. A failed request throws a [Fault].
  public interface Calls {
    <Q, A> A ask(Rpc<Q, A> rpc, Q request);
  }

  /// {@return the status of a learner or of a member without a leader, asked without a login}
  ///
  /// Logging in needs a quorum, and learners accept no login. Without a login, newer etcd releases
  /// reveal only the response header.
  public static Optional<StatusResponse> findStatus(Endpoint endpoint, EtcdClient guest) {
    try {
      return Optional.of(guest.status(endpoint))
          .filter(status -> status.getLeader() == 0 || status.getIsLearner());
    } catch (Fault failure) {
      if (CallWords.isOutOfReach(failure)) {
        throw failure;
      }
      return guest
          .findHeaderWithoutLeader(endpoint)
          .map(header -> StatusResponse.newBuilder().setHeader(header).build());
    }
  }

  /// {@return a message if this leaderless member has writes that a serving member of its cluster
  /// lacks}
  ///
  /// @param unchecked receives a message if the comparison fails
  public Optional<String> findLackOf(Calls serving, MemberNames names, Consumer<String> unchecked) {
    long revision = status.getHeader().getRevision();
    long id = status.getHeader().getMemberId();
    String state = status.getIsLearner() ? "is a learner" : "has no quorum";
    try {
      if (!hasWritesMissingAt(serving, revision)) {
        return Optional.empty();
      }
      return Optional.of(
          "member %s at %s %s, and has writes up to revision %d that the serving members lack, as after --force-new-cluster or a start on old copies"
              .formatted(names.title(id), endpoint, state, revision));
    } catch (Fault failure) {
      unchecked.accept(
          "member %s at %s %s, and its keys were not compared with the cluster: %s"
              .formatted(names.title(id), endpoint, state, FailureText.of(failure)));
      return Optional.empty();
    }
  }

  private boolean hasWritesMissingAt(Calls serving, long revision) {
    if (serving.ask(Rpc.RANGE, EtcdClient.SMALLEST_READ).getHeader().getRevision() < revision) {
      return true;
    }
    return revision > 1
        && status.getDbSize() <= Budget.SMALL_DB_BYTES
        && hasOtherRows(serving, revision);
  }

  private boolean hasOtherRows(Calls serving, long revision) {
    Agreement hashes = compareHashes(serving, revision);
    if (hashes != Agreement.UNKNOWN) {
      return hashes == Agreement.DIFFERENT;
    }
    long dbBytes = serving.ask(Rpc.STATUS, StatusRequest.getDefaultInstance()).getDbSize();
    return dbBytes <= Budget.SMALL_DB_BYTES && lacksOlderKeys(serving, revision);
  }

  /// Compares the hashes of the leaderless member and a serving member. The result is unknown for a
  /// learner, which gives no hash, and if compactions make the hashes incomparable.
  private Agreement compareHashes(Calls serving, long revision) {
    if (status.getIsLearner()) {
      return Agreement.UNKNOWN;
    }
    HashKVRequest request = HashKVRequest.newBuilder().setRevision(revision).build();
    try {
      HashKVResponse there = serving.ask(Rpc.HASH_KV, request);
      HashKVResponse here = calls.ask(Rpc.HASH_KV, request);
      // Releases of etcd compute different hashes for a revision that has been compacted.
      boolean areComparable =
          here.getCompactRevision() == there.getCompactRevision()
              && here.getCompactRevision() < revision;
      return areComparable
          ? Agreement.sameIf(here.getHash() == there.getHash())
          : Agreement.UNKNOWN;
    } catch (Fault compacted) {
      return Agreement.UNKNOWN;
    }
  }

  /// {@return whether the leaderless member lacks keys that the serving member last changed at or
  /// before the given revision} If both are in the same cluster, such keys exist on both at that
  /// revision.
  private boolean lacksOlderKeys(Calls serving, long revision) {
    ByteString all = ByteString.copyFrom(new byte[1]);
    RangeRequest newest =
        RangeRequest.newBuilder()
            .setKey(all)
            .setRangeEnd(all)
            .setKeysOnly(true)
            .setMaxModRevision(revision)
            .setSortTarget(RangeRequest.SortTarget.MOD)
            .setSortOrder(RangeRequest.SortOrder.DESCEND)
            .setLimit(Budget.SAMPLED_KEYS_OF_MEMBER)
            .build();
    return !serving.ask(Rpc.RANGE, newest).getKvsList().stream()
        .allMatch(row -> has(row, revision));
  }

  private boolean has(KeyValue row, long revision) {
    RangeRequest key =
        RangeRequest.newBuilder()
            .setKey(row.getKey())
            .setKeysOnly(true)
            .setRevision(revision)
            .setSerializable(true)
            .build();
    return calls.ask(Rpc.RANGE, key).getKvsList().stream()
        .anyMatch(own ->
            own.getModRevision() == row.getModRevision() && own.getVersion() == row.getVersion());
  }
}
