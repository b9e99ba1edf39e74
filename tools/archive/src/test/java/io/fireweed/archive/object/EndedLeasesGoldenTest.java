package io.fireweed.archive.object;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("backup")
class EndedLeasesGoldenTest {
  private static final Label SEGMENT = Label.of(ObjectKind.SEGMENT, 1, 2, 1, Instant.EPOCH);
  private static final List<String> LINES = List.of("ffffffffffffffff 600", "a1 2592000");
  private static final EndedLeases LEASES =
      new EndedLeases(new TreeMap<>(Map.of(-1L, 600L, 0xa1L, 2_592_000L)));

  @Test
  void eachLeaseIsOneLineOfTheLabel() {
    assertThat(LEASES.into(SEGMENT).all("ended-lease")).isEqualTo(LINES);
    assertThat(EndedLeases.of(SEGMENT.withAll("ended-lease", LINES))).isEqualTo(LEASES);
  }

  @Test
  void aLineOfAnotherFormIsIgnored() {
    assertThat(EndedLeases.of(SEGMENT.withAll("ended-lease", List.of("a1", "x 1"))).seconds())
        .isEmpty();
  }
}
