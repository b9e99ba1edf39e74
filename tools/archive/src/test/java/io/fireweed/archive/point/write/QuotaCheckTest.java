package io.fireweed.archive.point.write;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("backup")
class QuotaCheckTest {
  private final QuotaCheck check = new QuotaCheck(Optional.of(1000L));

  @Test
  void warnsFromFourFifthsOfTheQuotaOn() {
    assertThat(check.findWarning(799)).isEmpty();
    assertThat(check.findWarning(800).orElseThrow().message()).contains("80 %", "at 100 %");
  }

  @Test
  void dbOfTheSizeOfTheQuotaDoesNotFit() {
    assertThat(check.isExceededBy(999)).isFalse();
    assertThat(check.isExceededBy(1000)).isTrue();
    assertThat(check.findWarning(1000).orElseThrow().message()).contains("with that quota");
  }

  @Test
  void unknownQuotaIsNeverExceeded() {
    QuotaCheck unknown = new QuotaCheck(Optional.empty());

    assertThat(unknown.isExceededBy(Long.MAX_VALUE)).isFalse();
    assertThat(unknown.findWarning(Long.MAX_VALUE)).isEmpty();
  }
}
