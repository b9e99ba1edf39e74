package io.fireweed.server.state;

import io.fireweed.api.error.EtcdError;
import io.fireweed.api.rpc.TxnRequest;
import io.fireweed.storage.apply.Answered;
import io.fireweed.storage.mvcc.RangeQuery;
import io.fireweed.storage.mvcc.RangeRows;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/// What may be read of a running member's state, by any thread at any time.
public interface StateReads {
  /// {@return the current main revision}
  long revision();

  /// {@return the revision of the last compaction, -1 if there was none}
  long compactRevision();

  /// {@return the index of the last entry applied}
  long appliedIndex();

  /// Reads keys for the member itself, as the other methods do.
  default RangeRows range(RangeQuery query) {
    return range(query, Permit.GIVEN);
  }

  /// Reads keys. A long answer does not hold up writers for long.
  ///
  /// @throws RefusedCall if the permit refuses, or the revision is compacted or yet to come
  /// @throws NoRoomException if the answer is too long to be made at once
  default RangeRows range(RangeQuery query, Permit permit) {
    try (AnswerRoom.Share share = answerRoom().share()) {
      return range(query, permit, share);
    }
  }

  /// Reads keys as the other methods do.
  ///
  /// @param share takes what a long answer holds; to be closed when that has been sent
  RangeRows range(RangeQuery query, Permit permit, AnswerRoom.Share share);

  /// {@return where long answers take memory from}
  AnswerRoom answerRoom();

  /// Evaluates a transaction that only reads, all of it as the keys stand at one moment. A long
  /// answer does not hold up writers for long.
  ///
  /// @param txn for which [io.fireweed.storage.apply.RequestCheck#isReadOnly] holds
  /// @param permit names the caller, whose rights on the keys the transaction checks itself
  /// @param share takes what a long answer holds; to be closed when that has been sent
  /// @throws RefusedCall if compactions overtake it again and again
  /// @throws NoRoomException if the answer is too long to be made at once
  Answered read(TxnRequest txn, Permit permit, AnswerRoom.Share share);

  /// {@return why a transaction would be refused if it were applied now, or nothing}
  Optional<EtcdError> refusal(TxnRequest txn, Permit permit);

  /// {@return completed when the rows that a compaction made superfluous are gone from the db}
  ///
  /// @param revision of a compaction that is applied
  CompletableFuture<Void> compacted(long revision);

  /// {@return the answer of `question`, which must be short: nothing is applied meanwhile}
  <T> T look(Function<Tables, T> question);
}
