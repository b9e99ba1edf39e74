package io.fireweed.cli.fireweed;

import io.fireweed.fixtures.ClusterPlan;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/// A test with one repository, and clusters that end with it.
abstract class BackupScene {
  @TempDir Path folder;
  final ClusterPlan plan = ClusterPlan.of(1);
  BackedUp repo;
  private final List<RecordedCluster> started = new ArrayList<>();

  @BeforeEach
  void nameRepository() {
    repo = new BackedUp(folder.resolve("repo"));
  }

  @AfterEach
  void endClusters() {
    started.forEach(RecordedCluster::close);
    started.clear();
  }

  /// Ends what runs, and starts the cluster of a directory in its place: if new, with the same id.
  RecordedCluster only(String name) throws IOException {
    endClusters();
    return start("3.4", plan, name);
  }

  RecordedCluster start(String release, ClusterPlan members, String name) throws IOException {
    started.add(new RecordedCluster(release, members, folder.resolve(name)));
    return started.getLast();
  }

  RecordedCluster restored(String point, String name, String... flags) throws IOException {
    repo.restore(point, plan, folder.resolve(name), flags).requireExit(0);
    return only(name);
  }

  void requireLatest(RecordedCluster etcd, String history) {
    etcd.requireShown(repo.ls("latest", history).requireExit(0), etcd.revision());
  }
}
