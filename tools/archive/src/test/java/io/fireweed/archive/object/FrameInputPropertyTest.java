package io.fireweed.archive.object;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.github.luben.zstd.Zstd;
import io.fireweed.fixtures.SeededRandom;
import io.fireweed.host.MemoryBudget;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("backup")
class FrameInputPropertyTest {
  private static final int FRAME = EarlyCompression.FRAME_BYTES;

  /// Frames of any size, with and without their size in their header, and with any room.
  @Test
  void framesGiveWhatAStreamGivesAndACutIsNeverTakenForTheEnd() {
    ZstdLibrary.load();
    SeededRandom.check(
        10,
        random -> {
          ByteArrayOutputStream plain = new ByteArrayOutputStream();
          ByteArrayOutputStream packed = new ByteArrayOutputStream();
          for (int i = random.nextInt(1, 8); i > 0; i--) {
            int size =
                List.of(32, FRAME - 1, FRAME, FRAME, FRAME, FRAME + 1).get(random.nextInt(6));
            byte[] frame = new byte[size];
            byte[] noise = new byte[size >> random.nextInt(4)];
            random.nextBytes(noise);
            System.arraycopy(noise, 0, frame, 0, noise.length);
            plain.write(frame);
            packed.write(random.nextInt(10) > 0 ? Zstd.compress(frame, 1) : asStream(frame));
          }
          byte[] whole = packed.toByteArray();
          int budgetBytes = random.nextInt(40 << 20);

          assertThat(Arrays.equals(unpack(whole, budgetBytes), plain.toByteArray())).isTrue();
          byte[] cut = Arrays.copyOf(whole, whole.length - random.nextInt(1, 12));
          assertThatThrownBy(() -> unpack(cut, budgetBytes)).isInstanceOf(IOException.class);
          byte[] longer = Arrays.copyOf(whole, whole.length + 20);
          assertThatThrownBy(() -> unpack(longer, budgetBytes)).isInstanceOf(IOException.class);
        });
  }

  private static byte[] asStream(byte[] plain) throws IOException {
    ByteArrayOutputStream packed = new ByteArrayOutputStream();
    Envelope.compressing(Label.of("segment"), new ByteArrayInputStream(plain)).writeTo(packed);
    return packed.toByteArray();
  }

  private static byte[] unpack(byte[] packed, int budgetBytes) throws IOException {
    MemoryBudget memory = new MemoryBudget(budgetBytes);
    try (InputStream in = FrameInput.open(new ByteArrayInputStream(packed), memory)) {
      return in.readAllBytes();
    } finally {
      assertThat(memory.freeBytes()).isEqualTo(budgetBytes);
    }
  }
}
