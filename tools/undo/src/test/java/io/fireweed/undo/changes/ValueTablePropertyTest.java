package io.fireweed.undo.changes;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.archive.point.replay.Scratch;
import io.fireweed.fixtures.SeededRandom;
import io.fireweed.fixtures.TestTier;
import io.fireweed.format.wire.Bytes;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A [ValueTable] against a map, with values that fill its memory and reach its files.
@Tag("undo")
class ValueTablePropertyTest {
  @TempDir Path folder;

  @Test
  void itHasTheLastValueOfEachKey() {
    SeededRandom.check(TestTier.rounds(1, 5), this::holds);
  }

  private void holds(Random random) throws IOException {
    Map<Long, Bytes> model = new HashMap<>();
    try (Scratch scratch = new Scratch(folder);
        ValueTable table = new ValueTable(scratch, "values")) {
      for (int i = 0; i < 2000; i++) {
        long key = 1 + random.nextInt(200);
        assertThat(table.find(key)).isEqualTo(Optional.ofNullable(model.get(key)));
        if (random.nextInt(5) == 0) {
          table.remove(key);
          model.remove(key);
        } else {
          byte[] value = new byte[(1 << random.nextInt(21)) + random.nextInt(3) - 1];
          random.nextBytes(value);
          table.put(key, Bytes.of(value));
          model.put(key, Bytes.of(value));
        }
      }
    }
  }
}
