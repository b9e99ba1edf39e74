package io.fireweed.agent.request;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fireweed.agent.status.AgentAlarm;
import io.fireweed.agent.status.RepositoryFacts;
import io.fireweed.archive.object.Label;
import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.RefusedException;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// What a command reads from the answers of its agent.
@Tag("backup")
class AnswersTest {
  private final AgentAlarm split =
      new AgentAlarm(AgentAlarm.Kind.CLUSTER, Code.CLUSTER_SPLIT, "text", Advice.of("hint"));
  private final Label status =
      Answers.of(RepositoryFacts.nothing("prod", "file:repo").with(List.of(split)));

  @Test
  void anAlarmKeepsItsCode() {
    assertThat(status.all("code")).containsExactly("cluster-split");
    assertThat(Answers.coverage(status).alarms()).containsExactly(split);
  }

  @Test
  void theAnswerOfAnotherReleaseIsRefused() {
    assertThat(Answers.requireOwnRelease(status)).isSameAs(status);
    assertThatThrownBy(() -> Answers.requireOwnRelease(status.with("fireweed", "9.0.0")))
        .hasMessageContaining("agent runs Fireweed 9.0.0, but this command is of ")
        .isInstanceOfSatisfying(
            RefusedException.class,
            refusal -> assertThat(refusal.code()).contains(Code.OTHER_RELEASE));
    assertThatThrownBy(() -> Answers.requireOwnRelease(status.withAll("fireweed", List.of())))
        .hasMessageContaining("Fireweed 0.5.0 or earlier");
  }

  @Test
  void aFailureKeepsItsCode() {
    Label answer = Answers.of(new RefusedException(Code.LOGIN_REFUSED, "text", "hint"));
    assertThatThrownBy(() -> Answers.report(answer))
        .isInstanceOfSatisfying(
            RefusedException.class,
            refusal -> assertThat(refusal.code()).contains(Code.LOGIN_REFUSED));
  }
}
