package io.fireweed.agent.monitor;

import io.fireweed.agent.status.AgentAlarm;
import io.fireweed.agent.status.Coverage;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Notices when the alarms of one cluster and repository begin and end.
public final class AlarmWatch {
  /// An agent that barely keeps up ends `behind` with each upload, and raises it again seconds
  /// later. So the end of that alarm is announced only when it has lasted this long.
  private static final Duration CAUGHT_UP = Duration.ofMinutes(1);

  /// `copy_source` stays until it is acknowledged, so it is announced again when the source loses
  /// more. A deletion that goes on would otherwise be announced twice a minute.
  private static final Duration BETWEEN_LOSSES = Duration.ofMinutes(15);

  private Instant lastBehind = Instant.EPOCH;
  private Instant lastLoss = Instant.EPOCH;
  private final Map<AgentAlarm.Kind, AgentAlarm> raised = new EnumMap<>(AgentAlarm.Kind.class);

  /// {@return an event for each alarm that has begun or ended since the last call}
  public List<Event> changes(Coverage coverage, Instant now) {
    Map<AgentAlarm.Kind, AgentAlarm> present = new EnumMap<>(AgentAlarm.Kind.class);
    coverage.alarms().stream()
        .distinct()
        .forEach(
            alarm ->
                present.merge(
                    alarm.kind(),
                    alarm,
                    (first, next) ->
                        new AgentAlarm(
                            first.kind(),
                            first.code(),
                            first.text() + "; " + next.text(),
                            first.hint())));
    List<Event> events = new ArrayList<>();
    for (AgentAlarm.Kind kind : AgentAlarm.Kind.values()) {
      AgentAlarm alarm = present.get(kind);
      if (kind == AgentAlarm.Kind.BEHIND) {
        if (alarm != null) {
          lastBehind = now;
        } else if (Duration.between(lastBehind, now).abs().compareTo(CAUGHT_UP) < 0) {
          continue;
        }
      }
      if (kind == AgentAlarm.Kind.COPY_SOURCE && alarm != null && isFurtherLoss(alarm, now)) {
        raised.remove(kind);
        lastLoss = now;
      }
      AgentAlarm before = alarm == null ? raised.remove(kind) : raised.putIfAbsent(kind, alarm);
      if (alarm != null && before == null) {
        events.add(
            new Event(
                Event.Change.ALARM,
                kind.word(),
                Optional.of(alarm.code()),
                coverage.cluster(),
                coverage.repository(),
                alarm.text(),
                alarm.hint(),
                now));
      } else if (alarm == null && before != null) {
        events.add(resolved(before, coverage, now));
      }
    }
    return events;
  }

  /// {@return the end of each raised alarm, for a cluster that is no longer configured}
  public List<Event> endAll(Coverage coverage, Instant now) {
    return raised.values().stream().map(alarm -> resolved(alarm, coverage, now)).toList();
  }

  private static Event resolved(AgentAlarm alarm, Coverage coverage, Instant now) {
    return new Event(
        Event.Change.RESOLVED,
        alarm.kind().word(),
        Optional.of(alarm.code()),
        coverage.cluster(),
        coverage.repository(),
        alarm.text(),
        "",
        now);
  }

  private boolean isFurtherLoss(AgentAlarm alarm, Instant now) {
    AgentAlarm announced = raised.get(alarm.kind());
    return announced == null
        || (!announced.text().equals(alarm.text())
            && Duration.between(lastLoss, now).abs().compareTo(BETWEEN_LOSSES) >= 0);
  }
}
