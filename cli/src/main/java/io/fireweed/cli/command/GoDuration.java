package io.fireweed.cli.command;

import java.math.BigDecimal;
import java.time.Duration;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Durations as flags of Go programs take them: `10s`, `1m30s`, `1.5h`, `250ms`, `0`.
final class GoDuration {
  private static final Pattern WHOLE =
      Pattern.compile("[+-]?(0|((\\d+\\.?\\d*|\\.\\d+)(ns|us|µs|μs|ms|s|m|h))+)");
  private static final Pattern NO_UNIT = Pattern.compile("[+-]?(\\d+\\.?\\d*|\\.\\d+)");
  private static final Pattern PART =
      Pattern.compile("(\\d+\\.?\\d*|\\.\\d+)(ns|us|µs|μs|ms|s|m|h)");

  /// What needs no `BigDecimal`, whose first use costs a short call a twentieth of its time.
  private static final Pattern PLAIN = Pattern.compile("(\\d{1,6})(ms|s|m|h)");

  private static final int LENGTH_MAX = 40;
  private static final Map<String, Long> NANOS =
      Map.of(
          "ns", 1L,
          "us", 1_000L,
          "µs", 1_000L,
          "μs", 1_000L,
          "ms", 1_000_000L,
          "s", 1_000_000_000L,
          "m", 60_000_000_000L,
          "h", 3_600_000_000_000L);

  private GoDuration() {}

  static String complaint(String value) {
    if (value.length() <= LENGTH_MAX && WHOLE.matcher(value).matches()) {
      return PLAIN.matcher(value).matches()
              || nanos(value).abs().compareTo(BigDecimal.valueOf(Long.MAX_VALUE)) <= 0
          ? ""
          : "time: invalid duration " + GoQuote.quote(value);
    }
    return NO_UNIT.matcher(value).matches()
        ? "time: missing unit in duration " + GoQuote.quote(value)
        : "time: invalid duration " + GoQuote.quote(value);
  }

  static Duration value(String value) {
    Matcher plain = PLAIN.matcher(value);
    return Duration.ofNanos(
        plain.matches()
            ? Long.parseLong(plain.group(1)) * NANOS.getOrDefault(plain.group(2), 0L)
            : nanos(value).longValue());
  }

  private static BigDecimal nanos(String value) {
    BigDecimal sum = BigDecimal.ZERO;
    Matcher part = PART.matcher(value);
    while (part.find()) {
      BigDecimal unit = BigDecimal.valueOf(NANOS.getOrDefault(part.group(2), 0L));
      sum = sum.add(new BigDecimal(part.group(1)).multiply(unit));
    }
    return value.startsWith("-") ? sum.negate() : sum;
  }
}
