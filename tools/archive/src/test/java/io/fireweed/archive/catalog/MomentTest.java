package io.fireweed.archive.catalog;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.time.ZonedDateTime;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("backup")
class MomentTest {
  private static final ZonedDateTime NOW =
      ZonedDateTime.parse("2026-12-25T05:30+01:00[Europe/Berlin]");

  @ParameterizedTest
  @ValueSource(
      strings = {
        "2026-12-24T03:00:00Z",
        "2026-12-24t03:00z",
        "2026-12-24 03:00:00 UTC",
        "2026-12-24T04:00:00+01:00",
        "2026-12-23 22:00 -0500",
        "2026-12-24 04:00",
        "2026-12-24 4:00",
        "2026-12-24_04:00:00,000",
        "2026-12-24 04:00:00 +0100 CET",
        "20261224t030000.000z",
        "1 day 90 minutes ago",
        "25h30m ago",
        "25H30M AGO",
        "yesterday 4:00",
        "Yesterday at 04:00:00",
        "04:00 yesterday",
        "yesterday 03:00 UTC"
      })
  void oneTimeHasManySpellings(String text) {
    assertThat(parse(text)).contains(new Moment.AtTime(Instant.parse("2026-12-24T03:00:00Z")));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "1766545200",
        "03:00",
        "12/11/2026",
        "2026-02-30",
        "2026-12-24 25:00",
        "2026-12-24 3:00 pm",
        "2026-12-24 03:00 CST",
        "1 month ago",
        "500ms ago",
        "1M ago",
        "1h 1M ago",
        "1d1M ago",
        "1 M 2d ago",
        "today",
        "yesterday 25:00",
        "5m",
        "rev:1e3",
        "rev:9223372036854775808"
      })
  void nothingIsGuessed(String text) {
    assertThat(parse(text)).isEmpty();
  }

  private static Optional<Moment> parse(String text) {
    return Moment.parse(text, NOW.toInstant(), NOW.getZone()::getRules);
  }

  @ParameterizedTest
  @CsvSource({
    "now, 2026-12-25T04:30:00Z",
    "yesterday, 2026-12-24T04:30:00Z",
    "today 0:30, 2026-12-24T23:30:00Z",
    "1m ago, 2026-12-25T04:29:00Z",
    "1 Minute ago, 2026-12-25T04:29:00Z"
  })
  void wordsAreReadAsDateReadsThem(String text, Instant time) {
    assertThat(parse(text)).contains(new Moment.AtTime(time));
  }

  @Test
  void aCapitalMNamesBothMeanings() {
    assertThat(Moment.findMistake("1M ago").orElseThrow()).contains("1m", "30d");
  }

  @Test
  void aTimeWithoutADayIsToldItsForm() {
    assertThat(parse("04:59")).isEmpty();
    assertThat(Moment.findMistake("2026\u201112\u201124").orElseThrow())
        .contains("NON-BREAKING HYPHEN");
    assertThat(Moment.findMistake("04:59").orElseThrow()).contains("'today 04:59'");
  }
}
