package io.fireweed.it.history;

import io.fireweed.api.rpc.RangeResponse;
import io.fireweed.api.rpc.TxnResponse;
import io.fireweed.it.served.Ask;
import io.fireweed.it.served.Client;
import io.grpc.StatusRuntimeException;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/// Makes calls and writes each of them down, with its answer or without one.
public final class Recorder {
  /// What became of a call.
  public enum Answer {
    GIVEN,
    NONE
  }

  private final History history;
  private final AtomicLong acknowledged = new AtomicLong();

  public Recorder(History history) {
    this.history = history;
  }

  /// {@return how many puts were acknowledged so far}
  public long acknowledged() {
    return acknowledged.get();
  }

  /// Puts, reads, or reads and swaps, as chance has it.
  ///
  /// @param value one that nobody else ever writes
  public Answer call(Client client, Random random, String key, String value) {
    int draw = random.nextInt(10);
    if (draw < 6) {
      return put(key, value, () -> client.put(key, value));
    }
    History.Op.Get read;
    long called = System.nanoTime();
    try {
      RangeResponse range = client.range(Ask.range(key));
      long revision = range.getHeader().getRevision();
      read = new History.Op.Get(value(range), called, System.nanoTime(), revision);
      history.add(key, read);
    } catch (StatusRuntimeException unanswered) {
      return Answer.NONE; // a read that told nothing happened to nobody
    }
    return draw < 8 || read.found().isEmpty() ? Answer.GIVEN : swap(client, key, read, value);
  }

  private static String value(RangeResponse range) {
    return range.getCount() == 0 ? "" : range.getKvs(0).getValue().toStringUtf8();
  }

  /// @param call puts the value, in whatever way, and gives the revision
  public Answer put(String key, String value, LongSupplier call) {
    long called = System.nanoTime();
    try {
      long revision = call.getAsLong();
      history.add(key, new History.Op.Put(value, called, System.nanoTime(), revision));
      acknowledged.incrementAndGet();
      return Answer.GIVEN;
    } catch (StatusRuntimeException unanswered) {
      history.add(key, new History.Op.Put(value, called, Long.MAX_VALUE, 0));
      return Answer.NONE;
    }
  }

  /// The transaction also reads what the key held when it was read before: that has not changed.
  private Answer swap(Client client, String key, History.Op.Get read, String value) {
    String expected = read.found();
    long called = System.nanoTime();
    try {
      TxnResponse txn =
          client.txn(
              Ask.txn()
                  .addCompare(Ask.valueIs(key, expected))
                  .addSuccess(Ask.op(Ask.put(key, value)))
                  .addSuccess(Ask.op(Ask.range(key).setRevision(read.revision()))));
      long revision = txn.getHeader().getRevision();
      boolean swapped = txn.getSucceeded();
      if (swapped) {
        String past = value(txn.getResponses(1).getResponseRange());
        history.add(
            key, new History.Op.Get(past, read.calledAt(), read.returnedAt(), read.revision()));
      }
      history.add(
          key, new History.Op.Swap(expected, value, swapped, called, System.nanoTime(), revision));
      return Answer.GIVEN;
    } catch (StatusRuntimeException unanswered) {
      history.add(key, new History.Op.Swap(expected, value, false, called, Long.MAX_VALUE, 0));
      return Answer.NONE;
    }
  }
}
