package io.fireweed.restore.packed;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fireweed.format.fault.UnsupportedException;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Files that zstd 1.5 and pzstd packed, from words, zeros, chance and repetitions.
@Tag("restore")
class ZstdInputTest {
  private static final String SHA256 =
      "1913576c4840c0cf386c67c09449daee09fb649f86ee68d03fea44607472db72";

  private static byte[] resource(String name) throws IOException {
    try (InputStream in = ZstdInputTest.class.getResourceAsStream(name)) {
      return requireNonNull(in).readAllBytes();
    }
  }

  private static byte[] unpacked(byte[] packed) throws IOException {
    try (InputStream in = new ZstdInput(new ByteArrayInputStream(packed))) {
      return in.readAllBytes();
    }
  }

  @Test
  void unpacksWhatZstdPackedAtAnyLevelAndInManyFrames() throws Exception {
    for (String name : new String[] {"made-1.zst", "made-19.zst", "made-p.zst"}) {
      byte[] content = unpacked(resource(name));
      assertThat(HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(content)))
          .as(name)
          .isEqualTo(SHA256);
    }
  }

  @Test
  void neverBelievesAChangedOrCutFile() throws IOException {
    byte[] whole = resource("/packed/v34-snapshot.db.zst");
    byte[] content = unpacked(whole);
    for (int length = 0; length < whole.length; length++) {
      byte[] cut = Arrays.copyOf(whole, length);
      assertThatThrownBy(() -> unpacked(cut))
          .as("cut at %d", length)
          .isInstanceOf(IOException.class);
    }
    Random chance = new Random(5);
    for (int i = 0; i < 3000; i++) {
      byte[] changed = whole.clone();
      int at = chance.nextInt(whole.length);
      changed[at] ^= (byte) (1 << chance.nextInt(8));
      try {
        // A few bits mean nothing, such as the one of the frame's flags that is unused.
        assertThat(unpacked(changed)).as("byte %d changed", at).isEqualTo(content);
      } catch (IOException | UnsupportedException refused) {
        assertThat(refused).hasMessageContaining("zstd");
      }
    }
  }

  @Test
  void namesAWindowThatTakesTooMuchMemory() {
    byte[] head = HexFormat.of().parseHex("28b52ffd00a0");
    assertThatThrownBy(() -> unpacked(head))
        .isInstanceOf(UnsupportedException.class)
        .hasMessageContaining("window of 1024 MiB");
  }

  @Test
  void littleContentMayClaimAHugeWindow() throws IOException {
    byte[] frame =
        HexFormat.of().parseHex("28b52ffd" + "80" + "a8" + "03000000" + "190000" + "616263");
    try (InputStream in = new ZstdInput(new ByteArrayInputStream(frame))) {
      assertThat(in).hasContent("abc");
    }
  }
}
