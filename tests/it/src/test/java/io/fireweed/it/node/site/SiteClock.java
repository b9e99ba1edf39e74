package io.fireweed.it.node.site;

import io.fireweed.fixtures.Eventually;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;

/// The clock of the commands and agents of one site. It skips the time in which a scenario would
/// only wait. Members, and the limits of network calls, stay in real time.
public final class SiteClock implements InstantSource {
  private Duration ahead = Duration.ZERO;
  private Instant notBefore = Instant.EPOCH;
  private boolean maySkip = true;

  @Override
  public synchronized Instant instant() {
    Instant now = Instant.now().plus(ahead);
    return now.isBefore(notBefore) ? notBefore : now;
  }

  /// Begins a story in the past, so that its days can pass. Starting a member by hand ends that.
  public synchronized void goBack(Duration time) {
    ahead = time.negated();
    notBefore = Instant.EPOCH;
  }

  /// Returns once that time has passed.
  public void pass(Instant time) {
    synchronized (this) {
      if (maySkip && instant().isBefore(time)) {
        ahead = Duration.between(Instant.now(), time);
      }
    }
    Eventually.within(Site.PATIENCE, time::toString, () -> instant().isAfter(time));
  }

  /// Stands still until the machine's clock has caught up. Call it before writing a member's log by
  /// hand, because Fireweed compares the times of those files with the time of a recovery plan.
  public void catchUp() {
    Instant reached;
    synchronized (this) {
      reached = instant();
      notBefore = reached;
      ahead = Duration.ZERO;
    }
    Eventually.within(Site.PATIENCE, reached::toString, () -> Instant.now().isAfter(reached));
  }

  /// Catches up, and skips nothing from then on, because a process has the machine's clock.
  public void returnToRealTime() {
    synchronized (this) {
      maySkip = false;
    }
    catchUp();
  }
}
