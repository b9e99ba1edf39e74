package io.fireweed.server.member;

import io.fireweed.format.schema.MemberId;
import io.fireweed.raft.message.LogMessage.Heartbeat;
import io.fireweed.raft.message.Message;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Notices a leader that is late with its heartbeats: if that goes on, others will hold elections.
///
/// To be called by the core's thread, but for [#lateCount].
final class HeartbeatPace {
  private static final Logger LOG = LoggerFactory.getLogger(HeartbeatPace.class);

  private final Duration interval;
  private final LongSupplier nanoClock;
  private final LongAdder late = new LongAdder();
  private final Map<Long, Long> lastSent = new HashMap<>();

  /// @param interval between two heartbeats; twice as long is late
  HeartbeatPace(Duration interval, LongSupplier nanoClock) {
    this.interval = interval;
    this.nanoClock = nanoClock;
  }

  /// {@return how many heartbeats were sent too late; for any thread}
  long lateCount() {
    return late.sum();
  }

  /// This member has begun to lead, or has ceased to.
  void restart() {
    lastSent.clear();
  }

  /// These are being sent.
  void see(List<Message> messages) {
    for (Message message : messages) {
      if (message instanceof Heartbeat) {
        see(message.to());
      }
    }
  }

  private void see(long member) {
    long now = nanoClock.getAsLong();
    Long before = lastSent.put(member, now);
    Duration limit = interval.multipliedBy(2);
    if (before != null && now - before > limit.toNanos()) {
      late.increment();
      LOG.atWarn()
          .addKeyValue("to", new MemberId(member))
          .addKeyValue("heartbeat-interval", interval)
          .addKeyValue("expected-duration", limit)
          .addKeyValue("exceeded-duration", Duration.ofNanos(now - before).minus(limit))
          .log(
              "leader failed to send out heartbeat on time; took too long, leader is overloaded"
                  + " likely from slow disk");
    }
  }
}
