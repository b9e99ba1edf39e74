package io.fireweed.undo.usage;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.fixtures.SeededRandom;
import io.fireweed.format.wire.Bytes;
import io.fireweed.host.Progress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("undo")
class SortedCountsPropertyTest {
  @TempDir Path folder;

  /// The smallest memory makes a file of each entry, so that merged files are merged again.
  @Test
  void theSumsAreThoseOfAMapWithAnyMemory() {
    SeededRandom.check(
        3,
        random -> {
          for (long memoryBytes : new long[] {0, 2000, 1 << 20}) {
            SortedCounts counts =
                new SortedCounts(
                    folder, memoryBytes, (into, other) -> into[0] += other[0], Progress.NONE);
            Map<Bytes, Long> model = new TreeMap<>();
            for (int i = 0; i < 200; i++) {
              byte[] name = new byte[random.nextInt(3)];
              random.nextBytes(name);
              long count = random.nextInt();
              counts.add(Bytes.of(name), new long[] {count});
              model.merge(Bytes.of(name), count, Long::sum);
            }
            if (memoryBytes <= 2000) {
              assertThat(folder).isNotEmptyDirectory();
            }
            List<Map.Entry<Bytes, Long>> drained = new ArrayList<>();
            counts.drain((name, sums) -> drained.add(Map.entry(name, sums[0])));
            assertThat(drained).containsExactlyElementsOf(model.entrySet());
            assertThat(folder).isEmptyDirectory();
          }
        });
  }
}
