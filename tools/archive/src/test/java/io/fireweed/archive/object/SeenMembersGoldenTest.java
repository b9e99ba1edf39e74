package io.fireweed.archive.object;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The fields `listed` and `removed` of a head in format 1.
@Tag("backup")
class SeenMembersGoldenTest {
  private static final long FORCED = 0xfedcba9876543210L;
  private static final Label RECORDED =
      Label.of(Head.NAME)
          .with("listed", "fedcba9876543210 21")
          .withAll("removed", List.of("a", "b"));

  @Test
  void runsBeforeAndAfterAForcedStartGiveTheRecordedFields() {
    SeenMembers seen =
        SeenMembers.of(Label.of(Head.NAME))
            .after(Set.of(FORCED, 10L, 11L), Map.of(FORCED, 21L, 10L, 20L))
            .after(Set.of(FORCED), Map.of());

    assertThat(seen).isEqualTo(SeenMembers.of(RECORDED));
    assertThat(seen.into(Label.of(Head.NAME)).encode(Keys.NONE))
        .isEqualTo(RECORDED.encode(Keys.NONE));
  }

  @Test
  void onlyARemovedIdThatIsBackShowsAnotherSide() {
    assertThat(SeenMembers.of(RECORDED).wentOnWithout(Set.of(FORCED, 10L, 11L)))
        .containsExactly(FORCED);
    assertThat(SeenMembers.of(RECORDED).wentOnWithout(Set.of(FORCED, 12L))).isEmpty();
    assertThat(SeenMembers.of(RECORDED).wentOnWithout(Set.of(10L, 11L))).isEmpty();
  }

  @Test
  void linesOfAnotherFormArePassedOver() {
    assertThat(SeenMembers.of(Label.of(Head.NAME).with("listed", "a 1 more").with("removed", "m2")))
        .isEqualTo(new SeenMembers(Map.of(), List.of()));
  }
}
