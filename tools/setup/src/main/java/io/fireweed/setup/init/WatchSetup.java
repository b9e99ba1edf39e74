package io.fireweed.setup.init;

import io.fireweed.format.disk.AtomicFile;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.CorruptException;
import io.fireweed.format.fault.FailureText;
import io.fireweed.format.fault.Finding;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.restore.folder.FetchedFile;
import io.fireweed.restore.folder.LocationSearch;
import io.fireweed.restore.folder.Series;
import io.fireweed.restore.folder.SnapshotFolder;
import io.fireweed.restore.folder.TakenFile;
import io.fireweed.restore.point.PointName;
import io.fireweed.restore.point.PointOpener;
import io.fireweed.restore.repository.OpenRepository;
import io.fireweed.settings.Settings;
import io.fireweed.settings.WatchSettings;
import io.fireweed.setup.discover.ConfigurationDraft;
import io.fireweed.store.Locations;
import io.fireweed.store.ObjectStore;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/// Sets up a machine that drills another tool's snapshots: the configuration and the agent. The
/// setup may be repeated.
public final class WatchSetup {
  private static final String USUAL_CLUSTER = "etcd";

  /// The snapshots to watch. The location is absolute.
  public record Request(
      String location,
      Optional<String> cluster,
      Optional<String> machineId,
      boolean enablesAgent) {}

  /// Reaches the snapshots with the operator's keys, as the commands that read snapshots do.
  public interface Caller {
    OpenRepository open(Optional<Settings> settings) throws IOException;

    PointOpener opener(Optional<Settings> settings);

    /// {@return the identity file that a new configuration names}
    Optional<Path> findIdentityFile();

    /// Hears that the configuration is in place, before the agent is started.
    void watching(Snapshots snapshots);
  }

  /// What the location holds.
  ///
  /// @param series the one with the newest snapshot
  /// @param isSound whether that snapshot is
  /// @param maxAge how old the newest snapshot may become before the agent raises an alarm
  public record Snapshots(SnapshotFolder folder, Series series, boolean isSound, Duration maxAge) {}

  /// The state of the newest snapshot. The machine is set up in either case.
  public enum Result {
    SOUND,
    DAMAGED_OR_TOO_OLD
  }

  private final InitContext context;
  private final Request request;
  private final Caller caller;

  public WatchSetup(InitContext context, Request request, Caller caller) {
    this.context = context;
    this.request = request;
    this.caller = caller;
  }

  /// {@return the new configuration without its secrets; nothing if the machine already has one}
  public Optional<String> preview() throws IOException {
    Optional<Settings> settings = findSettings();
    Snapshots snapshots = list(settings);
    return settings.isPresent()
        ? Optional.empty()
        : Optional.of(draft(ConfigurationText.forPreview(context), snapshots.maxAge()));
  }

  public Result run() throws IOException {
    Optional<Settings> settings = findSettings();
    Snapshots snapshots = list(settings);
    Optional<String> text =
        settings.isPresent()
            ? Optional.empty()
            : Optional.of(draft(ConfigurationText.forFile(context), snapshots.maxAge()));
    Optional<Finding> tooOld =
        snapshots.series().findTooOld(snapshots.maxAge(), context.clock().instant());
    tooOld.ifPresent(context::warn);
    if (text.isPresent()) {
      try (AtomicFile configuration = context.configuration().stage(text.get())) {
        configuration.publish();
      }
      context.report(new InitRemark.ConfigurationWritten());
    } else {
      context.report(new InitRemark.ConfigurationKept());
    }
    caller.watching(snapshots);
    if (request.enablesAgent()) {
      context.startAgent();
    }
    return snapshots.isSound() && tooOld.isEmpty() ? Result.SOUND : Result.DAMAGED_OR_TOO_OLD;
  }

  private Optional<Settings> findSettings() throws IOException {
    return context.configuration().isFilledIn()
        ? Optional.of(requireSameSetUp())
        : Optional.empty();
  }

  private Settings requireSameSetUp() throws IOException {
    Settings settings = context.caller().readSettings();
    if (settings.agent().watch().isEmpty()
        || !Locations.isSame(settings.repository(), request.location())) {
      throw new RefusedException(
          Code.WRONG_SETTING,
          context.configuration().name()
              + " is already set up, but not to watch this location; it was not changed",
          "edit that file, or name another with -c");
    }
    return settings;
  }

  private Snapshots list(Optional<Settings> settings) throws IOException {
    SnapshotFolder folder;
    try (OpenRepository access = caller.open(settings)) {
      ObjectStore store = access.repository().store();
      folder = LocationSearch.list(store, request.location(), context.clock().instant());
    }
    Optional<TakenFile> newest = fetchNewest(caller.opener(settings), folder);
    Series series =
        newest.map(file -> folder.seriesOf(file.listed())).orElseGet(folder::newestSeries);
    Duration maxAge =
        settings
            .flatMap(all -> all.agent().watch())
            .map(WatchSettings::maxAge)
            .or(series::suggestMaxAge)
            .orElse(WatchSettings.USUAL.maxAge());
    return new Snapshots(folder, series, newest.filter(TakenFile::isComplete).isPresent(), maxAge);
  }

  /// Fetches the newest snapshot, so that a missing permission or key, or a second cluster, is
  /// refused now, and does not become the agent's first alarm.
  private Optional<TakenFile> fetchNewest(PointOpener opener, SnapshotFolder folder)
      throws IOException {
    try (FetchedFile newest =
        opener.fetch(
            new PointName.InFolder(folder, Optional.of(folder.newest()), OptionalLong.empty()))) {
      return Optional.of(newest.taken());
    } catch (CorruptException damage) {
      context.warn(Code.BACKUP_DAMAGED.tag(FailureText.of(damage)));
      return Optional.empty();
    }
  }

  private String draft(ConfigurationText parts, Duration maxAge) {
    String cluster = ConfigurationText.requireClusterName(request.cluster().orElse(USUAL_CLUSTER));
    StringBuilder yaml =
        new StringBuilder(
                "# This machine drills the snapshots of another tool, and only reads them.\n")
            .append(ConfigurationDraft.line("repository", parts.location(request.location())))
            .append("watch:\n  max-age: " + maxAge.toHours() + "h\ncluster:\n")
            .append(ConfigurationDraft.line("  name", cluster))
            .append("drill:\n  every: 24h\n");
    caller.findIdentityFile().map(ConfigurationText::encryptionSection).ifPresent(yaml::append);
    request.machineId().map(ConfigurationText::machineIdLine).ifPresent(yaml::append);
    return yaml + parts.environmentSection(List.of(request.location()));
  }
}
