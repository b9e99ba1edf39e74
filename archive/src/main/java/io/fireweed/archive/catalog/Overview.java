package io.fireweed.archive.catalog;

import io.fireweed.archive.object.Head;
import io.fireweed.archive.object.ObjectName;
import io.fireweed.archive.object.Witness;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;

/// How the backups of one cluster stand, by names and heads.
///
/// @param lines those that no restore has left behind
/// @param newest the freshest point that can be restored
/// @param problems what monitoring must tell somebody
public record Overview(
    List<Entry> entries,
    List<Line> lines,
    Optional<Newest> newest,
    Optional<Lag> lag,
    List<String> problems) {
  private static final Duration TIMER_ACCURACY = Duration.ofSeconds(1);

  /// A time further in the future than this says nothing of an age.
  private static final Duration CLOCK_SLACK = Duration.ofMinutes(1);

  /// A machine that has missed so many runs has given its folder up.
  private static final int MISSED_RUNS = 20;

  /// Whether a folder still grows.
  public enum State {
    CURRENT,
    /// A cluster that was restored has taken its place.
    REPLACED,
    /// The cluster contradicted it.
    ENDED,
    /// Nobody writes to it, for no reason that is recorded.
    ABANDONED
  }

  public record Entry(Folder folder, State state, Windows windows) {}

  /// @param time up to which it has every write
  public record Newest(long revision, Instant time) {}

  /// How much of the newest writes a loss of the cluster would take, by the best machine.
  ///
  /// @param measured zero before a second run
  public record Lag(Duration every, Duration run, Duration measured) {
    public Duration promised() {
      return Collections.max(List.of(every, run)).plus(TIMER_ACCURACY).plus(run);
    }
  }

  public Overview {
    entries = List.copyOf(entries);
    lines = List.copyOf(lines);
    problems = List.copyOf(problems);
  }

  public static Overview of(Catalog catalog, Instant now, Optional<Duration> maxAge)
      throws IOException {
    Lines all = new Lines(catalog);
    List<Entry> entries = new ArrayList<>();
    for (Folder folder :
        catalog.folders().stream().sorted(Comparator.comparing(Folder::reached)).toList()) {
      entries.add(new Entry(folder, state(folder, catalog, all, now), Windows.of(catalog, folder)));
    }
    List<Line> lines = all.current();
    List<String> problems = new ArrayList<>();
    List<Newest> points = new ArrayList<>();
    for (Line line : lines) {
      List<Route> routes =
          line.folders().stream()
              .flatMap(folder -> new Reach(folder).findFurthest().stream())
              .toList();
      routes.forEach(route -> points.add(newestOf(route)));
      findProblem(line, routes).ifPresent(problems::add);
    }
    Optional<Newest> newest =
        points.stream()
            .max(
                Comparator.comparing((Newest point) -> point.time().isBefore(now.plus(CLOCK_SLACK)))
                    .thenComparing(Newest::time));
    if (maxAge.isPresent() && lines.size() > 1) {
      problems.add(
          "expected one history, found "
              + lines.size()
              + " that contradict each other: the cluster was wiped or replaced");
    }
    if (newest.isEmpty()) {
      problems.add("expected something to restore, found no base");
    }
    newest
        .flatMap(
            point ->
                maxAge.flatMap(limit -> findTooOld(Duration.between(point.time(), now), limit)))
        .ifPresent(problems::add);
    Optional<Lag> lag =
        entries.stream()
            .filter(entry -> entry.state() == State.CURRENT)
            .flatMap(entry -> entry.folder().head().stream())
            .map(
                head ->
                    new Lag(
                        head.every(),
                        head.run(),
                        head.lag().isZero()
                            ? Duration.ZERO
                            : Collections.max(
                                List.of(head.lag(), Duration.between(head.reached(), now)))))
            .min(Comparator.comparing(Lag::promised));
    return new Overview(entries, lines, newest, lag, problems);
  }

  private static State state(Folder folder, Catalog catalog, Lines lines, Instant now) {
    if (lines.isReplaced(folder)) {
      return State.REPLACED;
    }
    if (folder
        .head()
        .filter(head -> head.reached().plus(head.every().multipliedBy(MISSED_RUNS)).isAfter(now))
        .isPresent()) {
      return State.CURRENT;
    }
    return catalog.isContradicted(folder) ? State.ENDED : State.ABANDONED;
  }

  /// A fresh head is worth nothing if what it names is gone.
  private static Newest newestOf(Route route) {
    return new Newest(
        route.revision(),
        route
            .folder()
            .head()
            .filter(head -> head.revision() <= route.revision())
            .map(Head::reached)
            .orElseGet(
                () ->
                    route.needed().reversed().stream()
                        .filter(name -> name.timeMillis() != 0)
                        .findFirst()
                        .orElse(route.base())
                        .time()));
  }

  /// What a run has seen and is still saving is no problem: that shows in the age.
  private static Optional<String> findProblem(Line line, List<Route> routes) {
    long complete = routes.stream().mapToLong(Route::revision).max().orElse(0);
    long saved =
        LongStream.concat(
                line.data().mapToLong(ObjectName::to),
                line.folders().stream()
                    .flatMap(folder -> folder.head().stream())
                    .mapToLong(Head::revision))
            .max()
            .orElse(0);
    if (complete < saved) {
      return Optional.of(
          "history "
              + line.id()
              + " was saved up to revision "
              + saved
              + ", but objects are gone: it is complete only up to "
              + complete);
    }
    boolean isDisputed =
        !routes.isEmpty()
            && routes.stream()
                .map(Route::witnesses)
                .allMatch(
                    all ->
                        all.reversed().stream()
                            .filter(
                                name ->
                                    name.has(Witness.Verdict.EQUAL)
                                        || name.has(Witness.Verdict.DIFFERS))
                            .limit(1)
                            .anyMatch(name -> name.has(Witness.Verdict.DIFFERS)));
    return Optional.of(
            "the last witness of history " + line.id() + " had another HashKV than what is saved")
        .filter(_ -> isDisputed);
  }

  private static Optional<String> findTooOld(Duration age, Duration limit) {
    if (age.plus(CLOCK_SLACK).isNegative()) {
      return Optional.of(
          "the newest point expected in the past, found "
              + age.abs().toSeconds()
              + " s in the future: a clock is wrong");
    }
    return Optional.of(
            "the newest point expected at most "
                + limit.toSeconds()
                + " s old, found "
                + Math.ceilDiv(age.toMillis(), 1000)
                + " s")
        .filter(_ -> age.compareTo(limit) > 0);
  }
}
