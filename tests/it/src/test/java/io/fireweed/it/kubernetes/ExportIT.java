package io.fireweed.it.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.fixtures.ControlPlane;
import io.fireweed.fixtures.ProgramRun;
import io.fireweed.format.wire.Bytes;
import io.fireweed.it.Checkout;
import io.fireweed.it.Page;
import io.fireweed.it.undo.Desk;
import io.fireweed.kubernetes.revival.Fields;
import io.fireweed.kubernetes.value.FieldChange;
import io.fireweed.kubernetes.value.FieldChanges;
import io.fireweed.kubernetes.value.Node;
import io.fireweed.kubernetes.value.PlainJson;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Real API servers judge what `fireweed export` prints. Only the commands of the guide are typed,
/// and those that they print.
@Tag("undo")
@Tag("release")
class ExportIT {
  private static final Page PAGE = Page.of("docs/restore/manifests.md");
  private static final Path FILES = Checkout.root().resolve("tests/it/src/test/resources/export");
  private static final String KINDS =
      "sa,secret,cm,pvc,deploy,sts,ds,job,cronjob,svc,ing,netpol,role,rolebinding,hpa,pdb,widgets,quota";

  /// What may differ between an object and its copy in another cluster.
  private static final Pattern OF_ITS_CLUSTER =
      Pattern.compile(
          String.join(
              "|",
              ".*\\.(status.*|metadata\\.(uid|resourceVersion|creationTimestamp|generation))",
              ".*(last-applied-configuration|controller-uid|io/revision|service-account.uid).*",
              ".*\\.metadata\\.annotations",
              "Service-(web|front)\\.spec\\.(clusterIP.*|healthCheckNodePort)",
              "Service-front\\.spec\\.ports\\[name=allocated]\\.nodePort",
              "PersistentVolumeClaim-data\\.(spec\\.volumeName|.*pv\\.kubernetes\\.io.*)",
              "(Secret-token|ConfigMap-kube-root-ca-crt)\\.data.*"));

  @TempDir Path folder;

  private ControlPlane plane;
  private Desk desk;
  private Operator operator;

  @Test
  void aNamespaceIsCopiedIntoAnotherClusterAndBesideItself() throws IOException {
    try (ControlPlane started =
            ControlPlane.start(
                folder.resolve("one"),
                ControlPlane.Option.CONTROLLERS,
                ControlPlane.Option.ENCRYPTED_SECRETS);
        Desk opened = new Desk(folder, started.etcd())) {
      plane = started;
      desk = opened;
      operator = Operator.configure(folder, plane, desk);
      Files.copy(folder.resolve("one/encryption.yaml"), operator.keyFile());
      fill();
      operator.fireweed("backup").requireSuccess();

      secretsAreLeftOutUnlessAskedFor();
      copyBesideTheOriginal();
      try (ControlPlane other =
          ControlPlane.start(folder.resolve("two"), ControlPlane.Option.CONTROLLERS)) {
        copyInto(other);
      }
    }
  }

  private void fill() {
    plane.kubectl("apply", "-f", FILES.resolve("cluster.yaml").toString());
    plane.kubectl("wait", "--for=condition=established", "crd/widgets.example.org", "--timeout=5m");
    helm("one", "install", "billing", FILES.resolve("chart").toString(), "-n", "shop");
    plane.kubectl("apply", "-n", "shop", "-f", FILES.resolve("shop.yaml").toString());
    // The widget stays stored as v1, which is served no longer.
    plane.kubectl(
        "patch",
        "crd/widgets.example.org",
        "--type=json",
        "-p=[{'op':'replace','path':'/spec/versions/0/served','value':false}]".replace('\'', '"'));
    plane.kubectl(
        "patch", "-n", "shop", "sa/default", "-p={\"imagePullSecrets\":[{\"name\":\"db\"}]}");
    await(plane, "--for=jsonpath={.status.phase}=Bound", "pvc/data");
    awaitControllers(plane);
  }

  private static void awaitControllers(ControlPlane cluster) {
    await(cluster, "--for=jsonpath={.status.replicas}=2", "deployment/web");
    await(cluster, "--for=create", "pvc/disk-db-0");
    await(cluster, "--for=jsonpath={.data.token}", "secret/token");
  }

  private static void await(ControlPlane cluster, String condition, String object) {
    cluster.kubectl("wait", "-n", "shop", condition, object, "--timeout=4m");
  }

  private void secretsAreLeftOutUnlessAskedFor() {
    ProgramRun run = operator.fireweed("export @latest -n shop -w json").requireSuccess();
    assertThat(run.out())
        .doesNotContain("\"Secret\"", "\"uid\"", "\"status\"", "ReplicaSet", "Endpoint", "disk-db")
        .doesNotContain("kube-root-ca.crt\",\"namespace", "controller-uid", "volumeName");
    assertThat(run.err()).contains("left out secret/db", "--show-secrets", "replicasets");

    plane.kubectl("set", "image", "-n", "shop", "deployment/web", "web=web:2");
    plane.kubectlReading(run.out(), "apply", "-f", "-");
    assertThat(field(plane, "shop", "deployment/web", "spec.template.spec.containers[0].image"))
        .isEqualTo("web:1");
    operator.fireweed("export @latest -n shop --kind secret").requireExit(4);
    operator.fireweed("export @latest -n typo").requireExit(5);
  }

  private void copyBesideTheOriginal() {
    ProgramRun run = follow("Copy a namespace beside the original");
    plane.kubectlReading(run.out(), "apply", "-f", "-");
    printedCommands(run, "clusterrolebinding").forEach(words -> apply(plane, words));

    assertThat(run.err()).contains("secret/db: a value still names the old namespace");
    assertThat(field(plane, "shop-old", "secret/db", "data.password"))
        .isEqualTo("b3Blbi1zZXNhbWU=");
    assertThat(field(plane, "shop-old", "netpol/inside", "spec")).contains("shop-old");
    assertThat(
            Stream.of(
                    "shop-old configmaps -n shop-old",
                    "shop-old configmaps -n shop",
                    "shop configmaps -n shop-old",
                    "shop-old nodes",
                    "shop nodes")
                .map(this::mayList))
        .containsExactly(true, false, false, true, true);
    helm("one", "install", "billing", FILES.resolve("chart").toString(), "-n", "shop-old");
    helm("one", "uninstall", "billing", "-n", "shop-old");
    plane.kubectl("get", "-n", "shop", "configmap/billing");
  }

  /// @param question the namespace of the account `web`, and what it wants to list
  private boolean mayList(String question) {
    String[] parts = question.split(" ", 2);
    String words = "auth can-i list %s --as=system:serviceaccount:%s:web";
    return plane.attempt(words.formatted(parts[1], parts[0]).split(" ", -1)).exitCode() == 0;
  }

  private void copyInto(ControlPlane other) {
    ProgramRun run = follow("Copy a namespace into another cluster");
    assertThat(printedCommands(run, "")).hasSize(3).allSatisfy(words -> apply(other, words));
    other.kubectl("wait", "--for=condition=established", "crd/widgets.example.org", "--timeout=5m");
    other.kubectlReading(run.out(), "apply", "-f", "-");
    awaitControllers(other);

    assertThat(FieldChanges.between(objects(plane), objects(other)).first())
        .map(FieldChange::path)
        .filteredOn(OF_ITS_CLUSTER.asMatchPredicate().negate())
        .isEmpty();
    assertThat(field(other, "shop", "crd/widgets.example.org", "spec"))
        .isEqualTo(field(plane, "shop", "crd/widgets.example.org", "spec"));
    other.kubectl("get", "-n", "shop", "pod/debug", "clusterrolebinding/node-reader");
    assertThat(run.err()).contains("Helm 4 then needs --force-conflicts");
    String chart = FILES.resolve("chart").toString();
    helm("two", "upgrade", "billing", chart, "-nshop", "--set=rate=2", "--force-conflicts");
    assertThat(field(other, "shop", "configmap/billing", "data.rate")).isEqualTo("2");
  }

  /// {@return the run of the guide's `fireweed export`, whose output the guide gives to `kubectl`}
  private ProgramRun follow(String heading) {
    String line =
        PAGE.steps().stream()
            .filter(step -> step.heading().equals(heading))
            .findFirst()
            .orElseThrow()
            .command();
    assertThat(line).matches("fireweed export .* \\| kubectl (--context other )?apply -f -");
    return operator
        .fireweed(
            line.substring("fireweed ".length(), line.indexOf(" |"))
                .replace("$REPO@rev:$REV", folder.resolve("repo") + "@latest"))
        .requireSuccess();
  }

  private static List<List<String>> printedCommands(ProgramRun run, String kind) {
    return Pattern.compile("fireweed (export .*--kind " + kind + ".*)")
        .matcher(run.err())
        .results()
        .map(found -> List.of(found.group(1).split(" ", -1)))
        .toList();
  }

  private void apply(ControlPlane cluster, List<String> words) {
    cluster.kubectlReading(desk.fireweed(words).requireSuccess().out(), "apply", "-f", "-");
  }

  private static String field(ControlPlane cluster, String namespace, String object, String path) {
    return cluster.kubectl("get", "-n", namespace, object, "-o", "jsonpath={." + path + "}");
  }

  /// {@return the objects of `shop` under names such as `Service-web`}
  private static Node.Mapping objects(ControlPlane cluster) {
    String list = cluster.kubectl("get", "-n", "shop", KINDS, "-o", "json");
    SortedMap<String, Node> objects = new TreeMap<>();
    new Fields(PlainJson.find(Bytes.ofUtf8(list)).orElseThrow())
        .items("items")
        .forEach(one ->
            objects.put(
                one.text("kind") + "-" + one.text("metadata", "name").replace('.', '-'),
                one.node()));
    assertThat(objects).hasSizeGreaterThan(20);
    return new Node.Mapping(objects);
  }

  private void helm(String cluster, String... words) {
    Path home = folder.resolve(cluster);
    ProgramRun.of(
            Stream.concat(
                    Stream.of(Checkout.root().resolve(".fireweed/kubernetes/bin/helm").toString()),
                    Stream.of(words))
                .toList(),
            Map.of("KUBECONFIG", home.resolve("kubeconfig").toString(), "HOME", home.toString()),
            Duration.ofMinutes(5))
        .requireSuccess();
  }
}
