package io.fireweed.it.node.fencing;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.format.fault.Code;
import io.fireweed.it.node.site.Box;
import io.fireweed.it.node.site.Call;
import io.fireweed.it.node.site.Scenarios;
import io.fireweed.restore.plan.Step;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// No plan declares a member lost that runs.
@Tag("recovery")
@Tag("release")
class LostMembersIT extends Scenarios {
  /// Begins `fireweed recover` as on a machine that has no configuration.
  private Call recoverOnABlankMachine(String flags) {
    List<String> words =
        Stream.concat(Stream.of("recover", site.repository), Stream.of(flags.split(" "))).toList();
    return site.call("blank", Call.inside(words, Map.of()));
  }

  @Test
  @Tag("soak")
  void aMemberThatServesAloneAfterARecoveryIsNotLost() throws IOException {
    loseAllButTheFirst();
    site.awaitStaleBackup();
    m1.node("recover --lost m2,m3 --without m2,m3").ends(0);
    site.backup(m1);
    Box m4 = site.add("m4");
    String flags = "--lost m1 --members m1=%s,m4=%s".formatted(m1.peerUrl, m4.peerUrl);

    m1.fireweed("recover " + flags).ends(4, Code.MEMBER_STILL_RUNNING, "m1 answers at");
    m4.fireweed("recover " + flags).ends(4, Code.MEMBER_STILL_RUNNING, "m1 answers at");
    recoverOnABlankMachine(flags).ends(4, Code.MEMBER_STILL_RUNNING, "m1 answers at");
    m4.fireweed("recover --dry-run " + flags).ends(4, Code.MEMBER_STILL_RUNNING);

    assertThat(site.plans().all()).hasSize(1);
    m1.node("guard").ends(0);
  }

  @Test
  void aSurvivorWithoutAQuorumIsNotDeclaredLostFromAnotherMachine() throws IOException {
    loseAllButTheFirst();
    site.awaitStaleBackup();
    m2.node("recover --timeout 20s --verbose --lost m1,m3")
        .ends(4, Code.MEMBER_STILL_RUNNING, "m1 answers", "verbose: checking for a lost member");
    assertThat(site.plans().all()).isEmpty();

    m2.fireweed("recover --members " + site.initialCluster(m2)).ends(0);
    m2.fireweed("recover --lost m1").ends(4, Code.MEMBER_STILL_RUNNING);
    m2.fireweed("recover --lost " + m1.peerUrl).ends(4, Code.MEMBER_STILL_RUNNING);
    m2.node("recover --lost m1").ends(4, Code.MEMBER_STILL_RUNNING);
    assertThat(site.plan().having(Step.LOST)).isEmpty();

    site.recover();
    site.requireRecovered();
  }

  @Test
  void aMemberOfThisMachineThatHasNoQuorumIsLeftOutOfTheLostOnes() throws IOException {
    loseAllButTheFirst();
    site.awaitStaleBackup();

    m1.fireweed("recover --founder m1 --lost m1,m2,m3").ends(0, "m1 runs on this machine");
    assertThat(site.plan().having(Step.LOST)).containsExactlyInAnyOrder("m2", "m3");

    m1.node("restore --lost m1,m2,m3").ends(0);
    site.requireRecovered(List.of(m1));
  }

  @Test
  void anOpenPortCountsUnlessThePlanGivesItToAnotherMember() throws IOException {
    loseAllButTheFirst();
    m1.signal("STOP");

    recoverOnABlankMachine("--lost m1,m2,m3 --members m1=" + m1.peerUrl)
        .ends(4, Code.MEMBER_STILL_RUNNING, "accepts connections");
    recoverOnABlankMachine("--dry-run --lost m1,m2,m3 --members m4=" + m1.peerUrl).ends(0);
    m1.signal("CONT");
  }

  @Test
  void aMemberOfAnotherClusterAtTheOldAddressDoesNotCount() throws IOException {
    site.size = 1;
    site.begin();
    site.lose(m1);
    site.etcdFlags = "--initial-cluster-token another";
    m1.start();
    m1.header();
    site.expectLost(".*");

    recoverOnABlankMachine("--lost m1 --members m2=" + m2.peerUrl).ends(0);
    assertThat(site.plan().isLost("m1")).isTrue();
  }
}
