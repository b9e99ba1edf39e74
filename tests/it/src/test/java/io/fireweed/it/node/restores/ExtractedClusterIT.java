package io.fireweed.it.node.restores;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.archive.object.RestoreRecord;
import io.fireweed.backup.job.BackupHints;
import io.fireweed.format.fault.Code;
import io.fireweed.it.node.site.Box;
import io.fireweed.it.node.site.Call;
import io.fireweed.it.node.site.SuccessorScenarios;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A cluster that etcd's own tool restores from `fireweed extract --bump` continues the backups.
@Tag("guards")
@Tag("release")
class ExtractedClusterIT extends SuccessorScenarios {
  @ParameterizedTest
  @ValueSource(strings = {FIRST_TOKEN, "new"})
  void threeAgentsWithoutTheIdentityGoOnWithoutAnAlarm(String token) throws IOException {
    encrypt();
    beginWithAgents();
    long id = m1.header().getClusterId();
    site.lose(m1, m2, m3);

    restoreByEtcd(extract("@latest", "s.db"), token, site.all());

    assertThat(m1.header().getClusterId() == id).isEqualTo(token.equals(FIRST_TOKEN));
    agents.forEach(agent -> agent.awaitLog("this cluster continues history"));
    requireQuiet();
    assertThat(site.catalog().restores()).hasSize(1);
    agents.forEach(agent ->
        assertThat(agent.log())
            .doesNotContain(
                "contradict",
                Code.SEVERAL_HISTORIES.tag(),
                Code.CLUSTER_SPLIT.tag(),
                Code.TWO_CLUSTERS.tag(),
                Code.REPLACED_CLUSTER_RUNNING.tag()));
    m1.fireweed("get @rev:5 base" + identity).ends(0, "base");
    requireOperable(m2, m3);
  }

  @ParameterizedTest
  @ValueSource(strings = {FIRST_TOKEN, "new"})
  void nodeStartKnowsTheDirectoriesBeforeTheirFirstBackup(String token) throws IOException {
    encrypt();
    addSecondRepository();
    site.begin();
    restoreDirectoriesByEtcd(extract("@latest", "s.db"), token, site.all());

    site.onEach(site.all(), "start", 0);

    m1.node("wait --all").ends(0);
    requireQuiet();
  }

  @ParameterizedTest
  @ValueSource(strings = {FIRST_TOKEN, "new"})
  void doctorAdvisesTheFirstBackup(String token) {
    site.size = 1;
    site.begin();
    restoreByEtcd(extract("@latest", "s.db"), token, site.all());

    Call doctor = m1.fireweed("doctor").ends(3, "from a file of fireweed extract");

    assertThat(doctor.text()).doesNotContain("wrong-data");
    m1.follow(doctor, "backup").ends(0);
    m1.fireweed("doctor").ends(0);
  }

  @Test
  void doctorClaimsNoExtract() throws IOException {
    site.begin();
    m3.kill();
    m1.header();
    restoreDirectoriesByEtcd(extract("@latest", "s.db"), "rehearsal", List.of(m3));

    m3.fireweed("doctor").says("verdict  ");

    assertThat(site.catalog().restores().values()).allMatch(RestoreRecord::isExtract);
  }

  @Test
  void bothRepositoriesFollowEveryRestoreUnderOneToken() throws IOException {
    site.size = 1;
    encrypt();
    addSecondRepository();
    site.begin();
    for (String place : List.of(site.repository, site.second.orElseThrow())) {
      long good = m1.header().getRevision();
      m1.put("mistake");
      site.backup();

      restoreByEtcd(extract(place + "@rev:" + good, good + ".db"), FIRST_TOKEN, site.all());
      site.expectLost("mistake");

      requireQuiet();
    }
    requireOperable(m1);
  }

  @ParameterizedTest
  @ValueSource(strings = {"first", "second"})
  @Tag("soak")
  void anExtractExplainsOnlyOneCluster(String token) {
    site.size = 1;
    site.begin();
    Path file = extract("@latest", "s.db");
    restoreByEtcd(file, "first", site.all());
    requireQuiet();

    restoreByEtcd(file, token, site.all());

    m1.fireweed("backup").ends(3, Code.CLUSTER_CONTRADICTS_BACKUPS);
    m1.fireweed("ls @latest").ends(4);
  }

  @Test
  @Tag("soak")
  void aRehearsalDoesNotReplaceAClusterThatHasGoneOn() {
    site.size = 1;
    site.begin();
    Path file = extract("@latest", "s.db");
    site.write("paid");
    site.backup();
    m1.kill();

    restoreByEtcd(file, "rehearsal", List.of(m2));

    m2.fireweed("backup").ends(3, Code.CLUSTER_CONTRADICTS_BACKUPS, "because it was restored");
    m2.fireweed("ls @latest").ends(4);
  }

  @Test
  @Tag("soak")
  void aWipedClusterDoesNotClaimAnExtract() throws IOException {
    site.size = 1;
    site.begin();
    extract("@latest", "s.db");
    m1.wipe();
    m1.start();
    m1.put("wiped");

    m1.fireweed("backup").ends(3, Code.CLUSTER_CONTRADICTS_BACKUPS, "no recorded restore");

    assertThat(site.catalog().restores().values()).allMatch(RestoreRecord::isExtract);
  }

  @Test
  void writesAfterTheExtractAreGivenUpByAccept() throws IOException {
    site.size = 1;
    encrypt();
    site.begin();
    long good = m1.header().getRevision();
    m1.put("mistake");
    site.backup();
    Path file = extract("@rev:" + good, "s.db");
    m1.put("late");
    site.backup();
    restoreByEtcd(file, "new", site.all());
    m1.fireweed("backup").ends(3, "went on after that restore", "fireweed accept");
    m1.fireweed("status").ends(3, "went on after that restore", "fireweed accept");
    m1.fireweed("doctor" + identity).ends(0, "went on after that restore", "fireweed accept");

    m1.fireweed("accept --confirm" + identity).ends(0, "late", "given-up-1-1");
    requireQuiet();
    m1.fireweed("ls @pin:given-up-1-1" + identity).ends(0, "late");
    m1.fireweed("get @rev:5 base" + identity).ends(0, "base");
    m1.fireweed("accept --undo --confirm").ends(0);
    m1.fireweed("points --max-age 1h").ends(3, "went on after that restore", "fireweed accept");
  }

  @Test
  void theTokenOfAReplacedClusterIsToldItsCure() throws IOException {
    site.size = 1;
    site.begin();
    site.age();
    site.lose(m1);
    site.awaitStaleBackup();
    m1.node("recover").ends(0);
    site.backup();
    restoreByEtcd(extract("@latest", "s.db"), FIRST_TOKEN, site.all());
    m1.node("guard").ends(4, BackupHints.NEW_TOKEN);
    m1.fireweed("backup").ends(3, BackupHints.NEW_TOKEN);
    m1.fireweed("status").ends(3, BackupHints.NEW_TOKEN);
    assertThat(m1.fireweed("doctor").ends(3, BackupHints.NEW_TOKEN).text())
        .doesNotContain("node join", "recover cancel");
    m1.fireweed("accept").ends(4, BackupHints.NEW_TOKEN);

    m1.kill();
    restoreByEtcd(extract("@latest", "again.db"), "new", site.all());
    m1.node("guard").ends(0);
    requireQuiet();
  }

  @ParameterizedTest
  @ValueSource(strings = {FIRST_TOKEN, "new"})
  void nodeRecoverKnowsTheDirectoriesBeforeTheirFirstBackup(String token) throws IOException {
    site.begin();
    site.age();
    restoreByEtcd(extract("@latest", "s.db"), token, site.all());
    site.write("unsaved");
    site.all().forEach(Box::kill);
    site.awaitStaleBackup();
    site.onEach(site.all(), "recover", 0);
    site.all().forEach(site::backup);
    m1.fireweed("status").ends(0, "confirmed revision");
    site.requireRecovered();
    requireQuiet();
  }

  @Test
  void anOldDiskWithLaterWritesIsNotDroppedSilentlyForAnExtract() throws IOException {
    site.begin();
    site.age();
    Path file = extract("@latest", "s.db");
    site.write("unsaved");
    m3.noteCommitted();
    site.all().forEach(Box::kill);
    restoreDirectoriesByEtcd(file, "new", List.of(m1, m2));
    site.awaitStaleBackup();
    // A restored machine opens the plan.
    m1.node("recover --lost m2,m3 --timeout 1s").ends(6);
    assertThat(site.onEach(site.all(), "recover", 3)).contains("is only in its old directory");
  }
}
