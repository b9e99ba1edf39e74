package io.fireweed.server.rpc;

import com.google.protobuf.ByteString;
import io.fireweed.api.rpc.RangeRequest;
import io.fireweed.api.rpc.RequestOp;
import io.fireweed.api.rpc.TxnRequest;
import io.fireweed.api.rpc.mvcc.KeyValue;
import io.fireweed.server.state.NoRoomException;
import io.fireweed.storage.apply.Answered;
import io.fireweed.storage.apply.ApplyResult;
import io.fireweed.storage.apply.KvAnswer;
import io.fireweed.storage.mvcc.RangeRows;
import io.grpc.Context;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/// A key that waits until it is the oldest under its name.
///
/// A call that fails for any reason takes its key away, because nobody else would get a turn while
/// the lease lives. A key that was the oldest before the call came stays: its owner holds the lock.
///
/// A client may repeat a failed call at once, at any member, and find the key still there. So every
/// call writes the key, and takes it away only if no later call has written it.
final class Candidate {
  /// How long a failure waits for its key to go before the client is told.
  private static final long LEAVING_SECONDS = 2;

  /// Where the reads of the key and of the oldest key stand in the branch for a key that exists.
  private static final int OWN = 1;

  private static final int OLDEST = 2;

  private final LocalClient client;
  private final ByteString name;
  private final ByteString key;
  private final long lease;

  /// Completed when the key is written, which may be after the call has failed.
  private final CompletableFuture<Answered> written = new CompletableFuture<>();

  /// What makes the reply once it is the key's turn.
  interface Turn<R> {
    /// @param createRevision of the key
    /// @param revision of the store when the key was found to be the oldest
    R reply(long createRevision, long revision) throws InterruptedException;
  }

  Candidate(LocalClient client, ByteString name, long lease) {
    this.client = client;
    this.name = name;
    this.key = under("/" + Long.toString(lease, 16));
    this.lease = lease;
  }

  /// {@return the name, `/`, and the lease in hex}
  ByteString key() {
    return key;
  }

  /// Puts the key, which keeps its age if it is there already, and waits. {@return the reply}
  <R> R await(ByteString value, Turn<R> turn) throws InterruptedException {
    try {
      Answered entered = client.apply(LocalClient.txn(entry(value)), this::note);
      long created =
          LocalClient.succeeded(entered)
              ? entered.revision()
              : find(entered, OWN).orElseThrow(NoRoomException::afterwards).getCreateRevision();
      R reply = turn.reply(created, client.awaitOldest(under("/"), created, entered.revision()));
      if (Context.current().isCancelled()) {
        throw new InterruptedException("the client has gone");
      }
      return reply;
    } catch (InterruptedException | RuntimeException | Error failure) {
      leave();
      throw failure;
    }
  }

  /// Rights are checked for both branches, so who may not read the queue writes no key.
  private TxnRequest.Builder entry(ByteString value) {
    RequestOp put = LocalClient.put(key, value, lease);
    RangeRequest.Builder oldest =
        RangeRequest.newBuilder()
            .setKey(under("/"))
            .setRangeEnd(under("0")) // It follows the slash.
            .setSortTarget(RangeRequest.SortTarget.CREATE)
            .setSortOrder(RangeRequest.SortOrder.ASCEND)
            .setLimit(1);
    return LocalClient.ifCreated(key, 0)
        .addSuccess(put)
        .addFailure(put)
        .addFailure(RequestOp.newBuilder().setRequestRange(RangeRequest.newBuilder().setKey(key)))
        .addFailure(RequestOp.newBuilder().setRequestRange(oldest));
  }

  private void note(Answered answered) {
    if (answered.result() instanceof ApplyResult.TxnApplied) {
      written.complete(answered);
    }
  }

  private void leave() {
    CompletableFuture<Void> gone =
        written.thenCompose(
            entered ->
                mayHaveBeenHeld(entered)
                    ? CompletableFuture.completedFuture(null)
                    : client.withdraw(key, entered.revision()));
    if (written.isDone()) {
      boolean _ =
          gone.handle((_, _) -> true)
              .completeOnTimeout(false, LEAVING_SECONDS, TimeUnit.SECONDS)
              .join();
    }
  }

  private boolean mayHaveBeenHeld(Answered entered) {
    return !LocalClient.succeeded(entered)
        && find(entered, OLDEST).map(row -> row.getKey().equals(key)).orElse(true);
  }

  /// {@return the row that a read of the entry found; nothing if the answer had no room}
  private static Optional<KeyValue> find(Answered entered, int place) {
    return entered.answer().orElse(null) instanceof KvAnswer.Txn(_, var answers)
            && answers.get(place) instanceof KvAnswer.Range(RangeRows found)
        ? found.rows().stream().findFirst().map(LocalClient::row)
        : Optional.empty();
  }

  private ByteString under(String end) {
    return name.concat(ByteString.copyFromUtf8(end));
  }
}
