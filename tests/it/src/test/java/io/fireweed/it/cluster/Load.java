package io.fireweed.it.cluster;

import io.fireweed.fixtures.Eventually;
import io.fireweed.fixtures.TestTier;
import io.fireweed.it.history.History;
import io.fireweed.it.history.Recorder;
import io.fireweed.it.served.Client;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;

/// Clients that put, read and swap through all members, until they are told to stop. Where one gets
/// no answer it goes on at another member, as etcd's client does.
final class Load implements AutoCloseable {
  private static final int CLIENTS = 6;
  private static final int KEYS = 4;

  /// After so many calls of all clients they take new keys: the search for an order of the calls on
  /// one key grows with their number. That old keys are told truly shows in the revisions.
  private static final int CALLS_OF_KEYS = 400;

  /// After so many calls a client moves on, so that members that came back are asked again.
  private static final int CALLS_OF_MEMBER = 50;

  private static final Duration CALL_LIMIT = Duration.ofSeconds(4);

  /// Before each new connection: members that start need the processor.
  private static final Duration BACKOFF = Duration.ofMillis(50);

  /// Between the calls of a client. The gate shares its cores with other tests.
  private static final Duration PAUSE = Duration.ofMillis(TestTier.isSoak() ? 0 : 30);

  private final Cluster cluster;
  private final String round;
  private final Recorder recorder;
  private final AtomicInteger calls = new AtomicInteger();
  private final List<Thread> threads = new ArrayList<>();
  private volatile boolean over;

  private Load(Cluster cluster, History history, String round) {
    this.cluster = cluster;
    this.round = round;
    this.recorder = new Recorder(history);
  }

  /// @param round a word that no other load of the same history has
  static Load start(Cluster cluster, History history, String round, long seed) {
    Load load = new Load(cluster, history, round);
    for (int i = 0; i < CLIENTS; i++) {
      int number = i;
      load.threads.add(
          Thread.ofPlatform()
              .name("load-" + number)
              .daemon()
              .start(() -> load.work(number, new Random(seed * 31 + number))));
    }
    return load;
  }

  /// Waits until so many more writes have been acknowledged.
  void awaitWrites(int count) {
    long enough = recorder.acknowledged() + count;
    Eventually.within(
        Member.PATIENCE,
        () -> count + " more writes, " + recorder.acknowledged() + " of " + enough + " are done",
        () -> recorder.acknowledged() >= enough);
  }

  private void work(int number, Random random) {
    for (int turn = number, i = 0; !over; turn++) {
      List<Member> members = List.copyOf(cluster.members());
      Member member = members.get(turn % members.size());
      LockSupport.parkNanos(BACKOFF.toNanos());
      if (!member.isRunning()) {
        continue;
      }
      try (Client connection = member.connect()) {
        Client client = connection.patientFor(CALL_LIMIT);
        for (int left = CALLS_OF_MEMBER; left > 0 && !over; left--, i++) {
          LockSupport.parkNanos(PAUSE.toNanos());
          String key = round + "/" + calls.getAndIncrement() / CALLS_OF_KEYS;
          String value = round + "-" + number + "-" + i;
          if (recorder.call(client, random, key + "/" + random.nextInt(KEYS), value)
              == Recorder.Answer.NONE) {
            i++;
            break;
          }
        }
      }
    }
  }

  /// Ends the clients and waits for them.
  @Override
  public void close() {
    over = true;
    for (Thread thread : threads) {
      try {
        thread.join();
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new IllegalStateException(e);
      }
    }
  }
}
