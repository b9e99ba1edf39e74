package io.fireweed.cli.fireweed;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.fixtures.Fixtures;
import io.fireweed.fixtures.ProgramRun;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.zip.CRC32;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.tukaani.xz.LZMA2Options;
import org.tukaani.xz.XZOutputStream;

/// A sound archive is read, or else called unsupported. It is never called damaged.
@Tag("restore")
@Tag("release")
@Execution(ExecutionMode.CONCURRENT)
class ArchiveFormsTest {
  @TempDir Path scratch;

  /// {@return what GNU tar makes of a data directory whose files have holes, as etcd's do}
  ///
  /// Its db gets long stretches of data behind its pages, and its folder a long list of files.
  private Path tar(String options) {
    Fixtures.copyTree("v34-dirty", scratch.resolve("dense"));
    String script =
        """
        set -e; cd "$0"; cp -r --sparse=always dense m1
        for at in 1 3; do seq 50000 | dd of=m1/member/snap/db bs=512k seek=$at conv=notrunc; done
        touch $(seq -f m1/member/snap/%%032g.broken 9)
        tar --sort=name %s -cf archive m1
        """;
    ProgramRun.of(
            List.of("sh", "-c", script.formatted(options), scratch.toString()),
            Map.of(),
            Duration.ofMinutes(5))
        .requireSuccess();
    return scratch.resolve("archive");
  }

  private Path salvage(Path source, String name) {
    Path output = scratch.resolve(name);
    FireweedRun.of("salvage", source, "--uncommitted=keep", "--output", output).requireExit(0);
    return output;
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "-Sz",
        "-S",
        "-Sz --format=posix",
        "-Sz --format=posix --sparse-version=0.0",
        "-Sz --format=posix --sparse-version=0.1",
        "--format=v7",
        "-Sz --label=nightly",
        "-Sz --listed-incremental=state"
      })
  void whatTarWritesIsRead(String options) {
    assertThat(salvage(tar(options), "of-archive.db"))
        .hasSameBinaryContentAs(salvage(scratch.resolve("m1"), "of-directory.db"));
  }

  @Test
  void aSparseArchiveThatIsCutIsDamaged() throws IOException {
    Path archive = tar("-S");
    byte[] whole = Files.readAllBytes(archive);
    Files.write(archive, Arrays.copyOf(whole, whole.length / 2));
    assertThat(FireweedRun.of("ls", archive).requireExit(3).err()).contains("truncated or damaged");
  }

  private void requireUnsupported(byte[] content, String command) throws IOException {
    Path file = Files.write(scratch.resolve("some.db"), content);
    assertThat(FireweedRun.of("verify", file).requireExit(3).err())
        .contains("not supported", "hint: unpack it first: " + command)
        .doesNotContain("damaged");
  }

  @Test
  void aLaterVolumeOfATarIsNotSupported() throws IOException {
    tar("-S --multi-volume --tape-length=400 -f first -f second");
    requireUnsupported(Files.readAllBytes(scratch.resolve("second")), "tar -x");
  }

  /// The fields are in the zip's directory: bit 0 at offset 8 means encrypted, and offset 10 has
  /// the method.
  @ParameterizedTest
  @CsvSource({"8, 1", "10, 9", "10, 12", "10, 14", "10, 93"})
  void aZipWithAPasswordOrAnotherMethodIsNotSupported(int offset, byte value) throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (ZipOutputStream zip = new ZipOutputStream(bytes)) {
      zip.putNextEntry(new ZipEntry("a"));
    }
    byte[] zip = bytes.toByteArray();
    zip[zip.length - ZipFile.ENDHDR - ZipFile.CENHDR - "a".length() + offset] = value;
    requireUnsupported(zip, "unzip");
  }

  /// The header of the first block begins at 12, names its filter at 14, and has its CRC at 20.
  @Test
  void anXzWithAnUnknownFilterIsNotSupported() throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (XZOutputStream out = new XZOutputStream(bytes, new LZMA2Options(0))) {
      out.write(1);
    }
    byte[] xz = bytes.toByteArray();
    xz[14] = 0x55;
    CRC32 sum = new CRC32();
    sum.update(xz, 12, 8);
    ByteBuffer.wrap(xz).order(ByteOrder.LITTLE_ENDIAN).putInt(20, (int) sum.getValue());
    requireUnsupported(xz, "xz -dc");
  }

  @ParameterizedTest
  @CsvSource({
    "1f9d90, gzip -dc",
    "4c5a495001, lzip -dc",
    "894c5a4f000d0a1a0a, lzop -dc",
    "526172211a0700, unrar x",
    "303730373031, cpio -i"
  })
  void otherFormsAreNotSupported(String mark, String command) throws IOException {
    requireUnsupported(Arrays.copyOf(HexFormat.of().parseHex(mark), 700), command);
  }
}
