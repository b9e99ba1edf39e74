package io.fireweed.archive.retention;

import io.fireweed.archive.object.ObjectName;
import java.time.DayOfWeek;
import java.time.Duration;
import java.time.OffsetDateTime;
import java.time.YearMonth;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/// Which bases stay, each with the segments up to the next, in restic's words.
///
/// `last` counts bases. The others count the hours, days, weeks, months and years (UTC) that have a
/// base, and keep the newest of each. No rule asks what time it is now.
///
/// @param within how long every revision stays, as a [Window] measures it; zero for no such rule
public record Keep(
    Duration within, int last, int hourly, int daily, int weekly, int monthly, int yearly) {
  /// To restic, `6m` is six months. Here it would be six minutes, and delete nearly everything.
  public static final Duration SHORTEST_WINDOW = Duration.ofHours(1);

  /// Says [#SHORTEST_WINDOW] in an error.
  public static final String WINDOW_RULE = "at least 1h, such as 7d (m means minutes)";

  public Keep {
    int counts = last | hourly | daily | weekly | monthly | yearly;
    if (counts < 0 || within.isNegative() || (counts == 0 && within.isZero())) {
      throw new IllegalArgumentException("keep expected rules from 0, at least one above 0");
    }
  }

  /// A policy of counts alone.
  public Keep(int last, int hourly, int daily, int weekly, int monthly, int yearly) {
    this(Duration.ZERO, last, hourly, daily, weekly, monthly, yearly);
  }

  /// {@return for how long a backup stays at most while backups go on, until it is marked}
  ///
  /// @param full the time between bases
  public Duration longestTime(Duration full) {
    UnaryOperator<Duration> withBase = period -> Collections.max(List.of(period, full));
    return Collections.max(
        List.of(
            within.plus(full),
            full.multipliedBy(last),
            withBase.apply(Duration.ofHours(1)).multipliedBy(hourly),
            withBase.apply(Duration.ofDays(1)).multipliedBy(daily),
            withBase.apply(Duration.ofDays(7)).multipliedBy(weekly),
            withBase.apply(Duration.ofDays(31)).multipliedBy(monthly),
            withBase.apply(Duration.ofDays(366)).multipliedBy(yearly)));
  }

  /// {@return those that the counts keep}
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
