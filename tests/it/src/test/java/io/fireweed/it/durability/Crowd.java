package io.fireweed.it.durability;

import io.fireweed.it.history.History;
import io.fireweed.it.history.Recorder;
import io.fireweed.it.served.Client;
import io.fireweed.it.served.Server;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicBoolean;

/// Four clients that put, read and swap until they are told to stop or get no answers any more.
final class Crowd {
  private static final int CLIENTS = 4;
  private static final int KEYS = 8;

  private final Recorder recorder;
  private final String round;
  private final long seed;
  private final AtomicBoolean over = new AtomicBoolean();
  private final List<Thread> threads = new ArrayList<>();

  /// @param round names the keys of this round: a register holds only so many calls
  Crowd(History history, String round, long seed) {
    this.recorder = new Recorder(history);
    this.round = round;
    this.seed = seed;
  }

  void start(Server server) {
    for (int i = 0; i < CLIENTS; i++) {
      int number = i;
      threads.add(Thread.ofPlatform().daemon().start(() -> work(server, number)));
    }
  }

  /// {@return how many writes were acknowledged so far}
  long acknowledged() {
    return recorder.acknowledged();
  }

  /// Waits until all have ended.
  void end() {
    over.set(true);
    for (Thread thread : threads) {
      try {
        thread.join();
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new IllegalStateException(e);
      }
    }
  }

  private void work(Server server, int number) {
    Random random = new Random(seed * 31 + number);
    try (Client client = server.connect()) {
      for (int i = 0; !over.get(); i++) {
        String key = round + "/" + random.nextInt(KEYS);
        String value = round + "-" + number + "-" + i;
        if (recorder.call(client, random, key, value) == Recorder.Answer.NONE) {
          return;
        }
      }
    }
  }
}
