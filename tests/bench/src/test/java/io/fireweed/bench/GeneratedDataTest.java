package io.fireweed.bench;

import static org.assertj.core.api.Assertions.assertThat;

import com.github.luben.zstd.Zstd;
import io.fireweed.archive.object.ZstdLibrary;
import io.fireweed.format.disk.LocalDisk;
import io.fireweed.format.schema.SnapshotImage;
import io.fireweed.host.verify.Examination;
import io.fireweed.testkit.GeneratedHistory;
import io.fireweed.testkit.SnapshotGenerator;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The data of the benchmarks is what their page says it is.
@Tag("rules")
class GeneratedDataTest {
  private static final int KEYS = 10_000;

  private final GeneratedHistory history = new GeneratedHistory(KEYS);

  @Test
  void valuesHaveAbout1800BytesAndAFewAreLarge() {
    List<Integer> sizes = values().map(value -> value.length).sorted().toList();

    assertThat(sizes.get(KEYS / 2)).isBetween(1_750, 1_850);
    assertThat(sizes.stream().filter(size -> size >= 100_000)).hasSize(5);
    assertThat(sizes.getLast()).isLessThanOrEqualTo(1_000_000);
  }

  @Test
  void valuesCompressFiveTimesAndATenthNotAtAll() throws IOException {
    ZstdLibrary.load();
    List<byte[]> values = values().toList();
    ByteArrayOutputStream all = new ByteArrayOutputStream();
    values.forEach(all::writeBytes);

    assertThat(ratio(all.toByteArray())).isBetween(4.6, 5.4);
    assertThat(values.stream().limit(1_000).filter(value -> ratio(value) < 1).count())
        .isEqualTo(100);
  }

  @Test
  void dbIsSoundAndHasTheSizeThatWasAskedFor(@TempDir Path folder) throws IOException {
    Path file = folder.resolve("db");
    SnapshotGenerator.writeDb(file, history, 40 * GeneratedHistory.PUTS_PER_MEGABYTE);

    assertThat(Files.size(file)).isBetween(37_000_000L, 43_000_000L);
    try (SnapshotImage image = SnapshotImage.open(new LocalDisk(), file)) {
      assertThat(Examination.of(image).requireSound().status().userKeyCount()).isEqualTo(KEYS);
    }
  }

  private Stream<byte[]> values() {
    return Stream.generate(() -> history.next().value().toArray()).limit(KEYS);
  }

  private static double ratio(byte[] plain) {
    return plain.length / (double) Zstd.compress(plain, 1).length;
  }
}
