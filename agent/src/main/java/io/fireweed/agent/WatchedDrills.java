package io.fireweed.agent;

import io.fireweed.agent.status.AgentAlarm;
import io.fireweed.agent.status.Coverage;
import io.fireweed.agent.status.DrillRecord;
import io.fireweed.agent.status.WatchState;
import io.fireweed.archive.point.replay.Scratch;
import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.Fault;
import io.fireweed.format.fault.UnavailableException;
import io.fireweed.host.WorkDiskErrors;
import io.fireweed.restore.drill.DrillPlan;
import io.fireweed.restore.drill.DrillReport;
import io.fireweed.restore.drill.DrillStep;
import io.fireweed.restore.drill.StepResult;
import io.fireweed.restore.folder.FetchedFile;
import io.fireweed.restore.folder.FolderReader;
import io.fireweed.restore.folder.ListedFile;
import io.fireweed.restore.folder.LocationSearch;
import io.fireweed.restore.folder.Series;
import io.fireweed.restore.folder.SnapshotFolder;
import io.fireweed.restore.repository.OpenRepository;
import io.fireweed.settings.AgentSettings;
import io.fireweed.settings.WatchSettings;
import io.fireweed.store.ObjectStore;
import io.fireweed.store.Persistence;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.function.BooleanSupplier;

/// Drills the newest snapshot in a watched folder, and keeps the result in the work directory.
///
/// A drill is due every `drill.every`. It is due at once if the listing shows that the newest file
/// is empty or cut. A failed one is repeated for each new file, and otherwise every hour.
final class WatchedDrills {
  private static final Duration AGAIN = Duration.ofHours(1);

  /// How long a damaged file must stay unchanged at most. A writer may stall for a while.
  private static final Duration LONGEST_QUIET = Duration.ofMinutes(1);

  private final Place place;
  private final Semaphore turn;
  private final FailureTracker recording;
  private final BooleanSupplier isStopping;

  /// It also holds a result that could not be stored, which must not cause drill after drill.
  private Optional<WatchState> last = Optional.empty();

  private boolean isStored;

  /// @param turn of all drills of this process
  WatchedDrills(Place place, Semaphore turn, FailureTracker recording, BooleanSupplier isStopping) {
    this.place = place;
    this.turn = turn;
    this.recording = recording;
    this.isStopping = isStopping;
  }

  /// Drills if that is due. {@return whether there is a new result}
  boolean look(WatchSettings watch, AgentSettings.Drill settings) {
    if (last.isEmpty() || isStored) {
      last = WatchState.find(place.workspace());
    }
    try (OpenRepository open =
        place.open(new Persistence(Persistence.Scope.EVERYTHING, place.log()))) {
      ObjectStore store = open.repository().store();
      Instant now = place.now();
      SnapshotFolder folder = LocationSearch.list(store, store.location(), now);
      Series series = folder.newest().series();
      if (!isDue(series, settings.every(), now)) {
        return false;
      }
      turn.acquire();
      try {
        Optional<WatchState> result =
            drill(reader(folder, open, watch), series.newest(), new DrillTrial(place, settings));
        result.ifPresent(this::store);
        return result.isPresent();
      } finally {
        turn.release();
      }
    } catch (InterruptedException stopped) {
      Thread.currentThread().interrupt();
      return false;
    } catch (IOException | RuntimeException unread) {
      // RepositoryLoop reports a folder that cannot be read, or that has no newest snapshot.
      return false;
    }
  }

  private boolean isDue(Series series, Duration every, Instant now) {
    if (last.isEmpty()) {
      return true;
    }
    boolean hasFailed = last.get().drill().failure().isPresent();
    boolean isNew = !last.get().file().equals(WatchState.identify(series.newest()));
    Duration pause = hasFailed ? Collections.min(List.of(AGAIN, every)) : every;
    return (isNew && (hasFailed || series.findFlaw().isPresent()))
        || Duration.between(last.get().drill().time(), now).abs().compareTo(pause) >= 0;
  }

  /// {@return nothing if the drill has shown nothing about the file}
  private Optional<WatchState> drill(FolderReader reader, ListedFile file, DrillTrial trial) {
    Instant time = place.now();
    long start = System.nanoTime();
    long revision = 0;
    Duration restoring = Duration.ZERO;
    Optional<String> failure;
    place
        .log()
        .accept("drill: " + file.shownName() + ", the newest snapshot, of " + file.describeTime());
    try {
      trial.clearFolder();
      try (FetchedFile fetched = reader.takeSound(file, "the newest")) {
        revision = fetched.revision();
        Duration fetching = Duration.ofNanos(System.nanoTime() - start);
        DrillReport report =
            trial.run(new DrillPlan.Source.Given(fetched.file()), fetched.file(), revision);
        restoring = fetching.plus(DrillTrial.timeToServe(report));
        failure =
            trial
                .findFailure(withoutReadingBack(report))
                .map(text -> file.shownName() + ": " + text);
      }
    } catch (IOException | RuntimeException broken) {
      failure = Optional.of(reader.describe(file, AgentAlarm.describe(broken)));
    } catch (InternalError shortened) {
      failure = Optional.of(reader.describe(file, "it was shortened while it was read"));
    }
    if (isStopping.getAsBoolean()) {
      return Optional.empty();
    }
    if (failure.isPresent() && hasChanged(reader, file)) {
      place
          .log()
          .accept("note: " + file.shownName() + " has changed during its drill, which is repeated");
      return Optional.empty();
    }
    DrillRecord record =
        trial.conclude(
            time, start, revision, Duration.between(file.time(), time), restoring, failure);
    return Optional.of(
        new WatchState(
            record,
            WatchState.identify(file),
            failure.isEmpty()
                ? Optional.of(new Coverage.Mark(revision, file.time()))
                : last.flatMap(WatchState::passed)));
  }

  /// A file that may be listed but not read must fail its drill.
  private static boolean hasChanged(FolderReader reader, ListedFile file) {
    try {
      return reader.hasChanged(file);
    } catch (IOException | Fault unread) {
      return false;
    }
  }

  /// A watcher needs no login of the cluster. Without one, the member's files are still compared.
  private DrillReport withoutReadingBack(DrillReport report) {
    List<DrillStep> steps =
        report.steps().stream()
            .filter(
                step ->
                    step.kind() != DrillStep.Kind.READ_API
                        || !(step.result() instanceof StepResult.Skipped))
            .toList();
    if (steps.size() < report.steps().size()) {
      place
          .log()
          .accept(
              "note: the snapshot has authentication on; set cluster.user to have its keys read through the member too");
    }
    return new DrillReport(
        report.origin(),
        report.facts(),
        report.etcd(),
        steps,
        report.adjusted(),
        report.kept(),
        report.took());
  }

  private void store(WatchState state) {
    last = Optional.of(state);
    try {
      state.store(place.workspace());
      isStored = true;
      boolean _ = recording.succeeded();
    } catch (Fault | IOException failure) {
      isStored = false;
      recording.failed(
          new UnavailableException(
              Code.WORK_DIR_UNUSABLE,
              "cannot record the drill: " + AgentAlarm.describe(failure),
              WorkDiskErrors.ROOM_HINT));
    }
  }

  private FolderReader reader(SnapshotFolder folder, OpenRepository open, WatchSettings watch) {
    return new FolderReader(
        folder,
        open.repository().store(),
        open.repository().keys(),
        () -> new Scratch(DrillTrial.folderOf(place), Advice.of(DrillTrial.ROOM_HINT)),
        text -> place.log().accept("note: " + text),
        Collections.min(List.of(LONGEST_QUIET, watch.every())),
        place.host().clock());
  }
}
