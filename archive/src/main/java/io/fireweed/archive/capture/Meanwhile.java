package io.fireweed.archive.capture;

import io.fireweed.format.fault.Fault;
import io.fireweed.host.Waiting;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/// Goes on saving segments while the store is busy with something slow.
///
/// A base over a thin line takes longer than a cluster keeps its revisions, and no other run begins
/// before this one ends. Without this, each base would be followed by a hole and the next base.
final class Meanwhile {
  private static final Duration SHORTEST_INTERVAL = Duration.ofSeconds(5);

  private final Run run;
  private boolean hasSaved;

  Meanwhile(Run run) {
    this.run = run;
  }

  /// {@return what the slow work gives} It runs on another thread, and may use only the store.
  <T> T during(Callable<T> slow) throws IOException {
    Duration interval = Collections.max(List.of(run.job().schedule().every(), SHORTEST_INTERVAL));
    try (ExecutorService other = Executors.newSingleThreadExecutor()) {
      Future<T> work = other.submit(slow);
      other.shutdown();
      while (!other.awaitTermination(interval.toMillis(), TimeUnit.MILLISECONDS)) {
        save();
      }
      return Waiting.on(work);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted while waiting for the store");
    }
  }

  /// {@return whether the head may know of a later moment than that at which the run began}
  boolean hasSaved() {
    return hasSaved;
  }

  private void save() {
    try (LiveCluster cluster = run.reach()) {
      Attempt attempt = new Attempt(run, cluster, cluster.voters().getFirst());
      hasSaved = true;
      attempt.keepUp();
    } catch (MemberFailure | Fault | IOException failure) {
      // The slow work is worth finishing, and the next run meets what is wrong.
      run.note("while the store was busy, new revisions were not saved: " + failure.getMessage());
    }
  }
}
