package io.fireweed.cli.fireweed;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.fixtures.CrashedCluster;
import io.fireweed.fixtures.Fixtures;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.SeekableByteChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import java.util.zip.GZIPOutputStream;
import org.apache.commons.compress.archivers.ArchiveEntry;
import org.apache.commons.compress.archivers.ArchiveOutputStream;
import org.apache.commons.compress.archivers.tar.TarArchiveOutputStream;
import org.apache.commons.compress.archivers.zip.ZipArchiveOutputStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The archive of a data directory is to every command what that directory is.
@Tag("restore")
@Tag("release")
@Execution(ExecutionMode.CONCURRENT)
class PackedMemberTest {
  private static final String MEMBERS = "--members=a=http://127.0.0.1:2380";

  @TempDir Path scratch;
  private Path temporary;
  private Path crashed;
  private int outputCount;

  @BeforeEach
  void makeFolders() throws IOException {
    temporary = Files.createDirectory(scratch.resolve("temporary"));
    crashed = Fixtures.copyTree("v34-dirty", scratch.resolve("m1"));
  }

  @AfterEach
  void nothingStaysBehind() {
    assertThat(temporary).isEmptyDirectory();
  }

  private FireweedRun run(Object... words) {
    return FireweedRun.with(Map.of("TMPDIR", temporary.toString()), words);
  }

  private Path output() {
    return scratch.resolve("output" + ++outputCount);
  }

  /// @param prefix what the archive has in place of the folder
  private Path pack(Path folder, String prefix, String name) throws IOException {
    Path archive = scratch.resolve(name);
    Files.createDirectories(archive.resolveSibling(""));
    try (OutputStream file = Files.newOutputStream(archive)) {
      if (name.endsWith(".zip")) {
        addAll(new ZipArchiveOutputStream(file), folder, prefix);
      } else {
        addAll(
            new TarArchiveOutputStream(name.endsWith(".gz") ? new GZIPOutputStream(file) : file),
            folder,
            prefix);
      }
    }
    return archive;
  }

  private static <E extends ArchiveEntry> void addAll(
      ArchiveOutputStream<E> out, Path folder, String prefix) throws IOException {
    try (out;
        Stream<Path> files = Files.walk(folder)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        out.putArchiveEntry(out.createArchiveEntry(file, prefix + folder.relativize(file)));
        Files.copy(file, out);
        out.closeArchiveEntry();
      }
    }
  }

  private List<FireweedRun> useAllOf(Object point) {
    Path repository = output();
    run("init", repository, "--encrypt=false").requireExit(0);
    return List.of(
        run("restore", point, MEMBERS, "--output-dir", output()),
        run("restore", point, MEMBERS, "--output-dir", output(), "--skip-hash-check"),
        run("extract", point, "--output", output()),
        run("drill", point, "--etcd", "none"),
        run("import", point, repository, "--cluster", "prod"));
  }

  @ParameterizedTest
  @CsvSource({"m1.tar.gz, var/lib/etcd/member/", "m1.tar, ''", "m1.zip, ./renamed/"})
  void writesThatOnlyTheLogHasAreNotLeftBehind(String name, String prefix) throws IOException {
    Path archive = pack(crashed.resolve("member"), prefix, name);
    for (FireweedRun refused : useAllOf(archive)) {
      assertThat(refused.requireExit(4).err())
          .contains("the WAL with entry 10", "fireweed salvage " + archive + " --output FILE");
    }
    for (String verb : List.of("ls", "verify")) {
      assertThat(run(verb, archive).requireExit(run(verb, crashed).exitCode()).err())
          .contains("the WAL with entry 10");
    }
    Path ofArchive = output();
    Path ofDirectory = output();
    run("salvage", archive, "--uncommitted=keep", "--output", ofArchive).requireExit(0);
    run("salvage", crashed, "--uncommitted=keep", "--output", ofDirectory).requireExit(0);
    assertThat(run("ls", ofArchive).requireExit(0).out())
        .contains("k1")
        .isEqualTo(run("ls", ofDirectory).out());
  }

  @Test
  void theSameHoldsInAFolderOfSnapshots() throws IOException {
    Path archive = pack(crashed, "etcd/", "nightly/etcd-2026-01-01.tar.gz");
    String latest = scratch.resolve("nightly") + "@latest";
    for (FireweedRun refused : useAllOf(latest)) {
      assertThat(refused.requireExit(4).err())
          .contains("the WAL with entry 10", "fireweed salvage " + archive + " --output FILE")
          .doesNotContain(temporary.toString());
    }
    assertThat(run("ls", latest).requireExit(3).err()).contains("the WAL with entry 10");
  }

  @Test
  void aMemberWhoseDbHasEverythingIsRestored() throws IOException {
    Path member = CrashedCluster.unpack("received-db-waits", scratch);
    Path archive = pack(member, "", "nightly/etcd-2026-01-01.tar.gz");
    for (String point : List.of(archive.toString(), scratch.resolve("nightly") + "@latest")) {
      List<FireweedRun> runs = useAllOf(point);
      runs.forEach(done -> done.requireExit(0));
      assertThat(runs.getFirst().out()).contains("restored  revision 107");
      assertThat(runs.getFirst().err()).contains("is one member of several");
    }
  }

  @Test
  void itsFilesCanBeNamedAndItServesAsEvidence() throws IOException {
    Path archive = pack(crashed, "", "m1.tar.gz");
    Path db = archive.resolve("member/snap/db");
    run("inspect", db).requireExit(0);
    assertThat(run("v2", "ls", archive).requireExit(0).out())
        .isEqualTo(run("v2", "ls", crashed).out());
    Path snapshot = Fixtures.copyFile("v34-snapshot.db", scratch.resolve("snapshot.db"));
    assertThat(run("restore", snapshot, MEMBERS, "--dry-run", "--evidence", archive).out())
        .contains("moved up")
        .isEqualTo(run("restore", snapshot, MEMBERS, "--dry-run", "--evidence", crashed).out());
  }

  @Test
  void anArchiveWithoutTheLogOrWithACutIsRefused() throws IOException {
    Path cut = pack(crashed, "", "cut.tar");
    try (SeekableByteChannel file = Files.newByteChannel(cut, StandardOpenOption.WRITE)) {
      file.truncate(file.size() / 2);
    }
    assertThat(run("ls", cut).requireExit(3).err()).contains("truncated or damaged");
    Path alone = pack(crashed.resolve("member/snap"), "member/snap/", "db.tar");
    assertThat(run("extract", alone, "--output", output()).requireExit(4).err())
        .contains("no log in");
    Path db = alone.resolve("member/snap/db");
    run("restore", db, MEMBERS, "--output-dir", output(), "--skip-hash-check").requireExit(0);
  }
}
