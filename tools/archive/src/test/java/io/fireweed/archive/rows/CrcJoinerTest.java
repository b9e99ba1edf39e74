package io.fireweed.archive.rows;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.format.checksum.Crc32c;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("backup")
class CrcJoinerTest {
  @Test
  void joinsAsTheAlgebraDoesAtLengthsOfEverySize() {
    CrcJoiner joiner = new CrcJoiner();
    Random random = new Random(1);
    for (int i = 0; i < 5_000; i++) {
      int first = random.nextInt();
      int second = random.nextInt();
      int length = random.nextInt(Integer.MAX_VALUE) >>> (i % Integer.SIZE);
      assertThat(joiner.join(first, second, length))
          .as("%d bytes", length)
          .isEqualTo(Crc32c.combine(first, second, length));
    }
  }
}
