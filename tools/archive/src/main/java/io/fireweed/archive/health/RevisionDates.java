package io.fireweed.archive.health;

import io.fireweed.archive.catalog.Folder;
import io.fireweed.archive.catalog.Span;
import io.fireweed.archive.object.ObjectKind;
import io.fireweed.archive.object.ObjectName;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BinaryOperator;
import java.util.stream.Stream;

/// Tells from names when revisions were the newest, and so between which times a [Gap] lies.
public final class RevisionDates {
  private static final BinaryOperator<Instant> EARLIER = BinaryOperator.minBy(Instant::compareTo);
  private static final BinaryOperator<Instant> LATER = BinaryOperator.maxBy(Instant::compareTo);

  /// By revision, the first and the last time of the bases, segments and ticks that end with it.
  private final NavigableMap<Long, Instant> firstTimes = new TreeMap<>();

  private final NavigableMap<Long, Instant> lastTimes = new TreeMap<>();

  /// The records of histories and holes. Each dates the start of a chain, and outlasts that chain.
  private final List<ObjectName> starts = new ArrayList<>();

  /// @param folders of one generation
  public RevisionDates(List<Folder> folders) {
    for (Folder folder : folders) {
      for (ObjectName name : folder.objects().keySet()) {
        ObjectKind kind = name.kind();
        if (name.time().isEmpty()) {
          continue;
        }
        if (kind == ObjectKind.HISTORY || kind == ObjectKind.HOLE) {
          starts.add(name);
        } else if (kind == ObjectKind.BASE
            || kind == ObjectKind.SEGMENT
            || kind == ObjectKind.TICK) {
          firstTimes.merge(name.to(), name.timeOrEpoch(), EARLIER);
          lastTimes.merge(name.to(), name.timeOrEpoch(), LATER);
        }
      }
    }
  }

  /// {@return when a revision was first known to exist}
  public Optional<Instant> findFirstWith(long revision) {
    return Optional.ofNullable(firstTimes.ceilingEntry(revision)).map(Map.Entry::getValue);
  }

  /// {@return the time of the last backup that goes no further than a revision}
  public Optional<Instant> findLastUpTo(long revision) {
    return Optional.ofNullable(lastTimes.floorEntry(revision)).map(Map.Entry::getValue);
  }

  /// {@return when the last history or hole among some revisions was recorded}
  Optional<Instant> findLastStartIn(Span span) {
    return starts.stream()
        .filter(name -> span.contains(name.to()))
        .map(ObjectName::timeOrEpoch)
        .max(Comparator.naturalOrder());
  }

  /// {@return the gap with the time in which its revisions were written}
  public Gap date(Gap gap) {
    Span span = gap.span();
    Optional<Instant> start =
        gap.isLoss() ? Optional.empty() : findLastStartIn(new Span(0, span.first()));
    Stream<Instant> holes =
        starts.stream()
            .filter(name -> name.kind() == ObjectKind.HOLE && name.to() >= span.last())
            .map(ObjectName::timeOrEpoch);
    return new Gap(
        span,
        gap.kind(),
        gap.cause(),
        new TimeSpan(
            Stream.concat(findLastUpTo(span.first() - 1).stream(), start.stream()).reduce(LATER),
            Stream.concat(findFirstWith(span.last()).stream(), holes).reduce(EARLIER)));
  }
}
