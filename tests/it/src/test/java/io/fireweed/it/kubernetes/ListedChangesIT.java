package io.fireweed.it.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.fixtures.ControlPlane;
import io.fireweed.fixtures.Eventually;
import io.fireweed.it.backup.RunningAgent;
import io.fireweed.it.undo.Desk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// What `fireweed changes` makes of kubectl and Helm, on a real control plane that an agent backs
/// up. The records of one release are encrypted, and those of the other can be read.
@Tag("undo")
@Tag("release")
class ListedChangesIT {
  private static final Duration PATIENCE = Duration.ofMinutes(5);
  private static final Map<String, String> READABLE = Map.of("HELM_DRIVER", "configmap");

  private static final String APPLICATION =
      """
      ---
      apiVersion: apps/v1
      kind: Deployment
      metadata: {name: app%1$d, namespace: team%2$d}
      spec:
        selector: {matchLabels: {app: app%1$d}}
        template:
          metadata: {labels: {app: app%1$d}}
          spec: {containers: [{name: c%1$d, image: 'app:1', resources: {limits: {memory: %3$s}}}]}
      ---
      apiVersion: v1
      kind: ConfigMap
      metadata: {name: app%1$d, namespace: team%2$d}
      data: {mode: %4$s}
      """;

  private static final String CHART =
      """
      {{ $name := .Release.Name }}
      ---
      apiVersion: apps/v1
      kind: Deployment
      metadata: {name: {{ $name }} }
      spec:
        selector: {matchLabels: {app: {{ $name }} }}
        template:
          metadata: {labels: {app: {{ $name }} }}
          spec: {containers: [{name: main, image: 'app:{{ .Values.tag }}'}]}
      ---
      apiVersion: v1
      kind: Service
      metadata: {name: {{ $name }} }
      spec: {selector: {app: {{ $name }} }, ports: [{port: 80}]}
      ---
      apiVersion: v1
      kind: Secret
      metadata: {name: {{ $name }} }
      stringData: {password: 'hunter{{ .Values.tag }}'}
      ---
      apiVersion: v1
      kind: ServiceAccount
      metadata: {name: {{ $name }} }
      ---
      apiVersion: rbac.authorization.k8s.io/v1
      kind: ClusterRole
      metadata: {name: {{ $name }} }
      rules: [{apiGroups: [''], resources: [pods], verbs: [get]}]
      ---
      apiVersion: v1
      kind: ConfigMap
      metadata:
        name: {{ $name }}-hook
        annotations: {helm.sh/hook: pre-upgrade, helm.sh/hook-delete-policy: hook-succeeded}
      """;

  @TempDir Path folder;

  @Test
  void eachCommandIsOneLineWithItsProgramAndItsFields() throws IOException {
    try (ControlPlane plane =
            ControlPlane.start(
                folder.resolve("plane"),
                ControlPlane.Option.CONTROLLERS,
                ControlPlane.Option.ENCRYPTED_SECRETS);
        Desk desk = new Desk(folder, plane.etcd())) {
      fill(plane);
      Path file =
          Files.writeString(
              folder.resolve("fireweed.yaml"),
              "repository: backups\nmachine-id: a\ncluster: {name: prod, endpoints: ['%s']}\nbackup: {same-disk: accept, work-dir: agent}\n"
                  .formatted(plane.etcd().clientUrl()));
      plane.etcd().etcdctl("compact", Long.toString(desk.revision())).requireSuccess();
      try (RunningAgent agent = new RunningAgent(file, Map.of())) {
        agent.awaitWatching(desk.revision());
        useKubectl(plane);
        useHelm(plane);
        kubectl(plane, "patch secret db -n team0 -p {\"stringData\":{\"password\":\"two\"}}");
        agent.await(RunningAgent.stored(desk.revision()));
      }

      Operator operator = new Operator(folder, desk);
      String out = operator.fireweed("changes").requireSuccess().out();
      assertThat(out.lines().skip(1).map(ListedChangesIT::withoutNameAndTime))
          .as(out)
          .startsWith(
              "kubectl 20 Deployments and 20 ConfigMaps in 4 namespaces",
              "resources.limits.memory: 512Mi -> 16Mi (20 times), data.mode: safe -> fast (20 times)",
              "kubectl deployment/app0 in team0",
              "image: app:1 -> app:2",
              "kubectl deployment/app1 in team1",
              "replicas: 1 -> 3",
              "kubectl deployment/app1 in team1",
              "replicas: 3 -> 2",
              "kubectl configmap/app2 in team2",
              "data.mode: fast -> slow",
              "argocd configmap/app3 in team3",
              "data.mode: fast -> exact",
              "kubectl create namespace/shop",
              "delete namespace/old, and N objects with it",
              "delete deployment/app4 in team0, and N objects with it",
              "helm install billing: 5 objects (namespace shop)",
              "helm install mail: 6 objects (namespace post)",
              "helm upgrade billing: 3 objects (namespace shop, release revision 2)",
              "image: app:1 -> app:2",
              "helm upgrade mail: 3 objects (namespace post, release revision 2)",
              "image: app:1 -> app:2",
              "helm rollback mail: 2 objects (namespace post, release revision 3)",
              "image: app:2 -> app:1",
              "helm uninstall billing: 5 objects (namespace shop)",
              "helm uninstall mail: 5 objects (namespace post)",
              "secret/db in team0");
      String apply = out.lines().toList().get(1);
      long name = Long.parseLong(apply.strip().split(" ", -1)[0]);
      assertThat(operator.fireweed("changes --since rev:" + (name + 20)).requireSuccess().out())
          .contains(apply);
      assertThat(operator.fireweed("changes --deleted").requireSuccess().out())
          .containsPattern("it is a part of helm uninstall billing.*\n +fireweed undo \\S+ \\d+ ")
          .doesNotContain("secret/sh.helm.release.v1.billing");
    }
  }

  /// How many pods go with their owner depends on the pace of the controllers.
  private static String withoutNameAndTime(String line) {
    return line.replaceFirst("^ *\\d+ +(<=)?[\\d :-]+ ", "")
        .replaceFirst(", and \\d+ objects", ", and N objects")
        .replaceAll(" +", " ")
        .strip();
  }

  private static void fill(ControlPlane plane) {
    String namespaces =
        Stream.of("team0", "team1", "team2", "team3", "old")
            .map("---\napiVersion: v1\nkind: Namespace\nmetadata: {name: %s}\n"::formatted)
            .collect(Collectors.joining());
    plane.kubectlReading(namespaces + applications("512Mi", "safe"), "apply", "-f", "-");
    kubectl(plane, "create deployment web --image=none -n old");
    kubectl(plane, "create secret generic db --from-literal=password=one -n team0");
    Supplier<String> pods = () -> kubectl(plane, "get pods -A -o name");
    Eventually.within(PATIENCE, pods, () -> pods.get().lines().count() == 21);
  }

  private static String applications(String memory, String mode) {
    return IntStream.range(0, 20)
        .mapToObj(i -> APPLICATION.formatted(i, i % 4, memory, mode))
        .collect(Collectors.joining());
  }

  /// A namespace takes Kubernetes 5 seconds to delete, which parts that deletion from the next.
  private static void useKubectl(ControlPlane plane) {
    plane.kubectlReading(applications("16Mi", "fast"), "apply", "-f", "-");
    kubectl(plane, "set image deployment/app0 c0=app:2 -n team0");
    kubectl(plane, "scale deployment/app1 --replicas=3 -n team1");
    kubectl(plane, "scale deployment/app1 --replicas=2 -n team1");
    plane.use(
        "kubectl",
        Map.of("KUBE_EDITOR", "sed -i s/fast/slow/"),
        List.of("edit", "configmap/app2", "-n", "team2"));
    plane.kubectlReading(
        "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: app3, namespace: team3}\ndata: {mode: exact}",
        "apply --server-side --force-conflicts --field-manager=argocd -f -".split(" ", -1));
    kubectl(plane, "create namespace shop");
    kubectl(plane, "delete namespace old");
    kubectl(plane, "delete deployment/app4 -n team0");
  }

  private void useHelm(ControlPlane plane) throws IOException {
    Path chart = folder.resolve("chart");
    Files.createDirectories(chart.resolve("templates"));
    Files.writeString(chart.resolve("Chart.yaml"), "apiVersion: v2\nname: app\nversion: 1.0.0\n");
    Files.writeString(chart.resolve("templates/all.yaml"), CHART);
    helm(plane, Map.of(), "install billing %s --set tag=1 -n shop".formatted(chart));
    helm(
        plane, READABLE, "install mail %s --set tag=1 -n post --create-namespace".formatted(chart));
    helm(plane, Map.of(), "upgrade billing %s --set tag=2 -n shop".formatted(chart));
    helm(plane, READABLE, "upgrade mail %s --set tag=2 -n post".formatted(chart));
    helm(plane, READABLE, "rollback mail 1 -n post");
    helm(plane, Map.of(), "uninstall billing -n shop");
    helm(plane, READABLE, "uninstall mail -n post");
  }

  private static String kubectl(ControlPlane plane, String words) {
    return plane.kubectl(words.split(" ", -1));
  }

  private static void helm(ControlPlane plane, Map<String, String> variables, String words) {
    plane.use("helm", variables, List.of(words.split(" ", -1)));
  }
}
