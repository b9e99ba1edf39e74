package io.fireweed.agent.status;

import io.fireweed.archive.object.EtcdWarning;
import io.fireweed.archive.object.Repository;
import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.Code;
import io.fireweed.recovery.backup.MachineBackup;
import io.fireweed.recovery.diagnosis.Situation;
import io.fireweed.recovery.diagnosis.Survey;
import java.io.IOException;
import java.time.Instant;
import java.util.EnumSet;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/// The diagnosis of `fireweed doctor` as one line, for `status`, the webhook and the page.
public final class DiagnosisWarning {
  /// The alarms that trouble in the cluster can cause.
  private static final Set<AgentAlarm.Kind> SYMPTOMS =
      EnumSet.of(
          AgentAlarm.Kind.BEHIND,
          AgentAlarm.Kind.FAILING,
          AgentAlarm.Kind.CONTRADICTION,
          AgentAlarm.Kind.CLUSTER,
          AgentAlarm.Kind.REPOSITORY,
          AgentAlarm.Kind.MEMBER);

  private DiagnosisWarning() {}

  /// {@return whether a status has an alarm that a diagnosis may explain} If the store is
  /// unreachable, that already explains the alarms, and a survey would only wait for the store.
  public static boolean isCalledFor(Coverage coverage) {
    return coverage.alarms().stream().anyMatch(alarm -> SYMPTOMS.contains(alarm.kind()))
        && coverage.alarms().stream().noneMatch(alarm -> alarm.code() == Code.STORAGE_UNREACHABLE);
  }

  /// {@return a survey of the cluster, if this machine has one of its members}
  ///
  /// @param repository the first repository in the settings
  public static Optional<Survey> findSurvey(
      MachineBackup backup, Repository repository, Instant now) {
    return backup
        .settings()
        .member()
        .map(member -> new Survey(backup.machine(member), backup.settings(), repository, now));
  }

  /// {@return what is wrong with the cluster} A mass deletion and a full db are left out, because
  /// each has a notification of its own.
  public static Optional<EtcdWarning> find(Survey survey) throws IOException {
    return survey
        .glance()
        .filter(found -> !found.situation().isNote() && found.situation() != Situation.DB_FULL)
        .map(found ->
            new EtcdWarning(
                EtcdWarning.Kind.DIAGNOSIS,
                found.situation().word() + ": " + found.summary(),
                Advice.of("see what to run on each machine: ").run("fireweed doctor")));
  }

  /// {@return the status with this warning in front of its other warnings}
  public static Coverage into(Coverage coverage, Optional<EtcdWarning> warning) {
    return coverage.withFindings(
        Stream.concat(warning.stream(), coverage.warnings().stream()).toList(), coverage.alarms());
  }
}
