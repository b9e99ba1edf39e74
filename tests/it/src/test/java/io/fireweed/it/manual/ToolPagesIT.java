package io.fireweed.it.manual;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.fixtures.CrashedCluster;
import io.fireweed.fixtures.GateCases;
import io.fireweed.it.Page;
import io.fireweed.it.RecordedRepository;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The pages of the tools, and the README.
@Tag("manual")
@Tag("gate")
class ToolPagesIT {
  private final Path folder;
  private final Operator operator;

  ToolPagesIT(@TempDir Path folder) {
    this.folder = folder;
    this.operator = new Operator(folder);
  }

  @AfterEach
  void endMembers() {
    operator.close();
  }

  @Test
  void fireweedChecksReadsAndRestores() throws Exception {
    Page page =
        Page.ofAll(
            "docs/restore/browse.md",
            "docs/restore/by-hand.md",
            "docs/reference/exit-codes-and-json.md");
    Samples.memberAndBackup(folder);
    Files.writeString(
        folder.resolve("members.yaml"), operator.addresses().here(page.listing("yaml")));
    assertThat(operator.follow(page, "Check a backup or a data directory"))
        .contains("verdict    sound");
    assertThat(operator.follow(page, "Read keys and their history")).contains("3 added");
    assertThat(operator.follow(page, "Restore a cluster"))
        .contains("moved up", "etcd --name m3", "m3-wal");
    assertThat(operator.follow(page, "JSON output")).contains("\"sound\":true");
  }

  @Test
  @Tag("release")
  void fireweedUsesARepository() throws Exception {
    Page page = Page.ofAll("docs/restore/browse.md", "docs/backup/retention.md");
    RecordedRepository.unpackIn(folder);
    assertThat(operator.follow(page, "Use a repository"))
        .contains("verdict    sound", "etcd --name m1");
    assertThat(operator.follow(page, "Choose which folders expire"))
        .contains("would delete 0 objects");
  }

  @Test
  @Tag("release")
  void etcdutlWorksOnFiles() throws Exception {
    Page page = Page.of("docs/server/etcdutl.md");
    Samples.memberAndBackup(folder);
    assertThat(operator.follow(page, "snapshot status and hashkv")).contains(", 7, ");
    operator.follow(page, "snapshot restore");
    operator.follow(page, "defrag and migrate");
    assertThat(operator.follow(page, "list-bucket and iterate-bucket")).contains("/registry/k6");
  }

  @ParameterizedTest
  @CsvSource({
    "Salvage: recovery without a backup, restored-same-address-plus-leftover",
    "Entries in doubt, restored-same-address-plus-leftover",
    "When the dbs are lost, restored-cluster-dbs-lost"
  })
  @GateCases(1)
  void salvageWritesASnapshot(String heading, String cluster) throws Exception {
    operator.type("export LEFT=" + CrashedCluster.unpack(cluster, folder).getFileName());
    operator.type("for m in m1 m2 m3; do mv $LEFT/$m $m.etcd; done");
    operator.type("test ! -e $LEFT/s.db || mv $LEFT/s.db older-snapshot.db");
    assertThat(operator.follow(Page.of("docs/restore/salvage.md"), heading))
        .contains("fireweed restore saved.db");
    assertThat(folder.resolve("saved.db")).isNotEmptyFile();
  }

  @Tag("release")
  @Test
  void drillsAreProven() throws Exception {
    Samples.memberAndBackup(folder);
    assertThat(operator.follow(Page.of("README.md"), "Try it")).contains("PROVEN: ");
    assertThat(operator.follow(Page.of("docs/backup/drills-and-standby.md"), "Rehearse a recovery"))
        .contains("PROVEN: ");
  }

  @Tag("release")
  @Test
  void etcdctlSavesDefragmentsAndAdds() throws Exception {
    Page page = Page.of("docs/server/etcdctl.md");
    operator.found(1);
    operator.follow(page, "snapshot save");
    operator.type("fireweed verify backup.db.gz");
    operator.follow(page, "Offline commands of 3.4 and 3.5");
    assertThat(operator.follow(page, "defrag")).contains(" alone: ");
    assertThat(operator.follow(page, "cluster-health")).endsWith("cluster is healthy\n");
    try (ExecutorService terminal = Executors.newSingleThreadExecutor()) {
      Future<String> adding = terminal.submit(() -> operator.follow(page, "member add"));
      operator.type("etcdctl member list | grep unstarted");
      operator.configure(
          2,
          "m1=http://10.0.0.1:2380,m2=http://10.0.0.2:2380",
          "ETCD_INITIAL_CLUSTER_STATE=existing");
      operator.type(2, "systemctl start --no-block etcd");
      adding.get();
    }
    assertThat(operator.type("etcdctl member list")).containsPattern(", m2, .*, false");
  }
}
