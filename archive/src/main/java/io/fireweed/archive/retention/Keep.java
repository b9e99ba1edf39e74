package io.fireweed.archive.retention;

import io.fireweed.archive.object.ObjectName;
import java.time.DayOfWeek;
import java.time.OffsetDateTime;
import java.time.YearMonth;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;

/// Which bases stay, each with the segments up to the next, in restic's words.
///
/// `last` counts bases. The others count the hours, days, weeks, months and years (UTC) that have a
/// base, and keep the newest of each. No rule asks what time it is now.
public record Keep(int last, int hourly, int daily, int weekly, int monthly, int yearly) {
  public Keep {
    if ((last | hourly | daily | weekly | monthly | yearly) <= 0) {
      throw new IllegalArgumentException("keep expected counts from 0, at least one above 0");
    }
  }

  /// {@return those that stay}
  ///
  /// @param bases the oldest first
  Set<ObjectName> choose(List<ObjectName> bases) {
    Set<ObjectName> kept = new HashSet<>(bases.reversed().stream().limit(last).toList());
    kept.addAll(newestOfEach(bases, hourly, time -> time.truncatedTo(ChronoUnit.HOURS)));
    kept.addAll(newestOfEach(bases, daily, OffsetDateTime::toLocalDate));
    kept.addAll(newestOfEach(bases, weekly, time -> time.toLocalDate().with(DayOfWeek.MONDAY)));
    kept.addAll(newestOfEach(bases, monthly, YearMonth::from));
    kept.addAll(newestOfEach(bases, yearly, OffsetDateTime::getYear));
    return kept;
  }

  private static List<ObjectName> newestOfEach(
      List<ObjectName> bases, int count, Function<OffsetDateTime, Object> period) {
    Map<Object, ObjectName> newest = new LinkedHashMap<>();
    for (ObjectName base : bases.reversed()) {
      newest.putIfAbsent(period.apply(base.timeOrEpoch().atOffset(ZoneOffset.UTC)), base);
    }
    return newest.values().stream().limit(count).toList();
  }
}
