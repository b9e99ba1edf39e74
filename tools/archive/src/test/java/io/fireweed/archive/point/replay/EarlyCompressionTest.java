package io.fireweed.archive.point.replay;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fireweed.archive.object.EarlyCompression;
import io.fireweed.archive.object.Keys;
import io.fireweed.archive.object.OpenObject;
import io.fireweed.archive.object.PackedObject;
import io.fireweed.archive.object.Repository;
import io.fireweed.fixtures.Eventually;
import io.fireweed.format.disk.LocalDisk;
import io.fireweed.format.fault.CorruptException;
import io.fireweed.store.open.Stores;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Arrays;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A base whose snapshot is compressed while it arrives.
@Tag("backup")
class EarlyCompressionTest {
  private static final int FIRST_BYTES = 7 << 20;

  private final GeneratedBase base = GeneratedBase.of(FIRST_BYTES + 4096);
  private final byte[] whole = base.snapshot();

  @TempDir Path folder;
  private Path scratch;
  private Path snapshot;

  @BeforeEach
  void makeScratch() throws IOException {
    scratch = Files.createDirectory(folder.resolve("scratch"));
    snapshot = scratch.resolve("snapshot.db");
  }

  @Test
  void theBaseHoldsWhatWasCompressedBeforeTheSnapshotEnded() throws IOException {
    try (EarlyCompression early = begin(whole)) {
      // Only a base that was compressed early has the bytes from before this change.
      try (OutputStream file = Files.newOutputStream(snapshot, StandardOpenOption.WRITE)) {
        file.write(~whole[0]);
      }

      requireWholeBase(Optional.of(early));
    }
  }

  @Test
  void aMisreadSnapshotIsCompressedAgain() throws IOException {
    try (EarlyCompression early = begin(flipped())) {
      Files.write(snapshot, whole, StandardOpenOption.WRITE);

      requireWholeBase(Optional.of(early));
    }
  }

  @Test
  void aFailedCompressionIsRepeated() throws IOException {
    try (EarlyCompression early = begin(whole)) {
      Files.move(snapshot, folder.resolve("followed.db"));
      Files.write(folder.resolve("followed.db"), new byte[0]);
      Files.write(snapshot, whole);

      requireWholeBase(Optional.of(early));
    }
  }

  @Test
  void aSnapshotThatTheDiskHasChangedBecomesNoBase() throws IOException {
    try (EarlyCompression early = begin(flipped())) {
      assertRefused(Optional.of(early));
      assertRefused(Optional.empty());
    }
  }

  @Test
  void aCompressedFileThatTheDiskHasChangedBecomesNoBase() throws IOException {
    try (EarlyCompression early = begin(whole)) {
      Files.write(compressed(), new byte[] {0}, StandardOpenOption.WRITE);

      assertRefused(Optional.of(early));
    }
  }

  @Test
  void aSnapshotThatNeverArrivesLeavesNothing() throws IOException {
    new EarlyCompression(new LocalDisk(), snapshot).close();

    assertThat(scratch).isEmptyDirectory();
  }

  /// Writes a snapshot, and holds its end back until the first frame is compressed.
  private EarlyCompression begin(byte[] bytes) throws IOException {
    EarlyCompression early = new EarlyCompression(new LocalDisk(), snapshot);
    Files.write(snapshot, Arrays.copyOf(bytes, FIRST_BYTES));
    Eventually.within(
        Duration.ofMinutes(3),
        () -> "no frame was written",
        () -> compressed().toFile().length() > 0);
    Files.write(
        snapshot, Arrays.copyOfRange(bytes, FIRST_BYTES, bytes.length), StandardOpenOption.APPEND);
    return early;
  }

  private Path compressed() {
    return scratch.resolve("snapshot.db.zst");
  }

  private byte[] flipped() {
    byte[] changed = whole.clone();
    changed[1] ^= 1;
    return changed;
  }

  private PackedObject pack(Optional<EarlyCompression> early) throws IOException {
    return PackedObject.ofBase(base.label(), snapshot, early, Keys.NONE, scratch);
  }

  private void requireWholeBase(Optional<EarlyCompression> early) throws IOException {
    Repository repository =
        new Repository(Stores.open(folder.resolve("store").toString(), Map.of()), Keys.NONE);
    try (PackedObject packed = pack(early);
        OpenObject object = repository.open("", packed.putInto(repository.store(), "").name())) {
      assertThat(Arrays.mismatch(object.readAllBytes(), whole)).isEqualTo(-1);
      object.finish();
    }
    assertThat(new LocalDisk().list(scratch)).containsExactly(snapshot);
  }

  private void assertRefused(Optional<EarlyCompression> early) throws IOException {
    assertThatThrownBy(() -> pack(early))
        .isInstanceOf(CorruptException.class)
        .hasMessageContaining("reads back differently");
    assertThat(new LocalDisk().list(scratch)).containsExactly(snapshot);
  }
}
