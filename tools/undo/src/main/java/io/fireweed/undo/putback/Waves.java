package io.fireweed.undo.putback;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/// Decides how many keys go to the cluster at once, and how often, by how soon it answers.
///
/// The calls of a wave are sent together, and the next wave follows their last answer. So the
/// request of another client waits behind one wave at most. Some waves are kept as small as such a
/// request, to learn how long the cluster takes without our load. The other waves grow while they
/// take at most twice as long, and shrink when they take longer.
///
/// After each wave the cluster rests for as long as the wave took. A member answers before it has
/// written the keys into its db, and that work holds other clients up too. Without rests, it would
/// also lengthen the small waves, and so pass for the usual time.
final class Waves {
  private static final int MAX_KEYS = 1024;
  private static final int ALLOWED_SLOWDOWN = 2;
  private static final int WAVES_PER_SAMPLE = 16;

  /// Their median counts, so that an election or one slow sync does not pass for the usual time.
  private static final int SAMPLES = 5;

  /// A wave that takes longer has waited for something else, such as an election.
  private static final long MAX_REST_NANOS = Duration.ofSeconds(1).toNanos();

  private final int leastKeys;
  private final LongSupplier nanoTime;
  private final Consumer<Duration> pause;
  private final Deque<Long> sampleNanos = new ArrayDeque<>();
  private int keyCount;
  private long waveCount;
  private volatile long restedAtNanos;

  /// @param leastKeys as many as the cluster answers in about the time of one
  Waves(int leastKeys) {
    this(leastKeys, System::nanoTime, Pace::pause);
  }

  /// @param pause lets time pass on the clock `nanoTime`, and ignores a negative time
  Waves(int leastKeys, LongSupplier nanoTime, Consumer<Duration> pause) {
    this.leastKeys = leastKeys;
    this.nanoTime = nanoTime;
    this.pause = pause;
    this.keyCount = leastKeys;
    this.restedAtNanos = nanoTime.getAsLong();
  }

  /// Hands all keys to `send`, in their order, one wave at a time. The time that the caller spends
  /// between two calls counts as rest.
  ///
  /// @param send returns when the cluster has answered
  <T> void run(List<T> keys, Consumer<List<T>> send) {
    int done = 0;
    while (done < keys.size()) {
      pause.accept(Duration.ofNanos(restedAtNanos - nanoTime.getAsLong()));
      int wanted = nextKeyCount();
      List<T> wave = keys.subList(done, Math.min(keys.size(), done + wanted));
      long began = nanoTime.getAsLong();
      send.accept(wave);
      if (wave.size() >= leastKeys) {
        long tookNanos = nanoTime.getAsLong() - began;
        learn(wave.size(), tookNanos);
        restedAtNanos = began + tookNanos + Math.min(tookNanos, MAX_REST_NANOS);
      }
      done += wave.size();
    }
  }

  private synchronized int nextKeyCount() {
    return isSampleDue() ? leastKeys : keyCount;
  }

  private synchronized void learn(int sentKeys, long tookNanos) {
    if (isSampleDue()) {
      sampleNanos.addLast(tookNanos);
      if (sampleNanos.size() > SAMPLES) {
        sampleNanos.removeFirst();
      }
    } else if (tookNanos > ALLOWED_SLOWDOWN * usualNanos()) {
      keyCount = Math.max(leastKeys, sentKeys - sentKeys / 4);
    } else if (sentKeys >= keyCount) {
      keyCount = Math.min(MAX_KEYS, keyCount + Math.ceilDiv(keyCount, 8));
    }
    waveCount++;
  }

  private boolean isSampleDue() {
    return waveCount < SAMPLES || waveCount % WAVES_PER_SAMPLE == 0;
  }

  private long usualNanos() {
    return sampleNanos.stream().sorted().toList().get(SAMPLES / 2);
  }
}
