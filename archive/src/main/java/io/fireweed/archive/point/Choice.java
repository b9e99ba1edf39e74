package io.fireweed.archive.point;

import io.fireweed.archive.catalog.Catalog;
import io.fireweed.archive.catalog.Folder;
import io.fireweed.archive.catalog.Line;
import io.fireweed.archive.catalog.Moment;
import io.fireweed.archive.catalog.Reach;
import io.fireweed.archive.catalog.Route;
import io.fireweed.archive.catalog.Span;
import io.fireweed.archive.catalog.Windows;
import io.fireweed.archive.object.Head;
import io.fireweed.archive.object.ObjectKind;
import io.fireweed.archive.object.ObjectName;
import io.fireweed.archive.object.Witness;
import io.fireweed.format.fault.CorruptException;
import io.fireweed.format.fault.NotFoundException;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.format.wire.Bytes;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Which revision of a line a moment means, by which route, and what that is known to lack.
final class Choice {
  /// Two machines that read at the same time note their revisions in either order.
  private static final Duration CLOCK_SLACK = Duration.ofSeconds(5);

  /// A few runs: a point that is further from the time that was asked for is worth a word.
  private static final Duration USUAL_GAP = Duration.ofMinutes(2);

  /// Of two folders with one revision, that with the newer leases and users.
  private static final Comparator<Route> FURTHER =
      Comparator.comparingLong(Route::revision)
          .thenComparingLong(route -> route.folder().head().map(Head::appliedIndex).orElse(0L))
          .thenComparingLong(Choice::provenByNames);

  private static final String POINTS_HINT =
      "see what this and other histories hold with: fireweed points REPO";

  private final Catalog catalog;
  private final Line line;
  private final Moment asked;
  private final Moment moment;

  /// Without what was left aside.
  private final List<Folder> folders;

  private final List<String> findings = new ArrayList<>();

  Choice(Catalog catalog, Line line, Moment moment) {
    this.catalog = catalog;
    this.line = line;
    this.asked = moment;
    this.folders = new ArrayList<>(line.folders());
    boolean isAfterAll =
        moment instanceof Moment.AtTime(Instant time)
            && time.isAfter(line.reached())
            && line.data().noneMatch(name -> name.time().isAfter(time));
    this.moment = isAfterAll ? new Moment.Latest() : moment;
  }

  void leaveAside(Folder folder, Predicate<ObjectName> names, Collection<String> why) {
    folders.replaceAll(one -> one.path().equals(folder.path()) ? one.without(names) : one);
    findings.addAll(why);
  }

  /// {@return why objects were left aside}
  List<String> findings() {
    return List.copyOf(findings);
  }

  /// {@return the best route that is left}
  Route route() throws IOException {
    return switch (moment) {
      case Moment.Latest _ ->
          folders.stream()
              .flatMap(folder -> new Reach(folder).findFurthest().stream())
              .max(FURTHER)
              .orElseThrow(() -> damaged("expected a base that holds, found none"));
      case Moment.Proven _ ->
          folders.stream()
              .flatMap(Choice::toLastWitness)
              .max(FURTHER)
              .orElseThrow(
                  () ->
                      findings.isEmpty()
                          ? new CorruptException(
                              place()
                                  + ": expected a proven point, found none: that takes the HashKV of a second member",
                              "the newest complete point is REPO@latest")
                          : damaged("expected a proven point, found none"));
      case Moment.AtRevision(long revision) -> to(revision, folders);
      case Moment.AtTime(Instant time) -> {
        long revision = revisionAt(time);
        // Users and leases change without a revision.
        List<Folder> then =
            folders.stream()
                .map(
                    folder ->
                        folder.without(
                            name ->
                                name.kind() != ObjectKind.WITNESS
                                    && name.to() >= revision
                                    && name.time().isAfter(time)
                                    && (name.to() == revision || name.kind() == ObjectKind.BASE)))
                .toList();
        yield to(revision, findBest(revision, then).isPresent() ? then : folders);
      }
    };
  }

  private static Stream<Route> toLastWitness(Folder folder) {
    Reach reach = new Reach(folder);
    return folder.all(ObjectKind.WITNESS).reversed().stream()
        .filter(name -> name.has(Witness.Verdict.EQUAL) || name.has(Witness.Verdict.OPEN))
        .flatMap(name -> reach.find(name.end()).stream())
        .limit(1);
  }

  private static long provenByNames(Route route) {
    return Span.provenBy(
            route.witnesses().stream().filter(name -> name.has(Witness.Verdict.EQUAL)).toList())
        .stream()
        .filter(span -> span.first() <= route.revision())
        .mapToLong(span -> Math.min(span.last(), route.revision()))
        .max()
        .orElse(0);
  }

  private static Optional<Route> findBest(long revision, List<Folder> among) {
    return among.stream()
        .flatMap(folder -> new Reach(folder).routes(revision).stream())
        .max(
            Comparator.comparing((Route route) -> route.base().to() <= revision)
                .thenComparing(route -> provenByNames(route) == revision)
                .thenComparing(FURTHER));
  }

  private Route to(long revision, List<Folder> among) throws IOException {
    Optional<Route> route = findBest(revision, among);
    if (route.isPresent()) {
      return route.get();
    }
    List<Span> complete = new ArrayList<>();
    List<Windows.Hole> holes = new ArrayList<>();
    for (Folder folder : among) {
      Windows windows = Windows.of(catalog, folder);
      complete.addAll(windows.complete());
      windows.holes().stream().filter(hole -> hole.span().contains(revision)).forEach(holes::add);
    }
    String text =
        "revision expected in "
            + Span.joined(complete)
            + ", found "
            + revision
            + holes.stream()
                .limit(1)
                .map(hole -> ", in a hole: " + Bytes.ofUtf8(hole.cause()))
                .collect(Collectors.joining());
    if (findings.isEmpty()
        && holes.stream().allMatch(hole -> hole.kind() == Windows.Kind.EXPIRED)) {
      throw new NotFoundException(place() + ": " + text, POINTS_HINT);
    }
    throw damaged(text);
  }

  private long revisionAt(Instant time) {
    List<ObjectName> marks = line.data().filter(name -> name.timeMillis() != 0).toList();
    long revision =
        marks.stream()
            .filter(name -> !name.time().isAfter(time))
            .mapToLong(ObjectName::to)
            .max()
            .orElseThrow(
                () ->
                    new NotFoundException(
                        place()
                            + ": time expected from "
                            + marks.stream()
                                .map(ObjectName::time)
                                .min(Comparator.naturalOrder())
                                .orElse(line.reached())
                            + " on, found "
                            + time,
                        "older revisions may be in the first base, without a time: fireweed points REPO"));
    Optional<ObjectName> against =
        marks.stream()
            .filter(
                name ->
                    name.kind() == ObjectKind.SEGMENT
                        && name.to() < revision
                        && name.time().isAfter(time.plus(CLOCK_SLACK)))
            .min(Comparator.comparing(ObjectName::time));
    if (against.isPresent()) {
      throw new RefusedException(
          "%s: expected one revision for %s, found that clocks disagree: one saw %d by then, another only %d at %s"
              .formatted(place(), time, revision, against.get().to(), against.get().time()),
          "compare them, and name a revision: fireweed diff REPO@rev:"
              + against.get().to()
              + " REPO@rev:"
              + revision);
    }
    return revision;
  }

  /// {@return how a replayed route falls short of what was asked for}
  List<String> losses(Replay replay) {
    Route route = replay.route();
    long revision = route.revision();
    List<String> losses = new ArrayList<>();
    boolean lacksAccounts = replay.lacksAccounts();
    switch (moment) {
      case Moment.Latest _ -> {
        if (line.knownRevision() > revision) {
          losses.add(
              "the cluster reached revision "
                  + line.knownRevision()
                  + ", but only "
                  + revision
                  + " can be restored");
        }
        for (Folder folder : line.folders()) {
          if (folder.knownRevision() >= revision) {
            folder.gone().stream()
                .filter(name -> name.kind() == ObjectKind.SEGMENT)
                .forEach(name -> losses.add(gone(folder, name)));
          }
        }
        Optional<Head> head =
            route
                .folder()
                .head()
                .filter(
                    one ->
                        one.revision() == revision
                            && one.newest().serial() >= route.needed().getLast().serial());
        lacksAccounts |=
            othersSawOtherAccounts(replay)
                || head.filter(one -> !one.accountsSeen().equals(replay.baseAccounts()))
                    .isPresent();
        if (losses.isEmpty()
            && head.filter(
                    one ->
                        one.newest().kind() == ObjectKind.SEGMENT
                            && !route.folder().objects().containsKey(one.newest()))
                .isPresent()) {
          losses.add("the newest changes of leases or members cannot be restored");
        }
      }
      case Moment.Proven _ ->
          line.folders().stream()
              .flatMap(
                  folder ->
                      Stream.concat(
                          folder.all(ObjectKind.WITNESS).stream(), folder.gone().stream()))
              .filter(name -> name.has(Witness.Verdict.EQUAL) && name.to() > revision)
              .max(ObjectName.ORDER)
              .ifPresent(
                  name ->
                      losses.add(
                          "revision "
                              + name.to()
                              + " was proven, but only "
                              + revision
                              + " is now"));
      case Moment.AtTime(Instant time) -> {
        if (line.knownRevision() > revision && findNext(revision, time).isEmpty()) {
          losses.add(
              "the revisions after "
                  + revision
                  + " are missing or have no time, and "
                  + time
                  + " may lie among them");
        }
      }
      case Moment.AtRevision _ -> {}
    }
    if (lacksAccounts) {
      losses.add(
          "users or roles changed after revision "
              + route.base().to()
              + ", and no base with that change can be read");
    }
    return losses;
  }

  /// {@return the first object after a time, if segments lead there from a revision}
  private Optional<ObjectName> findNext(long revision, Instant time) {
    long reached = revision;
    for (ObjectName name : line.data().sorted(ObjectName.ORDER).toList()) {
      if (name.to() >= revision
          && (name.kind() == ObjectKind.SEGMENT ? name.from() : name.to()) <= reached) {
        if (name.time().isAfter(time)) {
          return Optional.of(name);
        }
        reached = name.to();
      }
    }
    return Optional.empty();
  }

  /// {@return why the cluster may have been well past a revision at the time that was asked for}
  Optional<String> findVagueness(long revision) {
    if (!(asked instanceof Moment.AtTime(Instant time))) {
      return Optional.empty();
    }
    Instant recently = time.minus(USUAL_GAP);
    if (moment instanceof Moment.Latest) {
      return Optional.of("the backups end at " + line.reached() + ", before that time")
          .filter(_ -> line.reached().isBefore(recently));
    }
    return findNext(revision, time)
        .filter(
            next ->
                next.to() > revision
                    && line.data()
                        .noneMatch(name -> name.to() == revision && name.time().isAfter(recently)))
        .map(
            next ->
                "the revisions "
                    + new Span(revision + 1, next.to())
                    + " were first seen at "
                    + next.time()
                    + ", and may be older than that time");
  }

  /// {@return whether another machine later saw other users or roles at the same revision}
  private boolean othersSawOtherAccounts(Replay replay) {
    long index = replay.route().folder().head().map(Head::appliedIndex).orElse(Long.MAX_VALUE);
    return line.folders().stream()
        .flatMap(folder -> folder.head().stream())
        .anyMatch(
            head ->
                head.revision() == replay.route().revision()
                    && head.appliedIndex() > index
                    && !head.accountsSeen().equals(replay.baseAccounts()));
  }

  String gone(Folder folder, ObjectName name) {
    return catalog.repository().where(folder.path() + name)
        + ": its machine's head names it, but it is gone";
  }

  private CorruptException damaged(String text) {
    return new CorruptException(
        place()
            + ": "
            + text
            + findings.stream().map(finding -> "\n  " + finding).collect(Collectors.joining()),
        findings.isEmpty()
            ? POINTS_HINT
            : "see what holds with: fireweed verify REPO; restore takes revisions that a witness speaks against with --accept-damage");
  }

  private String place() {
    return catalog.repository().store().location();
  }
}
