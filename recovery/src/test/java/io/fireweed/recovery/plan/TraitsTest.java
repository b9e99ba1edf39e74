package io.fireweed.recovery.plan;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fireweed.format.fault.CorruptException;
import java.util.List;
import org.junit.jupiter.api.Test;

class TraitsTest {
  private static Traits read(long authRevision, String... users) {
    return Traits.of(
        Plan.blank()
            .with("committed-auth", authRevision)
            .with("auth", authRevision)
            .withAll("users", List.of(users)));
  }

  @Test
  void onlyDigestsOfOneAuthRevisionAreCompared() {
    assertThat(read(3, "3 aa").mayHaveOtherUsersThan(read(3, "3 aa"))).isFalse();
    assertThat(read(3, "3 aa").mayHaveOtherUsersThan(read(4, "4 bb"))).isFalse();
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
}
