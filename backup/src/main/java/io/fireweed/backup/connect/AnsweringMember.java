package io.fireweed.backup.connect;

import com.google.protobuf.ByteString;
import io.fireweed.api.error.EtcdError;
import io.fireweed.api.rpc.HashKVRequest;
import io.fireweed.api.rpc.HashKVResponse;
import io.fireweed.api.rpc.RangeRequest;
import io.fireweed.api.rpc.RangeResponse;
import io.fireweed.api.rpc.ResponseHeader;
import io.fireweed.api.rpc.StatusRequest;
import io.fireweed.api.rpc.StatusResponse;
import io.fireweed.api.rpc.WatchCreateRequest;
import io.fireweed.api.rpc.WatchResponse;
import io.fireweed.api.rpc.mvcc.KeyValue;
import io.fireweed.archive.compare.Budget;
import io.fireweed.archive.object.Witness;
import io.fireweed.client.CallWords;
import io.fireweed.client.Endpoint;
import io.fireweed.client.EtcdClient;
import io.fireweed.client.MemberWatch;
import io.fireweed.client.Rpc;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.FailureText;
import io.fireweed.format.fault.Fault;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.format.fault.UnavailableException;
import io.fireweed.format.schema.MemberId;
import io.fireweed.format.wire.Bytes;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/// One member that answered. Its calls fail with [MemberFailure], or are refused for want of
/// rights.
///
/// @param first what it answered when the run began
public record AnsweringMember(EtcdClient client, Endpoint endpoint, StatusResponse first) {

  /// A watch from this key to this end is one of all keys.
  public static final ByteString LOWEST_KEY = ByteString.copyFrom(new byte[1]);

  public static final RangeRequest SMALLEST_READ =
      RangeRequest.newBuilder().setKey(LOWEST_KEY).setCountOnly(true).build();

  public static final Duration CALL_LIMIT = Duration.ofSeconds(15);

  private static final String NO_LOGIN = "user name is empty";
  public static final Duration HASH_LIMIT = Duration.ofMinutes(3);

  public long id() {
    return first.getHeader().getMemberId();
  }

  public long clusterId() {
    return first.getHeader().getClusterId();
  }

  /// {@return whether it is a voter that knew a leader when it first answered}
  public boolean follows() {
    return !first.getIsLearner() && first.getLeader() != 0;
  }

  /// {@return this member, reached through another client}
  public AnsweringMember through(EtcdClient other) {
    return new AnsweringMember(other, endpoint, first);
  }

  public boolean isSmall() {
    return first.getDbSize() <= Budget.SMALL_DB_BYTES;
  }

  public <Q, A> A ask(Rpc<Q, A> rpc, Q request) {
    return guarded(() -> call(rpc, request));
  }

  /// Like [#ask], but fails with the client's own [Fault].
  public <Q, A> A call(Rpc<Q, A> rpc, Q request) {
    return client.askOnce(endpoint, rpc, request, CALL_LIMIT);
  }

  public <T> T guarded(Supplier<T> call) {
    try {
      return call.get();
    } catch (Fault fault) {
      throw translated(fault);
    }
  }

  /// {@return a refusal if every member would fail alike, and otherwise a [MemberFailure]}
  ///
  /// The words are etcd's own. A cancelled watch gives its reason only as text.
  public static RuntimeException translated(Fault fault) {
    String words = FailureText.of(fault);
    if (words.contains("permission denied") || words.contains(NO_LOGIN)) {
      RefusedException refusal =
          new RefusedException(
              Code.LOGIN_REFUSED,
              words
                  + "; a backup needs a user with the role root, which etcd requires for Snapshot and HashKV",
              "set cluster.user, and give that user the role: etcdctl user grant-role NAME root");
      if (words.contains(NO_LOGIN)) {
        refusal.initCause(new LoginRequired());
      }
      return refusal;
    }
    if (words.contains("grpcproxy: ")) {
      return new RefusedException(Code.WRONG_SETTING, words, ProxyCheck.HINT);
    }
    return CallWords.isAbout(fault, EtcdError.AUTH_FAILED)
        ? new RefusedException(
            Code.LOGIN_REFUSED, words, "check user and password in the configuration")
        : new MemberFailure(fault);
  }

  public StatusResponse status() {
    StatusResponse status = ask(Rpc.STATUS, StatusRequest.getDefaultInstance());
    requireSame(status.getHeader());
    return status;
  }

  /// Behind a load balancer, or after a restart, somebody else may answer at this address.
  public void requireSame(ResponseHeader header) {
    if (header.getClusterId() != clusterId() || header.getMemberId() != id()) {
      throw new MemberFailure(
          new UnavailableException(
              Code.WRONG_SETTING,
              "the member at %s changed from %s to %s during the backup"
                  .formatted(endpoint, new MemberId(id()), new MemberId(header.getMemberId())),
              "name the members' own client URLs as endpoints, not a proxy's"));
    }
  }

  /// {@return the cluster's revision by a linearizable read, which this member has then reached}
  public long revision() {
    return revision(CALL_LIMIT);
  }

  public long revision(Duration limit) {
    try {
      ResponseHeader header =
          guarded(() -> client.askOnce(endpoint, Rpc.RANGE, SMALLEST_READ, limit)).getHeader();
      requireSame(header);
      return header.getRevision();
    } catch (MemberFailure failure) {
      throw first.getLeader() != 0
          ? failure
          : new MemberFailure(
              new UnavailableException(
                  Code.NO_QUORUM,
                  this + " knows no leader: " + FailureText.of(failure),
                  "a backup needs a quorum; to keep what this member has: etcdctl snapshot save FILE"));
    }
  }

  /// {@return how many keys lived at a revision; nothing if that is compacted}
  public Optional<Long> findKeyCount(long revision) {
    return unlessCompacted(
        () -> ask(Rpc.RANGE, counting(revision).setRangeEnd(LOWEST_KEY).build()).getCount());
  }

  /// {@return the count and the first keys at a revision, without values; nothing if compacted}
  public Optional<RangeResponse> findFirstKeys(long revision, int limit) {
    RangeRequest.Builder request =
        counting(revision).setRangeEnd(LOWEST_KEY).setCountOnly(false).setKeysOnly(true);
    return unlessCompacted(() -> ask(Rpc.RANGE, request.setLimit(limit).build()));
  }

  /// {@return one key as it was at a revision, or none; nothing if that is compacted}
  public Optional<List<KeyValue>> findKey(Bytes key, long revision) {
    RangeRequest.Builder request =
        counting(revision).setKey(ByteString.copyFrom(key.toArray())).setCountOnly(false);
    return unlessCompacted(() -> ask(Rpc.RANGE, request.build()).getKvsList());
  }

  /// {@return its compact revision, 0 for none}
  ///
  /// No call tells it, except the end of a watch that begins too early.
  ///
  /// @param known an earlier compact revision of this member
  long compactRevision(long known) {
    long from = Math.max(known, 1);
    if (unlessCompacted(() -> ask(Rpc.RANGE, counting(from).build())).isPresent()) {
      return known;
    }
    try (MemberWatch watch =
        guarded(
            () ->
                client.watchAt(
                    endpoint,
                    WatchCreateRequest.newBuilder()
                        .setKey(LOWEST_KEY)
                        .setStartRevision(from)
                        .build()))) {
      // The first response confirms the watch, and the second cancels it.
      for (int i = 0; i < 2; i++) {
        long compacted =
            guarded(() -> watch.next(CALL_LIMIT)).map(WatchResponse::getCompactRevision).orElse(0L);
        if (compacted > 0) {
          return compacted;
        }
      }
    }
    throw new MemberFailure(this + " did not report its compact revision");
  }

  /// {@return its HashKV at a revision that it has reached; nothing if that is compacted}
  public Optional<Witness> findHash(long revision) {
    // Up to 3.5 the compact revision itself is hashed only when it is asked for as "the newest".
    return unlessCompacted(() -> hash(revision))
        .or(() -> findNewestHash(revision))
        .flatMap(answer -> witness(revision, answer));
  }

  /// {@return the hash that it stored during a compaction, if it still has that} It never scans.
  ///
  /// A member that lacks the hash of its newest compaction would scan for it. So it is asked only
  /// after a later compaction, when it answers from memory or not at all.
  public Optional<Witness> findStoredHash(long compaction) {
    return revision() > compaction && compactRevision(compaction) > compaction
        ? unlessCompacted(() -> hash(compaction)).flatMap(answer -> witness(compaction, answer))
        : Optional.empty();
  }

  /// {@return whether its release stores a hash during each compaction, as 3.5.5 and later do}
  public boolean storesHashes() {
    return !first.getVersion().matches("3\\.([0-4]\\.\\d+|5\\.[0-4])(\\D.*)?");
  }

  /// {@return the hash of what a compaction at that revision left, if `told` is from before it}
  ///
  /// From 3.5 on, a member that is asked for its compact revision repeats what it hashed while it
  /// compacted, with rows that no later snapshot has. Only "the newest" is always computed.
  Optional<Witness> findHashSince(Witness told) {
    long revision = told.revision();
    return told.compactRevision() < revision && compactRevision(told.compactRevision()) == revision
        ? findNewestHash(revision).flatMap(answer -> witness(revision, answer))
        : Optional.empty();
  }

  private Optional<HashKVResponse> findNewestHash(long revision) {
    return revision() == revision
        ? Optional.of(hash(0))
            .filter(
                newest -> newest.getHeader().getRevision() == revision && revision() == revision)
        : Optional.empty();
  }

  private Optional<Witness> witness(long revision, HashKVResponse answer) {
    return answer.getCompactRevision() <= revision
        ? Optional.of(
            new Witness(id(), revision, Math.max(0, answer.getCompactRevision()), answer.getHash()))
        : Optional.empty();
  }

  private HashKVResponse hash(long revision) {
    HashKVResponse answer =
        guarded(
            () ->
                client.askOnce(
                    endpoint,
                    Rpc.HASH_KV,
                    HashKVRequest.newBuilder().setRevision(revision).build(),
                    HASH_LIMIT));
    requireSame(answer.getHeader());
    return answer;
  }

  private static RangeRequest.Builder counting(long revision) {
    return RangeRequest.newBuilder()
        .setKey(LOWEST_KEY)
        .setRevision(revision)
        .setSerializable(true)
        .setCountOnly(true);
  }

  private static <T> Optional<T> unlessCompacted(Supplier<T> call) {
    try {
      return Optional.of(call.get());
    } catch (MemberFailure failure) {
      if (CallWords.isAbout(failure.fault(), EtcdError.COMPACTED)) {
        return Optional.empty();
      }
      throw failure;
    }
  }

  @Override
  public String toString() {
    return "member " + new MemberId(id()) + " at " + endpoint;
  }
}
