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
import io.fireweed.format.fault.Advice;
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

/// An etcd member that has answered a status request, with the calls that a backup makes to it. A
/// call throws [MemberFailure] if another member may be tried, and a refusal if the login lacks
/// rights.
///
/// @param first the status that the member reported when the run connected
public record AnsweringMember(EtcdClient client, Endpoint endpoint, StatusResponse first) {

  /// The key of one zero byte. As both the start and the end of a range, it selects all keys.
  public static final ByteString LOWEST_KEY = ByteString.copyFrom(new byte[1]);

  public static final Duration CALL_LIMIT = Duration.ofSeconds(15);

  private static final String NO_LOGIN = "user name is empty";
  public static final Duration HASH_LIMIT = Duration.ofMinutes(3);

  public long id() {
    return first.getHeader().getMemberId();
  }

  public long clusterId() {
    return first.getHeader().getClusterId();
  }

  /// {@return whether the member is a voter that knew a leader when it first answered}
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

  /// Sends a request to the member. Unlike [#ask], it throws the client's [Fault] unchanged.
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

  /// Converts a failed call into a refusal if the login is at fault or the endpoint is a proxy, and
  /// otherwise into a [MemberFailure].
  ///
  /// It matches etcd's error texts, because a cancelled watch gives its reason only as text.
  public static RuntimeException translated(Fault fault) {
    String words = FailureText.of(fault);
    if (words.contains("permission denied") || words.contains(NO_LOGIN)) {
      RefusedException refusal =
          new RefusedException(
              Code.LOGIN_REFUSED,
              words
                  + "; a backup needs a user with the role root, which etcd requires for Snapshot and HashKV",
              Advice.of("set cluster.user, and give that user the role: ")
                  .run("etcdctl user grant-role NAME root"));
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

  /// Throws if a response comes from a different member than before. That can happen behind a load
  /// balancer, or after a restart.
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

  /// {@return the cluster's current revision} The read is linearizable, so this member has applied
  /// the revision when the call returns.
  public long revision() {
    return revision(CALL_LIMIT);
  }

  public long revision(Duration limit) {
    try {
      ResponseHeader header =
          guarded(() -> client.askOnce(endpoint, Rpc.RANGE, EtcdClient.SMALLEST_READ, limit))
              .getHeader();
      requireSame(header);
      return header.getRevision();
    } catch (MemberFailure failure) {
      throw first.getLeader() != 0
          ? failure
          : new MemberFailure(
              new UnavailableException(
                  Code.NO_QUORUM,
                  this + " knows no leader: " + FailureText.of(failure),
                  Advice.of("a backup needs a quorum; to keep what this member has: ")
                      .run("etcdctl snapshot save FILE")));
    }
  }

  /// {@return how many keys existed at a revision; empty if the revision is compacted}
  public Optional<Long> findKeyCount(long revision) {
    return unlessCompacted(
        () -> ask(Rpc.RANGE, counting(revision).setRangeEnd(LOWEST_KEY).build()).getCount());
  }

  /// {@return the number of keys and the first keys at a revision, without values; empty if the
  /// revision is compacted}
  public Optional<RangeResponse> findFirstKeys(long revision, int limit) {
    RangeRequest.Builder request =
        counting(revision).setRangeEnd(LOWEST_KEY).setCountOnly(false).setKeysOnly(true);
    return unlessCompacted(() -> ask(Rpc.RANGE, request.setLimit(limit).build()));
  }

  /// Reads one key at a revision. The list is empty if the key did not exist, and there is no list
  /// if the revision is compacted.
  public Optional<List<KeyValue>> findKey(Bytes key, long revision) {
    RangeRequest.Builder request =
        counting(revision).setKey(ByteString.copyFrom(key.toArray())).setCountOnly(false);
    return unlessCompacted(() -> ask(Rpc.RANGE, request.build()).getKvsList());
  }

  /// {@return the member's compact revision; 0 if it has never compacted}
  ///
  /// etcd reports this revision cheaply only when it cancels a watch that starts too early.
  ///
  /// @param known an earlier compact revision of this member
  long compactRevision(long known) {
    long from = Math.max(known, 1);
    if (unlessCompacted(() -> ask(Rpc.RANGE, counting(from).build())).isPresent()) {
      return known;
    }
    try (MemberWatch watch =
        guarded(() ->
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

  /// {@return the member's HashKV at a revision that it has reached; empty if the revision is
  /// compacted}
  public Optional<Witness> findHash(long revision) {
    // Up to 3.5, etcd refuses to hash its compact revision by number. If that revision is also the
    // newest, a request for the newest revision works.
    return unlessCompacted(() -> hash(revision))
        .or(() -> findNewestHash(revision))
        .flatMap(answer -> witness(revision, answer));
  }

  /// {@return the hash that the member stored during a compaction, if it still has the hash} This
  /// never makes the member scan its db.
  ///
  /// A member that lacks the hash of its newest compaction would scan for it. So the member is
  /// asked only after a later compaction, when it answers from memory or not at all.
  public Optional<Witness> findStoredHash(long compaction) {
    return revision() > compaction && compactRevision(compaction) > compaction
        ? unlessCompacted(() -> hash(compaction)).flatMap(answer -> witness(compaction, answer))
        : Optional.empty();
  }

  /// {@return whether the member's etcd release stores a hash during each compaction, as 3.5.5 and
  /// later do}
  public boolean storesHashes() {
    return !first.getVersion().matches("3\\.([0-4]\\.\\d+|5\\.[0-4])(\\D.*)?");
  }

  /// {@return a freshly computed hash, if the member has compacted exactly at the revision of an
  /// earlier hash}
  ///
  /// From 3.5 on, a member that is asked for its compact revision repeats the hash from during the
  /// compaction, which covers rows that no later snapshot has. Only a request for the newest
  /// revision is always computed.
  Optional<Witness> findHashSince(Witness earlier) {
    long revision = earlier.revision();
    return earlier.compactRevision() < revision
            && compactRevision(earlier.compactRevision()) == revision
        ? findNewestHash(revision).flatMap(answer -> witness(revision, answer))
        : Optional.empty();
  }

  private Optional<HashKVResponse> findNewestHash(long revision) {
    if (revision() != revision) {
      return Optional.empty();
    }
    HashKVResponse newest = hash(0);
    boolean isUnchanged = newest.getHeader().getRevision() == revision && revision() == revision;
    return isUnchanged ? Optional.of(newest) : Optional.empty();
  }

  private Optional<Witness> witness(long revision, HashKVResponse answer) {
    return answer.getCompactRevision() <= revision
        ? Optional.of(
            new Witness(id(), revision, Math.max(0, answer.getCompactRevision()), answer.getHash()))
        : Optional.empty();
  }

  private HashKVResponse hash(long revision) {
    HashKVResponse answer =
        guarded(() ->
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
