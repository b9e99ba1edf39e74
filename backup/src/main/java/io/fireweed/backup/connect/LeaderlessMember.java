package io.fireweed.backup.connect;

import com.google.protobuf.ByteString;
import io.fireweed.api.rpc.HashKVRequest;
import io.fireweed.api.rpc.HashKVResponse;
import io.fireweed.api.rpc.RangeRequest;
import io.fireweed.api.rpc.StatusRequest;
import io.fireweed.api.rpc.StatusResponse;
import io.fireweed.api.rpc.mvcc.KeyValue;
import io.fireweed.archive.compare.Budget;
import io.fireweed.client.CallWords;
import io.fireweed.client.Endpoint;
import io.fireweed.client.EtcdClient;
import io.fireweed.client.Rpc;
import io.fireweed.format.fault.FailureText;
import io.fireweed.format.fault.Fault;
import io.fireweed.format.schema.MemberId;
import java.util.Optional;
import java.util.function.Consumer;

/// A member without a quorum, or a learner, which never forgets its leader. It serves no reads, but
/// all that it has applied was committed: a cluster with its id that lacks any of that was forced,
/// or has started from old copies.
public record LeaderlessMember(Endpoint endpoint, StatusResponse status, Calls calls) {

  /// Calls to one member, which fail with a [Fault].
  public interface Calls {
    <Q, A> A ask(Rpc<Q, A> rpc, Q request);
  }

  /// {@return the status of such a member, by a client without a login}
  ///
  /// A login takes a quorum, and learners take none. Newer releases then tell only their header.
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

  /// {@return a description of the writes that it has and a serving member of its cluster lacks}
  ///
  /// @param unchecked is told if a call fails
  public Optional<String> findLackOf(Calls serving, Consumer<String> unchecked) {
    long revision = status.getHeader().getRevision();
    long id = status.getHeader().getMemberId();
    String state = status.getIsLearner() ? "is a learner" : "has no quorum";
    try {
      boolean lacks =
          serving.ask(Rpc.RANGE, AnsweringMember.SMALLEST_READ).getHeader().getRevision() < revision
              || (revision > 1
                  && status.getDbSize() <= Budget.SMALL_DB_BYTES
                  && hasOtherRows(serving, revision));
      return Optional.of(
              "member %s at %s %s, and has writes up to revision %d that the serving members lack, as after --force-new-cluster or a start on old copies"
                  .formatted(new MemberId(id), endpoint, state, revision))
          .filter(_ -> lacks);
    } catch (Fault failure) {
      unchecked.accept(
          "member %s at %s %s, and its keys were not compared with the cluster: %s"
              .formatted(new MemberId(id), endpoint, state, FailureText.of(failure)));
      return Optional.empty();
    }
  }

  private boolean hasOtherRows(Calls serving, long revision) {
    return findHashesDiffer(serving, revision)
        .orElseGet(
            () ->
                serving.ask(Rpc.STATUS, StatusRequest.getDefaultInstance()).getDbSize()
                        <= Budget.SMALL_DB_BYTES
                    && lacksOlderKeys(serving, revision));
  }

  /// {@return nothing if a compaction is in the way} A learner gives no hash.
  private Optional<Boolean> findHashesDiffer(Calls serving, long revision) {
    if (status.getIsLearner()) {
      return Optional.empty();
    }
    HashKVRequest request = HashKVRequest.newBuilder().setRevision(revision).build();
    try {
      HashKVResponse there = serving.ask(Rpc.HASH_KV, request);
      HashKVResponse here = calls.ask(Rpc.HASH_KV, request);
      return Optional.of(here.getHash() != there.getHash())
          .filter(_ -> here.getCompactRevision() == there.getCompactRevision())
          // At a compacted revision, releases hash differently.
          .filter(_ -> here.getCompactRevision() < revision);
    } catch (Fault compacted) {
      return Optional.empty();
    }
  }

  /// In one cluster, a key that has not changed since a revision lived at that revision too.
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
        .anyMatch(
            own ->
                own.getModRevision() == row.getModRevision()
                    && own.getVersion() == row.getVersion());
  }
}
