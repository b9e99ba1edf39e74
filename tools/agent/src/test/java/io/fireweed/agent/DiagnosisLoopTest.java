package io.fireweed.agent;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.agent.status.AgentAlarm;
import io.fireweed.agent.status.Coverage;
import io.fireweed.agent.status.RepositoryFacts;
import io.fireweed.archive.object.EtcdWarning;
import io.fireweed.format.fault.Advice;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("backup")
class DiagnosisLoopTest {
  private static final Coverage WELL = RepositoryFacts.nothing("prod", "file:/backups");
  private static final Coverage BEHIND =
      WELL.with(List.of(new AgentAlarm(AgentAlarm.Kind.BEHIND, "too old", "")));

  private Coverage status = WELL;
  private Optional<EtcdWarning> trouble = Optional.of(stopped("m1"));
  private boolean isExaminerBroken;
  private long nanos;
  private DiagnosisLoop loop;

  @BeforeEach
  void createLoop(@TempDir Path root) throws IOException {
    LoopContext context = TestContexts.in(root, "", InstantSource.system(), _ -> {});
    loop = new DiagnosisLoop(context, () -> status, _ -> examine(), () -> nanos);
  }

  private static EtcdWarning stopped(String member) {
    return new EtcdWarning(EtcdWarning.Kind.DIAGNOSIS, member + " is stopped", Advice.NONE);
  }

  @Test
  void aRollingRestartStaysQuiet() {
    assertThat(DiagnosisLoop.hasLasted(stopped("m1"), Optional.empty(), false)).isFalse();
    assertThat(DiagnosisLoop.hasLasted(stopped("m2"), Optional.of(stopped("m1")), false)).isFalse();
  }

  @Test
  void aWarningBeginsWithTheSameFindingAndThenFollowsIt() {
    assertThat(DiagnosisLoop.hasLasted(stopped("m1"), Optional.of(stopped("m1")), false)).isTrue();
    assertThat(DiagnosisLoop.hasLasted(stopped("m2"), Optional.of(stopped("m1")), true)).isTrue();
  }

  @Test
  void aWarningOutlastsAnAlarmWithoutAGap() {
    assertThat(warningsAfter(Duration.ofMinutes(5))).isEmpty();
    assertThat(warningsAfter(Duration.ofMinutes(5))).containsExactly(stopped("m1"));

    for (Coverage next : List.of(BEHIND, WELL)) {
      status = next;
      assertThat(loop.into(status).warnings()).containsExactly(stopped("m1"));
      assertThat(warningsAfter(Duration.ofSeconds(1))).containsExactly(stopped("m1"));
    }
  }

  @Test
  void theDiagnosisOfAnAlarmStaysUntilItIsNoLongerTrue() {
    endAnAlarm();

    assertThat(loop.into(status).warnings()).containsExactly(stopped("m1"));
    assertThat(warningsAfter(Duration.ofSeconds(1))).containsExactly(stopped("m1"));
    trouble = Optional.empty();
    assertThat(warningsAfter(Duration.ofSeconds(30))).isEmpty();
  }

  @Test
  void aRollingRestartThatGoesOnAfterAnAlarmStaysQuiet() {
    endAnAlarm();
    trouble = Optional.of(stopped("m2"));

    assertThat(warningsAfter(Duration.ofSeconds(1))).isEmpty();
  }

  @Test
  void theDiagnosisOfAnAlarmEndsIfItCannotBeChecked() {
    endAnAlarm();
    isExaminerBroken = true;

    assertThat(warningsAfter(Duration.ofSeconds(1))).isEmpty();
  }

  private void endAnAlarm() {
    status = BEHIND;
    assertThat(warningsAfter(Duration.ofSeconds(1))).containsExactly(stopped("m1"));
    status = WELL;
  }

  private List<EtcdWarning> warningsAfter(Duration time) {
    nanos += time.toNanos();
    Duration _ = loop.round();
    return loop.into(status).warnings();
  }

  private Optional<EtcdWarning> examine() throws IOException {
    if (isExaminerBroken) {
      throw new IOException("the survey has failed");
    }
    return trouble;
  }
}
