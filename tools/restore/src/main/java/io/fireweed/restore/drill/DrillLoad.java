package io.fireweed.restore.drill;

import io.fireweed.client.EtcdClient;
import io.fireweed.format.fault.Fault;
import io.fireweed.format.fault.UnavailableException;
import io.fireweed.format.wire.Bytes;
import io.fireweed.host.Retry;
import io.fireweed.host.Waiting;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.atomic.AtomicLong;

/// What a cluster is given to do before it is lost: puts, changes and deletes of keys like those of
/// Kubernetes, some of them on leases, by many writers at once.
///
/// Each writer has keys of its own, so every acknowledged call changes the store and makes exactly
/// one revision.
final class DrillLoad {
  /// The revision of the first change in a new store.
  static final long FIRST_REVISION = 2;

  private static final int WRITERS = 48;
  private static final int KEYS_OF_WRITER = 40;
  private static final int CALLS_BETWEEN_DELETES = 11;
  private static final int CALLS_BETWEEN_LEASED = 7;
  private static final Duration LEASE = Duration.ofHours(1);

  /// For the first answer: a busy machine may have an election just then.
  private static final Duration PATIENCE = Duration.ofSeconds(20);

  private static final Duration BACKOFF = Duration.ofMillis(50);
  private static final String SPEC = "image: registry.example/app:%d, restarts: %d, ".repeat(4);

  private final List<EtcdClient> clients;
  private final AtomicLong acknowledged = new AtomicLong();
  private final AtomicLong unanswered = new AtomicLong();

  /// @param clients one for each member: followers are written through, too
  DrillLoad(List<EtcdClient> clients) {
    this.clients = List.copyOf(clients);
  }

  /// How it went.
  ///
  /// @param unanswered calls that may have changed the store, or not
  record Told(long acknowledged, long unanswered, Duration took) {
    StepResult result() {
      double seconds = Math.max(1, took.toMillis()) / 1e3;
      String words =
          String.format(
              Locale.ROOT,
              "%,d writes acknowledged, %,.0f a second",
              acknowledged,
              acknowledged / seconds);
      return acknowledged == 0
          ? new StepResult.Unhealthy("no write was acknowledged", List.of())
          : new StepResult.Passed(
              unanswered == 0 ? words : words + "; " + unanswered + " without an answer");
    }
  }

  /// Writes for some time.
  Told run(Duration time) throws IOException {
    long lease = grant();
    long start = System.nanoTime();
    long deadline = start + time.toNanos();
    List<Thread> writers = new ArrayList<>();
    for (int i = 0; i < WRITERS; i++) {
      int writer = i;
      writers.add(Thread.ofVirtual().start(() -> write(writer, lease, deadline)));
    }
    for (Thread writer : writers) {
      try {
        writer.join();
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new IOException("interrupted while writing", e);
      }
    }
    Duration took = Duration.ofNanos(System.nanoTime() - start);
    return new Told(acknowledged.get(), unanswered.get(), took);
  }

  private long grant() {
    Retry retry = Retry.every(BACKOFF).within(PATIENCE);
    while (true) {
      try {
        return clients.getFirst().grantLease(0, LEASE);
      } catch (UnavailableException notYet) {
        if (!retry.again()) {
          throw notYet;
        }
      }
    }
  }

  private boolean goesOn(long deadline) {
    return System.nanoTime() - deadline < (acknowledged.get() == 0 ? PATIENCE.toNanos() : 0);
  }

  private void write(int writer, long lease, long deadline) {
    EtcdClient client = clients.get(writer % clients.size());
    for (int call = 0; goesOn(deadline); call++) {
      String key = "/registry/pods/space-" + writer + "/pod-" + call % KEYS_OF_WRITER;
      try {
        if (call % CALLS_BETWEEN_DELETES == CALLS_BETWEEN_DELETES - 1) {
          // Delete the key that the previous call has put.
          String last = "/registry/pods/space-" + writer + "/pod-" + (call - 1) % KEYS_OF_WRITER;
          acknowledged.addAndGet(client.delete(Bytes.ofUtf8(last)));
        } else {
          String value = SPEC.formatted(call, call, call, call, call, call, call, call);
          client.put(
              Bytes.ofUtf8(key), Bytes.ofUtf8(value), call % CALLS_BETWEEN_LEASED == 0 ? lease : 0);
          acknowledged.incrementAndGet();
        }
      } catch (Fault e) {
        unanswered.incrementAndGet();
        var _ = Waiting.hasPaused(BACKOFF);
      }
    }
  }
}
