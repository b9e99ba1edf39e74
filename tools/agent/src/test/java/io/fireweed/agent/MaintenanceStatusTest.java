package io.fireweed.agent;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.agent.maintenance.Maintenance;
import io.fireweed.agent.status.AgentAlarm;
import io.fireweed.agent.status.Coverage;
import io.fireweed.agent.status.RepositoryFacts;
import io.fireweed.archive.object.EtcdWarning;
import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.Finding;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("backup")
class MaintenanceStatusTest {
  private static final Coverage WELL = RepositoryFacts.nothing("prod", "file:/backups");
  private static final AgentAlarm HOLE = new AgentAlarm(AgentAlarm.Kind.HOLE, "a gap", "");
  private static final Coverage LATE =
      WELL.with(List.of(HOLE, new AgentAlarm(AgentAlarm.Kind.BEHIND, "late", "")));

  private final List<String> log = new ArrayList<>();
  private long nanos;
  private final MaintenanceStatus status = new MaintenanceStatus(log::add, () -> nanos);

  @Test
  void aReasonIsLoggedOnceAndBecomesAWarningIfItLasts() {
    status.note(blocked("only 5 MB are free"));
    assertThat(status.into(WELL).warnings()).isEmpty();
    nanos += MaintenanceStatus.PATIENCE.toNanos();
    status.note(blocked("only 4 MB are free"));
    assertThat(status.into(WELL).warnings())
        .map(EtcdWarning::text)
        .containsExactly("only 4 MB are free");
    assertThat(log).hasSize(1);
    status.note(new Maintenance.Outcome(Map.of(), false, false));
    assertThat(status.into(WELL)).isEqualTo(WELL);
  }

  @Test
  void theWarningAboutNospaceSaysThatMaintenanceIsAtWork() {
    EtcdWarning noSpace = new EtcdWarning(EtcdWarning.Kind.NOSPACE, "full", Advice.of("make room"));
    Coverage full = WELL.withFindings(List.of(noSpace), List.of());
    assertThat(status.into(full)).isEqualTo(full);
    status.note(blocked("m1 is next"));
    assertThat(status.into(full).warnings())
        .map(EtcdWarning::text)
        .containsExactly("full; maintenance is at work");
    nanos += MaintenanceStatus.PATIENCE.toNanos();
    status.note(blocked("m1 is next"));
    assertThat(status.into(full).warnings())
        .map(EtcdWarning::text)
        .containsExactly("full; maintenance is at work, but is held up", "m1 is next");
    status.clear();
    assertThat(status.into(full)).isEqualTo(full);
  }

  @Test
  void aPauseDelaysOnlyItsOwnAlarmsAndNotForEver() {
    status.notePausedMember();
    assertThat(status.into(LATE).alarms()).containsExactly(HOLE);
    nanos += MaintenanceStatus.LONGEST_DELAY.toNanos();
    status.notePausedMember();
    assertThat(status.into(LATE)).isEqualTo(LATE);
  }

  @Test
  void anAlarmThatOutlastsAPauseIsShownAndTheNextPauseDoesNotEndIt() {
    status.notePausedMember();
    nanos += MaintenanceStatus.CATCHING_UP.toNanos();
    assertThat(status.into(LATE)).isEqualTo(LATE);
    status.notePausedMember();
    assertThat(status.into(LATE)).isEqualTo(LATE);
  }

  private static Maintenance.Outcome blocked(String reason) {
    return new Maintenance.Outcome(
        Map.of(Maintenance.Task.DEFRAGMENT, new Finding(Code.NOT_ENOUGH_SPACE, reason, "")),
        false,
        false);
  }
}
