package io.fireweed.it.node.fencing;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.fixtures.Eventually;
import io.fireweed.format.fault.Code;
import io.fireweed.it.node.site.Box;
import io.fireweed.it.node.site.Call;
import io.fireweed.it.node.site.Scenarios;
import io.fireweed.it.node.site.Site;
import io.fireweed.restore.plan.Plan;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Nothing is stopped while a quorum may live, and who was left out stays out.
@Tag("recovery")
@Tag("release")
public class QuorumIT extends Scenarios {
  @Test
  void aLivingQuorumIsHealedInstead() throws IOException {
    site.begin();
    site.lose(m3);
    site.write("newer");
    m1.node("recover --lost m2,m3").ends(4, "nothing was touched", "fireweed node join");
    m3.node("restore --lost m1,m2").ends(4, "nothing was touched");
    assertThat(site.plans().all()).isEmpty();
    m3.node("join").ends(0);
    site.requireOneCluster(site.all());
  }

  /// Otherwise the operator would correct the call, only to be refused again.
  @Test
  void aLivingQuorumIsNamedBeforeAMistakeInTheCall() {
    site.begin();

    m1.node("recover --lost nobody").ends(4, Code.CLUSTER_HAS_QUORUM, "nothing was touched");
  }

  @Test
  void aQuorumThatIsOnlySlowIsLeftAlone() throws IOException {
    site.begin();
    List.of(m2, m3).forEach(box -> box.signal("STOP"));
    m1.node("recover --lost m2,m3 --without m2,m3").ends(4, "may only be slow");
    List.of(m2, m3).forEach(box -> box.signal("CONT"));
    site.requireOneCluster(site.all());
  }

  @Test
  void silentMembersCountAsAliveAndMayComeBack() throws IOException {
    site.begin();
    List.of(m2, m3).forEach(Box::kill);
    site.awaitStaleBackup();
    Call waiting = m1.node("recover --without m2,m3").says("--lost m2,m3");
    m1.node("recover").ends(4, Code.ALREADY_RUNNING);
    m2.fireweed("node guard").ends(0);
    List.of(m2, m3).forEach(Box::start);
    // The members may be found while they start, or when they have a quorum.
    waiting.ends(4, "a quorum", "nothing was touched");
    assertThat(site.plan().state(site.now())).isEqualTo(Plan.State.CANCELLED);
    site.requireOneCluster(site.all());
  }

  /// On loopback the two are dead, which looks the same from `m1`.
  @Test
  @Tag("soak")
  void aFreshReadOutweighsTheOperator() throws IOException {
    site.every = "2m";
    site.begin();
    if (site.form == Site.Form.MACHINES) {
      cutOff(m1);
      site.write("beyond", List.of(m2, m3));
    } else {
      List.of(m2, m3).forEach(Box::kill);
    }
    m1.node("recover --lost m2,m3 --without m2,m3 --timeout 1s")
        .ends(4, Code.OLD_CLUSTER_MAY_BE_RUNNING, "recent backup", "heal the cluster");
    site.all().forEach(box -> box.fireweed("node guard").ends(0));
    reconnect(m1);
    List.of(m2, m3).forEach(Box::start);
    site.requireOneCluster(site.all());
  }

  @Test
  void oneCutOffButAliveTakesNoWritesAndJoinsLater() throws IOException {
    site.begin();
    site.lose(m1, m2);
    cutOff(m3);
    site.awaitStaleBackup();
    List<Call> calls = List.of(m1.node("recover"), m2.node("recover"));
    calls.forEach(call -> call.says("--without m3"));
    assertThat(site.plan().findRecoveryPoint()).isEmpty();
    m1.fireweed("recover --without m3").ends(0, "left out");
    site.finish(calls, 0);
    reconnect(m3);
    // A leader would log the put that tries it, and that would be told as missing.
    Eventually.within(
        Site.PATIENCE,
        m3::log,
        () -> m3.ask(client -> client.status(m3.endpoint())).getLeader() == 0);
    site.requireRecovered(List.of(m1, m2));
    m3.node("recover").ends(4, "fireweed node join");
    m3.node("join").ends(0);
    site.requireRecovered();
  }

  @Test
  void aMajorityThatWasLeftOutIsKeptFromStarting() throws IOException {
    site.begin();
    site.write("newer");
    List.of(m2, m3).forEach(Box::kill);
    site.awaitStaleBackup();
    m1.node("recover --lost m2,m4").ends(4, Code.WRONG_MEMBERS, "names m4");
    m1.node("recover --lost m2,m3 --without m2,m3").ends(0);
    m1.node("wait --all").ends(0);
    site.requireRecovered(List.of(m1));
    site.lose(m3);
    site.onEach(List.of(m2, m3), "guard", 4);
    m1.kill();
    m2.node("recover --timeout 1s")
        .ends(4, Code.OLD_CLUSTER_MAY_BE_RUNNING, "from m1, which", "fireweed recover cancel");
    m2.fireweed("recover cancel").ends(0);
    m1.fireweed("node guard").ends(0);
    m1.start();
    m1.header();
    site.onEach(List.of(m2, m3), "join", 0);
    site.requireRecovered();
    site.all().forEach(box -> box.fireweed("node guard").ends(0));
  }

  @Test
  void theGuardLetsEtcdStartIfTheStoreHangs() throws IOException {
    Site.assumeProgram("rclone");
    Path pipe = site.folder.resolve("pipe");
    Site.run("mkfifo", pipe);
    site.repository = "rclone:silent:etcd";
    site.settings = "environment: {RCLONE_CONFIG: '" + pipe + "'}";
    // rclone reads its configuration for as long as this end is open.
    try (RandomAccessFile _ = new RandomAccessFile(pipe.toFile(), "rw")) {
      m1.node("guard").ends(0, "no answer within 5 s");
      Files.delete(pipe);
    }
  }
}
