package io.fireweed.archive.catalog;

import io.fireweed.format.text.DurationText;
import io.fireweed.format.text.PastedText;
import io.fireweed.host.time.LocalZone;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.zone.ZoneRules;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// What follows the `@` of `REPO@…`.
public sealed interface Moment {
  /// The pattern of a pin's name. Such names need no escaping in object stores and shells.
  String PIN_NAMES = "(?!.*--)[a-z0-9][a-z0-9._-]{0,62}";

  /// The newest complete revision.
  record Latest() implements Moment {}

  /// The newest proven revision.
  record Proven() implements Moment {}

  record AtRevision(long revision) implements Moment {}

  /// The revision of a `Pin`, which must be looked up before a generation is chosen.
  record Pinned(String name) implements Moment {}

  /// The newest revision that was known to exist by a time.
  record AtTime(Instant time) implements Moment {}

  /// {@return a text that parses to this moment, at any later time too}
  default String word() {
    return switch (this) {
      case Latest _ -> "latest";
      case Proven _ -> "proven";
      case AtRevision(long revision) -> "rev:" + revision;
      case Pinned(String name) -> "pin:" + name;
      case AtTime(Instant time) -> time.toString();
    };
  }

  /// {@return the moment that a text names, if it names one}
  ///
  /// @param now the time from which "5 minutes ago" and "yesterday" are counted
  static Optional<Moment> parse(String text, Instant now) {
    return parse(text, now, LocalZone::require);
  }

  /// @param local the zone of a time that has none
  static Optional<Moment> parse(String text, Instant now, Supplier<ZoneRules> local) {
    String word = text.strip().toLowerCase(Locale.ROOT);
    if (findMistake(text).isPresent()) {
      return Optional.empty();
    }
    try {
      if (word.matches("latest|rev:0+")) {
        return Optional.of(new Latest());
      }
      if (word.matches("pin:" + PIN_NAMES)) {
        return Optional.of(new Pinned(word.substring("pin:".length())));
      }
      if (word.matches("rev:\\d+")) {
        return Optional.of(new AtRevision(Long.parseLong(word.substring("rev:".length()))));
      }
      return word.equals("proven")
          ? Optional.of(new Proven())
          : ago(word)
              .map(now::minus)
              .or(() -> date(usual(dated(word, now, local)), local))
              .map(AtTime::new);
    } catch (NumberFormatException | ArithmeticException | DateTimeException e) {
      return Optional.empty();
    }
  }

  /// {@return why a text that looks like a moment is refused}
  static Optional<String> findMistake(String text) {
    Matcher clock = Pattern.compile("(\\d?\\d:\\d\\d(?::\\d\\d)?)(?: ago)?").matcher(text.strip());
    if (clock.matches()) {
      return Optional.of("a time needs its day: write 'today " + clock.group(1) + "'");
    }
    // After hours in a capital, as in 1H30M, M can only mean minutes.
    if (!text.matches(".*\\d\\s*H.*")
        && text.matches(".*\\d\\s*M(?![A-Za-z]).*(?i:ago)\\s*|.*\\dM(?i:ago)\\s*")) {
      return Optional.of("M may mean minutes or months: write 1m for a minute, 30d for a month");
    }
    return PastedText.findIn(text).map(name -> "it has " + name + ": type it again");
  }

  /// Puts the local date in place of `today` or `yesterday`, and the time too if none is given.
  private static String dated(String word, Instant now, Supplier<ZoneRules> local) {
    Matcher day =
        Pattern.compile("(today|yesterday)(?:[ ,]+(?:at +)?(\\d.*))?")
            .matcher(word.replaceFirst("^([\\d:]+) +(today|yesterday)$", "$2 $1"));
    if (!day.matches() || word.equals("today")) {
      return word;
    }
    LocalDateTime present = LocalDateTime.ofInstant(now, local.get().getOffset(now));
    return present.toLocalDate().minusDays(day.group(1).equals("today") ? 0 : 1)
        + " "
        + Objects.requireNonNullElse(day.group(2), present.toLocalTime().toString());
  }

  /// Parses `now` and `DURATION ago`. Fractions of a second are refused, since `500ms ago` may have
  /// been meant as minutes or months.
  private static Optional<Duration> ago(String word) {
    if (word.equals("now")) {
      return Optional.of(Duration.ZERO);
    }
    return word.endsWith("ago")
        ? DurationText.parse(word.substring(0, word.length() - "ago".length()))
            .filter(span -> span.toNanosPart() == 0)
        : Optional.empty();
  }

  /// Converts other spellings of a time to the usual one: that of object names, that of Go, and an
  /// hour with one digit.
  private static String usual(String word) {
    return word.replaceFirst(
            "^(\\d{4})(\\d\\d)(\\d\\d)t(\\d\\d)(\\d\\d)(\\d\\d)", "$1-$2-$3t$4:$5:$6")
        .replaceFirst("( [+-]\\d{4}) [a-z]{3,5}$", "$1")
        .replaceFirst("(?<=[t _])(\\d:)", "0$1");
  }

  private static Optional<Instant> date(String word, Supplier<ZoneRules> local) {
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
    LocalDateTime named = LocalDate.parse(parts.group(1)).atTime(time);
    ZoneRules zone =
        parts.group(3) == null
            ? local.get()
            : ZoneId.of(parts.group(3).toUpperCase(Locale.ROOT)).getRules();
    // During a change to or from summer time, the offset before the change applies.
    return Optional.of(named.toInstant(zone.getOffset(named)));
  }
}
