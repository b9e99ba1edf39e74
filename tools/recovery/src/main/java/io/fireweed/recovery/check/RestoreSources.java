package io.fireweed.recovery.check;

import io.fireweed.archive.catalog.Catalog;
import io.fireweed.archive.catalog.Folder;
import io.fireweed.archive.standby.StandbyFolder;
import io.fireweed.backup.workdir.KeptHead;
import io.fireweed.format.fault.Code;
import io.fireweed.recovery.backup.ThisMachine;
import io.fireweed.recovery.saved.OtherRepository;
import io.fireweed.restore.point.LaterWrites;
import io.fireweed.restore.point.OtherBackups;
import io.fireweed.settings.Settings;
import io.fireweed.store.Locations;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;

/// Reads the work directory, the standby and the other repository, which may hold later writes than
/// the point that is being restored.
///
/// @param location the repository to restore from; empty for the configured repository
/// @param namedCluster the value of `--cluster`, which may be empty
/// @param say gets a line for each place that cannot be read
public record RestoreSources(
    Settings settings, Optional<String> location, String namedCluster, Consumer<String> say)
    implements LaterWrites.Sources {
  @Override
  public LaterWrites read(Catalog catalog) throws IOException {
    String cluster = clusterOf(catalog);
    Optional<Path> standby = settings.agent().standby();
    return new LaterWrites(
        keptHeads(catalog, cluster),
        standby.isPresent()
            ? new StandbyFolder(standby.get(), cluster)
                .lookUpPoint(catalog.repository().keys())
                .orReport(this::warnSkipped)
            : Optional.empty(),
        findOther(catalog, cluster));
  }

  /// Returns the name of the cluster whose backups a catalog lists. A copy of only a part of the
  /// cluster's folder does not include the name, so the configuration supplies it.
  public String clusterOf(Catalog catalog) {
    String listed = catalog.clusters().getFirst();
    String configured =
        settings.configured().areSeveral() ? namedCluster : settings.clusters().getFirst().name();
    return listed.isEmpty() ? configured : listed;
  }

  /// Returns the settings, arranged so that the repository to restore from is the first repository.
  /// The result is empty if the settings do not name that location, as with a copy.
  public static Optional<Settings> findConfigured(Settings settings, Optional<String> location) {
    return Stream.concat(Stream.of(settings), settings.findSwapped().stream())
        .filter(one -> Locations.isSame(location.orElse(one.repository()), one.repository()))
        .findFirst();
  }

  private List<KeptHead> keptHeads(Catalog catalog, String cluster) throws IOException {
    Path workDir = ThisMachine.workDir(settings);
    if (Files.notExists(workDir)) {
      return List.of();
    }
    String machine = ThisMachine.id(ThisMachine.findConfiguredId(settings), _ -> {});
    Set<String> causes = new LinkedHashSet<>();
    List<KeptHead> all = KeptHead.all(workDir, causes::add);
    if (!causes.isEmpty()) {
      warnSkipped(
          "the work directory cannot be read in full, so later writes in it would not show: "
              + String.join("; ", causes));
    }
    // A status file in the work directory also counts if its backup history is in the repository,
    // because this machine may have had another id when it wrote the file.
    return all.stream()
        .filter(kept -> kept.isOf(cluster, machine) || hasHistory(catalog, kept.head().history()))
        .toList();
  }

  private Optional<OtherBackups> findOther(Catalog catalog, String cluster) throws IOException {
    Optional<Settings> configured = findConfigured(settings, location);
    if (configured.isEmpty() && !cluster.isEmpty()) {
      return findOriginal(catalog, cluster);
    }
    Optional<String> second = configured.flatMap(Settings::second);
    return second.isPresent()
        ? findAt(second.get(), configured.orElseThrow(), catalog, cluster)
        : Optional.empty();
  }

  /// Finds the configured repository with the highest revision, if the restore reads from a
  /// subfolder or a copy of a configured repository.
  private Optional<OtherBackups> findOriginal(Catalog copy, String cluster) throws IOException {
    List<OtherBackups> all = new ArrayList<>();
    for (String repository : settings.repositories()) {
      findAt(repository, settings, copy, cluster).ifPresent(all::add);
    }
    if (!isWithinConfiguredRepository() && !sharesHistory(copy, all)) {
      return Optional.empty();
    }
    return all.stream()
        .max(
            Comparator.comparingLong(
                one -> one.folders().stream().mapToLong(Folder::lastRevision).max().orElse(0)))
        .map(OtherBackups::onlyFolders);
  }

  private boolean isWithinConfiguredRepository() {
    return settings.repositories().stream()
        .anyMatch(repository -> Locations.isWithin(location.orElseThrow(), repository));
  }

  private static boolean sharesHistory(Catalog copy, List<OtherBackups> repositories) {
    return repositories.stream()
        .flatMap(repository -> repository.folders().stream())
        .anyMatch(folder -> hasHistory(copy, folder.history()));
  }

  private Optional<OtherBackups> findAt(
      String repository, Settings access, Catalog catalog, String cluster) throws IOException {
    try (OtherRepository other =
        OtherRepository.at(repository, access, catalog.repository().keys(), cluster, "", say)) {
      return other.findWrites(repository);
    }
  }

  private static boolean hasHistory(Catalog catalog, String history) {
    return catalog.folders().stream().anyMatch(folder -> folder.history().equals(history));
  }

  private void warnSkipped(String text) {
    say.accept("warning: " + Code.CHECK_SKIPPED.tag(text));
  }
}
