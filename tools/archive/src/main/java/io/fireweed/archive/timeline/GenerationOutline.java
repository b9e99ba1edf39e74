package io.fireweed.archive.timeline;

import io.fireweed.archive.catalog.ClusterGeneration;
import io.fireweed.archive.catalog.Span;
import io.fireweed.archive.health.Gap;
import io.fireweed.archive.health.RestoreWindows;
import io.fireweed.archive.health.RevisionDates;
import io.fireweed.archive.health.TimeSpan;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;

/// Shows which revisions of one generation can be restored, and when they were written. It uses
/// only names and heads, and interpolates the times between two names. The page draws it as a lane.
public final class GenerationOutline {
  private final ClusterGeneration generation;
  private final State state;
  private final RevisionClock clock;
  private final List<Part> parts;

  /// Whether a generation is that of the running cluster.
  public enum State {
    CURRENT,
    /// A restored cluster has replaced the generation.
    REPLACED,
    /// The generation contradicts another generation.
    CONFLICT
  }

  /// Whether revisions can be restored.
  public enum Worth {
    PROVEN,
    COMPLETE,
    MISSING,
    EXPIRED
  }

  /// Consecutive revisions in the same state, and the time during which they were the newest.
  ///
  /// @param cause why the revisions are missing; else empty
  public record Part(
      Worth kind, long firstRevision, long lastRevision, Instant from, Instant to, String cause) {}

  private record Rated(Span span, Worth worth, String cause) {}

  /// @param windows the windows of each folder of the generation
  GenerationOutline(ClusterGeneration generation, State state, List<RestoreWindows> windows) {
    this.generation = generation;
    this.state = state;
    this.clock = new RevisionClock(generation);
    this.parts = timed(rate(windows));
  }

  /// Gives each revision the best state that it has in any folder, since one machine may have what
  /// another lacks.
  private static List<Rated> rate(List<RestoreWindows> windows) {
    List<Span> complete =
        Span.joined(windows.stream().flatMap(one -> one.complete().stream()).toList());
    NavigableMap<Long, Rated> rated = new TreeMap<>();
    for (Gap hole :
        windows.stream()
            .flatMap(one -> one.holes().stream())
            .sorted(Comparator.comparing(hole -> hole.kind() == Gap.Kind.EXPIRED))
            .toList()) {
      lay(
          new Rated(
              hole.span(),
              hole.kind() == Gap.Kind.EXPIRED ? Worth.EXPIRED : Worth.MISSING,
              hole.cause()),
          rated);
    }
    complete.forEach(span -> lay(new Rated(span, Worth.COMPLETE, ""), rated));
    Span.joined(windows.stream().flatMap(one -> one.proven().stream()).toList())
        .forEach(span -> lay(new Rated(span, Worth.PROVEN, ""), rated));
    return List.copyOf(rated.values());
  }

  /// Sets the state of some revisions, overriding their earlier state.
  private static void lay(Rated upper, NavigableMap<Long, Rated> into) {
    Span span = upper.span();
    if (span.last() < span.first()) {
      return;
    }
    long from = Objects.requireNonNullElse(into.floorKey(span.first()), span.first());
    for (Rated lower : List.copyOf(into.subMap(from, true, span.last(), true).values())) {
      into.remove(lower.span().first());
      for (Span rest :
          List.of(
              new Span(lower.span().first(), Math.min(lower.span().last(), span.first() - 1)),
              new Span(span.last() + 1, lower.span().last()))) {
        if (rest.first() <= rest.last()) {
          into.put(rest.first(), new Rated(rest, lower.worth(), lower.cause()));
        }
      }
    }
    into.put(span.first(), upper);
  }

  private List<Part> timed(List<Rated> rated) {
    List<Part> timed = new ArrayList<>();
    RevisionDates dates = new RevisionDates(generation.folders());
    Instant from =
        rated.stream()
            .limit(1)
            .flatMap(one -> findTimes(one, dates).from().stream())
            .findFirst()
            .orElse(first());
    for (int i = 0; i < rated.size(); i++) {
      Rated one = rated.get(i);
      Instant end = i == rated.size() - 1 ? last() : border(one, rated.get(i + 1), dates);
      Instant to = end.isBefore(from) ? from : end;
      timed.add(
          new Part(one.worth(), one.span().first(), one.span().last(), from, to, one.cause()));
      from = to;
    }
    return List.copyOf(timed);
  }

  /// {@return when one part gives way to the next} A gap takes all the time between the backups
  /// around it, because no moment of that time can be restored.
  private Instant border(Rated one, Rated next, RevisionDates dates) {
    return findTimes(one, dates)
        .until()
        .or(() -> findTimes(next, dates).from())
        .orElseGet(() -> Instant.ofEpochMilli(clock.guessedMillis(next.span().first())));
  }

  private static TimeSpan findTimes(Rated part, RevisionDates dates) {
    return switch (part.worth()) {
      case PROVEN, COMPLETE -> TimeSpan.UNKNOWN;
      case MISSING -> dates.date(new Gap(part.span(), Gap.Kind.LOST, part.cause())).times();
      case EXPIRED -> dates.date(new Gap(part.span(), Gap.Kind.EXPIRED, part.cause())).times();
    };
  }

  public String id() {
    return generation.id();
  }

  public ClusterGeneration generation() {
    return generation;
  }

  public State state() {
    return state;
  }

  /// {@return the parts in order, without overlaps}
  public List<Part> parts() {
    return parts;
  }

  public Instant first() {
    return Instant.ofEpochMilli(clock.firstMillis());
  }

  public Instant last() {
    return Instant.ofEpochMilli(Math.max(clock.lastMillis(), generation.reached().toEpochMilli()));
  }

  /// {@return when a revision was first known to exist}
  public Instant timeOf(long revision) {
    return Instant.ofEpochMilli(clock.knownMillis(revision));
  }

  /// {@return whether a folder of the generation has this id}
  public boolean has(String history) {
    return generation.folders().stream().anyMatch(folder -> folder.id().equals(history));
  }

  RevisionClock clock() {
    return clock;
  }

  /// {@return whether no object has that revision}
  boolean lacks(long revision) {
    int found =
        Collections.binarySearch(
            parts,
            new Part(Worth.MISSING, revision, revision, Instant.EPOCH, Instant.EPOCH, ""),
            Comparator.comparingLong(Part::firstRevision));
    int at = found >= 0 ? found : -found - 2;
    return at >= 0
        && (parts.get(at).kind() == Worth.MISSING || parts.get(at).kind() == Worth.EXPIRED);
  }
}
