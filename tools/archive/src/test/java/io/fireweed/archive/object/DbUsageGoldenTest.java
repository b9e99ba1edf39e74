package io.fireweed.archive.object;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("backup")
class DbUsageGoldenTest {
  private static final String LINE = "8e9e05c52164694d 800 300 1000 1798675200000";
  private static final Instant ASKED = Instant.ofEpochMilli(1798675200000L);
  private static final DbUsage FULL = new DbUsage(0x8e9e05c52164694dL, 800, 300, 1000, ASKED);

  @Test
  void theFullestMemberCountsUntilAnEarlierReleaseHasMovedTheHeadOn() {
    Head head =
        Head.begin("0123456789abcdef", 1)
            .withNotes("db", List.of("1 900 900 2000 1798675200000", LINE, "damaged"));
    assertThat(FULL.line()).isEqualTo(LINE);
    assertThat(DbUsage.findFullest(head)).contains(FULL);
    Instant later = ASKED.plus(Duration.ofHours(1));
    assertThat(DbUsage.findFullest(head.reaching(later, later, Duration.ZERO))).isEmpty();
  }

  @Test
  void theWarningBeginsAtEightyPercentOfAKnownQuota() {
    assertThat(FULL.findWarning(MemberNames.UNKNOWN).orElseThrow()).contains("80 %");
    assertThat(new DbUsage(1, 799, 0, 1000, ASKED).findWarning(MemberNames.UNKNOWN)).isEmpty();
    assertThat(new DbUsage(1, 1001, 0, 1000, ASKED).findWarning(MemberNames.UNKNOWN)).isPresent();
    assertThat(new DbUsage(1, 1001, 0, 0, ASKED).findWarning(MemberNames.UNKNOWN)).isEmpty();
  }

  @Test
  void aNewerHeadOfAnEarlierReleaseHidesNoWarning() {
    Head bare = Head.begin("0123456789abcdef", 1);
    assertThat(
            DbUsage.findLatest(
                List.of(
                    DbUsage.into(bare, List.of(FULL)), bare.reaching(ASKED, ASKED, Duration.ZERO))))
        .contains(FULL);
  }
}
