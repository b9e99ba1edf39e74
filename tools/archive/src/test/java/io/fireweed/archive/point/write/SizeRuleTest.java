package io.fireweed.archive.point.write;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.archive.point.replay.Scratch;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("backup")
class SizeRuleTest {
  private static final long MEGABYTE = 1_000_000;

  @TempDir Path folder;

  /// All sizes are in megabytes. A quota of 0 is unknown.
  @ParameterizedTest
  @CsvSource({
    "20, 10, 0, false, false",
    "10, 10, 0, false, true",
    "20, 10, -1, false, false",
    "20, 10, 2147, false, true",
    "20, 10, 2147, true, false",
    "10, 10, 0, true, true",
    "20, 10, 41, false, true",
    "20, 10, 40, false, false",
    "20, 20, 10, false, true",
    "110, 10, 2147, false, true",
    "111, 10, 2147, false, false",
    "202, 101, 2147, false, true",
    "203, 101, 2147, false, false",
    "1074, 1000, 2147, false, false"
  })
  void aMembersDbKeepsFreePagesOnlyIfTheyDoNoHarm(
      long size, long defragmented, long quota, boolean wasFull, boolean isAccepted)
      throws IOException {
    try (Scratch scratch = new Scratch(folder)) {
      scratch.buildDbsAt(
          new Scratch.Destination(
              folder, 1, 0, () -> Optional.of(quota * MEGABYTE).filter(_ -> quota != 0)));
      SizeRule rule = new SizeRule(scratch, wasFull, defragmented * MEGABYTE);

      assertThat(rule.accepts(scratch.freshDb("db", 0, 0, "the db"), size * MEGABYTE))
          .isEqualTo(isAccepted);
    }
  }

  @Test
  void aDbForNoMemberOrForAFullDiskMustBeTight() throws IOException {
    try (Scratch scratch = new Scratch(folder)) {
      SizeRule rule = new SizeRule(scratch, false, 10 * MEGABYTE);
      assertThat(rule.accepts(scratch.freshDb("db", 0, 0, "the db"), 20 * MEGABYTE)).isFalse();

      scratch.buildDbsAt(
          new Scratch.Destination(
              folder, 1, Long.MAX_VALUE / 2, () -> Optional.of(2147 * MEGABYTE)));
      assertThat(rule.accepts(scratch.freshDb("db", 0, 0, "the db"), 20 * MEGABYTE)).isFalse();
    }
  }
}
