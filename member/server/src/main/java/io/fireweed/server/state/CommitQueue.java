package io.fireweed.server.state;

import io.fireweed.format.fault.UnavailableException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// What the committer is to do and when, and where others wait for it.
final class CommitQueue {
  /// Nothing is to be done unless something new comes.
  static final long NEVER = Long.MAX_VALUE;

  private final StateOptions options;
  private final LongSupplier nanoTime;
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition work = lock.newCondition();
  private final Condition room = lock.newCondition();

  /// What follows is guarded by the lock; those that are volatile are written under it.
  private List<CompletableFuture<Long>> flushes = new ArrayList<>();

  private volatile boolean hasChanges;
  private volatile boolean isFull;
  private volatile boolean isAwaited;
  private long firstChangeNanos;
  private long alarmNanos = NEVER;
  private long commits;
  private boolean stopping;
  private volatile @Nullable Throwable failure;

  CommitQueue(StateOptions options, LongSupplier nanoTime) {
    this.options = options;
    this.nanoTime = nanoTime;
  }

  /// {@return the time by the clock of this state}
  long now() {
    return nanoTime.getAsLong();
  }

  /// Something has been applied.
  ///
  /// @param changes that wait for a commit
  void changed(long changes) {
    if (hasChanges && (isFull || changes < options.batchLimit())) {
      return;
    }
    lock.lock();
    try {
      if (!hasChanges) {
        hasChanges = true;
        firstChangeNanos = now();
      }
      isFull = isFull || changes >= options.batchLimit();
      work.signal();
    } finally {
      lock.unlock();
    }
  }

  /// {@return completed with the index that is durable then, when everything applied before this
  /// call is}
  CompletableFuture<Long> flush() {
    CompletableFuture<Long> durable = new CompletableFuture<>();
    lock.lock();
    try {
      if (stopping || failure != null) {
        durable.completeExceptionally(unavailable());
      } else {
        flushes.add(durable);
        work.signal();
      }
    } finally {
      lock.unlock();
    }
    return durable;
  }

  /// Wakes the committer at that time at the latest, or at once; replaces what was set before.
  void wakeAt(long nanos) {
    lock.lock();
    try {
      alarmNanos = nanos;
      work.signal();
    } finally {
      lock.unlock();
    }
  }

  /// Asks for a commit at once, because too much waits for it. {@return commits so far}
  long hurry() {
    lock.lock();
    try {
      isFull = true;
      hasChanges = true;
      work.signal();
      return commits;
    } finally {
      lock.unlock();
    }
  }

  /// Waits until there were more commits than `seen`, or there will be none.
  void awaitCommitAfter(long seen) {
    lock.lock();
    try {
      isAwaited = true;
      while (commits == seen && failure == null && !stopping) {
        room.awaitUninterruptibly();
      }
    } finally {
      isAwaited = false;
      lock.unlock();
    }
  }

  /// {@return whether somebody waits for a commit, because too much waits for it}
  boolean isAwaited() {
    return isAwaited;
  }

  /// Waits until there is something to do. Changes made from now on count for the turn after.
  CommitWork next() {
    lock.lock();
    try {
      awaitWork();
      return take();
    } finally {
      lock.unlock();
    }
  }

  /// {@return what there is to do now, if anything}
  Optional<CommitWork> poll() {
    lock.lock();
    try {
      return waitNanos() > 0 ? Optional.empty() : Optional.of(take());
    } finally {
      lock.unlock();
    }
  }

  /// {@return how long until [#poll] has something if nothing new comes, or [#NEVER]}
  long idleNanos() {
    lock.lock();
    try {
      return waitNanos();
    } finally {
      lock.unlock();
    }
  }

  private CommitWork take() {
    List<CompletableFuture<Long>> taken = flushes;
    flushes = new ArrayList<>();
    hasChanges = false;
    isFull = false;
    alarmNanos = NEVER;
    return new CommitWork(taken, stopping);
  }

  private void awaitWork() {
    try {
      for (long wait = waitNanos(); wait > 0; wait = waitNanos()) {
        long _ = work.awaitNanos(wait);
      }
    } catch (InterruptedException nobodyDoesThat) {
      throw new IllegalStateException("the committer was interrupted", nobodyDoesThat);
    }
  }

  private long waitNanos() {
    if (stopping || isFull || !flushes.isEmpty()) {
      return 0;
    }
    long now = now();
    long wait = alarmNanos == NEVER ? NEVER : Math.max(0, alarmNanos - now);
    if (hasChanges) {
      long due = firstChangeNanos + options.batchInterval().toNanos() - now;
      wait = Math.min(wait, Math.max(0, due));
    }
    return wait;
  }

  /// A commit is through.
  void committed() {
    lock.lock();
    try {
      commits++;
      room.signalAll();
    } finally {
      lock.unlock();
    }
  }

  /// No further work; what waits is done first.
  void stop() {
    lock.lock();
    try {
      stopping = true;
      work.signal();
    } finally {
      lock.unlock();
    }
  }

  /// Nothing can become durable any more: everybody who waits is told.
  void fail(Throwable cause) {
    List<CompletableFuture<Long>> waiting;
    lock.lock();
    try {
      failure = failure == null ? cause : failure;
      waiting = List.copyOf(flushes);
      flushes.clear();
      room.signalAll();
    } finally {
      lock.unlock();
    }
    waiting.forEach(answer -> answer.completeExceptionally(unavailable()));
  }

  void requireSound() {
    if (failure != null) {
      throw unavailable();
    }
  }

  /// Refuses further work on the db after its end, or after a failure.
  void requireOpen() {
    lock.lock();
    try {
      if (stopping || failure != null) {
        throw unavailable();
      }
    } finally {
      lock.unlock();
    }
  }

  UnavailableException unavailable() {
    Throwable cause = failure;
    if (cause == null) {
      return new UnavailableException("the member has stopped");
    }
    UnavailableException told =
        new UnavailableException(
            "the db could not be written: " + cause.getMessage(),
            "free space or replace the disk, then start the member again");
    told.initCause(cause);
    return told;
  }
}
