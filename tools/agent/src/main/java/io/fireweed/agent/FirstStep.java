package io.fireweed.agent;

import java.time.Duration;
import java.util.OptionalLong;
import java.util.function.LongSupplier;

/// Whether an agent is still starting. Its first step may need minutes for a base, and the agent is
/// not behind while that step makes progress.
final class FirstStep {
  /// A step that gives no sign for so long, beyond `backup.every`, hangs.
  private static final Duration LONGEST_SILENCE = Duration.ofSeconds(40);

  /// During an upload the step gives signs whether or not the store takes any bytes.
  private static final Duration LONGEST_STEP = Duration.ofMinutes(15);

  /// What the step has stored is as old as its beginning, until a tick follows.
  private static final Duration FIRST_TICK = Duration.ofSeconds(15);

  private final LongSupplier nanoTime;
  private final long beganNanos;
  private volatile long movedNanos;
  private volatile OptionalLong endedNanos = OptionalLong.empty();

  FirstStep(LongSupplier nanoTime) {
    this.nanoTime = nanoTime;
    this.beganNanos = nanoTime.getAsLong();
    this.movedNanos = beganNanos;
  }

  void moved() {
    movedNanos = nanoTime.getAsLong();
  }

  /// With success or without.
  void ended() {
    if (endedNanos.isEmpty()) {
      endedNanos = OptionalLong.of(nanoTime.getAsLong());
    }
  }

  /// @param every the time between two signs during an upload
  boolean isMakingProgress(Duration every) {
    long now = nanoTime.getAsLong();
    return now - endedNanos.orElse(now) < FIRST_TICK.toNanos()
        && now - movedNanos < LONGEST_SILENCE.plus(every).toNanos()
        && now - beganNanos < LONGEST_STEP.toNanos();
  }
}
