package io.fireweed.recovery.doctor;

import io.fireweed.archive.catalog.Catalog;
import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.Finding;
import io.fireweed.format.text.Humanize;
import io.fireweed.format.text.ListText;
import io.fireweed.recovery.settings.OwnClusterCheck;
import io.fireweed.settings.ClusterFolder;
import io.fireweed.settings.ConfiguredClusters;
import io.fireweed.settings.Settings;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/// What `doctor` checks on a machine that backs up several clusters: whether each cluster has
/// usable settings and backups. It builds no restore point.
public final class FleetReadiness {
  private FleetReadiness() {}

  /// @param catalog the catalog of the whole repository
  public static List<Readiness.Item> examine(Settings settings, Catalog catalog)
      throws IOException {
    ConfiguredClusters clusters = settings.configured();
    List<Readiness.Item> items = new ArrayList<>();
    items.add(
        Readiness.Item.ok(
            Readiness.Part.SETTINGS,
            Humanize.count(clusters.usable().size(), "cluster") + " with usable settings"));
    Optional<ClusterFolder> folder = clusters.folder();
    List<Path> ignored = folder.isPresent() ? folder.get().ignored(clusters.files()) : List.of();
    if (!ignored.isEmpty()) {
      items.add(
          Readiness.Item.ok(
              Readiness.Part.SETTINGS,
              "ignored, because the name is not NAME.yaml: "
                  + ListText.of(ignored.stream().map(Path::getFileName).toList())));
    }
    clusters
        .broken()
        .forEach(
            file -> items.add(Readiness.Item.failure(Readiness.Part.SETTINGS, file.mistake())));
    items.addAll(examineOwnCluster(settings));
    Set<String> saved = Set.copyOf(catalog.clusters());
    List<String> unsaved = clusters.names().stream().filter(name -> !saved.contains(name)).toList();
    if (!unsaved.isEmpty()) {
      items.add(
          Readiness.Item.warning(
              Readiness.Part.BACKUPS,
              new Finding(
                  Code.BACKUPS_NOT_FOUND,
                  "there are no backups yet of " + ListText.ofFirst(unsaved),
                  Advice.of("see why with: ").run("fireweed status -c FILE"))));
    }
    return items;
  }

  /// {@return the additional results for a machine that has a member and also backs up other
  /// clusters} A mistake in another cluster's file is only a warning, because it does not hinder
  /// the member's recovery.
  public static List<Readiness.Item> examineBesideMember(Settings settings) {
    return Stream.concat(
            settings.configured().broken().stream()
                .map(file -> Readiness.Item.warning(Readiness.Part.SETTINGS, file.mistake())),
            examineOwnCluster(settings).stream())
        .toList();
  }

  private static List<Readiness.Item> examineOwnCluster(Settings settings) {
    return OwnClusterCheck.flaws(settings).stream()
        .map(flaw -> Readiness.Item.failure(Readiness.Part.SETTINGS, flaw))
        .toList();
  }
}
