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

/// The clusters of an agent. They are added and removed as the files in its [ClusterFolder] are.
///
/// Only the agent's main thread changes the fleet, and that thread never waits for a cluster.
final class Fleet {
  static final String READ_AGAIN = "the configuration, certificates and credentials are read again";

  /// How long a stopping cluster may take to store its last tick and segment. A base that is still
  /// under way after this time is abandoned.
  private static final Duration STOP_LIMIT = Duration.ofSeconds(20);

  private final ServedCluster.AgentServices services;
  private final FolderWatch folderWatch;
  private final Map<String, ServedCluster> served = new ConcurrentSkipListMap<>();

  /// For each removed cluster, the thread that waits for its loops to end. A new cluster of the
  /// same name starts only after that.
  private final Map<String, Thread> leaving = new HashMap<>();

  private volatile List<AgentAlarm> folderAlarms = List.of();

  /// Creates the loops of all clusters, without starting them.
  ///
  /// @throws io.fireweed.format.fault.RefusedException if another agent serves one of the clusters
  Fleet(Setup setup, ServedCluster.AgentServices services) throws IOException {
    ConfiguredClusters configured = setup.settings().configured();
    this.services = services;
    this.folderWatch = new FolderWatch(configured.files());
    configured.listed().forEach(cluster -> configure(setup, cluster));
    configured.files().forEach(file -> applyFile(setup, file));
    try {
      openAll(configured);
    } catch (IOException | RuntimeException failure) {
      for (ServedCluster cluster : all()) {
        cluster.abandon();
      }
      throw failure;
    }
  }

  /// Opens every cluster. If a cluster from the folder fails, [#follow] tries again later and
  /// raises the alarm. The failure is thrown if the configuration itself lists the cluster, or if
  /// all clusters fail, as they do when another agent is running.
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

  /// {@return for each cluster, when the certificate in each of its files expires}
  Map<String, Map<Path, Instant>> certificateEnds() {
    return all().stream()
        .collect(Collectors.toMap(ServedCluster::name, ServedCluster::certificateEnds));
  }

  /// {@return the alarm that applies to all clusters while their folder cannot be read}
  List<AgentAlarm> alarms() {
    return folderAlarms;
  }

  /// {@return whether the last attempt to read the folder failed} The alarm follows only after
  /// several failures.
  boolean isFolderUnreadable() {
    return folderWatch.hasFailed();
  }

  /// Applies the settings of the clusters that the configuration file itself lists. A cluster whose
  /// settings are unchanged is not disturbed.
  ///
  /// @param setup the shared settings, which have not changed
  void configureListed(Setup setup, ConfiguredClusters configured) {
    configured.listed().forEach(cluster -> configure(setup, cluster));
  }

  /// Switches every cluster to new shared settings.
  void renew(Setup setup) {
    List<Settings.Cluster> listed = setup.settings().configured().listed();
    for (ServedCluster cluster : all()) {
      listed.stream()
          .filter(own -> own.name().equals(cluster.name()))
          .findFirst()
          .ifPresentOrElse(own -> cluster.configure(setup, own), () -> cluster.renew(setup));
    }
    folderWatch.readAllAgain();
  }

  /// Adds, changes and removes clusters according to their files. The agent calls this once a
  /// second.
  void follow(Setup setup) {
    Optional<ClusterFolder> folder = setup.settings().configured().folder();
    if (folder.isEmpty()) {
      return;
    }
    leaving.values().removeIf(thread -> !thread.isAlive());
    try {
      FolderWatch.Changes changes = folderWatch.look(folder.get());
      folderAlarms = List.of();
      changes.read().forEach(file -> applyFile(setup, file));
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

  private void applyFile(Setup setup, ClusterFile file) {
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
      services.host().log().accept(cluster.name(), READ_AGAIN);
    }
  }

  private ServedCluster named(String name) {
    return served.computeIfAbsent(name, _ -> new ServedCluster(name, services));
  }

  private void remove(Setup setup, String name) {
    if (isListed(setup.settings().configured(), name)) {
      // The removed file only duplicated the name of a cluster in the configuration, which stays.
      named(name).endFileAlarm();
      return;
    }
    ServedCluster cluster = served.remove(name);
    if (cluster != null) {
      cluster.stop();
      cluster.announceRemoval();
      // If an earlier cluster of this name is still stopping, this cluster never got loops. The
      // thread that waits for the earlier cluster is then kept.
      leaving.computeIfAbsent(
          name, _ -> Thread.ofPlatform().daemon().name("leaving").start(() -> awaitEnd(cluster)));
    }
  }

  private void awaitEnd(ServedCluster cluster) {
    try {
      cluster.awaitEnd(countdown());
    } catch (IOException failure) {
      services.host().log().accept(cluster.name(), "warning: " + AgentAlarm.describe(failure));
    } finally {
      cluster.giveUp();
    }
  }

  /// {@return a supplier of the time that remains of [#STOP_LIMIT], counted from now}
  static Supplier<Duration> countdown() {
    long deadline = System.nanoTime() + STOP_LIMIT.toNanos();
    return () -> Duration.ofNanos(deadline - System.nanoTime());
  }

  void stop() {
    all().forEach(ServedCluster::stop);
  }

  /// Waits until all clusters, including the removed ones, have stored their last revisions.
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
