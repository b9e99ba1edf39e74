package io.fireweed.agent;

import io.fireweed.backup.fetch.watch.SharedWatch;
import io.fireweed.backup.state.agent.SnapshotSlots;
import io.fireweed.recovery.kubeadm.KubeadmSettings;
import io.fireweed.settings.Settings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/// Makes the context for a loop that a test runs round by round, without an agent or a cluster.
final class TestContexts {
  /// The loops under test never call this endpoint.
  private static final String CLUSTER = "cluster: {name: prod, endpoints: 'https://127.0.0.1:1'}\n";

  private TestContexts() {}

  /// {@return a context with the repository `root/backups`, and with no etcd program for drills}
  ///
  /// @param yaml further sections of the configuration
  static LoopContext in(Path root, String yaml, InstantSource clock, Consumer<String> log)
      throws IOException {
    String location = "file:" + Files.createDirectory(root.resolve("backups"));
    Path file = root.resolve("fireweed.yaml");
    Files.writeString(file, "repository: " + location + "\n" + CLUSTER + yaml);
    Settings settings = KubeadmSettings.read(file, Map.of());
    Settings.Cluster cluster = settings.clusters().getFirst();
    Agent.Host host =
        new Agent.Host(
            "a", Map.of(), Optional.empty(), clock, (_, _) -> {}, (_, _, hint) -> hint.text());
    ClusterSetup setup =
        new ClusterSetup(new Setup(settings), cluster, new SharedWatch(clock, _ -> {}), host);
    return new LoopContext(
        cluster.name(),
        new Destination(location, location, new SnapshotSlots()),
        Files.createDirectory(root.resolve("work")),
        () -> setup,
        host,
        line -> log.accept(line.text()));
  }
}
