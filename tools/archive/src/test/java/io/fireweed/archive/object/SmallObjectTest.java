package io.fireweed.archive.object;

import static org.assertj.core.api.Assertions.assertThat;

import com.github.luben.zstd.ZstdInputStreamNoFinalizer;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("backup")
class SmallObjectTest {
  @TempDir Path folder;

  @ParameterizedTest
  @ValueSource(ints = {0, 1000, SmallObject.MAX_BODY_BYTES})
  void itHoldsWhatAPackedObjectHolds(int bodyBytes) throws IOException {
    byte[] body = new byte[bodyBytes];
    new Random(1).nextBytes(body);
    Label label =
        Label.of(ObjectKind.TICK, 1, 2, 0, Instant.EPOCH.plusSeconds(9))
            .with("link", "0123456789abcdef");
    int labelEnd = 2 * Integer.BYTES + label.encode(Keys.NONE).length();

    SmallObject small = SmallObject.of(label, new ByteArrayInputStream(body), Keys.NONE);

    try (PackedObject packed =
            PackedObject.of(label, new ByteArrayInputStream(body), Keys.NONE, folder);
        InputStream unpacked =
            new ZstdInputStreamNoFinalizer(new ByteArrayInputStream(small.content().toArray()))) {
      assertThat(Files.readAllBytes(packed.file()))
          .startsWith(small.content().slice(0, labelEnd).toArray());
      assertThat(unpacked.readAllBytes()).isEqualTo(body);
    }
  }
}
