package io.fireweed.recovery.kubeadm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fireweed.format.fault.UnavailableException;
import io.fireweed.recovery.kubeadm.PodStartWatch.Sign;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("recovery")
class PodStartWatchTest {
  private final List<String> said = new ArrayList<>();
  private final PodStartWatch watch =
      new PodStartWatch(Duration.ZERO, line -> said.add(line.text()));
  private int second;

  private void see(Sign sign, int seconds) {
    for (int i = 0; i < seconds; i++) {
      watch.see(sign, Duration.ofSeconds(++second));
    }
  }

  @Test
  void aSlowKubeletCastsNoDoubtOnTheDirectory() {
    see(Sign.NONE, 90);
    see(Sign.PROCESS, 1000);

    assertThat(said).singleElement().asString().startsWith("note: ").doesNotContain("--directory");
  }

  @Test
  void aKubeletThatNeverStartsEtcdEndsTheWait() {
    see(Sign.NONE, 600);

    assertThatThrownBy(() -> see(Sign.NONE, 1)).hasMessageContaining("kubelet");
  }

  @Test
  void anEtcdThatKeepsExitingIsReportedAMinuteAfterItsFirstStart() {
    see(Sign.NONE, 90);
    see(Sign.NEW_LOG, 58);
    see(Sign.PROCESS, 2);
    assertThat(said).hasSize(1);

    assertThatThrownBy(() -> see(Sign.NEW_LOG, 600)).isInstanceOf(UnavailableException.class);
    assertThat(said)
        .hasSize(2)
        .last()
        .asString()
        .startsWith("warning: ")
        .contains("--directory ignore");
  }
}
