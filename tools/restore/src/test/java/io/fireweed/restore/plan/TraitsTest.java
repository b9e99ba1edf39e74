package io.fireweed.restore.plan;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fireweed.archive.object.Label;
import io.fireweed.format.fault.CorruptException;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("restore")
class TraitsTest {
  private static Traits read(long authRevision, String... users) {
    return Traits.of(
        Plan.blank()
            .with("committed-auth", authRevision)
            .with("auth", authRevision)
            .withAll("users", List.of(users)));
  }

  @Test
  void onlyEqualDigestsSpareAComparison() {
    assertThat(read(3, "3 aa").mayHaveOtherUsersThan(read(3, "3 aa"))).isFalse();
    assertThat(read(3, "3 aa").mayHaveOtherUsersThan(read(4, "4 bb"))).isTrue();
    assertThat(read(3, "3 aa").mayHaveOtherUsersThan(read(3, "3 bb"))).isTrue();
  }

  @Test
  void aReportWithoutDigestsLeavesEqualAuthRevisionsInDoubt() {
    assertThat(read(3).mayHaveOtherUsersThan(read(3, "3 aa"))).isTrue();
    assertThat(read(3, "3 aa").mayHaveOtherUsersThan(read(3))).isTrue();
    assertThat(read(1).mayHaveOtherUsersThan(read(1))).isFalse();
  }

  @Test
  void aMalformedDigestIsDamage() {
    assertThatThrownBy(() -> read(3, "3")).isInstanceOf(CorruptException.class);
  }

  /// Every later release must read these fields of format 1.
  @Test
  void theFieldsOfAReportAreRead() {
    Label report =
        Plan.blank()
            .with("forced", "1")
            .with("committed-auth", "3")
            .with("auth", "4")
            .with("backed-up", "50")
            .with("certain", "61")
            .with("bumped", "1000000")
            .withAll("users", List.of("3 aa", "4 bb"));
    assertThat(Traits.of(report))
        .isEqualTo(
            new Traits(
                true,
                3,
                4,
                50,
                61,
                List.of(new UsersDigest(3, "aa"), new UsersDigest(4, "bb")),
                1_000_000));
  }
}
