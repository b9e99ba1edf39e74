package io.fireweed.agent;

import io.fireweed.archive.capture.watch.SharedWatch;
import io.fireweed.archive.object.Repository;
import io.fireweed.archive.settings.AgentSettings;
import io.fireweed.archive.settings.CopySettings;
import io.fireweed.archive.settings.Settings;
import io.fireweed.archive.store.Persistence;
import io.fireweed.archive.store.Stores;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.recovery.backup.MachineBackup;
import io.fireweed.restore.repository.OpenRepository;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiConsumer;

/// One reading of the configuration, with a watch for each of its clusters. Each loop changes to
/// a newer reading between two steps, so that certificates and credentials are renewed.
final class Setup {
  private final Settings settings;
  private final Agent.Host host;
  private final Map<String, SharedWatch> watches = new HashMap<>();

  /// @param whenWatchEnds hears the name of the cluster, and why
  /// @throws RefusedException if an agent cannot do as it says
  Setup(Settings settings, Agent.Host host, BiConsumer<String, String> whenWatchEnds) {
    this.settings = settings;
    this.host = host;
    settings
        .clusters()
        .forEach(
            cluster ->
                watches.put(
                    cluster.name(),
                    new SharedWatch(
                        host.clock(), why -> whenWatchEnds.accept(cluster.name(), why))));
    Optional<AgentSettings.Drill> drill =
        settings.agent().drill().filter(asked -> !asked.where().isEmpty());
    if (drill.isPresent() && !canRead()) {
      throw new RefusedException(
          Code.KEYS_NEEDED,
          drill.get().where()
              + ": the backups are encrypted, and this machine has no identity to read them",
          "set encryption.identity-file, or drill on another machine");
    }
    if (settings.agent().standby().isPresent() && !canRead()) {
      throw new RefusedException(
          Code.KEYS_NEEDED,
          "standby: the backups are encrypted, and this machine has no identity to read them",
          "set encryption.identity-file, or keep the standby on another machine");
    }
    Optional<Path> etcd =
        drill
            .flatMap(AgentSettings.Drill::etcd)
            .filter(program -> !Files.isRegularFile(program) || !Files.isExecutable(program));
    if (etcd.isPresent()) {
      throw new RefusedException(
          Code.WRONG_SETTING,
          drill.orElseThrow().where() + ": etcd: " + etcd.get() + " is not an executable file",
          "correct drill.etcd, or remove it");
    }
    if (captures() && settings.keys().hasLinkKey() && !settings.keys().hasRecipient()) {
      throw new RefusedException(
          Code.KEYS_NEEDED,
          "encryption: backing up needs recipients, but only an identity is set",
          "copy them from the recovery kit; for an agent that only drills, set capture: off");
    }
  }

  Settings settings() {
    return settings;
  }

  boolean captures() {
    return settings.agent().capture() == AgentSettings.Capture.ON;
  }

  boolean canRead() {
    return !settings.keys().hasLinkKey() || settings.keys().hasIdentity();
  }

  Settings.Cluster cluster(String name) {
    return settings.clusters().stream()
        .filter(cluster -> cluster.name().equals(name))
        .findFirst()
        .orElseThrow();
  }

  SharedWatch watch(String cluster) {
    return Objects.requireNonNull(watches.get(cluster));
  }

  /// Its alarms about settings reach the log through the repository.
  MachineBackup backup(String cluster) {
    return new MachineBackup(
        settings, cluster(cluster), host.machine(), host.environment(), _ -> {});
  }

  /// {@return a repository for one look, which fails rather than waits}
  OpenRepository open(String location, String cluster, Persistence persistence) throws IOException {
    return new OpenRepository(
        new Repository(Stores.open(location, settings.environment(), persistence), settings.keys()),
        Optional.of(cluster));
  }

  /// {@return the settings that only a new start can change, by their names}
  Map<String, Object> fixed() {
    return new TreeMap<>(
        Map.of(
            "the repositories",
            settings.repositories(),
            "the names of the clusters",
            watches.keySet(),
            "machine-id",
            settings.machineId(),
            "backup.work-dir",
            settings.workDir(),
            "listen",
            settings.agent().listen(),
            "copy.from",
            settings.agent().copy().map(CopySettings::from),
            "capture",
            settings.agent().capture(),
            "standby.dir",
            settings.agent().standby()));
  }
}
