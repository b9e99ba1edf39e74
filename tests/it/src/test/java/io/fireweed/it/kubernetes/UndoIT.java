package io.fireweed.it.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.fixtures.ControlPlane;
import io.fireweed.fixtures.Eventually;
import io.fireweed.fixtures.LoggedProcess;
import io.fireweed.fixtures.ProgramRun;
import io.fireweed.it.undo.Desk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// `fireweed undo` with a real API server, controller manager, `kubectl` and Helm. Each test has
/// namespaces of its own in one control plane, whose Secrets are encrypted.
@Tag("undo")
@Tag("release")
class UndoIT {
  private static final Duration PATIENCE = Duration.ofMinutes(5);
  private static final String CONFIRM = " --confirm --settle 500ms";
  private static final String MEMORY = "{..containers[0].resources.limits.memory}";

  private static final String CHART =
      """
      ---
      apiVersion: apps/v1
      kind: Deployment
      metadata: {name: NAME}
      spec:
        selector: {matchLabels: {app: NAME}}
        template:
          metadata: {labels: {app: NAME}}
          spec: {containers: [{name: main, image: 'app:{{ .Values.tag }}'}]}
      ---
      apiVersion: v1
      kind: Service
      metadata: {name: NAME}
      spec: {selector: {app: NAME}, ports: [{port: 80}]}
      ---
      apiVersion: v1
      kind: Secret
      metadata: {name: NAME}
      stringData: {password: hunter2}
      ---
      apiVersion: rbac.authorization.k8s.io/v1
      kind: ClusterRole
      metadata: {name: NAME}
      """
          .replace("NAME", "'{{ .Release.Name }}'");

  @TempDir static Path folder;
  private static ControlPlane plane;
  private static Desk desk;
  private static Operator operator;

  private long since;

  @BeforeAll
  static void start() throws IOException {
    plane =
        ControlPlane.start(
            folder.resolve("plane"),
            ControlPlane.Option.CONTROLLERS,
            ControlPlane.Option.ENCRYPTED_SECRETS);
    desk = new Desk(folder, plane.etcd());
    operator = Operator.configure(folder, plane, desk);
    Files.copy(folder.resolve("plane/encryption.yaml"), operator.keyFile());
  }

  @AfterAll
  static void stop() {
    try (ControlPlane _ = plane;
        Desk _ = desk) {
      // Both are null if the programs are missing.
    }
  }

  /// Without an agent, the deletions of one backup run would be one change.
  @BeforeEach
  void begin() {
    operator.fireweed("backup").requireSuccess();
    desk.export(plane.variables());
    since = desk.revision();
  }

  @Test
  void aBadApplyGoesBackWithoutTheLaterFixesAndItsUndoIsUndone() {
    String teams =
        IntStream.range(0, 4)
            .mapToObj(i -> Manifests.namespace("team" + i))
            .collect(Collectors.joining());
    apply(teams + shop("512Mi", "mode: safe", "tls: strict"));
    since = desk.revision();
    apply(shop("16Mi", "mode: fast, debug: 'on'", "tls: relaxed"));
    apply(ofShop(Manifests.application("team0", "app0", "app:fixed", "16Mi")));
    kubectl("patch secret db -n team0 -p {\"stringData\":{\"password\":\"rotated\"}}");
    String all = "deploy,cm,secret -A -l story=shop";
    String state = "{..limits.memory} {..image} {..data}";
    String bad = get(all, state);

    String undo = undoOf("20 Deployments");
    String preview = type(undo).requireSuccess().out();
    assertThat(preview)
        .contains(
            "deployment/app0 -n team0",
            "containers[name=main].resources.limits.memory: \"16Mi\" -> \"512Mi\"",
            "keeps the later change of containers[name=main].image",
            "data.tls: (hidden) -> (hidden)",
            "41 to edit; no open conflict",
            "add --confirm")
        .doesNotContain("last-applied", "c3RyaWN0", "strict");
    assertThat(type(undoOf("5 ConfigMaps", " -n team3 --kind cm")).requireSuccess().out())
        .contains("configmap/app3 -n team3", " 5 to edit");
    assertThat(get(all, state)).isEqualTo(bad);

    since = desk.revision();
    String done = type(undo + CONFIRM).requireSuccess().out();
    assertThat(done).contains("done: 41 written");
    String good = get(all, state);
    assertThat(good)
        .contains("app:fixed", "cm90YXRlZA==", "c3RyaWN0")
        .doesNotContain("16Mi", "debug");
    assertThat(get(all + " --show-managed-fields", "{..manager}")).doesNotContain("fireweed");
    assertThat(kubectl("apply view-last-applied deployment/app0 -n team0"))
        .contains("512Mi", "app:fixed");
    assertThat(type(undo + CONFIRM).requireSuccess().out()).contains("nothing to write");

    assertThat(type(undoOf("20 Deployments")).requireSuccess().out())
        .contains("by fireweed-undo", "\"512Mi\" -> \"16Mi\"", "41 to edit");
    String redone = type(takingBack(done) + CONFIRM).requireSuccess().out();
    assertThat(get(all, state)).isEqualTo(bad);
    type(takingBack(redone) + CONFIRM).requireSuccess();
    assertThat(get(all, state)).isEqualTo(good);
    assertThat(apply(ofShop(Manifests.application("team1", "app1", "app:1", "512Mi"))))
        .contains("unchanged");
    apply(ofShop(Manifests.application("team2", "app2", "app:1", "1Gi")), "--server-side");
  }

  @Test
  void aConflictShowsThreeValuesAndWaitsForASideAndServerSideAppliesGoOn() {
    apply(Manifests.namespace("clash") + pair("clash", "512Mi"), "--server-side");
    since = desk.revision();
    apply(pair("clash", "16Mi"), "--server-side");
    kubectl("set resources deployment/one -n clash --limits=memory=64Mi");

    String undo = undoOf("2 Deployments");
    ProgramRun refused = type(undo + CONFIRM).requireExit(4);
    assertThat(refused.out()).contains("before \"512Mi\", after the change \"16Mi\", now \"64Mi\"");
    assertThat(refused.err()).contains("[undo-conflict]", "--keep-later", "--overwrite");
    assertThat(get("deploy -n clash", MEMORY)).isEqualTo("64Mi 16Mi");
    type(undo + CONFIRM + " --keep-later").requireSuccess();
    assertThat(get("deploy -n clash", MEMORY)).isEqualTo("64Mi 512Mi");
    type(undo + CONFIRM + " --overwrite").requireSuccess();
    assertThat(get("deploy -n clash", MEMORY)).isEqualTo("512Mi 512Mi");
    apply(pair("clash", "1Gi"), "--server-side");
  }

  @Test
  void aBadProbeThatWasTunedLaterConflictsAsAWhole() {
    String plain = Manifests.application("probe", "one", "app:1", "1Gi");
    apply(Manifests.namespace("probe") + plain);
    since = desk.revision();
    apply(plain.replace("resources:", "livenessProbe: {tcpSocket: {port: 1}}, resources:"));
    String undo = undoOf("deployment/one");
    kubectl(
        "patch deployment/one -n probe --field-manager=tuner --type=json -p [{\"op\":\"add\",\"path\":\"/spec/template/spec/containers/0/livenessProbe/initialDelaySeconds\",\"value\":30}]");

    ProgramRun refused = type(undo + CONFIRM).requireExit(4);
    assertThat(refused.err()).as(refused.out()).contains("[undo-conflict]");
    assertThat(refused.out()).contains("livenessProbe: before (none)");
    type(undo + CONFIRM + " --overwrite").requireSuccess();
    assertThat(get("deployment/one -n probe", "{..containers[0]}")).doesNotContain("Probe");
  }

  @Test
  void aScaleToZeroAfterAWriteOfStatusIsListedAndGoesBack() {
    apply(Manifests.namespace("zero") + Manifests.application("zero", "one", "app:1", "1Gi"));
    kubectl("scale deployment/one -n zero --replicas=3");
    kubectl(
        "patch deployment/one -n zero --subresource=status --field-manager=reporter -p {\"status\":{\"collisionCount\":1}}");
    since = desk.revision();
    kubectl("scale deployment/one -n zero --replicas=0");

    type(undoOf("deployment/one") + CONFIRM).requireSuccess();

    assertThat(get("deployment/one -n zero", "{.spec.replicas}")).isEqualTo("3");
  }

  @Test
  void theWayBackKeepsAFixThatWasMadeDuringTheUndo() throws Exception {
    apply(Manifests.namespace("busy") + settings("busy", "a", "k: good, fix: 'no'"));
    apply(settings("busy", "b", "fix: 'no'"));
    since = desk.revision();
    kubectl("patch cm/a -n busy --field-manager=breaker -p {\"data\":{\"k\":\"bad\"}}");
    String undo = undoOfRange() + " --confirm --settle 5s";

    CompletableFuture<ProgramRun> running = CompletableFuture.supplyAsync(() -> type(undo));
    Eventually.within(
        PATIENCE,
        () -> "no write",
        () -> running.isDone() || get("cm/a -n busy", "{.data.k}").equals("good"));
    kubectl("patch cm/a cm/b -n busy --field-manager=fixer -p {\"data\":{\"fix\":\"yes\"}}");

    type(takingBack(running.get().requireSuccess().out()) + CONFIRM).requireSuccess();
    assertThat(get("cm/a cm/b -n busy", "{..data.k} {..data.fix}")).isEqualTo("bad yes yes");
  }

  @Test
  void anUndoThatStoppedBetweenItsTwoWritesIsFinishedByTheSameCommand() {
    apply(Manifests.namespace("half") + pair("half", "512Mi"), "--server-side");
    since = desk.revision();
    apply(pair("half", "16Mi"), "--server-side");
    String undo = undoOf("2 Deployments");
    kubectl(
        "set resources deployment/one -n half --limits=memory=512Mi --field-manager=fireweed-undo");

    assertThat(type(undo + CONFIRM).requireSuccess().out())
        .contains("only the managers")
        .doesNotContain("keeps");
    assertThat(get("deploy -n half", MEMORY)).isEqualTo("512Mi 512Mi");
    apply(pair("half", "1Gi"), "--server-side");
  }

  @Test
  void aKilledUndoIsFinishedByTheSameCommand() {
    Function<String, String> many =
        value ->
            IntStream.range(0, 100)
                .mapToObj(i -> settings("killed", "c" + i, "k: " + value))
                .collect(Collectors.joining());
    apply(Manifests.namespace("killed") + many.apply("old"), "--server-side");
    since = desk.revision();
    apply(many.apply("new"), "--server-side");
    String undo = undoOf("100 ConfigMaps") + CONFIRM;
    long before = desk.revision();
    try (LoggedProcess first = desk.start(words(undo), plane.variables())) {
      first.await(PATIENCE, "its first writes", () -> desk.revision() > before + 30);
      first.signal("KILL");
    }

    type(undo).requireSuccess();
    assertThat(get("cm -n killed -l story --show-managed-fields", "{..data.k} {..manager}"))
        .doesNotContain("new", "fireweed");
    apply(many.apply("next"), "--server-side");
  }

  @Test
  void aDefinitionAVolumeAndAClaimAreRemovedOnlyByForce() {
    String storage = "accessModes: [ReadWriteOnce], storageClassName: none";
    apply(
        Manifests.definition("forced.example.org")
            + Manifests.object(
                "v1",
                "PersistentVolumeClaim",
                "default",
                "data",
                "",
                "spec: {" + storage + ", resources: {requests: {storage: 2Gi}}}")
            + Manifests.object(
                "v1",
                "PersistentVolume",
                "default",
                "disk",
                "",
                "spec: {" + storage + ", capacity: {storage: 1Gi}, hostPath: {path: /none}}"),
        "--field-manager=storage");
    String undo = undoOf("1 PersistentVolumeClaim");
    String objects = "crd/widgets.forced.example.org pvc/data pv/disk";

    ProgramRun refused = type(undo + CONFIRM).requireExit(4);
    assertThat(refused.out().lines().filter(line -> line.contains("would be removed"))).hasSize(3);
    assertThat(refused.err()).contains("--force");
    assertThat(kubectl("get -o name " + objects)).hasLineCount(3);
    type(undo + CONFIRM + " --force").requireSuccess();
    kubectl("wait --for=delete --timeout=5m " + objects);
  }

  @Test
  void aSelectedObjectThatWentWithItsOwnerComesBackWithIt() {
    apply(Manifests.namespace("owned") + settings("owned", "owner", "k: v"));
    String reference =
        ", ownerReferences: [{apiVersion: v1, kind: ConfigMap, name: owner, uid: '%s'}]"
            .formatted(get("cm/owner -n owned", "{.metadata.uid}"));
    apply(Manifests.object("v1", "ConfigMap", "owned", "part", reference, ""));
    String uids = get("cm/owner cm/part -n owned", "{..metadata.uid}");
    since = desk.revision();
    kubectl("delete cm/owner -n owned");
    kubectl("wait --for=delete cm/part -n owned --timeout=5m");

    type(undoOf("went with configmap/owner", " --name part") + " --confirm").requireSuccess();
    assertThat(get("cm/owner cm/part -n owned", "{..metadata.uid}")).isEqualTo(uids);
  }

  @Test
  void anUninstalledReleaseIsDeployedAgainAndAnUpgradeIsLeftToHelm() throws IOException {
    Path chart = Files.createDirectories(folder.resolve("chart/templates")).getParent();
    Files.writeString(chart.resolve("Chart.yaml"), "apiVersion: v2\nname: app\nversion: 1.0.0\n");
    Files.writeString(chart.resolve("templates/all.yaml"), CHART);
    shell("helm install billing %s --set tag=1 -n pay --create-namespace".formatted(chart));
    shell("helm install mail %s --set tag=1 -n pay".formatted(chart));
    shell("helm upgrade billing %s --set tag=2 -n pay".formatted(chart));
    String all = "deploy,svc,secret,clusterrole -n pay";
    String uids = get(all, "{..metadata.uid}");
    shell("helm uninstall billing -n pay");
    shell("helm upgrade mail %s --set tag=2 -n pay".formatted(chart));
    String mail = get("secret -n pay -l name=mail", "{.items[*].metadata.resourceVersion}");

    String done = type(undoOf("uninstall billing") + " --confirm").requireSuccess().out();
    assertThat(type(takingBack(done)).requireSuccess().out())
        .contains("put back")
        .doesNotContain("by helm");
    assertThat(shell("helm list -n pay")).containsPattern("billing\\s+pay\\s+2\\s.*deployed");
    assertThat(get(all, "{..metadata.uid}").split(" ", -1)).contains(uids.split(" ", -1));
    assertThat(get("secret -n pay -l name=mail", "{.items[*].metadata.resourceVersion}"))
        .isEqualTo(mail);

    String redone = type(takingBack(done) + CONFIRM).requireSuccess().out();
    assertThat(shell("helm list -n pay")).contains("mail").doesNotContain("billing");
    type(takingBack(redone) + " --confirm").requireSuccess();
    since = desk.revision();
    shell("helm upgrade billing %s --set tag=3 -n pay".formatted(chart));

    String advice = type(undoOf("upgrade billing") + CONFIRM).requireExit(4).out();
    assertThat(get("deploy/billing -n pay", "{..image}")).isEqualTo("app:3");
    assertThat(shell(find("(helm rollback billing 2 .*)", advice))).contains("success");
    assertThat(get("deploy/billing -n pay", "{..image}")).isEqualTo("app:2");

    since = desk.revision();
    kubectl("set image deployment/billing main=app:wrong -n pay");
    type(undoOf("deployment/billing") + CONFIRM).requireSuccess();
    shell("helm upgrade billing %s --set tag=4 -n pay".formatted(chart));
  }

  @Test
  void whatAChangeCreatedIsRemovedWithWhatItTakesAlong() {
    apply(Manifests.namespace("fresh") + pair("fresh", "1Gi") + settings("fresh", "a", "k: v"));
    Eventually.within(
        PATIENCE, () -> "no pods", () -> kubectl("get pods -n fresh -o name").lines().count() == 2);
    String undo = undoOfRange();
    kubectl("label configmap/a -n fresh owner=me");

    assertThat(type(undo).requireExit(4).out())
        .contains("edited since", "takes with it replicaset/one-", "takes with it pod/one-");
    assertThat(type(undo + CONFIRM + " --overwrite").requireExit(4).err())
        .contains("namespace/fresh would be removed", "--force");
    assertThat(type(undo + CONFIRM + " --keep-later").requireSuccess().out())
        .contains("it would take configmap/a with it");
    assertThat(kubectl("get cm -n fresh -o name")).contains("configmap/a");
    assertThat(kubectl("get deploy -n fresh -o name")).isEmpty();
    type(undo + CONFIRM + " --overwrite --force").requireSuccess();
    assertThat(get("namespace/fresh --ignore-not-found", "{.status.phase}"))
        .isIn("Terminating", "");
  }

  @Test
  void aReplacedObjectAndATerminatingNamespaceComeBackWithTheirUids() {
    String finalized =
        Manifests.object("v1", "ConfigMap", "dying", "held", ", finalizers: [example.org/a]", "");
    apply(Manifests.namespace("dying") + finalized + settings("dying", "a", "k: old"));
    String state = "{..metadata.uid} {..data.k} {..deletionTimestamp}";
    String objects = "ns/dying cm/a cm/held -n dying";
    String before = get(objects, state);
    since = desk.revision();
    plane.kubectlReading(settings("dying", "a", "k: new"), "replace", "--force", "-f", "-");
    assertThat(type(undoOfRange() + CONFIRM).requireSuccess().out()).contains("1 to replace");
    assertThat(get(objects, state)).isEqualTo(before);

    begin();
    kubectl("delete namespace dying --wait=false");
    kubectl("wait --for=delete cm/a -n dying --timeout=5m");
    type(undoOf("namespace/dying") + " --confirm").requireSuccess();
    assertThat(get(objects, state)).isEqualTo(before);
  }

  @Test
  void nothingIsWrittenIfTheDryRunRefusesOneObject() {
    apply(
        Manifests.namespace("fixed")
            + settings("fixed", "a", "k: old")
            + settings("fixed", "b", "k: old"));
    since = desk.revision();
    apply(
        settings("fixed", "a", "k: new") + settings("fixed", "b", "k: new") + "immutable: true\n");

    String undo = undoOf("2 ConfigMaps");
    ProgramRun refused = type(undo + CONFIRM).requireExit(4);
    assertThat(refused.out()).contains("the API server refuses it", "immutable");
    assertThat(refused.err()).contains("[cannot-undo]");
    assertThat(get("cm/a cm/b -n fixed", "{..data.k}")).isEqualTo("new new");
    type(undo + CONFIRM + " --partial").requireExit(4);
    assertThat(get("cm/a cm/b -n fixed", "{..data.k}")).isEqualTo("old new");
  }

  @Test
  void aKubectlOfAnotherClusterIsRefusedAndWithoutOneTheCommandsArePrinted() throws IOException {
    String old = Manifests.namespace("far") + settings("far", "a", "k: old");
    String changed = settings("far", "a", "k: new") + settings("far", "b", "k: new");
    apply(old);
    since = desk.revision();
    apply(changed);
    String undo = undoOf("2 ConfigMaps");
    try (ControlPlane other = ControlPlane.start(folder.resolve("other"))) {
      other.kubectlReading(Manifests.namespace("far") + changed, "apply", "-f", "-");
      desk.export(other.variables());
      assertThat(type(undo + CONFIRM).requireExit(4).err()).contains("points at another cluster");
    }

    desk.export(Map.of("PATH", folder.resolve("nowhere").toString()));
    ProgramRun printed = type(undo + CONFIRM).requireExit(4);
    assertThat(printed.err()).contains("not on the PATH");
    assertThat(kubectlLines(printed)).hasSize(2).allSatisfy(UndoIT::shell);
    assertThat(get("cm -n far -l story", "{..data.k}")).isEqualTo("old");
    assertThat(kubectlLines(type(undo + CONFIRM).requireExit(4)))
        .hasSize(1)
        .allSatisfy(UndoIT::shell);
    assertThat(get("cm/a -n far --show-managed-fields", "{..manager}"))
        .isEqualTo("kubectl-client-side-apply");
    assertThat(type(undo + CONFIRM).requireSuccess().out()).contains("nothing to write");
  }

  @Test
  void anObjectThatIsStoredInAVersionWhichIsNotServedIsEdited() {
    String schema =
        "schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}";
    apply(
        Manifests.definition("old.example.org")
            .replaceFirst(
                "versions: .*",
                "versions: [{name: v1, served: false, storage: true, %1$s}, {name: v2, served: true, storage: false, %1$s}]"
                    .formatted(schema)));
    kubectl("wait --for=condition=Established crd/widgets.old.example.org --timeout=5m");
    String widget =
        Manifests.object("old.example.org/v2", "Widget", "default", "w", "", "spec: %s");
    apply(widget.formatted("{size: 1, colour: red}"));
    since = desk.revision();
    apply(widget.formatted("{size: 2, colour: red}"));
    String undo = undoOfRange();
    apply(widget.formatted("{size: 2, colour: blue}"));

    type(undo + CONFIRM).requireSuccess();
    assertThat(get("widgets.old.example.org/w", "{.spec.size} {.spec.colour}")).isEqualTo("1 blue");
  }

  /// The controller of an aggregated role stands for Argo CD or an autoscaler.
  @Test
  void aControllerThatRepeatsTheChangeIsNamed() {
    kubectl("create clusterrole contested --verb=get --resource=pods");
    since = desk.revision();
    kubectl("patch clusterrole contested --type=merge -p {\"rules\":null}");
    String undo = undoOfRange();
    kubectl("create clusterrole part --verb=list --resource=pods");
    kubectl("label clusterrole part part=yes");
    kubectl(
        "patch clusterrole contested --type=merge -p {\"aggregationRule\":{\"clusterRoleSelectors\":[{\"matchLabels\":{\"part\":\"yes\"}}]}}");
    kubectl("wait clusterrole/contested --for=jsonpath={.rules[0].verbs[0]}=list --timeout=5m");

    assertThat(type(undo + " --confirm --overwrite --settle 5s").requireExit(3).out())
        .contains("clusterrole-aggregation-controller has changed it again", "[undo-incomplete]");
  }

  private static String shop(String memory, String data, String tls) {
    return IntStream.range(0, 20)
            .mapToObj(i ->
                Manifests.application("team" + i % 4, "app" + i, "app:1", memory)
                    + settings("team" + i % 4, "app" + i, data))
            .collect(Collectors.joining())
            .transform(UndoIT::ofShop)
        + Manifests.object(
            "v1",
            "Secret",
            "team0",
            "db",
            ", labels: {story: shop}",
            "stringData: {password: first, " + tls + "}");
  }

  private static String ofShop(String manifests) {
    return manifests.replace("story: any", "story: shop");
  }

  private static String pair(String namespace, String memory) {
    return Manifests.application(namespace, "one", "app:1", memory)
        + Manifests.application(namespace, "two", "app:1", memory);
  }

  private static String settings(String namespace, String name, String data) {
    return Manifests.object(
        "v1", "ConfigMap", namespace, name, ", labels: {story: any}", "data: {" + data + "}");
  }

  /// {@return the command that `changes` prints, for the first change whose line has a text}
  private String undoOf(String what) {
    return undoOf(what, "");
  }

  private String undoOf(String what, String selectors) {
    operator.fireweed("backup").requireSuccess();
    String list =
        operator.fireweed("changes --since rev:" + since + selectors).requireSuccess().out();
    return find("to take one back: (.*)\n$", list)
        .replace("CHANGE", find("(?m)^ *(\\d+) .*" + Pattern.quote(what), list));
  }

  private String undoOfRange() {
    long until = desk.revision();
    operator.fireweed("backup").requireSuccess();
    return "fireweed undo --since rev:%d --until rev:%d -c %s"
        .formatted(since, until, folder.resolve("fireweed.yaml"));
  }

  private static String takingBack(String output) {
    operator.fireweed("backup").requireSuccess();
    return find("to take it back: (.*)", output);
  }

  private static String find(String pattern, String text) {
    Matcher found = Pattern.compile(pattern).matcher(text);
    assertThat(found.find()).as("%s in %s", pattern, text).isTrue();
    return found.group(1);
  }

  private static List<String> kubectlLines(ProgramRun run) {
    return run.out()
        .lines()
        .filter(line -> line.contains("kubectl ") && line.contains("uid"))
        .toList();
  }

  private static ProgramRun type(String command) {
    return desk.fireweed(words(command));
  }

  private static List<String> words(String command) {
    return Stream.of(command.split(" ", -1)).skip(1).toList();
  }

  private static String shell(String line) {
    return ProgramRun.of(List.of("sh", "-c", line), plane.variables(), PATIENCE)
        .requireSuccess()
        .out();
  }

  private static String apply(String manifests, String... flags) {
    return plane.kubectlReading(
        manifests, ("apply -f - " + String.join(" ", flags)).strip().split(" ", -1));
  }

  private static String get(String objects, String path) {
    return plane.kubectl(
        ("get " + objects).replace(' ', '\n').concat("\n-ojsonpath=" + path).split("\n", -1));
  }

  private static String kubectl(String words) {
    return plane.kubectl(words.split(" ", -1));
  }
}
