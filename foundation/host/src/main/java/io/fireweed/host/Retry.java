package io.fireweed.host;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/// The pace of one loop that polls or tries again: how long it pauses, and when it gives up. The
/// loop stays the caller's, who knows which failures pass and what to say of the last one.
///
/// ```java
/// Retry retry = Retry.every(PAUSE).within(LIMIT);
/// while (true) {
///   try {
///     return ask();
///   } catch (UnavailableException notYet) {
///     if (!retry.again()) {
///       throw notYet;
///     }
///   }
/// }
/// ```
///
/// Time counts from its making. Without a limit it never gives up. It belongs to one thread.
public final class Retry {
  private final LongSupplier nanoTime;
  private final long beganNanos;
  private final Duration longest;
  private Duration next;
  private Optional<Duration> limit = Optional.empty();
  private long triesMax = Long.MAX_VALUE;
  private long tries = 1;
  private boolean isScattered;

  Retry(Duration first, Duration longest, LongSupplier nanoTime) {
    if (!first.isPositive() || longest.compareTo(first) < 0) {
      throw new IllegalArgumentException(
          "pauses: expected 0 < first <= longest, found " + first + " and " + longest);
    }
    this.nanoTime = nanoTime;
    this.beganNanos = nanoTime.getAsLong();
    this.next = first;
    this.longest = longest;
  }

  /// {@return the same pause after each try}
  public static Retry every(Duration pause) {
    return doubling(pause, pause);
  }

  /// {@return a back-off: each pause is twice the one before, up to `longest`}
  public static Retry doubling(Duration first, Duration longest) {
    return new Retry(first, longest, System::nanoTime);
  }

  /// Gives up after the first try that ends when `time` is over.
  public Retry within(Duration time) {
    limit = Optional.of(time);
    return this;
  }

  /// Gives up after so many tries, the first included.
  public Retry atMost(int count) {
    triesMax = count;
    return this;
  }

  /// Draws each pause out to up to twice its length, so that many who failed together do not come
  /// back together.
  public Retry scattered() {
    isScattered = true;
    return this;
  }

  /// {@return whether the try that has just failed was the last}
  public boolean isOver() {
    return tries >= triesMax
        || (limit.isPresent()
            && Duration.ofNanos(nanoTime.getAsLong() - beganNanos).compareTo(limit.get()) >= 0);
  }

  /// Counts one more try, for a caller that tells of the pause or takes it itself.
  ///
  /// @return the pause before that try
  public Duration nextPause() {
    Duration pause = next;
    tries++;
    next = pause.compareTo(longest.minus(pause)) < 0 ? pause.plus(pause) : longest;
    return isScattered
        ? pause.plusNanos(ThreadLocalRandom.current().nextLong(pause.toNanos()))
        : pause;
  }

  /// Pauses before the next try.
  ///
  /// @return false at once if there is none, or if this thread is interrupted, which it stays
  public boolean again() {
    return !isOver() && Waiting.hasPaused(nextPause());
  }

  /// Asks until the answer is yes, at least once.
  ///
  /// @return false if it has given up
  public boolean until(BooleanSupplier condition) throws InterruptedException {
    while (!condition.getAsBoolean()) {
      if (isOver()) {
        return false;
      }
      Waiting.sleep(nextPause());
    }
    return true;
  }
}
