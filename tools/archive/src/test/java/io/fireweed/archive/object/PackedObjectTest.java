package io.fireweed.archive.object;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fireweed.format.fault.CorruptException;
import io.fireweed.format.wire.Bytes;
import io.fireweed.store.open.Stores;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("backup")
class PackedObjectTest {
  /// Enough for several jobs of zstd's thread.
  private final byte[] body = new byte[9 << 20];

  private Repository repository;
  private PackedObject packed;
  private byte[] sound;

  @BeforeEach
  void pack(@TempDir Path folder) throws IOException {
    SplittableRandom random = new SplittableRandom(1);
    for (int at = 0; at < body.length; at += 32) {
      body[at] = (byte) random.nextInt();
    }
    repository =
        new Repository(Stores.open(folder.resolve("store").toString(), Map.of()), Keys.NONE);
    Label label =
        Label.of(ObjectKind.BASE, 1, 2, 1, Instant.EPOCH)
            .with("link", Keys.NONE.digest("base", Bytes.EMPTY));
    packed = PackedObject.of(label, new ByteArrayInputStream(body), Keys.NONE, folder);
    sound = Files.readAllBytes(packed.file());
  }

  @Test
  void storedBaseIsAcceptedAndUnpacksToItsBody() throws IOException {
    packed.putInto(repository.store(), "");

    packed.requireStoredIn(repository, "");
    try (OpenObject object = repository.open("", packed.name())) {
      assertThat(Arrays.mismatch(object.readAllBytes(), body)).isEqualTo(-1);
      object.finish();
    }
  }

  @Test
  void changedShorterOrLongerObjectIsRefused() throws IOException {
    for (byte[] stored :
        List.of(
            flipped(),
            Arrays.copyOf(sound, sound.length - 1),
            Arrays.copyOf(sound, sound.length + 1))) {
      repository.store().put(packed.name().text(), Bytes.of(stored));

      assertRefused();
    }
  }

  @Test
  void damageOfTheLocalFileBeforeItsUploadIsRefused() throws IOException {
    Files.write(packed.file(), flipped());
    packed.putInto(repository.store(), "");

    assertRefused();
  }

  private byte[] flipped() {
    byte[] changed = sound.clone();
    changed[changed.length - 9] ^= 1;
    return changed;
  }

  private void assertRefused() {
    assertThatThrownBy(() -> packed.requireStoredIn(repository, ""))
        .isInstanceOf(CorruptException.class)
        .hasMessageContaining("does not match its sha256");
  }
}
