package io.fireweed.format.text;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.Duration;
import java.util.Optional;

/// Durations as people write them: one or more parts, each a number and its unit.
///
/// | | [#parseGo] | [#parse] |
/// |---|---|---|
/// | for | flags of etcd, etcdctl, etcdutl | flags and settings of fireweed |
/// | numbers | `90`, `1.5`, `.5`, `1.` | the same |
/// | units | `ns`, `us`, `µs`, `ms`, `s`, `m`, `h` | also `d`, `w`, and words: `sec`, `minutes` |
/// | blanks | none | behind a number or a unit |
/// | a sign, and `0` alone | yes | no |
///
/// Source: Go's `time.ParseDuration` and `Duration.String`.
public final class DurationText {
  private static final long SECOND_NANOS = 1_000_000_000;
  private static final long DAY_NANOS = 86_400 * SECOND_NANOS;

  private enum Grammar {
    GO,
    OURS
  }

  private DurationText() {}

  /// {@return `1h30m`, `2d` or `5 minutes`, if the text is one}
  public static Optional<Duration> parse(String text) {
    return sum(text, Grammar.OURS);
  }

  /// {@return `1h30m`, `-250ms` or `0`, if Go reads the text as one}
  public static Optional<Duration> parseGo(String text) {
    boolean isNegative = text.startsWith("-");
    String size = isNegative || text.startsWith("+") ? text.substring(1) : text;
    Optional<Duration> span = size.equals("0") ? Optional.of(Duration.ZERO) : sum(size, Grammar.GO);
    if (span.isEmpty() || !fitsNanos(span.get())) {
      return Optional.empty();
    }
    return isNegative ? Optional.of(span.get().negated()) : span;
  }

  /// {@return whether its nanoseconds fit into 64 bits, as Go and most timers need: 292 years}
  public static boolean fitsNanos(Duration span) {
    return span.abs().compareTo(Duration.ofNanos(Long.MAX_VALUE)) <= 0;
  }

  /// {@return a duration as Go prints it: `1m0s`, `1.5s`, `100ms`}
  public static String printGo(Duration span) {
    if (span.isNegative()) {
      return "-" + printGo(span.negated());
    }
    int nanos = span.toNanosPart();
    if (span.toSeconds() == 0) {
      if (nanos < 1_000) {
        return nanos == 0 ? "0s" : nanos + "ns";
      }
      return nanos < 1_000_000 ? decimal(nanos, 3) + "µs" : decimal(nanos, 6) + "ms";
    }
    return (span.toHours() > 0 ? span.toHours() + "h" : "")
        + (span.toMinutes() > 0 ? span.toMinutesPart() + "m" : "")
        + decimal(span.toSecondsPart() * SECOND_NANOS + nanos, 9)
        + "s";
  }

  private static Optional<Duration> sum(String text, Grammar grammar) {
    Duration sum = Duration.ZERO;
    int at = 0;
    try {
      do {
        int numberEnd = endOf(text, at, true);
        int unitEnd = endOf(text, numberEnd, false);
        String unit = text.substring(numberEnd, unitEnd);
        long unitNanos = grammar == Grammar.GO ? goUnitNanos(unit) : ourUnitNanos(unit.strip());
        if (unitNanos == 0) {
          return Optional.empty();
        }
        sum = sum.plus(part(text.substring(at, numberEnd), unitNanos));
        at = unitEnd;
      } while (at < text.length());
    } catch (NumberFormatException | ArithmeticException noNumberOrTooLarge) {
      return Optional.empty();
    }
    return Optional.of(sum);
  }

  private static int endOf(String text, int from, boolean ofNumber) {
    int at = from;
    while (at < text.length() && ("0123456789.".indexOf(text.charAt(at)) >= 0) == ofNumber) {
      at++;
    }
    return at;
  }

  /// What is usual needs no `BigDecimal`, whose first use costs a short call a twentieth of its
  /// time.
  private static Duration part(String number, long unitNanos) {
    if (number.length() <= 6 && number.indexOf('.') < 0 && unitNanos <= DAY_NANOS / 24) {
      return Duration.ofNanos(Long.parseLong(number) * unitNanos);
    }
    BigDecimal nanos = new BigDecimal(number).multiply(BigDecimal.valueOf(unitNanos));
    BigInteger[] split = nanos.toBigInteger().divideAndRemainder(BigInteger.valueOf(SECOND_NANOS));
    return Duration.ofSeconds(split[0].longValueExact(), split[1].longValue());
  }

  /// {@return 0 for what is no unit}
  private static long goUnitNanos(String unit) {
    return switch (unit) {
      case "ns" -> 1;
      case "us", "\u00b5s", "\u03bcs" -> 1_000;
      case "ms" -> 1_000_000;
      case "s" -> SECOND_NANOS;
      case "m" -> 60 * SECOND_NANOS;
      case "h" -> 3_600 * SECOND_NANOS;
      default -> 0;
    };
  }

  private static long ourUnitNanos(String unit) {
    return switch (unit) {
      case "sec", "secs", "second", "seconds" -> goUnitNanos("s");
      case "min", "mins", "minute", "minutes" -> goUnitNanos("m");
      case "hour", "hours" -> goUnitNanos("h");
      case "d", "day", "days" -> DAY_NANOS;
      case "w", "week", "weeks" -> 7 * DAY_NANOS;
      default -> goUnitNanos(unit);
    };
  }

  private static String decimal(long number, int scale) {
    return BigDecimal.valueOf(number, scale).stripTrailingZeros().toPlainString();
  }
}
