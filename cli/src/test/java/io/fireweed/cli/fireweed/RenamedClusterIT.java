package io.fireweed.cli.fireweed;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/// The newest point of a name is not the newest of its cluster, if that goes on under another.
class RenamedClusterIT extends BackupScene {
  private FireweedRun restore(String point, String cluster) {
    return repo.restore(point, plan, folder.resolve("unused"), "--plan", "--cluster=" + cluster);
  }

  private void save(String cluster, RecordedCluster etcd, String machine) throws IOException {
    repo.cluster = cluster;
    repo.save(etcd, machine);
  }

  @Test
  void aClusterThatGoesOnUnderAnotherNameIsMissed() throws IOException {
    RecordedCluster etcd = only("etcd").write(2);
    save("prod", etcd, "a");
    save("production", etcd, "a");
    restore("latest", "prod").requireExit(0);
    save("production", etcd.write(2), "a");

    assertThat(restore("latest", "prod").requireExit(3).err()).contains("--cluster production");
    restore("rev:3", "prod").requireExit(0);
    restore("latest", "production").requireExit(0);
  }

  @Test
  void soIsOneWhoseMachinesHadBothNamesForAWhile() throws IOException {
    RecordedCluster etcd = only("etcd").write(2);
    save("production", etcd, "a");
    save("prod", etcd.write(1), "b");
    repo.now = repo.now.plus(Duration.ofMinutes(20));
    save("production", etcd.write(2), "a");

    assertThat(restore("latest", "prod").requireExit(3).err()).contains("--cluster production");
  }

  @Test
  void soIsARestoredOne() throws IOException {
    save("prod", only("etcd").write(2), "a");
    save("new", restored("latest", "restored").write(1), "a");

    assertThat(restore("latest", "prod").requireExit(3).err()).contains("--cluster new");
  }

  @Test
  void aCloneBesideTheClusterIsNot() throws IOException {
    save("prod", only("etcd").write(2), "a");
    save("staging", only("clone").write(9), "b");
    save("prod", only("etcd"), "a");
    repo.now = repo.now.plus(Duration.ofMinutes(20));
    save("staging", only("clone").write(1), "b");

    restore("latest", "prod").requireExit(0);
  }
}
