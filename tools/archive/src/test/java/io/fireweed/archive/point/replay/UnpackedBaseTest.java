package io.fireweed.archive.point.replay;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fireweed.archive.object.Keys;
import io.fireweed.archive.object.Label;
import io.fireweed.archive.object.ObjectName;
import io.fireweed.archive.object.Repository;
import io.fireweed.archive.point.choose.BaseCheck;
import io.fireweed.format.checksum.Crc32c;
import io.fireweed.format.fault.CorruptException;
import io.fireweed.format.wire.Bytes;
import io.fireweed.host.Progress;
import io.fireweed.store.ObjectStore;
import io.fireweed.store.open.Stores;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// What the checksum and the digest of a base each show.
@Tag("backup")
class UnpackedBaseTest {
  private static final String WRONG_DB = "sha256 of the snapshot expected";

  private final GeneratedBase base = GeneratedBase.of(600 << 10);
  private final Keys.Pair pair = Keys.newPair();
  private final Keys sealing = Keys.NONE.withSecrets(Keys.newLinkKey(), "test");
  private final Keys encrypting =
      sealing.withRecipient(pair.recipient(), "test").withSecrets(pair.identity(), "test");

  @TempDir Path folder;
  private ObjectStore store;

  @BeforeEach
  void openStore() throws IOException {
    store = Stores.open(folder.resolve("store").toString(), Map.of());
  }

  @ParameterizedTest
  @EnumSource
  void bitThatFlippedBeforeTheCompressionIsFound(BaseCheck check) throws IOException {
    int dbBytes = base.db().length();
    for (int at : new int[] {0, dbBytes - 1, dbBytes, dbBytes + 31}) {
      byte[] snapshot = base.snapshot();
      snapshot[at] ^= 1;
      ObjectName name = put(encrypting, base.label(), snapshot);

      assertRefused(encrypting, name, check, WRONG_DB);
    }
  }

  @ParameterizedTest
  @EnumSource
  void storedBytesAreComparedWithTheirName(BaseCheck check) throws IOException {
    ObjectName name = put(Keys.NONE, base.label(), base.snapshot());
    ObjectName other = put(Keys.NONE, base.label().with("note", "other"), base.snapshot());
    store.put(name.text(), folder.resolve("store").resolve(other.text()));

    assertRefused(Keys.NONE, name, check, "does not match its sha256");
  }

  @Test
  void wrongChecksumAloneDoesNotCostTheBase() throws IOException {
    ObjectName name = put(encrypting, base.label().with("crc32c", 1), base.snapshot());

    assertThat(unpack(encrypting, name, BaseCheck.FAST)).isEqualTo(base.db());
  }

  /// Only the holder of the keys can make such a base, and it shows that no digest was computed.
  @Test
  void onlyTheFullCheckDigestsAnEncryptedBase() throws IOException {
    ObjectName name = put(encrypting, base.label(), withEqualChecksum());

    assertThat(unpack(encrypting, name, BaseCheck.FAST)).isNotEqualTo(base.db());
    assertRefused(encrypting, name, BaseCheck.FULL, WRONG_DB);
  }

  @Test
  void sealedLabelBeforeABodyInTheClearGetsTheDigest() throws IOException {
    ObjectName name = put(sealing, base.label(), withEqualChecksum());

    assertRefused(encrypting, name, BaseCheck.FAST, WRONG_DB);
  }

  @Test
  void baseWithoutAChecksumGetsTheDigest() throws IOException {
    ObjectName name = put(encrypting, base.labelWithoutChecksum(), withEqualChecksum());

    assertRefused(encrypting, name, BaseCheck.FAST, WRONG_DB);
  }

  /// The recorded base has the field `crc32c`, and a frame each for its db and its trailer.
  @ParameterizedTest
  @EnumSource
  void recordedBaseOpens(BaseCheck check) throws IOException, URISyntaxException {
    store =
        Stores.open(Path.of(getClass().getResource("/base-1-crc32c").toURI()).toString(), Map.of());
    ObjectName name = ObjectName.parse(store.list("").getFirst().name()).orElseThrow();
    GeneratedBase recorded = GeneratedBase.of(4096);

    assertThat(unpack(Keys.NONE, name, check)).isEqualTo(recorded.db());
    assertThat(new Repository(store, Keys.NONE).label("", name).number("crc32c"))
        .isEqualTo(recorded.label().number("crc32c"));
  }

  /// {@return the snapshot with another db of the same CRC-32C} It differs by the polynomial.
  private byte[] withEqualChecksum() {
    byte[] snapshot = base.snapshot();
    long polynomial = 0x105ec76f1L;
    for (int i = 0; i < 5; i++) {
      snapshot[100 + i] ^= (byte) (polynomial >>> (Byte.SIZE * i));
    }
    assertThat(Crc32c.of(Bytes.of(Arrays.copyOf(snapshot, base.db().length())).segment()))
        .isEqualTo(Crc32c.of(base.db().segment()));
    return snapshot;
  }

  private ObjectName put(Keys keys, Label label, byte[] snapshot) throws IOException {
    return new Repository(store, keys)
        .put("", label, new ByteArrayInputStream(snapshot), folder)
        .name();
  }

  private Bytes unpack(Keys keys, ObjectName name, BaseCheck check) throws IOException {
    try (Scratch scratch = new Scratch(folder)) {
      Repository repository = new Repository(store, keys);
      return Bytes.of(
          Files.readAllBytes(
              UnpackedBase.of(repository, "", name, check, scratch, 0, Progress.NONE).file()));
    }
  }

  private void assertRefused(Keys keys, ObjectName name, BaseCheck check, String words) {
    assertThatThrownBy(() -> unpack(keys, name, check))
        .isInstanceOf(CorruptException.class)
        .hasMessageContaining(words);
  }
}
