package io.fireweed.recovery.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.archive.files.FileSelection;
import io.fireweed.archive.object.Keys;
import io.fireweed.archive.object.ObjectName;
import io.fireweed.archive.object.Repository;
import io.fireweed.archive.point.write.BuiltPoint;
import io.fireweed.backup.Backup;
import io.fireweed.backup.job.BackupJob;
import io.fireweed.backup.job.BackupReport;
import io.fireweed.client.ClientOptions;
import io.fireweed.client.EtcdClient;
import io.fireweed.fixtures.ClusterPlan;
import io.fireweed.fixtures.EtcdCluster;
import io.fireweed.fixtures.EtcdPrograms;
import io.fireweed.fixtures.Unencrypted;
import io.fireweed.format.disk.Disk;
import io.fireweed.format.disk.LocalDisk;
import io.fireweed.format.schema.KeyValue;
import io.fireweed.format.wire.Bytes;
import io.fireweed.host.Progress;
import io.fireweed.restore.cluster.MembersFile;
import io.fireweed.restore.cluster.Proof;
import io.fireweed.restore.cluster.RestorePlan;
import io.fireweed.restore.cluster.RestoreReport;
import io.fireweed.restore.directory.RevisionCeiling;
import io.fireweed.restore.history.History;
import io.fireweed.restore.point.BackOptions;
import io.fireweed.restore.point.OpenPoint;
import io.fireweed.restore.point.PointName;
import io.fireweed.restore.point.PointOpener;
import io.fireweed.restore.point.PointRemark;
import io.fireweed.restore.point.PointRestore;
import io.fireweed.restore.point.RestoreSource;
import io.fireweed.restore.point.ScratchFolders;
import io.fireweed.restore.repository.OpenRepository;
import io.fireweed.settings.AgentSettings;
import io.fireweed.settings.ConfiguredClusters;
import io.fireweed.settings.Settings;
import io.fireweed.store.ObjectStore;
import io.fireweed.store.open.Stores;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// From a living etcd to a repository and back, by the library alone.
@Tag("recovery")
@Tag("gate")
class LibraryRoundTripIT {
  private static final Bytes KEY = Bytes.ofUtf8("colour");
  private static final Bytes DELETED = Bytes.ofUtf8("deleted");

  @TempDir Path folder;
  private final Disk disk = new LocalDisk();
  private final ClusterPlan plan = ClusterPlan.of(1);
  private final ClientOptions options =
      ClientOptions.of(plan.endpoints()).withCallLimit(Duration.ofMinutes(2));
  private final List<PointRemark> remarks = new ArrayList<>();
  private final Map<String, Integer> reads = new ConcurrentHashMap<>();

  @Test
  void whatIsBackedUpIsReadAndRestored() throws IOException {
    BackupReport saved;
    try (EtcdCluster _ = start("lost");
        EtcdClient client = EtcdClient.open(options)) {
      client.put(KEY, Bytes.ofUtf8("red"));
      client.put(DELETED, Bytes.ofUtf8("soon"));
      assertThat(backUp().base()).isPresent();
      client.put(KEY, Bytes.ofUtf8("green"));
      assertThat(backUp().base()).isEmpty();
      client.delete(DELETED);
      client.put(KEY, Bytes.ofUtf8("blue"));
      saved = backUp();
    }
    assertThat(saved.revision()).isEqualTo(6);

    Path scratch = Files.createDirectory(folder.resolve("scratch"));
    PointOpener opener = opener(scratch);
    PointName.InRepository latest =
        PointName.findInRepository(repository() + "@latest", PointName.Default.NONE, Instant.now())
            .orElseThrow();
    lookInto(opener, latest);
    RestoreReport restored = restore(opener, latest);
    assertThat(scratch).isEmptyDirectory();

    try (EtcdCluster etcd = start("restored");
        EtcdClient client = EtcdClient.open(options)) {
      assertThat(etcd.etcdctl("get", "", "--prefix").requireSuccess().out())
          .isEqualTo("colour\nblue\n");
      client.put(KEY, Bytes.ofUtf8("white"));
      BackupReport next = backUp();
      assertThat(next.revision()).isEqualTo(restored.revision() + 1);
      // Without the record of the restore, this would be a cluster that contradicts its backups.
      assertThat(next.problems()).isEmpty();
    }
    try (OpenPoint point = opener.open(latest, History.Trust.PROVEN)) {
      assertThat(value(point, KEY, point.revision())).contains("white");
    }
  }

  private void lookInto(PointOpener opener, PointName latest) throws IOException {
    try (OpenPoint point = opener.open(latest, History.Trust.PROVEN)) {
      assertThat(point.revision()).isEqualTo(6);
      assertThat(point.isComplete()).isTrue();
      assertThat(value(point, KEY, 6)).contains("blue");
      assertThat(value(point, KEY, 4)).contains("green");
      assertThat(value(point, DELETED, 6)).isEmpty();
      assertThat(value(point, DELETED, 4)).contains("soon");

      BuiltPoint built = point.built().orElseThrow();
      assertThat(remarks).singleElement().isInstanceOf(PointRemark.Built.class);
      assertThat(point.history().contents()).as("examined once").containsSame(built.contents());
      requireEachReadOnce(built);
    }
  }

  private RestoreReport restore(PointOpener opener, PointName.InRepository latest)
      throws IOException {
    RestorePlan members =
        RestorePlan.ofAll(
            Path.of("point"),
            MembersFile.ofPairs(plan.initialCluster()),
            folder.resolve("restored"),
            Proof.DIGEST);
    remarks.clear();
    try (PointRestore restore =
        PointRestore.of(
            opener,
            latest,
            RestoreSource.Evidence.NONE,
            members,
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            BackOptions.DEFAULT)) {
      RestoreReport report = restore.execute();
      assertThat(report.snapshotRevision()).isEqualTo(6);
      assertThat(report.revision()).isEqualTo(6 + RevisionCeiling.MARGIN);
      assertThat(remarks)
          .hasExactlyElementsOfTypes(PointRemark.Built.class, PointRemark.BumpBeyondBackups.class);
      requireEachReadOnce(restore.built().orElseThrow());
      return report;
    }
  }

  private void requireEachReadOnce(BuiltPoint built) {
    assertThat(built.chain().segments()).hasSize(2);
    for (ObjectName name : built.chain().needed()) {
      assertThat(reads).containsEntry(built.chain().folder().path() + name, 1);
    }
    reads.clear();
  }

  private static Optional<String> value(OpenPoint point, Bytes key, long revision) {
    return point.history().find(key, revision).map(KeyValue::value).flatMap(Bytes::findUtf8);
  }

  private PointOpener opener(Path scratch) {
    return new PointOpener(
        disk,
        location ->
            new OpenRepository(
                new Repository(
                    new CountingStore(Stores.open(location.orElseThrow(), Map.of()), reads),
                    Keys.NONE),
                Optional.empty()),
        Optional.empty(),
        new ScratchFolders(Map.of("TMPDIR", scratch.toString()), List.of()),
        remarks::add,
        InstantSource.system());
  }

  private BackupReport backUp() throws IOException {
    Settings.Cluster cluster = new Settings.Cluster("prod", options);
    Settings settings =
        new Settings(
            repository(),
            Optional.empty(),
            Unencrypted.VARIABLES,
            Keys.NONE,
            ConfiguredClusters.of(cluster),
            Optional.empty(),
            Optional.of(folder.resolve("work")),
            Settings.Schedule.USUAL,
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            FileSelection.NONE,
            Set.of(Settings.Risk.SAME_DISK),
            AgentSettings.USUAL);
    MachineBackup backup = new MachineBackup(settings, cluster, "a", Map.of(), _ -> {});
    try (ObjectStore store = backup.open(repository(), _ -> {})) {
      return Backup.run(
          backup.job(repository(), store, BackupJob.Scope.WHAT_IS_DUE),
          InstantSource.system(),
          Progress.NONE);
    }
  }

  private String repository() {
    return folder.resolve("repository").toString();
  }

  private EtcdCluster start(String name) throws IOException {
    return EtcdCluster.start(
        EtcdPrograms.assumeAny().getFirst(),
        plan,
        Files.createDirectories(folder.resolve(name)),
        "--heartbeat-interval=10",
        "--election-timeout=50");
  }
}
