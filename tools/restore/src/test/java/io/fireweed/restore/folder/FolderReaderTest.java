package io.fireweed.restore.folder;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.archive.object.Keys;
import io.fireweed.archive.point.replay.Scratch;
import io.fireweed.fixtures.Fixtures;
import io.fireweed.store.ObjectStore;
import io.fireweed.store.open.Stores;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("restore")
class FolderReaderTest {
  private static final byte[] SNAPSHOT = Fixtures.bytes("v34-snapshot.db");

  @TempDir Path scratch;

  /// The writer goes on just when the reader says that it waits.
  @Test
  void aFileThatStillGrowsIsReadAgainAndOneThatHasStoppedIsDamaged() throws IOException {
    Path place = Files.createDirectory(scratch.resolve("snapshots"));
    Files.write(place.resolve("1767225600.db"), SNAPSHOT);
    Path growing = Files.write(place.resolve("1767225601.db"), Arrays.copyOf(SNAPSHOT, 9000));
    assertThat(take(place, () -> {}).damage())
        .singleElement()
        .asString()
        .startsWith("1767225601.db");
    TakenFile taken = take(place, () -> Files.write(growing, SNAPSHOT));
    assertThat(taken.listed().name()).isEqualTo("1767225601.db");
    assertThat(taken.isComplete()).isTrue();
  }

  private TakenFile take(Path place, Closeable whileWaiting) throws IOException {
    FolderReader.Listener listener =
        _ -> {
          try {
            whileWaiting.close();
          } catch (IOException e) {
            throw new UncheckedIOException(e);
          }
        };
    Instant now = Files.getLastModifiedTime(place.resolve("1767225601.db")).toInstant();
    try (ObjectStore store = Stores.open(place.toString(), Map.of())) {
      SnapshotFolder folder = SnapshotFolder.of(place.toString(), store.listDated(), now);
      FolderReader reader =
          new FolderReader(
              folder,
              store,
              Keys.NONE,
              () -> new Scratch(scratch),
              listener,
              Duration.ofMillis(1),
              InstantSource.fixed(now));
      try (FetchedFile fetched = reader.take(folder.newest())) {
        return fetched.taken();
      }
    }
  }
}
