package io.fireweed.it.node.plans;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.format.fault.Code;
import io.fireweed.it.node.site.Call;
import io.fireweed.it.node.site.Scenarios;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The operator writes a plan with `--at`, and the cluster goes on taking orders.
@Tag("recovery")
@Tag("release")
class GivenUpRewindIT extends Scenarios {
  /// {@return the keys to which the plan goes back}
  private Map<String, String> planAndGoOn(int size) {
    site.size = size;
    site.begin();
    long good = site.write("good");
    Map<String, String> then = Map.copyOf(site.acknowledged);
    site.write("bad");
    site.backup();
    m1.fireweed("recover --at rev:" + good).ends(0);
    IntStream.range(0, 20).forEach(i -> site.write("order-" + i));
    site.backup();
    return then;
  }

  private Call requireRefused(String command, String outage) throws IOException {
    return m1.node(command)
        .ends(4, Code.PLAN_GOES_BACK, outage, "recover cancel", "--plan " + site.plan().id());
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aLostDiskKeepsTheOrders(boolean hasStartedEmpty) throws IOException {
    planAndGoOn(1);
    site.lose(m1);
    if (hasStartedEmpty) {
      m1.start();
      m1.header();
      m1.kill();
    }

    m1.follow(requireRefused("recover", "the data of m1 is lost"), "recover cancel").ends(0);
    m1.node("recover").ends(0);

    assertThat(m1.keys()).isEqualTo(site.acknowledged).containsKey("order-19");
  }

  @Test
  void namingThePlanGoesBackAllTheSame() throws IOException {
    site.forgetAllBut(planAndGoOn(1));
    site.lose(m1);

    m1.node("recover --plan " + site.plan().id()).ends(0);

    assertThat(m1.keys()).isEqualTo(site.acknowledged);
  }

  @Test
  void stoppedMembersGoBackWithoutAFlag() {
    site.forgetAllBut(planAndGoOn(3));
    m1.node("recover").ends(4, "stop etcd on every machine first");
    site.onEach(site.all(), "stop", 0);

    site.recover();

    site.requireRecovered();
  }

  @Test
  @Tag("soak")
  void aSurvivorDoesNotGoBackWithoutTheOthers() throws IOException {
    planAndGoOn(3);
    site.lose(m2, m3);
    site.awaitStaleBackup();
    requireRefused("recover", "m1 was not stopped");
    assertThat(m1.findPid()).isPresent();

    site.kill(List.of(m1));
    requireRefused("recover --lost m2,m3 --without m2,m3", "m2 is left out");
    m1.fireweed("recover --lost m2,m3 --without m2,m3").ends(0);
    m1.follow(requireRefused("recover", "m3 is left out"), "recover cancel").ends(0);

    site.recover();
    site.requireRecovered();
  }
}
