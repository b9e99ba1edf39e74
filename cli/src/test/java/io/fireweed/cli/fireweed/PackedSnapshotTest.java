package io.fireweed.cli.fireweed;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.cli.command.CommandLine;
import io.fireweed.cli.command.Dialect;
import io.fireweed.cli.command.Terminal;
import io.fireweed.cli.etcdutl.EtcdUtl;
import io.fireweed.fixtures.Fixtures;
import io.fireweed.format.text.RawWords;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.zip.GZIPOutputStream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Somebody packs a snapshot, and somebody else needs it.
@Tag("restore")
class PackedSnapshotTest {
  private static final byte[] SNAPSHOT = Fixtures.bytes("v34-snapshot.db");

  @TempDir Path scratch;

  private interface Packer {
    OutputStream around(OutputStream file) throws IOException;
  }

  private Path packed(String name, byte[] content, Packer packer) throws IOException {
    Path path = scratch.resolve(name);
    try (OutputStream out = packer.around(Files.newOutputStream(path))) {
      out.write(content);
    }
    return path;
  }

  private Path zip(String name, Map<String, byte[]> files) throws IOException {
    Path path = scratch.resolve(name);
    try (ZipOutputStream out = new ZipOutputStream(Files.newOutputStream(path))) {
      for (Map.Entry<String, byte[]> file : files.entrySet()) {
        out.putNextEntry(new ZipEntry(file.getKey()));
        out.write(file.getValue());
      }
    }
    return path;
  }

  /// The same snapshot, packed by zstd, xz, bzip2 or tar itself. The archives also hold `pki/`.
  private Path recorded(String ending) throws IOException {
    try (InputStream in = Fixtures.class.getResourceAsStream("/packed/v34-snapshot" + ending)) {
      return Files.write(scratch.resolve("recorded" + ending), requireNonNull(in).readAllBytes());
    }
  }

  private static String rest(FireweedRun run) {
    return run.requireExit(0).out().lines().skip(1).toList().toString();
  }

  @Test
  void packedFilesAndArchivesReadLikeTheSnapshotInThem() throws IOException {
    Path temporary = Files.createDirectory(scratch.resolve("temporary"));
    Map<String, String> variables = Map.of("TMPDIR", temporary.toString());
    Path plain = Fixtures.copyFile("v34-snapshot.db", scratch.resolve("plain.db"));
    String verified = rest(FireweedRun.with(variables, "verify", plain));
    for (Path packed :
        List.of(
            packed("a.db.gz", SNAPSHOT, GZIPOutputStream::new),
            packed("without-ending", SNAPSHOT, GZIPOutputStream::new),
            recorded(".db.zst"),
            recorded(".db.xz"),
            recorded(".db.bz2"),
            recorded(".tar.gz"),
            recorded(".tar.xz"),
            zip(
                "a.zip",
                Map.of("etcd/backup.db", SNAPSHOT, "etcd/backup.db.sha256", new byte[9])))) {
      byte[] before = Files.readAllBytes(packed);
      FireweedRun run = FireweedRun.with(variables, "verify", packed);
      assertThat(rest(run)).isEqualTo(verified);
      assertThat(run.out()).contains("file       " + packed);
      assertThat(run.err()).contains("note: " + packed + " is packed with ");
      assertThat(FireweedRun.with(variables, "ls", packed).requireExit(0).out())
          .isEqualTo(FireweedRun.with(variables, "ls", plain).out());
      assertThat(FireweedRun.with(variables, "inspect", packed).requireExit(0).out())
          .contains("bucket    key");
      assertThat(FireweedRun.with(variables, "diff", packed, plain).requireExit(0).out())
          .contains("0 changed");
      Path out = scratch.resolve(packed.getFileName() + ".d");
      FireweedRun.with(
              variables, "restore", packed, "--members=m1=http://h:2380", "--output-dir", out)
          .requireExit(0);
      assertThat(out.resolve("m1/member/snap/db")).exists();
      assertThat(Files.readAllBytes(packed)).isEqualTo(before);
    }
    assertThat(temporary).isEmptyDirectory();
  }

  @Test
  void aZipWithNamesOfACodePageIsNotDamaged() throws IOException {
    String name = scratch + "/" + RawWords.text("März.zip".getBytes(StandardCharsets.ISO_8859_1));
    try (ZipOutputStream out =
        new ZipOutputStream(
            Files.newOutputStream(RawWords.path(name)), StandardCharsets.ISO_8859_1)) {
      out.putNextEntry(new ZipEntry("März.db"));
      out.write(SNAPSHOT);
    }
    assertThat(FireweedRun.of("verify", name).requireExit(0).err()).contains("packed with zip");
  }

  @Test
  void othersAreNamedWithTheCommandThatUnpacksThem() throws IOException {
    Map<String, String> marks =
        Map.of(
            "04224d18644040", "lz4 -dc ",
            "377abcaf271c00", "7z x ",
            "53616c7465645f5f", "openssl enc -d CIPHER-AND-OPTIONS -in ");
    for (Map.Entry<String, String> mark : marks.entrySet()) {
      Path file = scratch.resolve("some.db");
      Files.write(file, Arrays.copyOf(HexFormat.of().parseHex(mark.getKey()), 700));
      assertThat(FireweedRun.of("verify", file).requireExit(3).err())
          .contains("is packed with", "hint: unpack it first: " + mark.getValue() + file)
          .doesNotContain("damaged", "truncated");
      assertThat(utl("snapshot", "status", file.toString())).contains(mark.getValue() + file);
    }
    Path gzip = packed("b.db.gz", SNAPSHOT, GZIPOutputStream::new);
    for (String command : List.of("snapshot status", "hashkv", "list-bucket", "snapshot restore")) {
      List<String> words = new ArrayList<>(List.of(command.split(" ")));
      words.add(gzip.toString());
      assertThat(utl(words.toArray(String[]::new)))
          .contains("packed with gzip", "hint: unpack it first: gzip -dc " + gzip);
    }
  }

  @Test
  void anArchivedDataDirectoryReadsLikeThatDirectory() throws IOException {
    Path archive =
        zip(
            "data.zip",
            Map.of(
                "etcd/member/snap/db",
                Fixtures.bytes("v34-single/member/snap/db"),
                "etcd/member/wal/0000000000000000-0000000000000000.wal",
                new byte[512]));
    assertThat(FireweedRun.of("ls", archive).requireExit(0).err())
        .contains("no log in " + archive + "/member/wal", "fireweed salvage " + archive);
  }

  @Test
  void cutFlippedAndEndlessOnesEndWithClearWords() throws IOException {
    for (Path whole :
        List.of(
            packed("whole.gz", SNAPSHOT, GZIPOutputStream::new),
            recorded(".db.zst"),
            recorded(".db.xz"),
            recorded(".db.bz2"),
            recorded(".tar.gz"))) {
      byte[] bytes = Files.readAllBytes(whole);
      for (int length : new int[] {11, bytes.length / 2, bytes.length - 1}) {
        Path cut = Files.write(scratch.resolve("cut"), Arrays.copyOf(bytes, length));
        assertThat(FireweedRun.of("verify", cut).requireExit(3).err())
            .contains("truncated or damaged");
      }
      bytes[bytes.length / 2] ^= 4;
      Path flipped = Files.write(scratch.resolve("flipped"), bytes);
      assertThat(FireweedRun.of("verify", flipped).requireExit(3).err())
          .contains("truncated or damaged");
    }
    Path cutZip = zip("whole.zip", Map.of("backup.db", SNAPSHOT));
    Files.write(cutZip, Arrays.copyOf(Files.readAllBytes(cutZip), 700));
    assertThat(FireweedRun.of("verify", cutZip).requireExit(3).err())
        .contains("truncated or damaged");
    Path zeros = packed("zeros.gz", new byte[1 << 20], GZIPOutputStream::new);
    assertThat(FireweedRun.of("verify", zeros).requireExit(3).err())
        .contains("does not hold a snapshot");
    Path several = zip("two.zip", Map.of("a.db", SNAPSHOT, "b.db", SNAPSHOT));
    assertThat(FireweedRun.of("verify", several).requireExit(3).err())
        .contains("has 2 files", "unzip " + several);
  }

  private static String utl(String... words) {
    ByteArrayOutputStream err = new ByteArrayOutputStream();
    PrintStream stream = new PrintStream(err, true, StandardCharsets.UTF_8);
    Terminal terminal = new Terminal(stream, stream, false, Map.of());
    assertThat(new CommandLine(EtcdUtl.program(), Dialect.ETCD, terminal).run(words)).isEqualTo(3);
    return err.toString(StandardCharsets.UTF_8);
  }
}
