package io.fireweed.format.text;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("formats")
class HumanizeTest {
  @ParameterizedTest
  @CsvSource({"key, 2 keys", "day, 2 days", "entry, 2 entries"})
  void aYAfterAVowelStays(String one, String two) {
    assertThat(Humanize.count(2, one)).isEqualTo(two);
  }
}
