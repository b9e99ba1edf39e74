package io.fireweed.it.node.settings;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.agent.status.AgentAlarm;
import io.fireweed.archive.object.Keys;
import io.fireweed.format.disk.LocalDisk;
import io.fireweed.format.fault.Code;
import io.fireweed.it.backup.RunningAgent;
import io.fireweed.it.node.site.Scenarios;
import io.fireweed.it.node.site.Site;
import io.fireweed.settings.WritingKeys;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The machine `m1` has the only member of `prod`, and also backs up `m2` as the cluster `shop`.
@Tag("recovery")
@Tag("release")
class OwnClusterIT extends Scenarios {
  private Path tenants;

  @BeforeEach
  void addATenant() throws IOException {
    site.size = 1;
    site.begin();
    tenants = Files.createDirectory(m1.home.resolve("clusters.d"));
    Files.writeString(tenants.resolve("shop.yaml"), "endpoints: " + m2.clientUrl);
    m1.settings = "clusters-dir: clusters.d\n";
  }

  @Test
  @Tag("soak")
  void aTenantDoesNotSwitchTheGuardOff() throws IOException {
    m1.node("guard").ends(0);
    m1.wipe();
    m1.node("guard").ends(4, Code.DATA_DIR_EMPTY, "--cluster prod");
    Files.writeString(tenants.resolve("broken.yaml"), "endpoints: [");
    m1.node("guard").ends(4, Code.DATA_DIR_EMPTY);
    new LocalDisk().deleteTree(tenants);
    m1.node("guard").ends(4, Code.DATA_DIR_EMPTY);
  }

  @Test
  void doctorAndTheRecoveryNeedNoFlag() throws IOException {
    m2.start();
    m2.header();
    m1.fireweed("backup").ends(0);
    m2.kill();
    Files.writeString(tenants.resolve("broken.yaml"), "endpoints: [");
    m1.fireweed("doctor").ends(0, "was built, for [m1]", "broken.yaml", "verdict  ready");
    m1.node("stop --cluster shop").ends(2, "belongs to the cluster prod");
    assertThat(m1.findPid()).isPresent();
    site.lose(m1);
    site.awaitStaleBackup();
    m1.node("recover").ends(0);
    site.requireRecovered();
  }

  @Test
  void theFilesOfThisMachineStayOutOfTheBackupsOfTenants() throws IOException {
    site.repository = "file:" + site.folder.resolve("encrypted");
    Path kit = site.folder.resolve("kit");
    m1.fireweed("init --encrypt --output " + kit).ends(0);
    Files.writeString(m1.home.resolve("peer.key"), "private");
    m1.settings += Site.run("sed", "-n", "s/^#> //p", kit) + "files: [peer.key]";
    m2.start();
    m2.header();
    m1.fireweed("backup").ends(0);
    String list = "files ls @latest -i " + kit + " --cluster ";
    m1.fireweed(list + "shop").ends(5, Code.FILES_NOT_SAVED);
    Files.writeString(tenants.resolve("store.yaml"), "endpoints: " + m2.clientUrl);
    try (RunningAgent agent = m1.agent()) {
      agent.await(2, RunningAgent.stored(1).and(RunningAgent.raising()));
    }
    m1.fireweed(list + "store").ends(5, Code.FILES_NOT_SAVED);
    m1.fireweed(list + "prod").ends(0, "peer.key");
  }

  @Test
  void aMemberOfNoParticularClusterIsAFindingOfDoctorAndOfTheAgent() throws IOException {
    m1.settings = "";
    String own = "{name: prod, endpoints: [" + m1.clientUrl + "]}";
    String other = "{name: shop, endpoints: [" + m2.clientUrl + "]}";
    String plain = Files.readString(m1.configure());
    Path file = m1.home.resolve("several.yaml");
    Files.writeString(
        file, plain.replace("cluster: " + own, "clusters: [" + own + ", " + other + "]"));
    m1.fireweed("doctor -c " + file).ends(3, Code.GUARD_NOT_ACTIVE);
    m1.fireweed("doctor --cluster prod -c " + file).ends(3, Code.GUARD_NOT_ACTIVE, "was built");
    try (RunningAgent agent = new RunningAgent(file, Map.of(), site.clock)) {
      agent.await(coverage ->
          coverage.alarms().stream().anyMatch(one -> one.code() == Code.GUARD_NOT_ACTIVE));
      Files.writeString(file, plain + "clusters: [" + other + "]");
      agent.await(RunningAgent.raising());
      Files.writeString(file, plain + "clusters: [" + other + "]\nlisten-on: 1");
      agent.awaitLog("the guard lets etcd start unchecked");
      Files.writeString(file, plain + "clusters: [" + other + "]");
      agent.await(coverage ->
          coverage.alarms().stream().noneMatch(one -> one.kind() == AgentAlarm.Kind.SETTINGS));
    }
    m1.wipe();
    m1.node("guard -c " + file).ends(4, Code.DATA_DIR_EMPTY);
  }

  @Test
  void filesWithoutAClusterOfTheirOwnAreAFinding() throws IOException {
    Files.writeString(tenants.resolve("shop.yaml"), "endpoints: " + m1.clientUrl);
    Path file =
        Files.writeString(
            m1.home.resolve("tenants.yaml"),
            "repository: r\n"
                + "machine-id: a\n"
                + "backup: {same-disk: accept, work-dir: w}\n"
                + "clusters-dir: clusters.d\n"
                + "files: [start]");
    m1.fireweed("backup -c " + file).ends(0, Code.FILES_NOT_SAVED, "no section cluster:");
    m1.fireweed("doctor -c " + file).ends(3, Code.FILES_NOT_SAVED, "no section cluster:");
  }

  @Test
  void filesGoToNoneOfSeveralListedClustersAndRaiseAnAlarm() throws IOException {
    WritingKeys keys = new WritingKeys(List.of(Keys.newPair().recipient()), Keys.newLinkKey());
    m2.start();
    m2.header();
    Path file =
        Files.writeString(
            m1.home.resolve("several.yaml"),
            """
            repository: r
            machine-id: a
            backup: {same-disk: accept, work-dir: w}
            clusters: [{name: prod, endpoints: [%s]}, {name: shop, endpoints: [%s]}]
            files: [start]
            %s\
            """
                .formatted(m1.clientUrl, m2.clientUrl, keys.yaml()));

    m1.fireweed("backup -c " + file).ends(0, Code.FILES_NOT_SAVED, "into cluster:");

    assertThat(Site.run("find", m1.home.resolve("r"))).contains("base-").doesNotContain("files-");
    m1.fireweed("points --max-age 2h --cluster shop -c " + file).ends(3, "into cluster:");
    m1.fireweed("doctor -c " + file).ends(3, Code.FILES_NOT_SAVED, "no section cluster:");
  }
}
