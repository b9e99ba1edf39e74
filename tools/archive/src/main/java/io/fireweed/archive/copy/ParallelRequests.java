package io.fireweed.archive.copy;

import io.fireweed.host.Waiting;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

/// Runs requests on a few threads, because each spends most of its time waiting for the store.
final class ParallelRequests {
  interface Task {
    void run() throws IOException;
  }

  private ParallelRequests() {}

  /// Returns when all threads have ended. After a failure, no further task begins.
  static void run(List<Task> tasks, int threadCount) throws IOException {
    AtomicInteger next = new AtomicInteger();
    Callable<Boolean> worker =
        () -> {
          try {
            for (int i = next.getAndIncrement(); i < tasks.size(); i = next.getAndIncrement()) {
              tasks.get(i).run();
            }
            return true;
          } finally {
            next.set(tasks.size());
          }
        };
    try (ExecutorService threads =
        Executors.newThreadPerTaskExecutor(Thread.ofPlatform().daemon().name("copy").factory())) {
      for (Future<Boolean> running :
          Stream.generate(() -> threads.submit(worker)).limit(threadCount).toList()) {
        boolean _ = Waiting.on(running);
      }
    }
  }
}
