package io.fireweed.archive.catalog;

import io.fireweed.format.text.DurationText;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// What follows the `@` of `REPO@…`.
public sealed interface Moment {
  /// The newest complete revision.
  record Latest() implements Moment {}

  /// The newest proven revision.
  record Proven() implements Moment {}

  record AtRevision(long revision) implements Moment {}

  /// The newest revision that was known to exist by then.
  record AtTime(Instant time) implements Moment {}

  /// {@return the moment that a text names, if it names one}
  ///
  /// @param now with the zone of a time that has none
  static Optional<Moment> parse(String text, ZonedDateTime now) {
    String word = text.strip().toLowerCase(Locale.ROOT);
    try {
      if (word.matches("latest|rev:0+")) {
        return Optional.of(new Latest());
      }
      if (word.matches("rev:\\d+")) {
        return Optional.of(new AtRevision(Long.parseLong(word.substring("rev:".length()))));
      }
      return word.equals("proven")
          ? Optional.of(new Proven())
          : ago(word)
              .map(now.toInstant()::minus)
              .or(() -> date(usual(word), now.getZone()))
              .map(AtTime::new);
    } catch (NumberFormatException | ArithmeticException | DateTimeException e) {
      return Optional.empty();
    }
  }

  /// Only whole seconds: `500ms ago` may have been meant as minutes or months.
  private static Optional<Duration> ago(String word) {
    return word.endsWith("ago")
        ? DurationText.parse(word.substring(0, word.length() - "ago".length()))
            .filter(span -> span.toNanosPart() == 0)
        : Optional.empty();
  }

  /// Respells a time as names of objects have it, as Go prints it, or with an hour of one digit.
  private static String usual(String word) {
    return word.replaceFirst(
            "^(\\d{4})(\\d\\d)(\\d\\d)t(\\d\\d)(\\d\\d)(\\d\\d)", "$1-$2-$3t$4:$5:$6")
        .replaceFirst("( [+-]\\d{4}) [a-z]{3,5}$", "$1")
        .replaceFirst("(?<=[t _])(\\d:)", "0$1");
  }

  private static Optional<Instant> date(String word, ZoneId local) {
    Matcher parts =
        Pattern.compile(
                "(\\d{4}-\\d\\d-\\d\\d)(?:[t _]+(\\d\\d:\\d\\d(?::\\d\\d(?:[.,]\\d{1,9})?)?))?\\s*(z|utc|gmt|[+-]\\d\\d(?::?\\d\\d)?)?")
            .matcher(word);
    if (!parts.matches()) {
      return Optional.empty();
    }
    LocalTime time =
        parts.group(2) == null
            ? LocalTime.MIDNIGHT
            : LocalTime.parse(parts.group(2).replace(',', '.'));
    ZoneId zone =
        parts.group(3) == null ? local : ZoneId.of(parts.group(3).toUpperCase(Locale.ROOT));
    return Optional.of(LocalDate.parse(parts.group(1)).atTime(time).atZone(zone).toInstant());
  }
}
