package io.fireweed.storage.apply;

import io.fireweed.format.schema.AlarmRow;
import io.fireweed.storage.alarm.AlarmStore;
import io.fireweed.storage.membership.MemberStore;

/// Alarms set and taken back. Those of types that etcd does not know are kept, and stop nothing.
final class AlarmApply {
  private final ApplyRules rules;
  private final AlarmStore alarms;
  private final MemberStore members;

  AlarmApply(ApplyRules rules, AlarmStore alarms, MemberStore members) {
    this.rules = rules;
    this.alarms = alarms;
    this.members = members;
  }

  ApplyResult apply(Command.Alarm command) {
    return switch (command) {
      case Command.AlarmRaise(AlarmRow alarm) ->
          isKept(alarm) && alarms.raise(alarm)
              ? new ApplyResult.AlarmRaised(alarm)
              : new ApplyResult.Unchanged();
      case Command.AlarmClear(AlarmRow alarm) ->
          alarms.clear(alarm) ? new ApplyResult.AlarmCleared(alarm) : new ApplyResult.Unchanged();
    };
  }

  private boolean isKept(AlarmRow alarm) {
    boolean isNone = alarm.typeNumber() == 0;
    return !isNone || (rules.keepsAlarmNone(members.clusterVersion()) && !alarm.key().isEmpty());
  }
}
