package io.fireweed.bench;

import io.fireweed.fixtures.ControlPlane;
import io.fireweed.fixtures.Eventually;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// Undoes a change of 1,000 objects in a heap of 256 MiB, while the controllers react to it. The
/// change is a server-side apply, because a client-side apply takes many times as long.
final class UndoObjectsBench {
  private static final Duration PATIENCE = Duration.ofMinutes(10);
  private static final int DEPLOYMENTS = 200;
  private static final int OBJECTS = 1000;
  private static final String DEPLOYMENT =
      """
      ---
      apiVersion: apps/v1
      kind: Deployment
      metadata: {name: app%1$d}
      spec:
        selector: {matchLabels: {app: app%1$d}}
        template:
          metadata: {labels: {app: app%1$d}}
          spec: {containers: [{name: main, image: 'app:1', resources: {limits: {memory: %2$s}}}]}
      """;
  private static final String CONFIG_MAP =
      "---\n{apiVersion: v1, kind: ConfigMap, metadata: {name: app%d}, data: {a: %s}}\n";

  private final Installation installation;

  UndoObjectsBench(Installation installation) {
    this.installation = installation;
  }

  /// Prints a table in Markdown.
  void run() throws IOException {
    installation.remove("");
    Files.createDirectories(installation.folder().resolve("store"));
    try (ControlPlane plane =
        ControlPlane.start(
            installation.folder().resolve("plane"), ControlPlane.Option.CONTROLLERS)) {
      String configuration =
          installation.configure(
              "store",
              plane.etcd().clientUrl(),
              "backup: {same-disk: accept, work-dir: state}\n" + installation.encryption());
      apply(plane, "512Mi");
      awaitPods(plane, DEPLOYMENTS);
      installation.fireweed("backup", "-c", configuration);
      String since = "rev:" + revision(plane);
      Duration applying = apply(plane, "16Mi");
      awaitPods(plane, 2 * DEPLOYMENTS);
      installation.fireweed("backup", "-c", configuration);

      Sample undo =
          installation.fireweed(
              plane.variables(), "undo", "--since", since, "--confirm", "-c", configuration);
      installation.requireSaid("done: " + OBJECTS + " written");
      String objects = plane.kubectl("get", "deploy,cm", "--show-managed-fields", "-o", "json");
      if (objects.contains("16Mi") || objects.contains("fireweed-undo")) {
        throw new IOException("expected the objects as they were, found traces of the change");
      }
      IO.println("| job | seconds |\n|---|---:|");
      printRow("kubectl apply --server-side", applying);
      printRow("fireweed undo --confirm", undo.wall());
    }
    installation.remove("");
  }

  /// {@return how long it took}
  private static Duration apply(ControlPlane plane, String memory) {
    String objects =
        IntStream.range(0, OBJECTS)
            .mapToObj(i -> (i < DEPLOYMENTS ? DEPLOYMENT : CONFIG_MAP).formatted(i, memory))
            .collect(Collectors.joining());
    long beganNanos = System.nanoTime();
    plane.kubectlReading(objects, "apply", "--server-side", "-f", "-");
    return Duration.ofNanos(System.nanoTime() - beganNanos);
  }

  private static String revision(ControlPlane plane) {
    return plane
        .kubectl("get", "--raw", "/api/v1/namespaces?limit=1")
        .replaceFirst("(?s).*?\"resourceVersion\":\"(\\d+)\".*", "$1");
  }

  private static void awaitPods(ControlPlane plane, int count) {
    Eventually.within(
        PATIENCE,
        () -> "the controllers are behind",
        () -> plane.kubectl("get", "pods", "-o", "name").lines().count() >= count);
  }

  private static void printRow(String job, Duration took) {
    IO.println(String.format(Locale.ROOT, "| `%s` | %.1f |", job, took.toMillis() / 1000.0));
  }
}
