package io.fireweed.format.text;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("formats")
class DurationTextTest {
  @ParameterizedTest
  @CsvSource({
    "100ms, PT0.1S, 100ms",
    "1.5s, PT1.5S, 1.5s",
    "1m, PT1M, 1m0s",
    "1h0m0.5s, PT1H0.5S, 1h0m0.5s",
    "2us, PT0.000002S, 2µs",
    "1.5μs, PT0.0000015S, 1.5µs",
    "2.231161ms, PT0.002231161S, 2.231161ms",
    ".5h, PT30M, 30m0s",
    "61.s, PT61S, 1m1s",
    "999ns, PT0.000000999S, 999ns",
    "999999h, PT999999H, 999999h0m0s",
    "9223372036854775807ns, PT2562047H47M16.854775807S, 2562047h47m16.854775807s"
  })
  void whatGoReadsMeansTheSameToBoth(String text, Duration span, String printed) {
    assertThat(DurationText.parseGo(text)).contains(span);
    assertThat(DurationText.parseGo("+" + text)).contains(span);
    assertThat(DurationText.parseGo("-" + text)).contains(span.negated());
    assertThat(DurationText.parse(text)).contains(span);
    assertThat(DurationText.printGo(span)).isEqualTo(printed);
    assertThat(DurationText.printGo(span.negated())).isEqualTo("-" + printed);
  }

  @ParameterizedTest
  @CsvSource({
    "2d, P2D",
    "1.5d, PT36H",
    "1w2d, P9D",
    "5min, PT5M",
    "'1h 30m ', PT90M",
    "1 day 90 minutes, PT25H30M",
    "30 secs, PT30S",
    "2 hours, PT2H",
    "999999 weeks, P6999993D",
    "9223372036854775808ns, PT2562047H47M16.854775808S"
  })
  void daysWordsAndBlanksAreOursAlone(String text, Duration span) {
    assertThat(DurationText.parse(text)).contains(span);
    assertThat(DurationText.parseGo(text)).isEmpty();
  }

  @Test
  void aSignAndABareZeroAreGosAlone() {
    assertThat(DurationText.parseGo("0")).contains(Duration.ZERO);
    assertThat(DurationText.printGo(Duration.ZERO)).isEqualTo("0s");
    assertThat(DurationText.parse("0")).isEmpty();
    assertThat(DurationText.parse("-5m")).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "5",
        "s",
        "1x",
        "1s1",
        ".s",
        "-",
        "--1s",
        "1..5s",
        " 1s",
        "1 1s",
        "1e3s",
        "1M",
        "1 month",
        "९s",
        "99999999999999999999w"
      })
  void whatIsNoDurationIsRefused(String text) {
    assertThat(DurationText.parse(text)).isEmpty();
    assertThat(DurationText.parseGo(text)).isEmpty();
  }
}
