package io.fireweed.server.state;

import io.fireweed.format.raftlog.Entry;
import io.fireweed.storage.apply.Answered;
import io.fireweed.storage.apply.ApplyResult;
import io.fireweed.storage.apply.KvAnswer;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/// Tells when entries were applied that the db has no room for. Whoever proposed them saw room in a
/// db of its own, and every member must apply what the others do; only an alarm ends it.
///
/// An entry needs room if it puts keys or grants a lease: `size of the db + entry + 256 < quota`.
///
/// Source: etcd storage/quota.go and apply, 3.7.1; the alarm is asked for by who applies.
final class DbRoom {
  /// What a row costs besides its key and value.
  private static final long ROW_BYTES = 256;

  static final DbRoom ENDLESS = new DbRoom(() -> 0, Long.MAX_VALUE, () -> true, () -> {});

  private final LongSupplier dbBytes;
  private final long quotaBytes;
  private final BooleanSupplier isAlarmed;
  private final Runnable outgrown;

  /// @param quotaBytes [Long#MAX_VALUE] for none
  /// @param isAlarmed whether everybody knows already
  /// @param outgrown told once for each call of [#look] that finds no room
  DbRoom(LongSupplier dbBytes, long quotaBytes, BooleanSupplier isAlarmed, Runnable outgrown) {
    this.dbBytes = dbBytes;
    this.quotaBytes = quotaBytes;
    this.isAlarmed = isAlarmed;
    this.outgrown = outgrown;
  }

  void look(List<Entry> entries, List<Answered> answers) {
    if (quotaBytes == Long.MAX_VALUE) {
      return;
    }
    long usedBytes = dbBytes.getAsLong() + ROW_BYTES;
    for (int i = 0; i < entries.size(); i++) {
      if (usedBytes + entries.get(i).data().length() >= quotaBytes
          && grows(answers.get(i))
          && !isAlarmed.getAsBoolean()) {
        outgrown.run();
        return;
      }
    }
  }

  private static boolean grows(Answered answered) {
    return switch (answered.result()) {
      case ApplyResult.LeaseGranted _ -> true;
      case ApplyResult.KeysChanged _, ApplyResult.TxnApplied _ ->
          answered.answer().filter(DbRoom::puts).isPresent();
      default -> false;
    };
  }

  private static boolean puts(KvAnswer answer) {
    return switch (answer) {
      case KvAnswer.Put _ -> true;
      case KvAnswer.Txn txn -> txn.answers().stream().anyMatch(DbRoom::puts);
      case KvAnswer.DeleteRange _, KvAnswer.Range _, KvAnswer.Nothing _ -> false;
    };
  }
}
