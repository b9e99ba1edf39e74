package io.fireweed.agent;

import io.fireweed.agent.status.AgentAlarm;
import io.fireweed.agent.status.Coverage;
import io.fireweed.format.fault.Fault;
import io.fireweed.settings.ClusterFile;
import io.fireweed.settings.ClusterFolder;
import io.fireweed.settings.ConfiguredClusters;
import io.fireweed.settings.Settings;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/// The clusters of an agent, which come and go with the files of its [ClusterFolder].
///
/// Only the agent's main thread changes it, and that thread never waits for a cluster.
final class Fleet {
  static final String READ_AGAIN = "the configuration, certificates and credentials are read again";

  /// For the last tick and segment. A base that is under way is given up.
  private static final Duration STOP_LIMIT = Duration.ofSeconds(20);

  private final ServedCluster.ClusterMetadata around;
  private final FolderWatch folderWatch;
  private final Map<String, ServedCluster> served = new ConcurrentSkipListMap<>();

  /// The threads that wait for removed clusters, whose names are free only afterwards.
  private final Map<String, Thread> leaving = new HashMap<>();

  private volatile List<AgentAlarm> folderAlarms = List.of();

  /// Opens the loops of all clusters, without starting them.
  ///
  /// @throws io.fireweed.format.fault.RefusedException if another agent serves one of them
  Fleet(Setup setup, ServedCluster.ClusterMetadata around) throws IOException {
    ConfiguredClusters configured = setup.settings().configured();
    this.around = around;
    this.folderWatch = new FolderWatch(configured.files());
    configured.listed().forEach(cluster -> configure(setup, cluster));
    configured.files().forEach(file -> take(setup, file));
    try {
      openAll(configured);
    } catch (IOException | RuntimeException failure) {
      for (ServedCluster cluster : all()) {
        cluster.abandon();
      }
      throw failure;
    }
  }

  /// A cluster of the folder that cannot be opened is left to [#follow], which raises its alarm.
  /// The agent still ends if that is so with every cluster, as it is for a second agent.
  private void openAll(ConfiguredClusters configured) throws IOException {
    long usableCount =
        configured.listed().size()
            + configured.files().stream().filter(ClusterFile.Usable.class::isInstance).count();
    int failedCount = 0;
    for (ServedCluster cluster : all()) {
      try {
        cluster.open();
      } catch (Fault | IOException failure) {
        if (++failedCount == usableCount || isListed(configured, cluster.name())) {
          throw failure;
        }
      }
    }
  }

  private static boolean isListed(ConfiguredClusters configured, String name) {
    return configured.listed().stream().anyMatch(own -> own.name().equals(name));
  }

  Collection<ServedCluster> all() {
    return served.values();
  }

  List<Coverage> coverages() {
    return all().stream().flatMap(cluster -> cluster.coverages().stream()).toList();
  }

  /// {@return for each cluster, when its certificate files stop being valid}
  Map<String, Map<Path, Instant>> certificateEnds() {
    return all().stream()
        .collect(Collectors.toMap(ServedCluster::name, ServedCluster::certificateEnds));
  }

  /// {@return an alarm for all clusters, while their folder cannot be read}
  List<AgentAlarm> alarms() {
    return folderAlarms;
  }

  /// {@return whether the last look could not read their folder, which is no alarm at first}
  boolean isFolderUnread() {
    return folderWatch.hasFailed();
  }

  /// Takes the clusters that the configuration lists itself. Only those that differ are touched.
  ///
  /// @param setup the shared settings, which stay as they were
  void configureListed(Setup setup, ConfiguredClusters configured) {
    configured.listed().forEach(cluster -> configure(setup, cluster));
  }

  /// Has every cluster change to new shared settings.
  void renew(Setup setup) {
    List<Settings.Cluster> listed = setup.settings().configured().listed();
    for (ServedCluster cluster : all()) {
      listed.stream()
          .filter(own -> own.name().equals(cluster.name()))
          .findFirst()
          .ifPresentOrElse(own -> cluster.configure(setup, own), () -> cluster.renew(setup));
    }
    folderWatch.forget();
  }

  /// Adds, changes and removes clusters as their files say. To be called once a second.
  void follow(Setup setup) {
    Optional<ClusterFolder> folder = setup.settings().configured().folder();
    if (folder.isEmpty()) {
      return;
    }
    leaving.values().removeIf(thread -> !thread.isAlive());
    try {
      FolderWatch.Changes changes = folderWatch.look(folder.get());
      folderAlarms = List.of();
      changes.read().forEach(file -> take(setup, file));
      changes.removed().forEach(name -> remove(setup, name));
    } catch (Fault | IOException unread) {
      folderAlarms =
          List.of(
              new AgentAlarm(
                  AgentAlarm.Kind.SETTINGS,
                  "the agent keeps its clusters, because clusters-dir cannot be read: "
                      + AgentAlarm.describe(unread),
                  "bring the folder back; the agent reads it again by itself"));
    }
    all().stream()
        .filter(cluster -> !leaving.containsKey(cluster.name()))
        .forEach(ServedCluster::joinIfDue);
  }

  private void take(Setup setup, ClusterFile file) {
    switch (file) {
      case ClusterFile.Usable usable -> {
        configure(setup, usable.cluster());
        named(usable.name()).endFileAlarm();
      }
      case ClusterFile.Broken broken -> named(broken.name()).refuse(broken.mistake());
    }
  }

  private void configure(Setup setup, Settings.Cluster cluster) {
    if (named(cluster.name()).configure(setup, cluster)) {
      around.host().log().accept(cluster.name(), READ_AGAIN);
    }
  }

  private ServedCluster named(String name) {
    return served.computeIfAbsent(name, _ -> new ServedCluster(name, around));
  }

  private void remove(Setup setup, String name) {
    if (isListed(setup.settings().configured(), name)) {
      // The file had only clashed with this cluster.
      named(name).endFileAlarm();
      return;
    }
    ServedCluster cluster = served.remove(name);
    if (cluster != null) {
      cluster.stop();
      cluster.announceRemoval();
      // One that has waited for its predecessor has no loops, and the predecessor still counts.
      leaving.computeIfAbsent(
          name, _ -> Thread.ofPlatform().daemon().name("leaving").start(() -> awaitEnd(cluster)));
    }
  }

  private void awaitEnd(ServedCluster cluster) {
    try {
      cluster.awaitEnd(countdown());
    } catch (IOException failure) {
      around.host().log().accept(cluster.name(), "warning: " + AgentAlarm.describe(failure));
    } finally {
      cluster.giveUp();
    }
  }

  /// {@return what supplies the time that is left of [#STOP_LIMIT] from now on}
  static Supplier<Duration> countdown() {
    long deadline = System.nanoTime() + STOP_LIMIT.toNanos();
    return () -> Duration.ofNanos(deadline - System.nanoTime());
  }

  void stop() {
    all().forEach(ServedCluster::stop);
  }

  /// Waits until all clusters, also the removed ones, have stored what they have.
  void awaitEnd(Supplier<Duration> left) throws IOException {
    for (ServedCluster cluster : all()) {
      cluster.awaitEnd(left);
    }
    try {
      for (Thread thread : leaving.values()) {
        boolean _ = thread.join(left.get());
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
