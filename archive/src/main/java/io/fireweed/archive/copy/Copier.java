package io.fireweed.archive.copy;

import io.fireweed.archive.catalog.ShortListing;
import io.fireweed.archive.object.Keys;
import io.fireweed.archive.object.Repository;
import io.fireweed.archive.store.ObjectStore;
import io.fireweed.archive.store.Stores;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.NotFoundException;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.format.text.Humanize;
import io.fireweed.format.wire.Bytes;
import io.fireweed.host.Progress;
import java.io.IOException;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Keeps a protected copy: a repository that gets all backups of its source, and none of its
/// deletions. One thread may [#follow] while another one runs [#compare].
public final class Copier {
  private static final String ACKNOWLEDGED = CopierFolder.PATH + "acknowledged/";

  private final InstantSource clock;
  private volatile RecentNames recent = RecentNames.ALL;
  private volatile List<RepositoryFile> heads = List.of();

  /// The objects that the last comparison could not copy. Only the next one tries them again.
  private volatile Set<String> damaged = Set.of();

  private volatile boolean hasSeenCopy;

  /// @param problems all but the losses, whether they are acknowledged or not
  private record Outcome(
      Instant time,
      List<SourceProblem> problems,
      List<SourceProblem> losses,
      boolean needsComparison,
      List<String> notes) {
    Stream<String> keys() {
      return Stream.concat(problems.stream(), losses.stream()).map(SourceProblem::key);
    }
  }

  public Copier(InstantSource clock) {
    this.clock = clock;
  }

  /// Copies what is new by short listings, except large bases.
  ///
  /// @return whether a comparison should follow now: for such a base, or for a size that differs
  public boolean follow(Route route) throws IOException {
    return run(route, CopyRound.Purpose.FOLLOW, new Transfer(route, Progress.NONE))
        .needsComparison();
  }

  /// Lists both stores in full, copies all that is new, and looks for losses.
  public CopyReport compare(Route route, Progress progress) throws IOException {
    Transfer transfer = new Transfer(route, progress);
    Outcome outcome = run(route, CopyRound.Purpose.COMPARE, transfer);
    forgetMended(new CopierFolder(route.destination()), outcome);
    return transfer.report(
        outcome.notes(), SourceAlarm.find(route.destination()).map(SourceAlarm::finding));
  }

  /// A file that has come back must raise the alarm if it is lost again.
  private static void forgetMended(CopierFolder records, Outcome outcome) throws IOException {
    DatedKeys known = DatedKeys.read(records, ACKNOWLEDGED);
    DatedKeys lasting = new DatedKeys();
    outcome.keys().forEach(key -> known.find(key).ifPresent(time -> lasting.put(key, time)));
    Instant acknowledged = lastAcknowledged(records);
    if (lasting.size() < known.size() && acknowledged.isBefore(outcome.time())) {
      lasting.write(records, ACKNOWLEDGED, acknowledged);
    }
  }

  private static Instant lastAcknowledged(CopierFolder records) throws IOException {
    List<CopierFolder.Dated> all = records.list(ACKNOWLEDGED);
    return all.isEmpty() ? Instant.EPOCH : all.getLast().time();
  }

  /// Copies what is new, accepts the source as it is now, and ends the alarm. Deletes no backup.
  public CopyReport acknowledge(Route route, Progress progress) throws IOException {
    Optional<SourceAlarm> alarm = SourceAlarm.find(route.destination());
    Transfer transfer = new Transfer(route, progress);
    Outcome outcome = run(route, CopyRound.Purpose.ACKNOWLEDGE, transfer);
    CopierFolder records = new CopierFolder(route.destination());
    DatedKeys keys = new DatedKeys();
    outcome.keys().forEach(key -> keys.put(key, outcome.time()));
    keys.write(records, ACKNOWLEDGED, outcome.time());
    SourceAlarm.end(route.destination());
    List<String> notes = new ArrayList<>(outcome.notes());
    notes.add(
        alarm
            .map(raised -> "acknowledged the alarm of " + raised.time() + ": " + raised.text())
            .orElse("there was no alarm"));
    if (!outcome.losses().isEmpty()) {
      notes.add(
          "the copy keeps "
              + Humanize.count(outcome.losses().size(), "file")
              + " that the source has lost");
    }
    return transfer.report(notes, Optional.empty());
  }

  private Outcome run(Route route, CopyRound.Purpose wanted, Transfer transfer) throws IOException {
    CopyState state = open(route, wanted);
    CopyRound.Purpose purpose =
        state.level().isEmpty() && wanted == CopyRound.Purpose.COMPARE
            ? CopyRound.Purpose.FIRST_COPY
            : wanted;
    boolean follows = purpose == CopyRound.Purpose.FOLLOW;
    Admission admission = admit(route);
    CopyRound round =
        new CopyRound(
            route,
            purpose,
            follows ? recent : RecentNames.ALL,
            heads.isEmpty() ? PlainCopy.headsOf(route.source()) : heads,
            admission,
            transfer,
            clock);
    round.plan();
    if (purpose == CopyRound.Purpose.COMPARE) {
      round.readSample(lastAcknowledged(new CopierFolder(route.destination())));
    }
    List<SourceProblem> losses = round.suspectedLosses();
    if (purpose != CopyRound.Purpose.ACKNOWLEDGE) {
      // The alarm comes first, so that it is dated before all that this round brings.
      raise(
          route,
          round.time(),
          Stream.of(
                  round.confirm(unreported(route, losses)),
                  admission.problems(),
                  transfer.problems())
              .flatMap(List::stream)
              .distinct()
              .toList());
    }
    round.copy();
    List<SourceProblem> problems =
        Stream.concat(admission.problems().stream(), transfer.problems().stream()).toList();
    if (purpose != CopyRound.Purpose.ACKNOWLEDGE) {
      raise(route, round.time(), problems);
    }
    if (!follows) {
      damaged = transfer.problems().stream().map(SourceProblem::path).collect(Collectors.toSet());
    }
    recent = round.recentNames();
    heads = round.heads();
    boolean awaitsBase = !damaged.containsAll(round.awaitedBases());
    // A round that began later may have ended first.
    if (round.isLevel()
        && (wanted != CopyRound.Purpose.COMPARE
            || CopyState.find(route.destination()).equals(Optional.of(state)))) {
      new CopyState(placeOf(route), Optional.of(round.time()), awaitsBase)
          .write(route.destination());
    }
    return new Outcome(
        round.time(),
        problems,
        losses,
        awaitsBase || !unreported(route, round.resized()).isEmpty(),
        round.notes());
  }

  /// {@return the state of the copy, which begins here if the destination is empty}
  private CopyState open(Route route, CopyRound.Purpose purpose) throws IOException {
    ObjectStore copy = route.destination();
    Optional<CopyState> found = CopyState.find(copy);
    if (found.isEmpty() && copy.list(CopierFolder.PATH).isEmpty()) {
      if (hasSeenCopy || purpose == CopyRound.Purpose.ACKNOWLEDGE) {
        throw new NotFoundException(
            Code.BACKUPS_NOT_FOUND,
            copy.location() + ": the copy is not there",
            "check the location, and mount its disk. An agent begins a new copy when it is restarted");
      }
      Bytes _ = route.requireSourceMark();
      if (!ShortListing.isEmpty(copy, "")) {
        throw route.destinationInUse("is not empty, and is not a protected copy");
      }
    }
    CopyState state =
        found.orElse(new CopyState(placeOf(route), Optional.empty(), /* awaitsBase= */ false));
    if (found.isEmpty()) {
      state.write(copy);
    } else if (purpose != CopyRound.Purpose.ACKNOWLEDGE
        && !Stores.isSame(state.source(), placeOf(route))) {
      throw new RefusedException(
          Code.REPOSITORY_IN_USE,
          "%s is the copy of %s, not of %s; nothing was copied"
              .formatted(copy.location(), Bytes.ofUtf8(state.source()), placeOf(route)),
          "give each repository its own copy. If the repository has moved, run fireweed copy --acknowledge once");
    }
    hasSeenCopy = true;
    return state;
  }

  private static String placeOf(Route route) {
    return route.source().location().replaceFirst("\\?.*", "");
  }

  /// Compares the marks of both stores. The copy keeps the first mark that it got.
  private Admission admit(Route route) throws IOException {
    Repository copy = new Repository(route.destination(), Keys.NONE);
    if (!copy.store().exists(Repository.MARK)) {
      copy.store().put(Repository.MARK, route.requireSourceMark());
    }
    Admission admission =
        new Admission(
            copy.findLabel(Repository.MARK, Repository.MARK)
                .orElseThrow(
                    () ->
                        new NotFoundException(
                            copy.where(Repository.MARK) + " is archived",
                            "fetch it back, and check the rules of the bucket")));
    Optional<Bytes> mark = RepositoryFile.findContent(route.source(), Repository.MARK);
    if (mark.isPresent() && !admission.admitsMark(mark.get())) {
      raise(route, clock.instant(), admission.problems());
      throw new RefusedException(
          Code.SOURCE_CHANGED,
          route.source().location()
              + " now holds a repository with other keys or a later format; nothing was copied",
          "a new repository needs a new copy, and a later format needs an upgrade. If nobody has made one, follow docs/restore/from-the-copy.md");
    }
    return admission;
  }

  private static void raise(Route route, Instant time, List<SourceProblem> problems)
      throws IOException {
    SourceAlarm.raise(route.destination(), time, unreported(route, problems));
  }

  /// {@return the problems that are not acknowledged; none while the alarm is raised anyway}
  private static List<SourceProblem> unreported(Route route, List<SourceProblem> problems)
      throws IOException {
    if (problems.isEmpty() || SourceAlarm.find(route.destination()).isPresent()) {
      return List.of();
    }
    DatedKeys known = DatedKeys.read(new CopierFolder(route.destination()), ACKNOWLEDGED);
    return problems.stream().filter(problem -> known.find(problem.key()).isEmpty()).toList();
  }
}
