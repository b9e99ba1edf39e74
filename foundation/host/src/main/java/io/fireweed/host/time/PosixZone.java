package io.fireweed.host.time;

import java.time.DateTimeException;
import java.time.DayOfWeek;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.time.temporal.TemporalAdjusters;
import java.time.zone.ZoneOffsetTransition;
import java.time.zone.ZoneRules;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// A zone as POSIX writes it: `STD OFFSET [DST [OFFSET] [,START[/TIME],END[/TIME]]]`.
///
/// An offset is what is added to the local time to give UTC. A day is `Mmonth.week.weekday`, `Jn`
/// from 1 without February 29, or `n` from 0 with it.
final class PosixZone {
  private static final String NAME = "(?:[A-Za-z]{3,}|<[A-Za-z0-9+-]{3,}>)";
  private static final String TIME = "([+-]?\\d{1,3}(?::\\d\\d?){0,2})";
  private static final String CHANGE = ",(M\\d\\d?\\.[1-5]\\.[0-6]|J?\\d{1,3})(?:/" + TIME + ")?";
  private static final Pattern FORM =
      Pattern.compile(NAME + TIME + "(" + NAME + TIME + "?(?:" + CHANGE + CHANGE + ")?)?");

  /// No backup is older, and none is asked for later.
  private static final int FIRST_YEAR = 2000;

  private static final int LAST_YEAR = 2200;

  private PosixZone() {}

  static Optional<ZoneRules> find(String text) {
    Matcher form = FORM.matcher(text);
    try {
      return form.matches() ? Optional.of(rules(form)) : Optional.empty();
    } catch (DateTimeException | IllegalArgumentException outOfRange) {
      return Optional.empty();
    }
  }

  private static ZoneRules rules(Matcher form) {
    ZoneOffset standard = ZoneOffset.ofTotalSeconds(-seconds(form.group(1)));
    ZoneOffset summer =
        ZoneOffset.ofTotalSeconds(
            form.group(3) == null ? standard.getTotalSeconds() + 3600 : -seconds(form.group(3)));
    if (form.group(2) == null || summer.equals(standard)) {
      return standard.getRules();
    }
    List<ZoneOffsetTransition> changes = new ArrayList<>();
    for (int year = FIRST_YEAR; year <= LAST_YEAR; year++) {
      // Without rules, those of the United States hold.
      changes.add(ZoneOffsetTransition.of(change(year, form, 4, "M3.2.0"), standard, summer));
      changes.add(ZoneOffsetTransition.of(change(year, form, 6, "M11.1.0"), summer, standard));
    }
    changes.sort(Comparator.naturalOrder());
    return ZoneRules.of(
        standard, changes.getFirst().getOffsetBefore(), List.of(), changes, List.of());
  }

  private static LocalDateTime change(int year, Matcher form, int group, String usualDay) {
    return day(year, Objects.requireNonNullElse(form.group(group), usualDay))
        .atStartOfDay()
        .plusSeconds(seconds(Objects.requireNonNullElse(form.group(group + 1), "2")));
  }

  private static LocalDate day(int year, String rule) {
    int[] numbers =
        Arrays.stream(rule.replaceFirst("^[MJ]", "").split("\\."))
            .mapToInt(Integer::parseInt)
            .toArray();
    return switch (rule.charAt(0)) {
      case 'M' ->
          LocalDate.of(year, numbers[0], 1)
              .with(
                  TemporalAdjusters.dayOfWeekInMonth(
                      numbers[1] == 5 ? -1 : numbers[1], DayOfWeek.SUNDAY.plus(numbers[2])));
      // 2001 has no February 29.
      case 'J' -> LocalDate.ofYearDay(2001, numbers[0]).withYear(year);
      default -> LocalDate.of(year, 1, 1).plusDays(numbers[0]);
    };
  }

  private static int seconds(String time) {
    int seconds = 0;
    int unit = 3600;
    for (String part : time.replaceFirst("^[+-]", "").split(":")) {
      seconds += Integer.parseInt(part) * unit;
      unit /= 60;
    }
    return time.startsWith("-") ? -seconds : seconds;
  }
}
