package io.fireweed.host;

import static io.fireweed.host.WriteBehind.STREAM_PIECE_BYTES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayOutputStream;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Arrays;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("formats")
class WriteBehindTest {
  @ParameterizedTest
  @ValueSource(
      ints = {
        0,
        1,
        STREAM_PIECE_BYTES - 1,
        STREAM_PIECE_BYTES,
        STREAM_PIECE_BYTES + 1,
        11 * STREAM_PIECE_BYTES
      })
  void everyByteArrivesOnceAndInOrder(int length) throws IOException {
    byte[] bytes = new byte[length];
    new SplittableRandom(1).nextBytes(bytes);
    ByteArrayOutputStream target = new ByteArrayOutputStream();

    OutputStream out = WriteBehind.to(target);
    out.write(bytes, 0, length / 3);
    out.write(bytes, length / 3, length - length / 3);
    out.close();
    out.close();

    assertThat(Arrays.mismatch(target.toByteArray(), bytes)).isEqualTo(-1);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 7, 8})
  void singleFailedWriteIsThrown(int failing) {
    OutputStream target =
        new FilterOutputStream(OutputStream.nullOutputStream()) {
          private int writeCount;

          @Override
          public void write(byte[] bytes, int from, int count) throws IOException {
            if (++writeCount == failing) {
              throw new IOException("No space left on device");
            }
          }
        };

    assertThatThrownBy(
            () -> {
              try (OutputStream out = WriteBehind.to(target)) {
                out.write(new byte[8 * STREAM_PIECE_BYTES]);
              }
            })
        .hasMessage("No space left on device");
  }
}
