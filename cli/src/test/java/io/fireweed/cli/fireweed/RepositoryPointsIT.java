package io.fireweed.cli.fireweed;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.archive.catalog.Catalog;
import io.fireweed.archive.catalog.Moment;
import io.fireweed.archive.object.Alarm;
import io.fireweed.archive.object.Head;
import io.fireweed.archive.object.Keys;
import io.fireweed.archive.object.Label;
import io.fireweed.archive.object.ObjectName;
import io.fireweed.archive.object.OpenObject;
import io.fireweed.archive.object.Repository;
import io.fireweed.archive.point.PointBuilder;
import io.fireweed.archive.point.choose.PointRequest;
import io.fireweed.archive.point.replay.Scratch;
import io.fireweed.archive.retention.Keep;
import io.fireweed.archive.rows.SegmentMetadata;
import io.fireweed.archive.rows.SegmentReader;
import io.fireweed.cli.fireweed.BackedUp.Due;
import io.fireweed.fixtures.ClusterPlan;
import io.fireweed.fixtures.GateCases;
import io.fireweed.format.checksum.Sha256Trailer;
import io.fireweed.format.fault.Code;
import io.fireweed.format.wire.Bytes;
import io.fireweed.format.wire.ProtoWriter;
import io.fireweed.host.Progress;
import io.fireweed.store.ObjectStore;
import io.fireweed.store.open.Stores;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// What the verbs make of a repository with one history.
@Tag("restore")
@Tag("gate")
@Execution(ExecutionMode.CONCURRENT)
class RepositoryPointsIT extends BackupScene {
  @Test
  @Tag("release")
  void betweenWitnessesOnlyWhatNoCompactionHidIsProven() throws IOException {
    RecordedCluster etcd = start("3.5", ClusterPlan.of(3), "etcd");
    repo.save(etcd.write(3), "a");
    repo.save(etcd.write(4).compact(4), "a", Due.WITNESS);
    repo.save(etcd.write(3), "a");
    repo.save(etcd.write(2).compact(9), "a", Due.WITNESS);
    repo.save(etcd.write(2), "a");
    for (long revision = 1; revision <= 15; revision++) {
      etcd.requireShown(repo.ls("rev:" + revision).requireExit(0), revision);
      assertThat(repo.run("verify", "rev:" + revision, "-w", "json").requireExit(0).out())
          .contains("\"proven\":" + (revision <= 8 || revision == 13));
    }
    etcd.requireShown(repo.ls("proven").requireExit(0), 13);
    assertThat(repo.verify().requireExit(0).out()).contains("1 to 8, 13 ");
    assertThat(repo.run("points", "").requireExit(0).out()).contains("1 to 8, 13 ");
    repo.save(etcd, "a/without-work-dir", Due.WITNESS);
    assertThat(repo.files("witness.*open")).hasSize(1);
    etcd.requireShown(repo.ls("proven").requireExit(0), 15);
    repo.save(etcd.write(5).compact(19), "a");
    assertThat(repo.ls("rev:17").requireExit(3).err())
        .contains("in a gap", "compaction")
        .doesNotContain("--accept-damage");
    repo.ls(repo.now.minusSeconds(5).toString()).requireExit(3);
    repo.verify().requireExit(0);
  }

  @ParameterizedTest
  @CsvSource({"3.4, 3.4, ''", "3.4, 3.5, ''", "3.5, 3.5, ''", "3.5, 3.4, 3.4", "3.4, 3.5, 3.5"})
  @GateCases(1)
  void restoredMembersStartWithTheSameHashKv(String from, String to, String format)
      throws IOException {
    RecordedCluster etcd = start(from, plan, "old").write(4).addUser("ada");
    repo.save(etcd, "a");
    repo.save(etcd.lease(77).write(4).compact(4), "a");
    long hash = etcd.hashKv();
    endClusters();
    repo.restore("latest", plan, folder.resolve("new"), "--bump=none", "--format=" + format)
        .requireExit(0);
    RecordedCluster back = start(to, plan, "new");
    assertThat(back.at(10)).isEqualTo(etcd.at(10));
    assertThat(back.hashKv()).isEqualTo(hash);
    assertThat(back.client.timeToLive(77).orElseThrow().getGrantedTTL()).isEqualTo(3600);
    assertThat(back.members.etcdctl("user", "list").out()).contains("ada");
  }

  @ParameterizedTest
  @CsvSource({"0, none", "0, auto", "4, none", "4, auto"})
  @GateCases(1)
  void aRevisionWithoutARowIsRestored(int writeCount, String bump) throws IOException {
    RecordedCluster etcd = only("old");
    repo.save(etcd, "a");
    repo.save(etcd.write(writeCount), "a");
    repo.save(etcd.compact(etcd.revision()), "a");
    RecordedCluster back = restored("latest", "new", "--bump=" + bump);
    assertThat(back.revision())
        .isEqualTo(etcd.revision() + (bump.equals("auto") ? 1_000_000_000 : 0));
    assertThat(back.at(back.revision())).isEqualTo(etcd.at(etcd.revision()));
  }

  @Test
  void usersThatOnlyALostBaseHadAreMissed() throws IOException {
    RecordedCluster etcd = only("etcd").write(2);
    repo.save(etcd, "a");
    repo.save(etcd.addUser("ada"), "b");
    requireLatest(etcd, "");
    Files.delete(repo.files("/b/.*base").getFirst());
    assertThat(repo.ls("latest").requireExit(3).err()).contains("users or roles");
  }

  @Test
  void theBumpGrowsWithTheAgeAndNeverShrinks() throws IOException {
    repo.now = repo.now.minus(Duration.ofDays(2));
    RecordedCluster etcd = only("etcd").write(5);
    repo.save(etcd, "a");
    long first = startOf("one");
    assertThat(first).isGreaterThan(2 * 86_400 * 50_000L);
    assertThat(startOf("next-machine")).isEqualTo(first);
    assertThat(startOf("again", "--token=other")).isEqualTo(first + 1_000_000_000);
    repo = new BackedUp(folder.resolve("ahead"));
    repo.now = repo.now.plus(Duration.ofDays(400));
    repo.save(etcd, "a");
    assertThat(startOf("behind")).isEqualTo(1_000_000_006);
    assertThat(repo.run("points", "", "--max-age=2m").requireExit(3).err())
        .contains("a clock is wrong");
    assertThat(only("behind").members.etcdctl("get", "k2", "--rev=6").err()).contains("compacted");
  }

  private long startOf(String name, String... flags) {
    FireweedRun run = repo.restore("rev:3", plan, folder.resolve(name), flags).requireExit(0);
    return Long.parseLong(run.err().split("bump: to revision ")[1].split(":")[0]);
  }

  @Test
  void aTimeSaysWhatItCannotKnow() throws IOException {
    RecordedCluster etcd = only("etcd");
    String before = repo.time();
    repo.save(etcd.write(2), "a");
    repo.now = repo.now.plusSeconds(600);
    String inPause = repo.time();
    repo.save(etcd.write(3), "a");
    repo.ls(before).requireExit(5);
    assertThat(repo.ls(inPause).requireExit(0).err())
        .contains("point: revision 3", "warning: the revisions 4 to 6");
    assertThat(repo.ls("1 minute ago").requireExit(0).err())
        .contains("point: revision 6", "warning: the backups end");
    repo.now = repo.now.minusSeconds(300);
    repo.save(etcd.write(1), "a");
    assertThat(repo.ls(inPause).requireExit(4).err()).contains("clocks disagree");
    requireLatest(etcd, "");
  }

  @Test
  void aRunPutsBackTheRecordsThatABucketDeleted() throws IOException {
    RecordedCluster etcd = only("etcd").write(2);
    repo.save(etcd, "a");
    repo.save(etcd, "b");
    List<Path> records = repo.files("history-");
    for (Path record : records) {
      Files.delete(record);
    }
    repo.save(etcd.write(1), "b");
    assertThat(repo.files("history-")).isEqualTo(records);
    repo.verify().requireExit(0);
  }

  @Test
  void aSplitInAHeadEndsMonitoringAndTheNewestPointWith3() throws IOException {
    repo.save(start("3.4", ClusterPlan.of(3), "etcd").write(2), "a");
    assertThat(repo.ls("latest").requireExit(0).err()).contains("complete and confirmed");
    Path file = repo.root.resolve("prod/a/head");
    Head head =
        Head.of(Label.decode(Bytes.of(Files.readAllBytes(file)), Head.NAME, Keys.NONE, "head"));
    Files.write(
        file,
        head.withAlarms(Alarm.Kind.SPLIT, List.of("m1 is at 72"))
            .label(repo.now, "")
            .encode(Keys.NONE)
            .toArray());
    assertThat(repo.run("points", "").requireExit(0).out())
        .contains("alarm     " + Code.CLUSTER_SPLIT.tag("machine a: m1 is at 72"));
    assertThat(repo.run("points", "", "--max-age=2h", "-w", "json").requireExit(3).out())
        .contains("\"kind\":\"split\",\"text\":\"m1 is at 72\",\"counts\":true");
    FireweedRun restore = repo.restore("latest", plan, folder.resolve("new")).requireExit(3);
    assertThat(restore.out() + restore.err())
        .contains("missing: the cluster was split")
        .doesNotContain("complete and confirmed");
    repo.ls("rev:3").requireExit(0);
  }

  @Test
  void keepMarksThenDeletesInItsOwnFolder() throws IOException {
    RecordedCluster etcd = only("etcd");
    repo.now = repo.now.minus(Duration.ofDays(5));
    for (String machine : List.of("a", "b", "a", "b")) {
      repo.save(etcd.write(2).compact(etcd.revision()), machine, Due.BASE);
    }
    List<Path> others = repo.files("/b/");
    repo.keep = Optional.of(new Keep(1, 0, 0, 0, 0, 0));
    repo.save(etcd.write(1), "a", Due.BASE);
    assertThat(repo.files("/a/.*base")).hasSize(3);
    repo.now = repo.now.plus(Duration.ofDays(1));
    repo.save(etcd.write(1), "a", Due.BASE);
    assertThat(repo.files("/a/.*base")).hasSize(2);
    assertThat(repo.ls("rev:3").requireExit(5).err()).contains("expired");
    assertThat(repo.run("expire", "", "--keep-last=1").requireExit(0).err()).contains("dry run");
    repo.run("expire", "", "prod/a", "--keep-last=1", "--confirm").requireExit(0);
    assertThat(repo.files("/a/.*base")).hasSize(1);
    assertThat(repo.files("/b/")).isEqualTo(others);
    requireLatest(etcd, "");
    repo.verify().requireExit(0);
  }

  @Test
  void aRestoreUnderWayOutlivesAnExpiry() throws IOException {
    RecordedCluster etcd = only("etcd");
    for (Due due : List.of(Due.BASE, Due.SEGMENT, Due.BASE)) {
      repo.save(etcd.write(2), "a", due);
    }
    try (ObjectStore store = Stores.open(repo.root.toString(), Map.of());
        Scratch scratch = new Scratch(folder)) {
      PointBuilder builder =
          new PointBuilder(
              Catalog.read(new Repository(store, Keys.NONE), ""),
              new PointRequest(
                  new Moment.AtRevision(4),
                  Optional.empty(),
                  PointRequest.Shape.AS_IT_WAS,
                  PointRequest.Dissent.REFUSED),
              scratch,
              Progress.NONE);
      for (String told : List.of("marked 4 objects", "marked before: 4 objects")) {
        assertThat(repo.run("expire", "", "--keep-last=1", "--confirm").requireExit(0).out())
            .contains(told);
      }
      assertThat(builder.build().warnings()).isEmpty();
    }
    repo.run("expire", "", "--keep-last=1", "--now", "--confirm").requireExit(0);
    assertThat(repo.files("base")).hasSize(1);
    repo.verify().requireExit(0);
  }

  @Test
  @Tag("release")
  void tenThousandSegmentsNeedLittleHeap() throws IOException {
    RecordedCluster etcd = only("etcd");
    repo.save(etcd, "a");
    repo.save(etcd.write(1), "a");
    Path first = repo.files("segment").getFirst();
    try (ObjectStore store = Stores.open(first.getParent().toString(), Map.of())) {
      Repository repository = new Repository(store, Keys.NONE);
      Label label;
      SegmentMetadata around;
      try (OpenObject object =
          repository.open("", ObjectName.parse(first.getFileName().toString()).orElseThrow())) {
        label = object.label();
        around = new SegmentReader(object, Keys.NONE).metadata();
      }
      for (long at = 3; at <= 10_001; at++) {
        byte[] value =
            new ProtoWriter()
                .utf8(1, "key" + at)
                .varint(2, at)
                .varint(3, at)
                .varint(4, 1)
                .utf8(5, "v")
                .toBytes()
                .toArray();
        byte[] row =
            ByteBuffer.allocate(22 + value.length)
                .put((byte) 17)
                .putLong(at)
                .put((byte) '_')
                .putLong(0)
                .putInt(value.length)
                .put(value)
                .array();
        label =
            label
                .with("from", at - 1)
                .with("to", at)
                .with("serial", at)
                .with("bytes", row.length)
                .with("link-before", label.bytes("link"))
                .with(
                    "link",
                    Keys.NONE.digest(
                        "link",
                        label.bytes("link").plus(Sha256Trailer.of(Bytes.of(row).segment()))));
        repository.put(
            "", label, SegmentReader.body(around, new ByteArrayInputStream(row)), folder);
      }
    }
    for (String point : List.of("@latest", "")) {
      assertThat(
              BackedUp.shell(
                  "'%s/bin/java' -Xmx64m -cp '%s' %s verify '%s'"
                      .formatted(
                          System.getProperty("java.home"),
                          System.getProperty("java.class.path"),
                          Fireweed.class.getName(),
                          repo.root + point)))
          .contains("10001", "verdict    sound");
    }
  }

  /// Under load the last segment before a base has no time.
  @Test
  void aTimeInAnExpiredChainIsNotAnsweredByTheChainBefore() throws IOException {
    RecordedCluster etcd = only("etcd");
    repo.save(etcd.write(2), "a");
    String early = repo.time();
    repo.save(etcd.write(2), "a", Due.BASE);
    repo.rewrite(repo.files("segment").getFirst(), Keys.NONE, (label, _) -> label.with("time", 0));
    etcd.requireShown(repo.ls(early).requireExit(0), 3);
    String late = repo.time();
    repo.save(etcd.write(2), "a", Due.BASE);
    Files.delete(repo.files("base").get(1));
    Files.delete(repo.files("segment").getLast());
    assertThat(repo.ls(late).requireExit(3).err()).contains("missing: ");
  }

  @Test
  void everyVerbTakesAPointAndLeavesNothing() throws IOException {
    RecordedCluster etcd = only("etcd").write(2);
    repo.save(etcd, "a");
    repo.save(etcd.write(6), "a");
    List<Path> stored = repo.files("");
    assertThat(repo.run("get", "latest", "k2", "--rev=8", "--value-only").requireExit(0).out())
        .isEqualTo("etcd-2");
    assertThat(repo.run("get", "latest", "k4").requireExit(5).err())
        .doesNotContain(".fireweed-point");
    assertThat(repo.run("log", "latest", "k4", "-w", "json").requireExit(0).lines()).hasSize(2);
    assertThat(repo.run("diff", "rev:3", repo.root + "@latest").requireExit(0).toString())
        .contains("3 added", "1 changed");
    assertThat(repo.run("verify", "latest").requireExit(0).out())
        .contains("hashkv     " + etcd.hashKv(), "not confirmed");
    Path work = Files.createDirectory(folder.resolve("work"));
    assertThat(repo.run("drill", "latest", "--etcd=none", "--work-dir", work).requireExit(0).out())
        .contains(repo.root + "@latest")
        .doesNotContain(".fireweed-point");
    repo.restore("latest", plan, work, "--dry-run").requireExit(0);
    repo.restore("rev:10", plan, work).requireExit(5);
    assertThat(repo.restore("proven", plan, work).requireExit(3).err())
        .contains(repo.root + "@latest");
    assertThat(repo.restore("latest", plan, folder.resolve("etcd")).requireExit(4).err())
        .doesNotContain("point: ");
    assertThat(repo.files("")).isEqualTo(stored);
    repo.run("points", "", "--max-age=2m").requireExit(3);
    repo.now = Instant.now();
    repo.save(etcd, "a");
    repo.run("points", "", "--max-age=30m").requireExit(0);
    repo.rewrite(
        repo.files("base").getFirst(), Keys.NONE, (label, _) -> label.with("bytes", 1L << 60));
    assertThat(repo.restore("latest", plan, work).requireExit(4).err())
        .contains("not enough space", "TMPDIR");
    assertThat(work).isEmptyDirectory();
    Files.createFile(Files.createDirectory(work.resolve(".fireweed-point-killed")).resolve("lock"));
    new Scratch(work).close();
    assertThat(work).isEmptyDirectory();
  }

  @Test
  void slipsAreToldAndChangeNothing() throws IOException {
    repo.save(only("etcd").write(2), "a");
    Path target = folder.resolve("new");
    for (String point : List.of("", " ", "lastest", "3", "rev:", "rev:-1", "2026-02-30")) {
      assertThat(repo.restore(point, plan, target).requireExit(2).err()).contains("REPO@rev:N");
    }
    for (String source :
        List.of("", "@latest", folder + "/typo@latest", "file:" + folder + "/typo@rev:2")) {
      FireweedRun.of("restore", source, "--members", plan.initialCluster(), "--output-dir", target)
          .requireExit(source.isEmpty() ? 1 : 5);
    }
    assertThat(target).doesNotExist();
    assertThat(folder.resolve("typo")).doesNotExist();
    repo.ls("latest", "typo").requireExit(5);
    repo.run("verify", "", "--history=typo").requireExit(5);
    repo.run("verify", "", "--subset=5").requireExit(2);
    repo.run("ls", "proven", "--rev=2").requireExit(2);
    assertThat(repo.run("points", "latest").requireExit(2).err()).contains("leave out @latest");
    repo.run("expire", "", "--confirm").requireExit(2);
    repo.run("expire", "", "--history=", "--confirm").requireExit(2);
    repo.run("expire", "", "", "--keep-last=1", "--confirm").requireExit(2);
    assertThat(repo.run("expire", "", "--keep-within=6m").requireExit(2).err())
        .contains("m means minutes");
    assertThat(repo.run("expire", "", "--keep-within=1h").requireExit(0).out())
        .contains("would delete 0 objects");
    repo.run("expire", "", "pro", "--keep-last=1", "--confirm").requireExit(5);
    Files.delete(repo.root.resolve("prod/a/head"));
    assertThat(repo.verify().requireExit(3).err()).contains("no status file");
  }

  @Test
  void objectsArePrivateAndOpenWithAgeAndZstdForEachRecipient() throws IOException {
    Path second = folder.resolve("second.key");
    repo.encrypted(Keys.newPair());
    repo.keys =
        repo.keys.withRecipient(
            BackedUp.shell("age-keygen -o '%1$s' && age-keygen -y '%1$s'".formatted(second))
                .strip(),
            "second");
    RecordedCluster etcd = only("etcd").write(2);
    repo.save(etcd, "a");
    repo.save(etcd.write(1), "a");
    FireweedRun.of(
            "restore",
            repo.root + "@latest",
            "-i",
            second,
            "--members",
            plan.initialCluster(),
            "--output-dir",
            folder.resolve("new"))
        .requireExit(0);
    repo.verify().requireExit(0);
    for (Path identity : List.of(repo.kit, second)) {
      for (String kind : List.of("base", "segment", "witness")) {
        BackedUp.shell(
            "age -d -i '%s' '%s' | zstd -d >'%s'"
                .formatted(identity, repo.files(kind).getFirst(), folder.resolve(kind)));
      }
      assertThat(FireweedRun.of("verify", folder.resolve("base")).requireExit(0).out())
          .contains(", right");
      assertThat(Files.readString(folder.resolve("segment"), StandardCharsets.ISO_8859_1))
          .endsWith("etcd-4");
    }
    for (Path file : repo.files("")) {
      assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
          .isEqualTo("rw-------");
      assertThat(Files.readString(file, StandardCharsets.ISO_8859_1))
          .doesNotContain("etcd-", "link-key");
    }
  }
}
