package io.fireweed.agent;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.archive.object.EtcdWarning;
import io.fireweed.format.fault.Advice;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class DiagnosisLoopTest {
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
}
