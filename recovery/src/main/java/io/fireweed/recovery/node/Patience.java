package io.fireweed.recovery.node;

import io.fireweed.archive.Waiting;
import io.fireweed.format.fault.UnavailableException;
import java.io.IOException;
import java.time.Duration;
import java.util.function.Consumer;

/// Waits for other machines, and says what for. The longer it has waited, the less often it looks.
public final class Patience {
  private static final Duration SHORTEST_PAUSE = Duration.ofMillis(100);
  private static final Duration LONGEST_PAUSE = Duration.ofSeconds(5);

  private final Duration limit;
  private final Consumer<String> say;
  private final long beganNanos = System.nanoTime();
  private String awaited = "";
  private long awaitedNanos;

  /// @param limit for the whole command
  /// @param say takes a line for the operator
  public Patience(Duration limit, Consumer<String> say) {
    this.limit = limit;
    this.say = say;
  }

  void say(String line) {
    say.accept(line);
  }

  boolean isOver() {
    return Duration.ofNanos(System.nanoTime() - beganNanos).compareTo(limit) >= 0;
  }

  /// Lets a moment pass before the next look.
  ///
  /// @throws UnavailableException if the time is over
  void pause(String what) throws IOException {
    if (isOver()) {
      throw new UnavailableException(
          "--timeout is over while waiting " + what,
          "run the same command again to go on; all machines: fireweed node status");
    }
    if (!what.equals(awaited)) {
      awaited = what;
      awaitedNanos = System.nanoTime();
      say("waiting " + what);
    }
    Waiting.pause(
        Duration.ofNanos(
            Math.clamp(
                (System.nanoTime() - awaitedNanos) / 8,
                SHORTEST_PAUSE.toNanos(),
                LONGEST_PAUSE.toNanos())));
  }
}
