package io.fireweed.host;

import io.fireweed.format.fault.UnavailableException;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/// Work that may hang, as on a store or a disk. It has a thread of its own, for which nobody waits
/// beyond a limit.
public final class Errand<T> {
  private final FutureTask<T> task;
  private final Duration limit;
  private final long beganNanos = System.nanoTime();
  private volatile boolean isOverdue;

  /// Begins the work, and with it the limit.
  public Errand(String name, Duration limit, Callable<T> work) {
    this.task = new FutureTask<>(work);
    this.limit = limit;
    Thread.ofPlatform().daemon().name(name).start(task);
  }

  /// {@return its result}
  ///
  /// @throws UnavailableException if the limit has passed; the work goes on
  /// @throws IOException what the work threw, as any other exception of it
  public T await() throws IOException {
    try {
      T _ = task.get(beganNanos + limit.toNanos() - System.nanoTime(), TimeUnit.NANOSECONDS);
    } catch (TimeoutException silent) {
      isOverdue = true;
      throw new UnavailableException("no answer within " + limit.toSeconds() + " s");
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (ExecutionException failure) {
      // It is thrown below as what it was.
    }
    return Waiting.on(task);
  }

  /// {@return whether [#await] has given up on the work, which need not have failed}
  public boolean isOverdue() {
    return isOverdue;
  }
}
