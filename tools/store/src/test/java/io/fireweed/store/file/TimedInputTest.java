package io.fireweed.store.file;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fireweed.format.fault.UnavailableException;
import io.fireweed.host.BulkInput;
import io.fireweed.host.Waiting;
import io.fireweed.store.FileCalls;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("stores")
@Tag("release")
class TimedInputTest {
  private static final int SIZE_BYTES = 100;

  @Test
  void aFileThatTricklesIsGivenUp(@TempDir Path folder) throws IOException {
    InputStream trickle =
        new BulkInput() {
          @Override
          public int read(byte[] target, int offset, int length) throws IOException {
            Waiting.pause(Duration.ofMillis(200));
            return 1;
          }
        };
    FileCalls calls = new FileCalls(Duration.ofSeconds(1), Duration.ZERO, _ -> {});
    try (InputStream in =
        new TimedInput(trickle, SIZE_BYTES, folder, calls, FileCalls.Patience.BRIEF)) {
      assertThatThrownBy(() -> in.readNBytes(SIZE_BYTES)).isInstanceOf(UnavailableException.class);
    }
  }
}
