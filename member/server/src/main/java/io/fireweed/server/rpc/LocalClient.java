package io.fireweed.server.rpc;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.fireweed.api.error.EtcdError;
import io.fireweed.api.rpc.Compare;
import io.fireweed.api.rpc.DeleteRangeRequest;
import io.fireweed.api.rpc.InternalRaftRequest;
import io.fireweed.api.rpc.LeaseGrantRequest;
import io.fireweed.api.rpc.PutRequest;
import io.fireweed.api.rpc.RequestOp;
import io.fireweed.api.rpc.TxnRequest;
import io.fireweed.api.rpc.mvcc.KeyValue;
import io.fireweed.format.fault.CorruptException;
import io.fireweed.format.wire.Bytes;
import io.fireweed.server.auth.Asker;
import io.fireweed.server.auth.Need;
import io.fireweed.server.auth.Rights;
import io.fireweed.server.member.LiveMember;
import io.fireweed.server.state.Permit;
import io.fireweed.server.state.RefusedCall;
import io.fireweed.storage.apply.Answered;
import io.fireweed.storage.apply.ApplyResult;
import io.fireweed.storage.auth.AuthStore.Caller;
import io.fireweed.storage.lease.LeaseTable;
import io.fireweed.storage.mvcc.KeyRange;
import io.fireweed.storage.mvcc.RangeQuery;
import io.fireweed.storage.mvcc.RangeQuery.Bounds;
import io.fireweed.storage.mvcc.RangeQuery.Content;
import io.fireweed.storage.mvcc.RangeQuery.Order;
import io.fireweed.storage.mvcc.RangeQuery.Target;
import io.fireweed.storage.mvcc.RangeRows;
import io.fireweed.storage.watch.Change;
import io.fireweed.storage.watch.WatchHub;
import io.grpc.Context;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.random.RandomGenerator;

/// A client of the own member, for one caller. Its methods wait, so they are for virtual threads;
/// an interrupt means that the call it works for is over.
final class LocalClient {
  /// How long a lease lives that is made for a client without one.
  static final long OWN_LEASE_SECONDS = 60;

  /// How often an entry is proposed that changes of users keep overtaking.
  private static final int MAX_PROPOSALS = 100;

  /// How often a key is taken back before it is left to its lease: for minutes, without a quorum.
  private static final int MAX_WITHDRAWALS = 50;

  private static final Executor LATER = CompletableFuture.delayedExecutor(1, TimeUnit.SECONDS);

  private final LiveMember member;
  private final Rights rights;
  private final WatchHub hub;
  private final RandomGenerator chance;
  private final Asker asker;

  /// What a read found.
  record Found(List<KeyValue> rows, long revision) {
    Found {
      rows = List.copyOf(rows);
    }

    Optional<KeyValue> first() {
      return rows.stream().findFirst();
    }
  }

  LocalClient(LiveMember member, Rights rights, WatchHub hub, RandomGenerator chance, Asker asker) {
    this.member = member;
    this.rights = rights;
    this.hub = hub;
    this.chance = chance;
    this.asker = asker;
  }

  /// {@return the lease, or a new one if there is none}
  long leaseOr(long lease) throws InterruptedException {
    if (lease != LeaseTable.NO_LEASE) {
      return lease;
    }
    rights.check(asker.needing(Need.USER));
    LeaseGrantRequest.Builder grant =
        LeaseGrantRequest.newBuilder()
            .setTTL(OWN_LEASE_SECONDS)
            .setID(1 + (chance.nextLong() & (Long.MAX_VALUE - 1)));
    apply(InternalRaftRequest.newBuilder().setLeaseGrant(grant));
    return grant.getID();
  }

  /// Puts a key with a lease if it was created at `createRevision`, 0 for not at all. {@return what
  /// the transaction did}
  Answered putIfCreated(ByteString key, long createRevision, ByteString value, long lease)
      throws InterruptedException {
    return apply(txn(ifCreated(key, createRevision).addSuccess(put(key, value, lease))));
  }

  /// Deletes a key if it was created at `createRevision`. {@return what the transaction did}
  Answered deleteIfCreated(ByteString key, long createRevision) throws InterruptedException {
    return apply(txn(ifCreated(key, createRevision).addSuccess(deletion(key))));
  }

  /// {@return a transaction that succeeds if a key was created at that revision, 0 for not at all}
  static TxnRequest.Builder ifCreated(ByteString key, long createRevision) {
    return TxnRequest.newBuilder()
        .addCompare(equal(key, Compare.CompareTarget.CREATE).setCreateRevision(createRevision));
  }

  private static Compare.Builder equal(ByteString key, Compare.CompareTarget target) {
    return Compare.newBuilder()
        .setKey(key)
        .setTarget(target)
        .setResult(Compare.CompareResult.EQUAL);
  }

  static RequestOp put(ByteString key, ByteString value, long lease) {
    return RequestOp.newBuilder()
        .setRequestPut(PutRequest.newBuilder().setKey(key).setValue(value).setLease(lease))
        .build();
  }

  private static RequestOp deletion(ByteString key) {
    return RequestOp.newBuilder()
        .setRequestDeleteRange(DeleteRangeRequest.newBuilder().setKey(key))
        .build();
  }

  static InternalRaftRequest.Builder txn(TxnRequest.Builder txn) {
    return InternalRaftRequest.newBuilder().setTxn(txn);
  }

  /// {@return whether a transaction's compare held}
  static boolean succeeded(Answered answered) {
    return answered.result() instanceof ApplyResult.TxnApplied(ApplyResult.Branch branch, _, _)
        && branch == ApplyResult.Branch.SUCCESS;
  }

  Answered delete(ByteString key) throws InterruptedException {
    if (key.isEmpty()) {
      throw new RefusedCall(EtcdError.EMPTY_KEY);
    }
    return apply(
        InternalRaftRequest.newBuilder()
            .setDeleteRange(DeleteRangeRequest.newBuilder().setKey(key)));
  }

  /// Takes back a put of this call, unless the key has been written again. The member does that in
  /// its own name, because the caller may have gone, or lost the right.
  CompletableFuture<Void> withdraw(ByteString key, long modRevision) {
    TxnRequest.Builder txn =
        TxnRequest.newBuilder()
            .addCompare(equal(key, Compare.CompareTarget.MOD).setModRevision(modRevision))
            .addSuccess(deletion(key));
    return insist(txn(txn), MAX_WITHDRAWALS);
  }

  /// Apart from the call, with whose end its proposals are dropped.
  private CompletableFuture<Void> insist(InternalRaftRequest.Builder request, int attempts) {
    CompletableFuture<Void> done =
        CompletableFuture.completedFuture(request)
            .thenComposeAsync(entry -> member.propose(entry, Caller.MEMBER), Context.ROOT::run)
            .thenAccept(_ -> {});
    return attempts == 1
        ? done
        : done.exceptionallyComposeAsync(_ -> insist(request, attempts - 1), LATER);
  }

  private Answered apply(InternalRaftRequest.Builder request) throws InterruptedException {
    return apply(caller -> member.propose(request, caller));
  }

  /// Applies a request. {@return what it did}
  ///
  /// @param whenApplied is told of that even if this method has failed or was interrupted before
  Answered apply(InternalRaftRequest.Builder request, Consumer<Answered> whenApplied)
      throws InterruptedException {
    return apply(caller -> member.proposeAndFollow(request, caller, whenApplied));
  }

  /// An entry that a change of users has overtaken is refused without effect, and proposed again.
  private Answered apply(Function<Caller, CompletableFuture<Answered>> proposal)
      throws InterruptedException {
    Permit permit = asker.needing(Need.NOTHING);
    for (int count = 1; ; count++) {
      Caller caller = rights.check(permit);
      Answered answered = await(proposal.apply(caller));
      boolean isOvertaken =
          answered.result().equals(new ApplyResult.Rejected(EtcdError.AUTH_OLD_REVISION))
              && !rights.check(permit).equals(caller);
      if (!isOvertaken || count == MAX_PROPOSALS) {
        return Calls.accepted(answered);
      }
    }
  }

  Found get(ByteString key) throws InterruptedException {
    return read(RangeQuery.of(new KeyRange.Single(bytes(key)), 0));
  }

  /// {@return the oldest key that begins with `prefix`}
  Found oldest(ByteString prefix) throws InterruptedException {
    return read(byAge(prefix, Order.ASCEND, Bounds.NONE));
  }

  /// {@return the youngest key that begins with `prefix` and is older than `createRevision`}
  Found nextOlder(ByteString prefix, long createRevision) throws InterruptedException {
    return read(byAge(prefix, Order.DESCEND, new Bounds(0, 0, 0, createRevision - 1)));
  }

  private static RangeQuery byAge(ByteString prefix, Order order, Bounds bounds) {
    KeyRange range = KeyRange.ofPrefix(bytes(prefix));
    return new RangeQuery(range, 0, 1, order, Target.CREATE, Content.ROWS, bounds);
  }

  private Found read(RangeQuery query) throws InterruptedException {
    await(member.readBarrier());
    RangeRows found = member.state().range(query, asker.needing(Need.toRead(query.range())));
    List<KeyValue> rows = new ArrayList<>();
    for (Bytes row : found.rows()) {
      rows.add(row(row));
    }
    return new Found(rows, found.revision());
  }

  static KeyValue row(Bytes encoded) {
    try {
      return KeyValue.parseFrom(encoded.buffer());
    } catch (InvalidProtocolBufferException broken) {
      throw new CorruptException("a row of the store is no key and value", broken);
    }
  }

  /// Waits until no key that begins with `prefix` is older than `createRevision`.
  ///
  /// @return the store's revision then; `revision` if that was so from the beginning
  long awaitOldest(ByteString prefix, long createRevision, long revision)
      throws InterruptedException {
    boolean waited = false;
    while (true) {
      Found older = nextOlder(prefix, createRevision);
      if (older.rows().isEmpty()) {
        return waited ? older.revision() : revision;
      }
      waited = true;
      Bytes key = bytes(older.rows().getFirst().getKey());
      try (KeyChanges changes =
          KeyChanges.of(hub, new KeyRange.Single(key), older.revision() + 1)) {
        boolean there = true;
        while (there) {
          Optional<Change> change = changes.next();
          there = change.isPresent() && change.get().kind() == Change.Kind.PUT;
        }
      }
    }
  }

  KeyChanges changes(KeyRange range, long fromRevision) {
    return KeyChanges.readBy(asker, rights, hub, range, fromRevision);
  }

  static Bytes bytes(ByteString text) {
    return Bytes.of(text.toByteArray());
  }

  private static <T> T await(CompletableFuture<T> answer) throws InterruptedException {
    try {
      return answer.get();
    } catch (ExecutionException failed) {
      if (failed.getCause() instanceof RuntimeException cause) {
        throw cause;
      }
      throw new IllegalStateException(failed.getCause());
    }
  }
}
