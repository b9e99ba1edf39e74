package io.fireweed.agent;

import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/// A thread that does one round after another, and pauses between them unless it is woken.
final class Worker {
  private final Semaphore calls = new Semaphore(0);
  private final Thread thread;
  private volatile boolean isStopping;

  /// One round. It tells of its own failures.
  @FunctionalInterface
  interface Round {
    /// {@return the pause before the next}
    Duration run();
  }

  /// @param last is run once, after the last round
  Worker(String name, Round round, Runnable last) {
    this.thread =
        Thread.ofPlatform()
            .daemon()
            .name(name)
            .unstarted(
                () -> {
                  loop(round);
                  last.run();
                });
  }

  private void loop(Round round) {
    try {
      while (!isStopping) {
        if (calls.tryAcquire(round.run().toNanos(), TimeUnit.NANOSECONDS)) {
          calls.drainPermits();
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  void start() {
    thread.start();
  }

  /// Starts a worker that has work only with some settings, unless it was started. A hundred idle
  /// threads would cost memory, and time in every collection.
  void startOnce() {
    if (thread.getState() == Thread.State.NEW) {
      start();
    }
  }

  /// Ends the pause, or spares it the next.
  void wake() {
    calls.release();
  }

  /// Lets the round that is under way be the last.
  void stop() {
    isStopping = true;
    wake();
  }

  /// Ends that round too.
  void interrupt() {
    stop();
    thread.interrupt();
  }

  boolean isStopping() {
    return isStopping;
  }

  /// {@return false if its thread has ended}
  boolean isAlive() {
    return thread.getState() != Thread.State.TERMINATED;
  }

  /// {@return whether it has ended within that time}
  boolean endsWithin(Duration limit) {
    try {
      return !thread.isAlive() || thread.join(limit);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }
}
