package io.fireweed.undo.changes;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.fixtures.SeededRandom;
import io.fireweed.fixtures.TestTier;
import io.fireweed.format.wire.Bytes;
import java.util.SortedSet;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("undo")
class CoverPropertyTest {
  @Test
  void itSelectsEveryKeyAndNamesFewExactly() {
    SeededRandom.check(
        TestTier.rounds(200, 5000),
        random -> {
          SortedSet<Bytes> keys = new TreeSet<>();
          Cover[] halves = {Cover.NONE, Cover.NONE};
          for (int left = random.nextInt(40); left > 0; left--) {
            Bytes key = Bytes.ofUtf8(Integer.toString(random.nextInt(3000), 12));
            int half = random.nextInt(2);
            keys.add(key);
            halves[half] = halves[half].with(key);
          }
          Cover cover = halves[0].with(halves[1]);
          assertThat(keys)
              .allMatch(key ->
                  cover.keys().contains(key)
                      || cover.prefixes().stream().anyMatch(key::startsWith));
          assertThat(cover.prefixes()).doesNotContain(Bytes.EMPTY);
          long firstByteCount = keys.stream().map(key -> key.at(0)).distinct().count();
          assertThat(cover.parts())
              .hasSizeLessThanOrEqualTo((int) Math.max(Cover.MAX_PARTS, firstByteCount));
          if (keys.size() <= Cover.MAX_PARTS) {
            assertThat(cover.keys()).containsExactlyElementsOf(keys);
          }
        });
  }
}
