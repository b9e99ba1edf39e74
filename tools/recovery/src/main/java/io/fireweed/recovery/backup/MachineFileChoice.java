package io.fireweed.recovery.backup;

import io.fireweed.archive.files.FileSelection;
import io.fireweed.archive.object.Head;
import io.fireweed.recovery.control.LastingFiles;
import io.fireweed.recovery.control.UnitFiles;
import io.fireweed.recovery.control.UnitSettings;
import io.fireweed.settings.Settings;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Chooses the files that a machine saves now: those that its configuration lists, and those that
/// etcd's unit and the API servers have come to need since the list was written.
public final class MachineFileChoice {
  private final Settings settings;
  private final Settings.Cluster cluster;
  private final UnitFiles units;

  /// @param environment for `systemctl` and the package managers
  public MachineFileChoice(
      Settings settings, Settings.Cluster cluster, Map<String, String> environment) {
    this.settings = settings.forCluster(cluster.name());
    this.cluster = cluster;
    this.units = new UnitFiles(environment);
  }

  /// @param last this machine's latest head
  public FileSelection choose(Optional<Head> last) throws IOException {
    return settings
        .files()
        .with(ApiServerKeyFiles.of(settings, cluster, last).toSave(), filesOfUnits());
  }

  /// An operator who lists no files rebuilds machines in another way.
  private List<Path> filesOfUnits() throws IOException {
    if (settings.files().isEmpty() || !settings.keys().hasRecipient()) {
      return List.of();
    }
    List<Path> files = new ArrayList<>();
    for (String unit :
        UnitSettings.startedBy(settings.member().flatMap(Settings.Member::start).orElse(""))) {
      files.addAll(units.of(unit.endsWith(".service") ? unit : unit + ".service"));
    }
    return files.stream()
        .filter(LastingFiles::isListable)
        .filter(
            file -> settings.memberDir().stream().noneMatch(own -> file.startsWith(own.dataDir())))
        .toList();
  }
}
