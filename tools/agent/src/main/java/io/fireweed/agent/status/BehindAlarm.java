package io.fireweed.agent.status;

import io.fireweed.archive.health.Alarms;
import io.fireweed.archive.health.Overview;
import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.Code;
import java.time.Duration;
import java.util.Optional;

/// Raises the alarm `behind`: the newest backup is too old, or there is none.
///
/// An agent that backs up knows what it has stored itself. Any other reader has only the
/// repository, and must allow the newest backup to be older.
final class BehindAlarm {
  private BehindAlarm() {}

  static AgentAlarm withoutBackups() {
    return new AgentAlarm(
        AgentAlarm.Kind.BEHIND,
        Code.BACKUPS_NOT_FOUND,
        "this cluster has no backups yet",
        Advice.of("start the agent: ").run("fireweed run -c FILE"));
  }

  /// {@return the alarm, if the newest point is older than two backup intervals plus a minute} An
  /// idle cluster has no ticks, so only the regular runs show that its backups are up to date.
  ///
  /// @param every the time between backup runs
  static Optional<AgentAlarm> findInRepository(Duration age, Duration every) {
    return Overview.findTooOld(age, Alarms.usualLag(every))
        .map(problem ->
            new AgentAlarm(
                AgentAlarm.Kind.BEHIND,
                problem.code(),
                problem.text(),
                Advice.of("on each machine that backs up, " + ServiceHints.HERE.readLog())));
  }

  /// {@return the alarm, if this agent has stored nothing for longer than `limit`}
  ///
  /// @param hasStored whether the agent has stored a backup since it started
  static Optional<AgentAlarm> findInAgent(Duration age, Duration limit, boolean hasStored) {
    if (age.compareTo(limit) <= 0) {
      return Optional.empty();
    }
    String text =
        hasStored
            ? Overview.describeAge(age, limit)
            : "this agent has stored no backup in " + age.toSeconds() + " s";
    return Optional.of(new AgentAlarm(AgentAlarm.Kind.BEHIND, text, ServiceHints.HERE.readLog()));
  }
}
