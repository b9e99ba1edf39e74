package io.fireweed.it.failure;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.fixtures.Eventually;
import io.fireweed.it.cluster.Member;
import io.fireweed.it.served.Client;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/// Keeps a short lease alive through some members. It must live on; if it ends within its time
/// after an acknowledged renewal, no slow machine is an excuse.
final class LeaseHolder implements AutoCloseable {
  static final Duration TTL = Duration.ofSeconds(3);

  private static final Duration PERIOD = Duration.ofMillis(200);

  private final Round round;
  private final boolean isGoFrozen;
  private final List<Member> through;
  private final ScheduledExecutorService clock = Executors.newSingleThreadScheduledExecutor();
  private volatile long id;
  private volatile long renewedAt = System.nanoTime();
  private volatile long foundGoneAt;
  private int turn;

  /// @param isGoFrozen whether a leader of Go's will wake, which is known to revoke living leases
  LeaseHolder(Round round, List<Member> through, boolean isGoFrozen) {
    this.isGoFrozen = isGoFrozen;
    this.round = round;
    this.through = through;
    round.insist(through.getFirst(), client -> id = client.grant(0, TTL.toSeconds()).getID());
    clock.scheduleWithFixedDelay(this::renew, 0, PERIOD.toNanos(), TimeUnit.NANOSECONDS);
  }

  private void renew() {
    Client client = round.client(through.get(turn++ % through.size()));
    long began = System.nanoTime();
    try {
      if (client.patientFor(TTL.dividedBy(4)).keepAlive(id).getTTL() > 0) {
        renewedAt = began;
      } else if (foundGoneAt == 0) {
        foundGoneAt = System.nanoTime();
      }
    } catch (StatusRuntimeException unanswered) {
      // The next member is asked soon.
    }
  }

  /// Waits for one more answer, and tells the round if the lease has ended.
  @Override
  public void close() {
    long now = System.nanoTime();
    try (clock) {
      Eventually.within(
          Member.PATIENCE, () -> "a renewal", () -> renewedAt > now || foundGoneAt != 0);
    }
    if (foundGoneAt != 0 && isGoFrozen) {
      round.remark("a living lease ended after a leader of Go's was frozen (etcd-io/etcd#15247)");
    } else if (foundGoneAt != 0) {
      Duration after = Duration.ofNanos(foundGoneAt - renewedAt);
      assertThat(after).as("from a renewal to the end of its lease").isGreaterThanOrEqualTo(TTL);
      round.late("a lease ended, since no renewal got through for " + Tally.seconds(after));
    }
  }
}
