package io.fireweed.restore.folder;

import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.time.zone.ZoneRules;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The time that the path of a file states.
///
/// | form | examples |
/// |---|---|
/// | Unix seconds or milliseconds | `1767225600` |
/// | a date, year first, with `-`, `_`, `.`, `/` or nothing between its parts | `2026/01/01` |
/// | a date and a time | `2026-01-01_03-00`, `20260101030000`, `2026-01-01T03:00:00+01:00` |
///
/// The last one in the path counts, because names of nodes and revisions stand before it. A date
/// with the year last is ambiguous, and is not read.
///
/// @param time the start of the day, for a date alone
/// @param start where the time begins in the path
record NamedTime(Instant time, Form form, int start) {
  /// How much of the time the name states.
  enum Form {
    EXACT,
    /// A time without a zone, which is read in the zone of this machine.
    LOCAL,
    DAY
  }

  private static final Pattern UNIX =
      Pattern.compile("(?<!\\d)(1[4-9]\\d{8}|2\\d{9})(?:\\d{3})?(?!\\d)");

  private static final Pattern DATE =
      Pattern.compile(
          "(?i)(?<!\\d)(?<year>20[1-9]\\d)(?<mark>[-_./]?)(?<month>\\d\\d)\\k<mark>(?<day>\\d\\d)"
              + "(?:[-_./ t]{0,3}(?<hour>[01]\\d|2[0-3])(?<colon>[-_.:h/]?)(?<minute>[0-5]\\d)"
              + "(?:(?:\\k<colon>|m)(?<second>[0-5]\\d)(?:[.,]\\d{1,9})?)?"
              + "(?<zone>z(?![a-z])|[-_ ]?utc|\\+[01]\\d:?\\d\\d|-[01]\\d:\\d\\d|(?<=:\\d\\d)-[01]\\d[03]0)?"
              + "|(?<=\\d{8})(?<onlyHour>[01]\\d|2[0-3]))?(?!\\d)");

  /// In `01-02-2026-10-30`, the year belongs to the numbers before it.
  private static final Pattern DAY_AND_MONTH =
      Pattern.compile("(?:^|[^\\d._-]|(?:^|\\D)[-_.])[0-3]\\d[-_.][0-3]\\d[-_.]$");

  /// @param latest a number that stands for a later time is something else
  static Optional<NamedTime> find(String path, ZoneRules zone, Instant latest) {
    List<NamedTime> found = new ArrayList<>();
    for (Matcher number = UNIX.matcher(path); number.find(); ) {
      Instant time = Instant.ofEpochSecond(Long.parseLong(number.group(1)));
      found.add(new NamedTime(time, Form.EXACT, number.start()));
    }
    Matcher date = DATE.matcher(path);
    for (int from = 0; date.find(from); ) {
      Optional<NamedTime> named =
          DAY_AND_MONTH.matcher(path).region(0, date.start()).find()
              ? Optional.empty()
              : ofDate(date, zone);
      named.ifPresent(found::add);
      from = named.isPresent() ? date.end() : date.start() + 1;
    }
    return found.stream()
        .filter(named -> !named.time.isAfter(latest))
        .max(Comparator.comparingInt(NamedTime::start));
  }

  private static Optional<NamedTime> ofDate(Matcher date, ZoneRules zone) {
    try {
      LocalDateTime local =
          LocalDateTime.of(
              number(date, "year"),
              number(date, "month"),
              number(date, "day"),
              number(date, "hour") + number(date, "onlyHour"),
              number(date, "minute"),
              number(date, "second"));
      String offset = date.group("zone");
      if (offset != null) {
        Instant time =
            local.toInstant(offset.matches(".*\\d") ? ZoneOffset.of(offset) : ZoneOffset.UTC);
        return Optional.of(new NamedTime(time, Form.EXACT, date.start()));
      }
      boolean hasHour = date.group("hour") != null || date.group("onlyHour") != null;
      return Optional.of(
          new NamedTime(
              local.toInstant(zone.getOffset(local)),
              hasHour ? Form.LOCAL : Form.DAY,
              date.start()));
    } catch (DateTimeException noDate) {
      return Optional.empty();
    }
  }

  private static int number(Matcher date, String group) {
    return Integer.parseInt(Objects.requireNonNullElse(date.group(group), "0"));
  }
}
