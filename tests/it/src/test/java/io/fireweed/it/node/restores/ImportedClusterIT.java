package io.fireweed.it.node.restores;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.format.fault.Code;
import io.fireweed.it.node.site.Box;
import io.fireweed.it.node.site.SuccessorScenarios;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A cluster that has never had a backup is recovered from a snapshot of `etcdctl`.
@Tag("guards")
@Tag("release")
class ImportedClusterIT extends SuccessorScenarios {
  private void importASnapshot() throws IOException {
    site.all().forEach(Box::start);
    site.write("base");
    Path file = site.folder.resolve("nightly.db");
    m1.etcdctl("snapshot save " + file).requireSuccess();
    Files.setLastModifiedTime(file, FileTime.from(site.now().minus(Duration.ofHours(5))));
    m1.fireweed("init").ends(0);
    m1.fireweed("import " + file + " " + site.repository).ends(0, "m1");
  }

  @Test
  @Tag("soak")
  void theOldMembersAreProbedAndTheNewClusterContinuesTheImport() throws IOException {
    encrypt();
    importASnapshot();
    m3.listed = Optional.of(List.of(m3));
    site.lose(m3);

    m3.node("recover --lost m1,m2" + identity).ends(4, "a quorum is running");

    m3.listed = Optional.empty();
    site.lose(m1, m2);
    assertThat(site.onEach(site.all(), "recover" + identity, 0))
        .contains(Code.OLD_CLUSTER_NOT_GUARDED.tag(), m1.peerUrl);
    assertThat(site.plan().findRecoveryPoint().orElseThrow().release().label())
        .isEqualTo(site.kind.programs().version().substring(0, 3));
    site.requireRecovered();
    requireQuiet();
    requireOperable(m2, m3);
    assertThat(site.plan().definition().findUnguarded()).isEmpty();
  }

  /// Without the id of the old cluster, only the id of a member shows that it still runs.
  @Test
  void anotherClusterWithTheSameNamesDoesNotKeepAMemberFromBeingLost() throws IOException {
    site.size = 1;
    importASnapshot();
    String plan = "recover --lost m1 --members m2=" + m2.peerUrl;
    m2.fireweed(plan).ends(4, Code.MEMBER_STILL_RUNNING);

    site.lose(m1);
    site.etcdFlags = "--initial-cluster-token another";
    m1.start();
    m1.header();
    site.expectLost(".*");

    m2.fireweed(plan).ends(0);
  }

  /// The plan has no id of the old cluster, and its point is fixed while that is down.
  @Test
  void aRepeatedRecoveryRefusesIfTheOldClusterHasComeBack() throws IOException {
    site.size = 1;
    importASnapshot();
    m1.kill();
    m2.founding = Optional.of(List.of(m2));
    m2.listed = m2.founding;
    m2.fireweed("recover --members " + site.initialCluster(m2) + " --lost m1 --without m1").ends(0);
    m2.launcher = "false";
    m2.node("recover").says("starting m2").abandon();
    m2.launcher = "";
    m1.start();
    m1.header();

    m2.node("recover").ends(4, Code.REPLACED_CLUSTER_RUNNING, m1.clientUrl);
  }

  @Test
  void aSurvivingDirectoryAddsItsWritesOnlyIfTheOperatorVouchesForIt() throws IOException {
    site.size = 1;
    importASnapshot();
    site.write("after the snapshot");
    m1.kill();

    m1.node("recover").ends(4, Code.DATA_DIR_OF_OTHER_CLUSTER, "--directory use");
    m1.node("recover --directory use").ends(0);

    site.requireRecovered();
    requireQuiet();
  }
}
