package io.fireweed.archive.rows;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.fixtures.SeededRandom;
import io.fireweed.fixtures.TestTier;
import io.fireweed.format.wire.Bytes;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// [KeyFilter] against the same tests of strings, for keys amid other bytes.
@Tag("backup")
class KeyFilterPropertyTest {
  @Test
  void aFilterSeesTheKeyAndNothingAroundIt() {
    SeededRandom.check(TestTier.rounds(300, 3000), KeyFilterPropertyTest::holds);
  }

  private static void holds(Random random) {
    String key = word(random, 0);
    String part = word(random, 1);
    List<String> some = Stream.generate(() -> word(random, 0)).limit(random.nextInt(20)).toList();
    List<Bytes> keys = some.stream().map(KeyFilterPropertyTest::bytes).toList();
    String before = word(random, 0);
    byte[] row = bytes(before + key + word(random, 0)).toArray();
    int from = before.length();
    int to = from + key.length();

    assertThat(KeyFilter.of(keys).accepts(row, from, to)).isEqualTo(some.contains(key));
    assertThat(KeyFilter.withAnyPrefix(keys).accepts(row, from, to))
        .isEqualTo(some.stream().anyMatch(key::startsWith));
    assertThat(KeyFilter.containing(bytes(part)).accepts(row, from, to))
        .isEqualTo(key.contains(part));
    assertThat(KeyFilter.matching(bytes(key)::equals).accepts(row, from, to)).isTrue();
  }

  private static String word(Random random, int leastLength) {
    return Stream.generate(() -> random.nextBoolean() ? "a" : "\u00ff")
        .limit(random.nextInt(leastLength, 5))
        .collect(Collectors.joining());
  }

  private static Bytes bytes(String word) {
    return Bytes.of(word.getBytes(StandardCharsets.ISO_8859_1));
  }
}
