package io.fireweed.recovery.pod;

import io.fireweed.host.Waiting;
import io.fireweed.recovery.machine.Waiter;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;

/// Ends a command in a pod at one of its pauses, from which it can be resumed.
final class GivingWay extends InterruptedIOException {
  private static final long serialVersionUID = 1L;

  private GivingWay() {
    super("a newer fireweed node command in this pod has taken over");
  }

  /// Gives way when an operator wants the turn, or when the command has waited long enough.
  static final class Clock implements Waiter.Time {
    private final CommandTurn turn;
    private Duration left;

    /// @param limit for the sum of all pauses. Slow work does not count, so that it gets done.
    Clock(CommandTurn turn, Duration limit) {
      this.turn = turn;
      this.left = limit;
    }

    @Override
    public long nanos() {
      return System.nanoTime();
    }

    @Override
    public void pause(Duration length) throws IOException {
      if (left.isNegative() || turn.isWantedByOperator()) {
        throw new GivingWay();
      }
      // Each poll logs in anew, which is costly for etcd.
      Duration longer = Collections.max(List.of(length, Duration.ofSeconds(1)));
      left = left.minus(longer);
      Waiting.pause(longer);
    }
  }
}
