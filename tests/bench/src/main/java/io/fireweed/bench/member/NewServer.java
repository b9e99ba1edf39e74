package io.fireweed.bench.member;

import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/// A server from the moment on that it says to be ready: what its first clients meet.
final class NewServer {
  private static final int CLIENTS = 64;
  private static final int LIMIT_SECONDS = 60;
  private static final Duration SECOND = Duration.ofSeconds(1);
  private static final Duration MINUTE = Duration.ofMinutes(1);

  private static final MethodDescriptor<byte[], byte[]> WATCH =
      Driver.method("Watch/Watch", MethodDescriptor.MethodType.BIDI_STREAMING);

  private final Contender contender;

  NewServer(Contender contender) {
    this.contender = contender;
  }

  /// {@return milliseconds until a watch is there, then from each of a few puts to its event}
  List<Double> firstEvents(int puts) {
    Semaphore told = new Semaphore(0);
    List<Double> millis = new ArrayList<>();
    long before = System.nanoTime();
    ClientCall<byte[], byte[]> call = contender.driver().open(0, WATCH);
    call.start(
        new ClientCall.Listener<>() {
          @Override
          public void onMessage(byte[] message) {
            call.request(1);
            told.release();
          }
        },
        new Metadata());
    call.request(1);
    call.sendMessage(Requests.watch("first", 0));
    millis.add(await(told, before));
    for (int put = 0; put < puts; put++) {
      before = System.nanoTime();
      contender.driver().call(1, Driver.unary("KV/Put"), Requests.put("first", 0), (_, _) -> {});
      millis.add(await(told, before));
    }
    call.cancel("over", null);
    return millis;
  }

  private double await(Semaphore told, long since) {
    try {
      if (!told.tryAcquire(LIMIT_SECONDS, TimeUnit.SECONDS)) {
        throw new IllegalStateException(contender.name() + ": no event came");
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException(e);
    }
    return (System.nanoTime() - since) / 1e6;
  }

  /// {@return puts in each of the next seconds}
  List<Double> putsBySecond(int seconds) throws IOException {
    List<Double> counts = new ArrayList<>();
    for (int second = 0; second < seconds; second++) {
      counts.add(new Load(contender, "KV/Put", Requests::put).run(CLIENTS, SECOND).perSecond());
    }
    return counts;
  }

  /// What a server holds after many puts, in bytes.
  ///
  /// @param seconds that the puts took
  /// @param busy resident right after them
  /// @param idle resident after a minute without any
  /// @param idleAnonymous the part of it that is no mapped file
  record Memory(int seconds, long busy, long idle, long idleAnonymous) {}

  Memory memory(long puts) throws IOException {
    double done = 0;
    int seconds = 0;
    while (done < puts) {
      done += new Load(contender, "KV/Put", Requests::put).run(CLIENTS, SECOND).perSecond();
      seconds++;
    }
    long busy = contender.memoryBytes("VmRSS");
    Load.pause(MINUTE);
    return new Memory(
        seconds, busy, contender.memoryBytes("VmRSS"), contender.memoryBytes("RssAnon"));
  }
}
