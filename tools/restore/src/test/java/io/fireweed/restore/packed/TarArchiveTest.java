package io.fireweed.restore.packed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fireweed.fixtures.Fixtures;
import io.fireweed.fixtures.ProgramRun;
import io.fireweed.format.fault.UnsupportedException;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarConstants;
import org.apache.commons.compress.archivers.zip.ZipEncodingHelper;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("restore")
class TarArchiveTest {
  private static final Path PATH = Path.of("etcd.tar");
  private static final int BLOCK_BYTES = 512;
  private static final byte[] SNAPSHOT = Fixtures.bytes("v34-snapshot.db");
  private static final byte[] DB = Arrays.copyOf(SNAPSHOT, SNAPSHOT.length - 32);

  private final ByteArrayOutputStream tar = new ByteArrayOutputStream();

  private void header(TarArchiveEntry entry, long sizeBytes) {
    byte[] block = new byte[BLOCK_BYTES];
    entry.setSize(sizeBytes);
    entry.writeEntryHeader(block);
    tar.writeBytes(block);
  }

  private void add(String name, byte[] content) {
    header(new TarArchiveEntry(name), content.length);
    tar.writeBytes(Arrays.copyOf(content, Math.ceilDiv(content.length, BLOCK_BYTES) * BLOCK_BYTES));
  }

  private byte[] ended() {
    return Arrays.copyOf(tar.toByteArray(), tar.size() + 2 * BLOCK_BYTES);
  }

  private static List<ArchiveEntry> list(byte[] bytes) throws IOException {
    return TarArchive.list(PATH, new ByteArrayInputStream(bytes));
  }

  private ArchiveEntry choose() throws IOException {
    return ArchiveEntry.choose(PATH, Packing.TAR, list(ended()));
  }

  private Optional<PackedMember> findMember() throws IOException {
    return PackedMember.find(PATH, Packing.TAR, list(ended()));
  }

  @Test
  void onlyTheOwnFilesOfOneMemberAreTaken() throws IOException {
    String segment = "wal/0000000000000000-0000000000000000.wal";
    for (String name : List.of("snap/db", segment, "wal/0.tmp", "snap/../../x", "snap/db")) {
      add("m1/member/" + name, DB);
    }
    add("m2/member/wal/0000000000000001-0000000000000009.wal", DB);
    assertThat(findMember().orElseThrow().files())
        .extracting(file -> file.entry().index() + " " + file.name())
        .containsExactly("1 " + segment, "4 snap/db");
    add("m2/member/snap/db", new byte[9]);
    assertThatThrownBy(this::findMember).hasMessageContaining("has 2: m1/member/, m2/member/");
  }

  @Test
  void aSnapshotComesBeforeADataDirectoryAndTwoAreRefused() throws IOException {
    add("pki/empty", new byte[0]);
    assertThatThrownBy(this::choose).hasMessageContaining("holds no snapshot among its 1 file");
    add("etcd/member/snap/db", DB);
    add("etcd/member/snap/0000000000000009.snap.db", DB);
    assertThat(findMember()).isPresent();
    add("../snapshot.db", SNAPSHOT);
    assertThat(findMember()).isEmpty();
    assertThat(TarArchive.open(PATH, new ByteArrayInputStream(ended())).next(choose()))
        .hasBinaryContent(SNAPSHOT);
    add("other.db", SNAPSHOT);
    assertThatThrownBy(this::choose).hasMessageContaining("../snapshot.db, other.db");
  }

  /// A stream that unpacks returns fewer bytes than were asked for.
  @ParameterizedTest
  @ValueSource(strings = {"gnu", "posix"})
  @Tag("release")
  void aSparseFileIsReadExactly(String format, @TempDir Path folder) throws IOException {
    String script =
        """
        set -e; cd "$0"
        for at in 1 3; do seq 50000 | dd of=db bs=512k seek=$at conv=notrunc; done
        truncate -s 3M db
        tar --format="$1" -Sczf archive db
        """;
    ProgramRun.of(
            List.of("sh", "-c", script, folder.toString(), format), Map.of(), Duration.ofMinutes(5))
        .requireSuccess();
    PackedContent content = PackedContent.of(folder.resolve("archive"), Packing.GZIP);
    try (EntryReader reader = content.openEntries()) {
      byte[] read = reader.next(content.entries().orElseThrow().getFirst()).readAllBytes();
      assertThat(Arrays.mismatch(read, Files.readAllBytes(folder.resolve("db")))).isNegative();
    }
  }

  @Test
  void aCutAtAnyBlockIsDamage() {
    add("snapshot.db", SNAPSHOT);
    add("ca.key", new byte[700]);
    byte[] whole = ended();
    for (int length = BLOCK_BYTES; length <= tar.size(); length += BLOCK_BYTES / 2) {
      byte[] cut = Arrays.copyOf(whole, length);
      assertThatThrownBy(() -> list(cut), "%d bytes", length).isInstanceOf(IOException.class);
    }
  }

  @Test
  void anEntryBeyondTheLimitIsRefusedBeforeItIsRead() throws IOException {
    TarArchiveEntry huge = new TarArchiveEntry("zeros");
    huge.setSize((64L << 30) + 1);
    byte[] block = new byte[BLOCK_BYTES];
    huge.writeEntryHeader(block, ZipEncodingHelper.getZipEncoding("UTF-8"), /* starMode= */ true);
    assertThatThrownBy(() -> list(block))
        .isInstanceOf(UnsupportedException.class)
        .hasMessageContaining("the limit of 64 GiB");
  }

  /// The library reads such a chain by recursion.
  @Test
  void anEndlessChainOfHeadersIsRefused() {
    for (byte kind :
        new byte[] {TarConstants.LF_GNUTYPE_LONGNAME, TarConstants.LF_PAX_EXTENDED_HEADER_LC}) {
      tar.reset();
      for (int count = 0; count < 4096; count++) {
        header(new TarArchiveEntry("next", kind), 0);
      }
      assertThatThrownBy(() -> list(ended())).isInstanceOf(UnsupportedException.class);
    }
  }

  @Test
  void anEndlessNameIsRefused() {
    header(new TarArchiveEntry("long", TarConstants.LF_GNUTYPE_LONGNAME), 1 << 30);
    tar.writeBytes(new byte[2 << 20]);
    assertThatThrownBy(() -> list(ended())).isInstanceOf(UnsupportedException.class);
  }
}
