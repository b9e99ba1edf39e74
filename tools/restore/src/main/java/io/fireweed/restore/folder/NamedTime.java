package io.fireweed.restore.folder;

import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.time.zone.ZoneRules;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The time that the path of a file states.
///
/// | form | examples |
/// |---|---|
/// | Unix seconds or milliseconds | `1767225600` |
/// | a date, year first, with `-`, `_`, `.`, `/` or nothing between its parts | `2026/01/01` |
/// | a date, year last | `24-12-2026`, `12.24.2026` |
/// | a date and a time | `2026-01-01_03-00`, `20260101030000`, `2026-01-01_06-30-PM` |
/// | the same with a zone | `…T03:00:00+01:00`, `…T030000-0500`, `…_03:00:00_EST` |
///
/// The last one in the path counts, because names of nodes and revisions stand before it.
///
/// @param clock what the writer's clock showed; the start of the day, for a date alone
/// @param start where the time begins in the path
record NamedTime(
    LocalDateTime clock, Optional<ZoneOffset> offset, Form form, boolean isYearLast, int start) {
  /// How much of the time the name states.
  enum Form {
    EXACT,
    /// A zone that may be wrong: people type a `Z` behind their local time, and `-0500` may count
    /// something.
    ZONED,
    /// A time without a zone.
    LOCAL,
    DAY
  }

  /// How a date with the year last is read.
  enum DateOrder {
    DAY_FIRST,
    MONTH_FIRST,
    /// Such a date is ignored.
    UNKNOWN
  }

  /// What `date +%Z` prints. `CST` and `IST` each mean several zones, so they have no offset here.
  private static final Map<String, ZoneOffset> ZONES =
      Stream.of(
              ("HST-10 AKST-09 AKDT-08 PST-08 PDT-07 MST-07 MDT-06 CDT-05 EST-05 EDT-04 GMT+00"
                      + " WET+00 WEST+01 BST+01 CET+01 CEST+02 EET+02 SAST+02 EEST+03 MSK+03 HKT+08"
                      + " AWST+08 JST+09 KST+09 AEST+10 AEDT+11 NZST+12 NZDT+13")
                  .split(" "))
          .collect(
              Collectors.toUnmodifiableMap(
                  zone -> zone.substring(0, zone.length() - 3),
                  zone -> ZoneOffset.of(zone.substring(zone.length() - 3))));

  private static final Pattern UNIX =
      Pattern.compile("(?<!\\d)(1[4-9]\\d{8}|2\\d{9})(?:\\d{3})?(?!\\d)");

  private static final String YEAR_FIRST =
      "(?<year>20[1-9]\\d)(?<mark>[-_./]?)(?<month>\\d\\d)\\k<mark>(?<day>\\d\\d)";

  /// After another number, as in an address, two numbers are no day and month. In
  /// `01-02-2026-10-30` the year may belong to either side, which the group `rival` notes.
  private static final String YEAR_LAST =
      "(?<!(?:^|[^a-z\\d])\\d{1,3}[-_.])(?<first>[0-3]\\d)(?<sign>[-_.])(?<next>[0-3]\\d)\\k<sign>"
          + "(?<lastYear>20[1-9]\\d)(?=(?<rival>\\k<sign>(?:0[1-9]|1[0-2])\\k<sign>[0-3]\\d)?)";

  private static final String NO_ADDRESS = "(?![1-9]\\d{0,2}(?:\\.\\d{1,3}){3}(?!\\d))";

  private static final String CLOCK =
      "(?<hour>[01]\\d|2[0-3])(?<colon>[-_.:h/]?)(?<minute>[0-5]\\d)"
          + "(?:(?:\\k<colon>|m)(?<second>[0-5]\\d)(?:[.,]\\d{1,9})?)?"
          + "(?:[-_. ]?(?<half>[ap]m)(?![a-z]))?";

  private static final String ZONE =
      "(?:(?<utc>z(?![a-z])|[-_ ]?utc(?!\\+))"
          + "|[-_ ]?(?<offset>\\+[01]\\d(?::?\\d\\d)?|-[01]\\d:\\d\\d)"
          + "|[_ ]?(?<west>-(?:0\\d|1[0-2])[03]0|(?<=[_ ])-[01]\\d)"
          + "|[-_. ]?(?<letters>(?-i:CST|IST|"
          + String.join("|", ZONES.keySet())
          + "))(?![a-z+]))";

  private static final Pattern DATE =
      Pattern.compile(
          "(?i)(?<!\\d)(?:%s|%s)(?:[-_./ t]{0,3}%s%s%s?|(?<=\\d{8})(?<onlyHour>[01]\\d|2[0-3]))?(?!\\d)"
              .formatted(YEAR_FIRST, YEAR_LAST, NO_ADDRESS, CLOCK, ZONE));

  /// @param latest a number that stands for a later time is something else
  static Optional<NamedTime> find(String path, DateOrder order, Instant latest) {
    List<NamedTime> found = new ArrayList<>();
    for (Matcher number = UNIX.matcher(path); number.find(); ) {
      LocalDateTime clock =
          LocalDateTime.ofEpochSecond(Long.parseLong(number.group(1)), 0, ZoneOffset.UTC);
      found.add(
          new NamedTime(clock, Optional.of(ZoneOffset.UTC), Form.EXACT, false, number.start()));
    }
    Matcher date = DATE.matcher(path);
    for (int from = 0; date.find(from); from = isDate(date) ? date.end() : date.start() + 1) {
      ofDate(date, order).ifPresent(found::add);
    }
    return found.stream()
        .filter(named -> !named.in(ZoneOffset.UTC.getRules()).isAfter(latest))
        .max(Comparator.comparingInt(NamedTime::start));
  }

  static boolean hasYearLast(String path) {
    Matcher date = DATE.matcher(path);
    while (date.find()) {
      if (date.group("lastYear") != null) {
        return true;
      }
    }
    return false;
  }

  /// {@return a path with `*` for each time, and for each of the folders that a time spans}
  static String blank(String path) {
    StringBuilder rest = new StringBuilder();
    int copied = 0;
    Matcher date = DATE.matcher(path);
    for (int from = 0; date.find(from); from = Math.max(copied, date.start() + 1)) {
      if (isDate(date)) {
        rest.append(path, copied, date.start()).append(date.group().replaceAll("[^/]+", "*"));
        copied = date.end();
      }
    }
    return UNIX.matcher(rest.append(path, copied, path.length())).replaceAll("*");
  }

  /// {@return the instant, with a zone for a name that has none}
  Instant in(ZoneRules zone) {
    return clock.toInstant(offset.orElseGet(() -> zone.getOffset(clock)));
  }

  /// {@return the instant if the writer's clock showed UTC}
  Instant inUtc() {
    return clock.toInstant(ZoneOffset.UTC);
  }

  private static boolean isDate(Matcher date) {
    return date.group("lastYear") != null || ofDate(date, DateOrder.UNKNOWN).isPresent();
  }

  private static Optional<NamedTime> ofDate(Matcher date, DateOrder order) {
    boolean isYearLast = date.group("lastYear") != null;
    if (isYearLast && (order == DateOrder.UNKNOWN || date.group("rival") != null)) {
      return Optional.empty();
    }
    boolean isDayFirst = order == DateOrder.DAY_FIRST;
    try {
      LocalDateTime clock =
          LocalDateTime.of(
              number(date, "year") + number(date, "lastYear"),
              number(date, "month") + number(date, isDayFirst ? "next" : "first"),
              number(date, "day") + number(date, isDayFirst ? "first" : "next"),
              hour(date),
              number(date, "minute"),
              number(date, "second"));
      Optional<ZoneOffset> offset = findOffset(date);
      return Optional.of(
          new NamedTime(clock, offset, form(date, offset), isYearLast, date.start()));
    } catch (DateTimeException noDate) {
      return Optional.empty();
    }
  }

  private static int hour(Matcher date) {
    int hour = number(date, "hour") + number(date, "onlyHour");
    String half = date.group("half");
    return half == null || hour > 12 ? hour : hour % 12 + (half.equalsIgnoreCase("pm") ? 12 : 0);
  }

  private static Optional<ZoneOffset> findOffset(Matcher date) {
    return Optional.ofNullable(date.group("offset"))
        .or(() -> Optional.ofNullable(date.group("west")))
        .map(ZoneOffset::of)
        .or(() -> Optional.ofNullable(date.group("utc")).map(_ -> ZoneOffset.UTC))
        .or(() -> Optional.ofNullable(ZONES.get(Objects.toString(date.group("letters"), ""))));
  }

  private static Form form(Matcher date, Optional<ZoneOffset> offset) {
    if (offset.isPresent()) {
      return date.group("offset") != null ? Form.EXACT : Form.ZONED;
    }
    return date.group("hour") != null || date.group("onlyHour") != null ? Form.LOCAL : Form.DAY;
  }

  private static int number(Matcher date, String group) {
    return Integer.parseInt(Objects.requireNonNullElse(date.group(group), "0"));
  }
}
