package io.fireweed.agent.status;

import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.NotFoundException;
import io.fireweed.restore.folder.FollowedCluster;
import io.fireweed.restore.folder.LocationSearch;
import io.fireweed.restore.folder.Series;
import io.fireweed.restore.folder.SnapshotFolder;
import io.fireweed.settings.WatchSettings;
import io.fireweed.store.ObjectStore;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Works out the [Coverage] of a folder of another tool's snapshots.
///
/// A listing of such a folder shows no revisions. So `stored` is the last snapshot that has passed
/// a drill, and `base` is the time of the newest snapshot.
public final class WatchFacts {
  private WatchFacts() {}

  /// @param location the location as it is configured, which may end with a file name pattern
  /// @param workspace the directory that holds the [WatchState]
  public static Coverage read(
      ObjectStore store,
      String location,
      WatchSettings settings,
      String cluster,
      Path workspace,
      Instant now)
      throws IOException {
    SnapshotFolder folder = LocationSearch.list(store, location, now);
    Optional<WatchState> state = WatchState.find(workspace);
    List<AgentAlarm> alarms = new ArrayList<>();
    Optional<Instant> newest = Optional.empty();
    try {
      Series series =
          state
              .flatMap(WatchState::followed)
              .map(followed -> followed.newestIn(folder))
              .orElseGet(folder::newestSeries);
      newest = Optional.of(series.newest().time());
      series
          .findTooOld(settings.maxAge(), now)
          .ifPresent(old -> alarms.add(AgentAlarm.of(AgentAlarm.Kind.BEHIND, old)));
    } catch (NotFoundException none) {
      alarms.add(AgentAlarm.of(AgentAlarm.Kind.BEHIND, none, ""));
    }
    state.flatMap(WatchState::conflict).map(WatchFacts::ofConflict).ifPresent(alarms::add);
    Optional<DrillRecord> drill = state.map(WatchState::drill);
    drill
        .flatMap(record -> record.findAlarm(now))
        .map(WatchFacts::ofWatcher)
        .ifPresent(alarms::add);
    Optional<Coverage.Mark> passed = state.flatMap(WatchState::passed);
    return new Coverage(
        cluster,
        store.location(),
        passed,
        passed,
        Optional.empty(),
        Optional.empty(),
        newest,
        Optional.empty(),
        0,
        0,
        0,
        drill,
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        List.of(),
        alarms);
  }

  private static AgentAlarm ofConflict(FollowedCluster.Conflict conflict) {
    return new AgentAlarm(
        AgentAlarm.Kind.CLUSTER,
        conflict.text(),
        Advice.of(
                "copy the older snapshots away before their job deletes them; if the change was meant, as after a restore: ")
            .run("fireweed accept -c FILE --confirm"));
  }

  /// Replaces the hint of an overdue drill. The usual hint refers to drill records in a repository,
  /// which a watcher does not have.
  private static AgentAlarm ofWatcher(AgentAlarm alarm) {
    return alarm.kind() == AgentAlarm.Kind.DRILL_OVERDUE
        ? new AgentAlarm(alarm.kind(), alarm.text(), ServiceHints.HERE.readLog())
        : alarm;
  }
}
