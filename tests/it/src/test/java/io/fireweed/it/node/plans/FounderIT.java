package io.fireweed.it.node.plans;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.cli.command.CommandLine;
import io.fireweed.cli.command.Dialect;
import io.fireweed.cli.command.Terminal;
import io.fireweed.cli.etcdctl.EtcdCtl;
import io.fireweed.fixtures.Eventually;
import io.fireweed.format.fault.Code;
import io.fireweed.it.cluster.Kind;
import io.fireweed.it.node.site.Box;
import io.fireweed.it.node.site.Call;
import io.fireweed.it.node.site.Scenarios;
import io.fireweed.it.node.site.Site;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A founder, and joiners.
@Tag("recovery")
@Tag("release")
public class FounderIT extends Scenarios {
  @Test
  void joinersBuildFromTheRepositoryAndTheirDisksCount() throws IOException {
    site.all().forEach(box -> box.memberSettings = ", founder: m2");
    loseAllButTheFirst();
    m1.fireweed("node restore").ends(4, "the founder is m2", "fireweed node join");
    site.awaitStaleBackup();
    Call early = m1.node("join").says("waiting for");
    assertThat(site.finish(List.of(early, m2.node("restore"), m3.node("join")), 0))
        .contains("added m1 as the learner", "added m3 as the learner");
    site.requireRecovered();
    site.all().forEach(box -> assertThat(box.log()).doesNotContain(Box.SNAPSHOT_WORDS));
    m1.fireweed("node guard --machine-id renamed").ends(0);
    m2.fireweed("node guard --machine-id renamed").ends(0);
    ByteArrayOutputStream health = new ByteArrayOutputStream();
    PrintStream out = new PrintStream(health, true, UTF_8);
    // It has the short patience of the old tool.
    Eventually.within(
        Site.PATIENCE,
        health::toString,
        () ->
            new CommandLine(
                        EtcdCtl.program(), Dialect.ETCD, new Terminal(out, out, false, Map.of()))
                    .run(new String[] {"--endpoints", m1.clientUrl, "cluster-health"})
                == 0);
    assertThat(health.toString(UTF_8))
        .contains("is healthy: got healthy result from " + m3.clientUrl)
        .endsWith("cluster is healthy\n");
  }

  @Test
  void clientsStayOutUntilAllAreIn() throws IOException {
    loseAllButTheFirst();
    String members =
        site.all().stream().map(box -> box.endpoint().host()).collect(Collectors.joining(","));
    firewall(
        "add table inet recovery; add chain inet recovery input { type filter hook input priority -1; }; add rule inet recovery input tcp dport 2379 ip saddr != { "
            + members
            + " } drop");
    site.awaitStaleBackup();
    m1.node("restore --lost m2,m3").ends(0);
    if (site.form == Site.Form.MACHINES) {
      Site.requireNoWrites(m1);
    }
    Call door = m1.node("wait --all").says("for m2, m3 to vote");
    m1.node("wait").ends(0);
    m2.node("join").ends(0);
    door.says("for m3 to vote");
    m2.node("wait --all --timeout 1s").ends(6);
    assertThat(door.hasEnded()).isFalse();

    m3.node("join").ends(0);
    door.ends(0, "m1, m2, m3");
    firewall("delete table inet recovery");
    site.all().forEach(box -> requireReadiness(box, 200));
    site.requireRecovered();
  }

  /// As the runbook has it; only where each machine has a network of its own.
  private void firewall(String rules) {
    if (site.form == Site.Form.MACHINES) {
      site.all().forEach(box -> Site.run("sh", "-c", box.host().enter() + " nft '" + rules + "'"));
    }
  }

  private static void requireReadiness(Box box, int status) {
    if (box.kind == Kind.OURS) {
      Eventually.within(
          Site.PATIENCE,
          () -> "/readyz of " + box.name + " with " + status,
          () ->
              ((java.net.HttpURLConnection)
                          URI.create(box.clientUrl + "/readyz").toURL().openConnection())
                      .getResponseCode()
                  == status);
    }
  }

  @Test
  void aCopyOfTheFounderIsRefusedAndThenJoins() throws IOException {
    foundAlone();
    m1.kill();
    Site.run("cp", "-a", m1.data, m2.data);
    m1.start();
    m2.node("guard").ends(4, Code.WRONG_MACHINE, "built for m1", "fireweed node join");
    if (m2.kind == Kind.OURS) {
      m2.start();
      Eventually.within(
          Site.PATIENCE,
          m2::log,
          () -> m2.findPid().isEmpty() && m2.log().contains("fireweed node join"));
    }
    site.write("meanwhile");
    requireReadiness(m1, 503);
    site.onEach(List.of(m2, m3), "join", 0);
    site.requireRecovered();
  }

  /// Go's etcd does not read the mark. Its copy is a second leader with the founder's ids.
  @Test
  void aCopyThatWasStartedPastTheGuardIsStoppedByItsJoin() throws IOException {
    foundAlone();
    m1.kill();
    Site.run("cp", "-a", m1.data, m2.data);
    m2.start();
    if (m2.kind != Kind.OURS) {
      m2.header();
    }
    Call joining = m2.node("join").says("waiting for");
    assertThat(m2.findPid()).isEmpty();
    m1.start();
    site.finish(List.of(joining, m3.node("join")), 0);
    site.requireRecovered();
  }

  @Test
  void aFounderThatLosesItsDiskNeedsANewPlan() throws IOException {
    foundAlone();
    site.lose(m1);
    m1.node("restore").ends(4, "only once", "fireweed recover cancel");
    m1.fireweed("recover cancel").ends(0);
    site.recover();
    site.requireRecovered();
  }

  @Test
  void joinersThatNoBackupHasSeenCountInTheNextPlan() throws IOException {
    foundAlone();
    site.backup();
    site.onEach(List.of(m2, m3), "join", 0);
    site.write("unsaved");
    site.age();
    site.all().forEach(Box::kill);
    site.lose(m1);
    site.awaitStaleBackup();
    site.finish(
        List.of(m1.node("recover").says("--lost m2,m3"), m2.node("recover"), m3.node("recover")),
        0);
    site.requireRecovered();
  }

  @ParameterizedTest
  @ValueSource(strings = {"restore", "recover", "join"})
  @Tag("soak")
  void anOpenPlanStartsNoCopyFromWhenTheFounderWasAlone(String verb) throws IOException {
    putTheFounderBack();

    Call refused = m1.node(verb).ends(4, Code.FORCED_MEMBER, "m1 is the only voter");
    assertThat(m1.findPid()).isEmpty();

    m1.follow(refused, "recover cancel").ends(0);
    site.recover();
    site.requireRecovered();
  }

  @Test
  void aJoinThatWaitsTakesNoCopyFromWhenTheFounderWasAlone() throws IOException {
    putTheFounderBack();
    Call joining = m3.node("join").says("for a quorum of the other members");

    m1.start();

    joining.ends(4, Code.FORCED_MEMBER, "m1 is the only voter");
    m1.node("restore").ends(4, Code.FORCED_MEMBER, "m1 is the only voter");
    m3.node("join --accept-other-history").ends(0);
    site.expectLost("of-two");
  }

  @Test
  @Tag("soak")
  void anOpenPlanStartsNoCopyThatIsBehindItsBackups() throws IOException {
    Path image = foundAndCopy();
    site.write("saved");
    site.backup();
    m1.putBack(image);

    m1.node("restore").ends(4, "old copy", "fireweed recover cancel");

    assertThat(m1.findPid()).isEmpty();
  }

  @Test
  void anOpenPlanStopsACopyAgainThatContradictsItsBackups() throws IOException {
    Path image = foundAndCopy();
    site.write("saved");
    site.backup();
    m1.putBack(image);
    m1.start();
    m1.put("a", "b", "c", "d", "e", "f", "g", "h");
    m1.kill();

    m1.node("restore").ends(4, "was stopped again", "fireweed recover cancel");

    assertThat(m1.findPid()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void anOpenPlanStartsNoCopyFromBeforeTheFirstStart(boolean isSaved) throws IOException {
    loseAllButTheFirst();
    site.awaitStaleBackup();
    m1.launcher = "false";
    m1.node("restore --lost m2,m3")
        .says("starting m1")
        .says("for a quorum of the cluster")
        .abandon();
    m1.launcher = "";
    Path image = m1.image("image");
    m1.start();
    site.write("later");
    if (isSaved) {
      site.backup();
    } else {
      site.onEach(List.of(m2, m3), "join", 0);
      site.all().forEach(Box::kill);
    }
    m1.putBack(image);

    m1.node("restore").ends(4, "old copy");

    assertThat(m1.findPid()).isEmpty();
  }

  /// The plan stays open for `m3`, and only the stopped `m2` has the last writes.
  private void putTheFounderBack() throws IOException {
    Path image = foundAndCopy();
    m2.node("join").ends(0);
    site.write("of-two");
    m2.noteCommitted();
    site.age();
    m2.kill();
    m1.putBack(image);
  }

  private Path foundAndCopy() throws IOException {
    foundAlone();
    m1.kill();
    Path image = m1.image("image");
    m1.node("restore").ends(0);
    return image;
  }

  private void foundAlone() throws IOException {
    loseAllButTheFirst();
    site.awaitStaleBackup();
    m1.node("restore --lost m2,m3").ends(0);
  }
}
