package io.fireweed.cli.fireweed;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.archive.object.Head;
import io.fireweed.archive.object.Repository;
import io.fireweed.fixtures.Fixtures;
import io.fireweed.format.bbolt.BulkOptions;
import io.fireweed.format.bbolt.BulkWriter;
import io.fireweed.format.checksum.Fnv1a64;
import io.fireweed.format.disk.DiskFile;
import io.fireweed.format.disk.LocalDisk;
import io.fireweed.format.fault.Code;
import io.fireweed.format.schema.EtcdBucket;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Another tool keeps snapshots in a directory, and the commands read them.
@Tag("restore")
class SnapshotFolderVerbsTest {
  private static final byte[] SNAPSHOT = Fixtures.bytes("v34-snapshot.db");
  private static final byte[] OF_ANOTHER_CLUSTER = Fixtures.bytes("v34-tombstone/db");
  private static final String OLDER = "etcd-snapshot-node1-1767225600";
  private static final String NEWER = "etcd-snapshot-node2-1767268800";

  @TempDir Path scratch;
  private Path folder;
  private Path temporary;

  @BeforeEach
  void makeFolders() throws IOException {
    folder = Files.createDirectory(scratch.resolve("snapshots"));
    temporary = Files.createDirectory(scratch.resolve("temporary"));
  }

  @AfterEach
  void nothingStaysBehind() {
    assertThat(temporary).isEmptyDirectory();
  }

  private FireweedRun run(Object... words) {
    return FireweedRun.with(Map.of("TMPDIR", temporary.toString()), words);
  }

  private Path put(String name, byte[] content) throws IOException {
    Path file = folder.resolve(name);
    Files.createDirectories(file.resolveSibling(""));
    return Files.setLastModifiedTime(
        Files.write(file, content), FileTime.from(Instant.parse("2026-02-01T00:00:00Z")));
  }

  private static byte[] gzip(byte[] content) throws IOException {
    ByteArrayOutputStream packed = new ByteArrayOutputStream();
    try (OutputStream out = new GZIPOutputStream(packed)) {
      out.write(content);
    }
    return packed.toByteArray();
  }

  @Test
  void copiesOfADataDirectoryAreNamedAsSuch() throws IOException {
    put("2026-01-01/member/snap/db", OF_ANOTHER_CLUSTER);
    put("2026-01-02/etcd/member/snap/db", OF_ANOTHER_CLUSTER);
    for (List<String> words :
        List.of(
            List.of("points", folder.toString()),
            List.of("status", folder.toString()),
            List.of("ls", folder + "@latest"),
            List.of("drill", folder + "@latest"))) {
      assertThat(run(words.toArray()).requireExit(5, Code.BACKUPS_NOT_FOUND).err())
          .contains("2 copies of a data directory", "ls " + folder.resolve("2026-01-02/etcd"))
          .doesNotContain("make the first");
    }
  }

  @Test
  void everyCommandSaysWhichFileItTookAndWhy() throws IOException {
    String keys = run("ls", put(OLDER, SNAPSHOT)).requireExit(0).out();
    put(NEWER + ".gz", gzip(SNAPSHOT));
    put("etcd-snapshot-node1-1767312000.part", new byte[7]);
    put(".metadata/" + OLDER, new byte[7]);
    assertThat(run("points", folder).requireExit(0).out())
        .contains("2026-01-01T12:00:00Z", "newest    " + NEWER, "2 snapshots", "ignored   1 file");
    assertThat(run("points", folder, "-w", "json").requireExit(0).out())
        .contains("\"file\":\"" + OLDER + "\",\"size\":32800,\"time\":\"2026-01-01T00:00:00Z\"");
    run("points", folder, "--max-age", "1h").requireExit(3, Code.BACKUP_BEHIND);
    assertThat(run("verify", folder).requireExit(0).out()).contains("sound; read 2 of 2 snapshots");
    FireweedRun latest = run("ls", folder + "@latest").requireExit(0);
    assertThat(latest.out()).isEqualTo(keys);
    assertThat(latest.err())
        .contains(NEWER + ".gz, the newest of 2 snapshots", "2026-01-01T12:00:00Z by its name");
    assertThat(
            run("diff", folder + "@2026-01-01T11:00:00Z", "file:" + folder.resolve(NEWER + ".gz"))
                .requireExit(0)
                .err())
        .contains(OLDER + ", the only snapshot by 2026-01-01T11:00:00Z", ".gz, as named");
    run("ls", folder + "@2025-01-01").requireExit(5, Code.POINT_UNAVAILABLE);
    assertThat(run("ls", folder + "@proven").requireExit(2).err()).contains("@latest or @TIME");
    assertThat(run("ls", folder).requireExit(5).err()).contains(folder + "@latest");
  }

  @Test
  void anOlderSnapshotForAnotherKeyDoesNotEndTheVerification() throws IOException {
    put(
        OLDER + ".age",
        "age-encryption.org/v1\n-> X25519 unknown\n".getBytes(StandardCharsets.UTF_8));
    put(NEWER, SNAPSHOT);

    assertThat(run("verify", folder).requireExit(0).out())
        .contains("skipped    " + OLDER + ".age", "sound; read 1 of 2");
  }

  @Test
  void aDamagedNewestSnapshotEndsEveryCommandWithThree() throws IOException {
    put(OLDER, SNAPSHOT);
    put(NEWER, Arrays.copyOf(SNAPSHOT, 20_001));
    run("points", folder).requireExit(3, Code.BACKUP_DAMAGED);
    byte[] flipped = SNAPSHOT.clone();
    flipped[20_000] ^= 1;
    put("etcd-snapshot-node2-1767268801", flipped);
    put("etcd-snapshot-node2-1767268802.gz", Arrays.copyOf(gzip(SNAPSHOT), 200));
    put("etcd-snapshot-node2-1767268803", new byte[0]);
    String point = folder + "@latest";
    Path out = scratch.resolve("out");
    for (FireweedRun run :
        List.of(
            run("ls", point),
            run("get", point, "absent"),
            run("verify", point),
            run("drill", point, "--etcd", "none"),
            run("extract", point, "--output", scratch.resolve("extracted.db")),
            run("restore", point, "--members=m1=http://h:2380", "--output-dir", out))) {
      assertThat(run.requireExit(3).err())
          .contains(
              "missing: etcd-snapshot-node2-1767268803: the file is empty",
              "missing: etcd-snapshot-node2-1767268802.gz: this gzip file is truncated",
              "missing: etcd-snapshot-node2-1767268801: ",
              "missing: " + NEWER + ": length",
              OLDER + ", the newest before the damage");
    }
    assertThat(out.resolve("m1/member/snap/db")).exists();
    assertThat(run("verify", folder).requireExit(3).out()).contains("4 damaged; read 5 of 5");
    Files.delete(folder.resolve(OLDER));
    run("ls", point).requireExit(3, Code.BACKUP_DAMAGED);
  }

  @Test
  void seriesSideBySideAreListedAndMustBeNamed() throws IOException {
    put("main/2026-01-01T00:00:00Z-000001/etcd.backup.gz", gzip(SNAPSHOT));
    put("events/2026-01-01T00:01:00Z-000001/etcd.backup.gz", gzip(OF_ANOTHER_CLUSTER));
    assertThat(run("points", folder).requireExit(0).out())
        .contains("series    events", "series    main", "by names alone");
    run("ls", folder + "@latest").requireExit(4, Code.SEVERAL_SERIES);
    run("ls", folder + "/main@latest").requireExit(0);
  }

  @Test
  void aPatternChoosesAClusterForEveryCommand() throws IOException {
    put("aaa-default-2026-01-01.db", SNAPSHOT);
    put("bbb-default-2026-01-01.db", OF_ANOTHER_CLUSTER);
    assertThat(run("points", folder, "-w", "json").requireExit(0).out())
        .hasLineCount(1)
        .contains("\"names\":\"aaa-default-*.db\"", "\"names\":\"bbb-default-*.db\"");
    String pattern = folder + "/aaa-*";
    assertThat(run("ls", folder + "@latest").requireExit(4, Code.SEVERAL_SERIES).err())
        .contains("'" + pattern + "'");
    for (String location : List.of(pattern, "file:" + pattern)) {
      assertThat(run("get", location + "@latest", "a", "--value-only").requireExit(0).out())
          .isEqualToIgnoringWhitespace("3");
      assertThat(run("points", location).requireExit(0).out()).doesNotContain("bbb");
      assertThat(run("verify", location).requireExit(0).out()).contains("read 1 of 1");
    }
    Path file = scratch.resolve("fireweed.yaml");
    run("init", "--watch", pattern, "-c", file).requireExit(3, Code.BACKUP_BEHIND);
    assertThat(run("get", "@latest", "a", "--value-only", "-c", file).requireExit(0).out())
        .isEqualToIgnoringWhitespace("3");
  }

  @Test
  void kubespraysFolderGivesItsSnapshotAndNotItsV2Backup() throws IOException {
    put("dpkg.status.1.gz", gzip(new byte[99]));
    put("dpkg.status.2.gz", gzip(new byte[99]));
    Path night = put("etcd-2026-01-01_03:00:00/snapshot.db", SNAPSHOT).resolveSibling("");
    Path db = Files.createDirectories(night.resolve("member/snap")).resolve("db");
    try (DiskFile file = new LocalDisk().create(db)) {
      BulkWriter withoutKeys = new BulkWriter(file, BulkOptions.ETCD);
      withoutKeys.startBucket(EtcdBucket.META.bytes());
      withoutKeys.finish();
    }
    String keys = run("ls", night.resolve("snapshot.db")).requireExit(0).out();
    assertThat(run("ls", folder + "@latest").requireExit(0).out()).isEqualTo(keys);
    assertThat(run("ls", night + "@latest").requireExit(0).out()).isEqualTo(keys);
    assertThat(run("ls", night).requireExit(5).err()).contains("is a folder of snapshots");
    assertThat(run("verify", night).requireExit(0).out()).contains("read 1 of 1");
  }

  @Test
  void aRepositoryInASubfolderHidesNoSnapshotAboveIt() throws IOException {
    put(OLDER, SNAPSHOT);
    put("own/" + Repository.MARK, new byte[1]);
    put("own/cluster/machine/" + Head.NAME, new byte[1]);
    Files.createSymbolicLink(folder.resolve("latest"), Path.of("gone"));
    assertThat(run("ls", folder + "@latest").requireExit(0).err())
        .contains(OLDER + ", the only snapshot", "name their folder: own/", "lead to nothing");
  }

  @Test
  void aDataDirectoryAndARepositoryAreNoFoldersOfSnapshots() throws IOException {
    put(OLDER, SNAPSHOT);
    Path db = put("member/snap/db", Fixtures.bytes("v34-single/member/snap/db"));
    assertThat(run("verify", folder).requireExit(0).out()).contains("file       " + db);
    put("cluster/machine/" + Head.NAME, new byte[1]);
    assertThat(run("points", "file:" + folder).out()).doesNotContain(OLDER);
  }

  @Test
  void initWatchesOneSeriesAndItsConfigurationNeverWrites() throws IOException {
    Path file = scratch.resolve("fireweed.yaml");
    Object[] init = {"init", "--watch", folder, "-c", file};
    run(init).requireExit(5, Code.BACKUPS_NOT_FOUND);
    Path main = put("main/" + OLDER, SNAPSHOT);
    Path events = put("events/" + NEWER, OF_ANOTHER_CLUSTER);
    run(init).requireExit(4, Code.SEVERAL_SERIES);
    Files.delete(events);
    assertThat(run("init", "--watch", folder, "-c", file, "--dry-run").requireExit(0).out())
        .contains("max-age: 30h");
    assertThat(file).doesNotExist();
    run(init).requireExit(3, Code.BACKUP_BEHIND);
    assertThat(run("points", "-c", file).requireExit(0).out()).contains(OLDER);
    for (String verb : List.of("backup", "init", "expire --keep-last=1", "doctor")) {
      Object[] words =
          Stream.concat(Stream.of(verb.split(" ", -1)), Stream.of("-c", file.toString())).toArray();
      assertThat(run(words).requireExit(2).err()).contains("watches the snapshots");
    }
    try (Stream<Path> files = Files.walk(folder)) {
      assertThat(files.filter(Files::isRegularFile)).containsExactly(main);
    }
    String text = Files.readString(file);
    for (String wrong : List.of("capture: on", "keep: {last: 1}", "standby: /x")) {
      Files.writeString(file, text + wrong);
      assertThat(run("points", "-c", file).requireExit(2).err()).contains(wrong.split(":", -1)[0]);
    }
  }

  @Test
  void aPackedFileThatWouldNotFitIsNotUnpacked() throws IOException {
    ByteBuffer huge = ByteBuffer.wrap(SNAPSHOT.clone()).order(ByteOrder.LITTLE_ENDIAN);
    for (int meta : new int[] {16, 4096 + 16}) {
      huge.putLong(meta + 40, 1L << 40);
      huge.putLong(meta + 56, Fnv1a64.of(MemorySegment.ofArray(huge.array()).asSlice(meta, 56)));
    }
    put(OLDER + ".gz", gzip(huge.array()));
    run("ls", folder + "@latest").requireExit(4, Code.NOT_ENOUGH_SPACE);
  }
}
