package io.fireweed.agent;

import java.time.Duration;
import java.util.OptionalLong;
import java.util.function.LongSupplier;

/// Tracks the first backup run after the agent has started. That run may need minutes for a base,
/// and the alarm `behind` is not raised while the run makes progress.
final class FirstStep {
  /// A run counts as hanging if it reports no progress for `backup.every` plus this time.
  private static final Duration LONGEST_SILENCE = Duration.ofSeconds(40);

  /// The limit for the whole run. It is needed because a run reports progress during an upload even
  /// if the store accepts no bytes.
  private static final Duration LONGEST_STEP = Duration.ofMinutes(15);

  /// How long to wait for the first tick after the run. Until that tick, the newest backup is as
  /// old as the start of the run.
  private static final Duration FIRST_TICK = Duration.ofSeconds(15);

  private final LongSupplier nanoTime;
  private final long beganNanos;
  private volatile long progressNanos;
  private volatile OptionalLong endedNanos = OptionalLong.empty();

  FirstStep(LongSupplier nanoTime) {
    this.nanoTime = nanoTime;
    this.beganNanos = nanoTime.getAsLong();
    this.progressNanos = beganNanos;
  }

  void noteProgress() {
    progressNanos = nanoTime.getAsLong();
  }

  /// Records that a run has ended, whether or not it succeeded.
  void ended() {
    if (endedNanos.isEmpty()) {
      endedNanos = OptionalLong.of(nanoTime.getAsLong());
    }
  }

  /// @param every the time between two progress reports during an upload
  boolean isMakingProgress(Duration every) {
    long now = nanoTime.getAsLong();
    return now - endedNanos.orElse(now) < FIRST_TICK.toNanos()
        && now - progressNanos < LONGEST_SILENCE.plus(every).toNanos()
        && now - beganNanos < LONGEST_STEP.toNanos();
  }
}
