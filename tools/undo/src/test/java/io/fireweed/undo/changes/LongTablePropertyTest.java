package io.fireweed.undo.changes;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.fixtures.SeededRandom;
import io.fireweed.fixtures.TestTier;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("undo")
class LongTablePropertyTest {
  @Test
  void itIsAMapInMemoryAndInItsFile(@TempDir Path folder) {
    SeededRandom.check(
        TestTier.rounds(2, 50),
        random -> {
          long[] keys = random.longs(4000).toArray();
          Map<Long, Long> model = new HashMap<>();
          try (LongTable table = new LongTable(folder.resolve("table"), 2, 30_000)) {
            for (long step = 1; step < 20_000; step++) {
              long key = keys[random.nextInt(keys.length)];
              if (random.nextInt(3) == 0) {
                table.remove(key);
                model.remove(key);
              } else {
                table.put(key, step, -step);
                model.put(key, step);
              }
            }
            for (long key : keys) {
              long value = model.getOrDefault(key, 0L);
              assertThat(table.get(key)).containsExactly(value, -value);
            }
          }
          assertThat(folder).isEmptyDirectory();
        });
  }
}
