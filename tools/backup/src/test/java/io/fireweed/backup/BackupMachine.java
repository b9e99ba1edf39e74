package io.fireweed.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.archive.catalog.Catalog;
import io.fireweed.archive.catalog.Folder;
import io.fireweed.archive.catalog.Moment;
import io.fireweed.archive.files.FileSelection;
import io.fireweed.archive.health.Overview;
import io.fireweed.archive.object.Head;
import io.fireweed.archive.object.Keys;
import io.fireweed.archive.object.ObjectKind;
import io.fireweed.archive.object.OpenObject;
import io.fireweed.archive.object.Repository;
import io.fireweed.archive.point.Audit;
import io.fireweed.archive.point.PointBuilder;
import io.fireweed.archive.point.choose.PointRequest;
import io.fireweed.archive.point.replay.Scratch;
import io.fireweed.archive.point.write.BuiltPoint;
import io.fireweed.archive.rows.ClusterMetadata;
import io.fireweed.archive.rows.SegmentReader;
import io.fireweed.backup.job.BackupJob;
import io.fireweed.backup.job.BackupReport;
import io.fireweed.backup.job.MachineCheck;
import io.fireweed.backup.job.RecoveryRecords;
import io.fireweed.client.ClientOptions;
import io.fireweed.format.bbolt.Cursor;
import io.fireweed.format.bbolt.ReadTx;
import io.fireweed.format.disk.LocalDisk;
import io.fireweed.format.schema.EtcdBucket;
import io.fireweed.format.schema.KeyValue;
import io.fireweed.format.schema.RevisionKey;
import io.fireweed.format.schema.SnapshotImage;
import io.fireweed.format.wire.Bytes;
import io.fireweed.format.wire.Origin;
import io.fireweed.host.Progress;
import io.fireweed.settings.Settings;
import io.fireweed.store.ObjectStore;
import io.fireweed.store.open.Stores;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.UnaryOperator;

/// A machine that backs up through the library, and reads back what it has saved. Tests change its
/// fields between runs.
final class BackupMachine {
  private final Path folder;
  final String location;
  final Path workDir;
  String id = "one";
  ClientOptions client;
  Keys keys = Keys.NONE;

  /// The identity that decrypts the backups. Only readers have it.
  Optional<String> identity = Optional.empty();

  UnaryOperator<ObjectStore> store = UnaryOperator.identity();
  InstantSource clock = InstantSource.system();
  Settings.Schedule schedule = Settings.Schedule.USUAL;
  volatile Duration ahead = Duration.ZERO;
  Progress progress = Progress.NONE;
  RecoveryRecords elsewhere = RecoveryRecords.NOTHING;

  /// The machines of one folder share a repository.
  BackupMachine(Path folder, List<String> urls) throws IOException {
    this.folder = Files.createTempDirectory(folder, "machine");
    this.location = "file:" + folder.resolve("repo");
    this.workDir = this.folder.resolve("work");
    this.client = ClientOptions.of(urls.toArray(String[]::new));
  }

  BackupReport backup() throws IOException {
    try (ObjectStore opened = open()) {
      return Backup.run(job(opened), () -> clock.instant().plus(ahead), progress);
    }
  }

  ObjectStore open() throws IOException {
    return Stores.open(location, Map.of());
  }

  BackupJob job(ObjectStore opened) {
    return new BackupJob(
        new Repository(store.apply(opened), keys),
        new Settings.Cluster("prod", client),
        id,
        workDir,
        schedule,
        Optional.empty(),
        FileSelection.NONE,
        BackupJob.Scope.WHAT_IS_DUE,
        MachineCheck.NONE,
        elsewhere);
  }

  BackupMachine whenWitnessIsDue() {
    ahead = ahead.plus(Settings.Schedule.USUAL.witness());
    return this;
  }

  BackupMachine whenBaseIsDue() {
    ahead = ahead.plus(Settings.Schedule.USUAL.full());
    return this;
  }

  /// Builds a point such as `@latest`, requires that it lacks nothing, and returns each of its keys
  /// as `key=value`.
  List<String> pairsAt(String name) throws IOException {
    Moment moment = Moment.parse(name.substring(1), Instant.now()).orElseThrow();
    PointRequest request =
        new PointRequest(
            moment, Optional.empty(), PointRequest.Shape.AS_IT_WAS, PointRequest.Dissent.REFUSED);
    try (ObjectStore opened = open();
        Scratch scratch = new Scratch(folder)) {
      BuiltPoint point = new PointBuilder(catalog(opened), request, scratch, Progress.NONE).build();
      assertThat(point.losses()).isEmpty();
      if (moment instanceof Moment.Latest) {
        assertThat(point.revision()).isEqualTo(head().revision());
      }
      return pairsIn(point.file());
    }
  }

  /// Reads every object, link and witness of the repository, and requires that nothing is wrong.
  void requireSoundRepository() throws IOException {
    try (ObjectStore opened = open();
        Scratch scratch = new Scratch(folder)) {
      Catalog catalog = catalog(opened);
      Audit audit = new Audit(catalog, scratch, Progress.NONE);
      assertThat(audit.findings()).isEmpty();
      assertThat(Overview.faults(catalog, Instant.now())).isEmpty();
      for (Folder history : catalog.folders()) {
        Audit.Result result = audit.whole(history);
        assertThat(result.findings()).isEmpty();
        assertThat(result.windows().complete()).isNotEmpty();
      }
    }
  }

  List<Folder> folders() throws IOException {
    try (ObjectStore opened = open()) {
      return catalog(opened).folders();
    }
  }

  /// {@return the folder that the head names}
  Folder current() throws IOException {
    return folders().stream()
        .filter(one -> one.machine().equals(id) && one.head().isPresent())
        .findFirst()
        .orElseThrow();
  }

  Head head() throws IOException {
    return current().head().orElseThrow();
  }

  /// {@return what the newest segment has beside its rows and leases}
  ClusterMetadata metadata() throws IOException {
    try (ObjectStore opened = open();
        OpenObject segment =
            new Repository(opened, keys)
                .open(current().path(), current().all(ObjectKind.SEGMENT).getLast())) {
      return new SegmentReader(segment, keys).metadata().withoutLeases();
    }
  }

  private Catalog catalog(ObjectStore opened) throws IOException {
    Keys reading = identity.map(secret -> keys.withSecrets(secret, "test")).orElse(keys);
    return Catalog.read(new Repository(opened, reading), "");
  }

  private static List<String> pairsIn(Path db) throws IOException {
    Origin where = new Origin(db.toString(), 0);
    Map<Bytes, String> pairs = new TreeMap<>();
    try (SnapshotImage image = SnapshotImage.open(new LocalDisk(), db);
        ReadTx tx = image.db().read()) {
      for (Cursor row = tx.requireBucket(EtcdBucket.KEY.bytes()).cursor(); row.next(); ) {
        KeyValue pair = KeyValue.decode(row.value(), where);
        if (RevisionKey.decode(row.key(), where).isTombstone()) {
          pairs.remove(pair.key());
        } else {
          pairs.put(pair.key(), pair.key().toUtf8() + "=" + pair.value().toUtf8());
        }
      }
    }
    return List.copyOf(pairs.values());
  }
}
