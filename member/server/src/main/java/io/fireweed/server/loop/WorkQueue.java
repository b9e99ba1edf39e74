package io.fireweed.server.loop;

import java.util.List;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;

/// What waits to be done: any number of threads add, one at a time takes.
final class WorkQueue<T> {
  private final ConcurrentLinkedQueue<T> queue = new ConcurrentLinkedQueue<>();
  private final AtomicInteger size = new AtomicInteger();

  void add(T work) {
    queue.add(work);
    size.incrementAndGet();
  }

  /// {@return about how much waits}
  int size() {
    return size.get();
  }

  boolean isEmpty() {
    return queue.isEmpty();
  }

  void drainTo(List<T> batch, int most) {
    for (int i = 0; i < most; i++) {
      T work = queue.poll();
      if (work == null) {
        return;
      }
      size.decrementAndGet();
      batch.add(work);
    }
  }
}
