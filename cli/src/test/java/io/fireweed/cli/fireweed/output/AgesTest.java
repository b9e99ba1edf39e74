package io.fireweed.cli.fireweed.output;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("restore")
class AgesTest {
  @Test
  void aTimeInTheFutureHasNoNegativeAge() {
    Instant now = Instant.parse("2026-12-24T03:00:00Z");
    Instant later = now.plusSeconds(7150);
    assertThat(Ages.old(later, now)).isEqualTo("119 min ahead of this clock");
    assertThat(Ages.ago(later, now)).isEqualTo("119 min ahead of this clock");
    assertThat(Ages.old(now.minusSeconds(600), now)).isEqualTo("10 min old");
    assertThat(Ages.ago(now.minusSeconds(600), now)).isEqualTo("10 min ago");
  }
}
