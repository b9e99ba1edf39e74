package io.fireweed.bench.member;

import io.fireweed.fixtures.ClusterPlan;
import io.fireweed.fixtures.ProgramRun;
import io.fireweed.format.disk.Disk;
import io.fireweed.format.disk.LocalDisk;
import io.fireweed.testkit.SnapshotGenerator;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/// A data directory with many revisions, for boots and snapshots.
final class BigData {
  private final Disk disk = new LocalDisk();
  private final Path root;
  private final Path work;
  private final SnapshotGenerator.Shape shape;

  BigData(Path root, Path work, SnapshotGenerator.Shape shape) {
    this.root = root;
    this.work = work;
    this.shape = shape;
  }

  /// Makes the directory of a member, which must not be there yet.
  void restore(ClusterPlan plan, ClusterPlan.Member member, Path directory) throws IOException {
    Path snapshot = work.resolveSibling("generated-" + shape.name() + ".db");
    SnapshotGenerator.make(disk, snapshot, shape);
    ProgramRun.of(
            List.of(
                root.resolve("bin/etcdutl").toString(),
                "snapshot",
                "restore",
                snapshot.toString(),
                "--name=" + member.name(),
                "--initial-cluster=" + plan.initialCluster(),
                "--initial-advertise-peer-urls=" + member.peerUrl(),
                "--data-dir=" + directory),
            Map.of(),
            Duration.ofMinutes(5))
        .requireSuccess();
  }
}
