package io.fireweed.it.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.cli.fireweed.Fireweed;
import io.fireweed.fixtures.ControlPlane;
import io.fireweed.fixtures.Eventually;
import io.fireweed.fixtures.OwnJvm;
import io.fireweed.fixtures.ProgramRun;
import io.fireweed.format.text.ShellWord;
import io.fireweed.it.backup.RunningAgent;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// What `fireweed changes` makes of the deletions of a real control plane that an agent backs up.
@Tag("undo")
@Tag("release")
class FoundDeletionsIT {
  private static final Duration PATIENCE = Duration.ofMinutes(5);

  private static final String DEFINITION =
      """
      apiVersion: apiextensions.k8s.io/v1
      kind: CustomResourceDefinition
      metadata: {name: widgets.example.com}
      spec:
        group: example.com
        scope: Namespaced
        names: {plural: widgets, singular: widget, kind: Widget}
        versions: [{name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object}}}]
      """;

  @TempDir Path folder;

  @Test
  void eachDeletionIsOneLineAndTheNamespaceComesBackByItsCommand() throws IOException {
    try (ControlPlane plane =
        ControlPlane.start(
            folder.resolve("plane"),
            ControlPlane.Option.CONTROLLERS,
            ControlPlane.Option.ENCRYPTED_SECRETS)) {
      fill(plane);
      Path file =
          Files.writeString(
              folder.resolve("fireweed.yaml"),
              "repository: backups\nmachine-id: a\ncluster: {name: prod, endpoints: ['%s']}\nbackup: {same-disk: accept, work-dir: agent}\n"
                  .formatted(plane.etcd().clientUrl()));
      plane.etcd().etcdctl("compact", Long.toString(revision(plane))).requireSuccess();
      try (RunningAgent agent = new RunningAgent(file, Map.of())) {
        agent.awaitWatching(revision(plane));
        String uids = uids(plane);
        plane.kubectl("delete", "deployment", "web", "-n", "tree");
        plane.kubectl("delete", "deployments", "--all", "-n", "all");
        plane.kubectl("delete", "deployment", "web", "-n", "first", "--cascade=foreground");
        plane.kubectl("delete", "crd", "widgets.example.com");
        plane.kubectl("delete", "namespace", "shop");
        awaitPods(plane, 0);
        agent.await(RunningAgent.stored(revision(plane)));

        String out = type("fireweed changes -c fireweed.yaml --deleted");
        assertThat(out.lines().filter(line -> line.contains("last revision before")))
            .as(out)
            .map(line -> line.replaceFirst(".*  delete +(.*), last revision.*", "$1"))
            .filteredOn(what -> !what.startsWith("apiservices"))
            .satisfiesExactly(
                what ->
                    assertThat(what)
                        .isEqualTo("deployment/web in tree with its dependants: 4 keys"),
                what ->
                    assertThat(what)
                        .isEqualTo("deployment/api in all and more of its kind: 8 keys"),
                what ->
                    assertThat(what).startsWith("deployment/web in first with its dependants: "),
                what -> assertThat(what).endsWith("/widgets.example.com with its objects: 3 keys"),
                what -> assertThat(what).startsWith("namespace/shop with what was in it: "));
        String command =
            out.lines().filter(line -> line.contains("--namespace shop")).findFirst().orElseThrow();
        String point = command.strip().split(" ", -1)[2];
        assertThat(type("fireweed get " + point + " namespace/shop"))
            .contains("phase: Active")
            .doesNotContain("deletionTimestamp");
        assertThat(type("fireweed log -c fireweed.yaml @latest namespace/shop"))
            .contains("status.phase: \"Active\" -> \"Terminating\"");
        type(command);
        Eventually.within(PATIENCE, () -> uids(plane), () -> uids(plane).equals(uids));
      }
    }
  }

  private static void fill(ControlPlane plane) {
    for (String namespace : List.of("shop", "tree", "all", "first")) {
      plane.kubectl("create", "namespace", namespace);
      plane.kubectl("create", "deployment", "web", "--image=none", "--replicas=2", "-n", namespace);
    }
    plane.kubectl("create", "deployment", "api", "--image=none", "--replicas=2", "-n", "all");
    plane.kubectl("create", "service", "clusterip", "web", "--tcp=80", "-n", "shop");
    plane.kubectl("create", "secret", "generic", "tls", "--from-literal=a=b", "-n", "shop");
    plane.kubectlReading(DEFINITION, "apply", "-f", "-");
    plane.kubectl("wait", "--for=condition=Established", "crd/widgets.example.com", "--timeout=5m");
    for (String name : List.of("one", "two")) {
      plane.kubectlReading(
          "{apiVersion: example.com/v1, kind: Widget, metadata: {name: %s, namespace: tree}}"
              .formatted(name)
              .transform("---\n"::concat),
          "apply",
          "-f",
          "-");
    }
    awaitPods(plane, 10);
  }

  private static void awaitPods(ControlPlane plane, int count) {
    Supplier<String> pods = () -> plane.kubectl("get", "pods", "-A", "-o", "name");
    Eventually.within(PATIENCE, pods, () -> pods.get().lines().count() == count);
  }

  private static String uids(ControlPlane plane) {
    return plane.kubectl(
        "get",
        "deployments,replicasets,pods,services,secrets",
        "-n",
        "shop",
        "-o",
        "jsonpath={..metadata.uid}");
  }

  private static long revision(ControlPlane plane) {
    String json = plane.etcd().etcdctl("get", "none", "-w", "json").requireSuccess().out();
    return Long.parseLong(json.replaceFirst("(?s).*\"revision\":(\\d+).*", "$1"));
  }

  /// {@return what a line prints in a shell}
  private String type(String line) {
    List<String> program = OwnJvm.command();
    program.addAll(
        List.of("-XX:TieredStopAtLevel=1", "-cp", OwnJvm.classPath(), Fireweed.class.getName()));
    String script =
        "cd %s; fireweed() { %s \"$@\"; }; %s"
            .formatted(
                ShellWord.of(folder),
                program.stream().map(ShellWord::of).collect(Collectors.joining(" ")),
                line);
    return ProgramRun.of(List.of("sh", "-c", script), Map.of(), PATIENCE).requireSuccess().out();
  }
}
