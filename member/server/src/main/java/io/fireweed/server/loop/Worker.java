package io.fireweed.server.loop;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

/// A thread that carries out tasks in the order in which they were given, all that wait at once.
final class Worker<T> {
  /// How a batch is carried out.
  interface Work<T> {
    void carryOut(List<T> batch) throws IOException;
  }

  private static final int MAX_BATCH = 1024;

  private final WorkQueue<T> waiting = new WorkQueue<>();
  private final Work<T> work;
  private final Consumer<Throwable> whenBroken;
  private final Thread thread;
  private volatile boolean stopping;

  /// @param whenBroken told when a batch fails, after which nothing more is carried out
  Worker(String name, Work<T> work, Consumer<Throwable> whenBroken) {
    this.work = work;
    this.whenBroken = whenBroken;
    this.thread = Thread.ofPlatform().name(name).daemon().unstarted(this::run);
  }

  void start() {
    thread.start();
  }

  /// The task is carried out when the thread is [woken][#wake], if not before.
  void add(T task) {
    waiting.add(task);
  }

  void wake() {
    if (!waiting.isEmpty()) {
      LockSupport.unpark(thread);
    }
  }

  private void run() {
    List<T> batch = new ArrayList<>();
    try {
      while (!stopping) {
        if (waiting.isEmpty()) {
          LockSupport.park(this);
        }
        waiting.drainTo(batch, MAX_BATCH);
        if (!batch.isEmpty()) {
          work.carryOut(List.copyOf(batch));
          batch.clear();
        }
      }
    } catch (IOException | RuntimeException | Error trouble) {
      whenBroken.accept(trouble);
    }
  }

  /// Ends the thread after the batch under way, and waits for that.
  void close() {
    stopping = true;
    LockSupport.unpark(thread);
    boolean interrupted = false;
    while (thread.isAlive()) {
      try {
        thread.join(TimeUnit.SECONDS.toMillis(1));
        LockSupport.unpark(thread);
      } catch (InterruptedException again) {
        interrupted = true;
      }
    }
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
  }
}
