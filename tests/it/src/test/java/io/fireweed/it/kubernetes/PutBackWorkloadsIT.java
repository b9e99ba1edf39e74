package io.fireweed.it.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.fixtures.ControlPlane;
import io.fireweed.fixtures.ProgramRun;
import io.fireweed.format.fault.Code;
import io.fireweed.format.wire.Bytes;
import io.fireweed.host.Retry;
import io.fireweed.it.undo.Desk;
import io.fireweed.kubernetes.meta.Metadata;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/// Workloads run again after a put-back, and no data is deleted because of one.
///
/// Pods are bound to a node that has no kubelet, so a deleted pod terminates until the test ends
/// it.
@Tag("undo")
@Tag("release")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class PutBackWorkloadsIT {
  /// Less than the five minutes after which a controller stops waiting for a pod that it asked for.
  private static final Duration PATIENCE = Duration.ofMinutes(2);

  private static final String POD =
      "nodeName: n1, tolerations: [{operator: Exists}], terminationGracePeriodSeconds: 45, containers: [{name: main, image: none}]";
  private static final String STORAGE = "accessModes: [ReadWriteOnce], storageClassName: ''";

  private ControlPlane plane;
  private Desk desk;

  @BeforeAll
  void start(@TempDir Path folder) throws IOException {
    plane = ControlPlane.start(folder, ControlPlane.Option.CONTROLLERS);
    desk = new Desk(folder, plane.etcd());
    create(Manifests.object("v1", "Node", "", "n1", "", ""));
  }

  @AfterAll
  void stop() {
    if (plane != null) {
      desk.close();
      plane.close();
    }
  }

  @Test
  void workloadsGetNewPodsWhileTheNamespaceTerminatesAndAfterItIsGone() throws Exception {
    create(Manifests.namespace("shop"));
    await("the service account", () -> has("serviceaccounts/shop/default"));
    create(
        workload("Deployment", "web")
            + workload("StatefulSet", "db")
            + workload("DaemonSet", "logs")
            + Manifests.service("shop", "web", "ports: [{port: 80}]")
            + Manifests.object(
                "batch/v1",
                "Job",
                "shop",
                "once",
                "",
                "spec: {backoffLimit: 0, template: {spec: {restartPolicy: Never, %s}}}"
                    .formatted(POD))
            + Manifests.object("v1", "Pod", "shop", "bare", "", "spec: {%s}".formatted(POD)));
    await("five pods", () -> runningPods().size() == 5);
    giveWebAnAddress("192.0.2.1");
    Map<String, String> pods = runningPods();
    String listing =
        "get -n shop deploy,rs,sts,ds,job,controllerrevisions,svc -o jsonpath={..metadata.uid}";
    String owners = kubectl(listing);
    String words = desk.save() + " --namespace shop --overwrite --confirm";

    kubectl("delete namespace/shop --wait=false");
    await(
        "the pods terminate, and the Job fails",
        () -> runningPods().isEmpty() && jobConditions().contains("Fail"));
    try (ExecutorService operator = Executors.newSingleThreadExecutor()) {
      Future<ProgramRun> run = operator.submit(() -> desk.putBack(words));
      // The StatefulSet and the DaemonSet wait for their old pods.
      await("new pods beside the old ones", () -> runningPods().size() >= 2);
      assertThat(runningPods().values()).doesNotContainAnyElementsOf(pods.values());
      kubectl("delete -n shop --force --wait=false pod " + String.join(" ", pods.keySet()));
      assertThat(run.get().requireSuccess().out())
          .contains(
              "its controller starts a new pod",
              "job/once in shop was running",
              "written when its old containers have stopped")
          .doesNotContain("/events/");
    }
    requireNewPods(pods);
    assertThat(kubectl(listing)).isEqualTo(owners);
    giveWebAnAddress("192.0.2.2");

    kubectl("delete namespace/shop --wait=false");
    kubectl("delete -n shop --force --wait=false pod --all");
    await("the namespace is gone", () -> !has("namespaces/shop"));
    desk.putBack(words).requireSuccess();
    requireNewPods(pods);
    assertThat(kubectl(listing)).isEqualTo(owners);
    giveWebAnAddress("192.0.2.3");
  }

  @Test
  void aVolumeIsNotHandedToItsProvisionerForDeletion() throws Exception {
    create(
        Manifests.object(
                "v1",
                "PersistentVolume",
                "",
                "disk",
                "",
                "spec: {%s, capacity: {storage: 1Gi}, persistentVolumeReclaimPolicy: Delete, csi: {driver: example.org, volumeHandle: disk}}"
                    .formatted(STORAGE))
            + Manifests.object(
                "v1",
                "PersistentVolumeClaim",
                "default",
                "data",
                "",
                "spec: {%s, volumeName: disk, resources: {requests: {storage: 1Gi}}}"
                    .formatted(STORAGE)));
    await("the claim is bound", () -> phase("pvc/data").equals("Bound"));
    String point = desk.save() + " --confirm ";

    kubectl("patch pv/disk -p {\"spec\":{\"persistentVolumeReclaimPolicy\":\"Retain\"}}");
    ProgramRun unpatching = desk.putBack(point + "pv/disk --overwrite");
    kubectl("delete pvc/data pv/disk");
    ProgramRun alone = desk.putBack(point + "pv/disk");
    assertThat(List.of(unpatching.exitCode(), alone.exitCode()))
        .as(() -> kubectl("get pv"))
        .containsOnly(4);
    assertThat(unpatching.out()).contains("from Retain back to Delete");
    assertThat(alone.err())
        .contains(Code.PUT_BACK_WOULD_HARM.tag(), "would come back without its claim");

    desk.putBack(
            point
                + "--key /registry/persistentvolumes/disk --key /registry/persistentvolumeclaims/default/data")
        .requireSuccess();
    await("the claim is bound again", () -> phase("pvc/data").equals("Bound"));
    assertThat(desk.rows().get("/registry/persistentvolumes/disk").getVersion())
        .as("it was never released")
        .isOne();
  }

  @Test
  void anAttachmentDoesNotComeBackAsAttached() {
    create(
        Manifests.object(
            "storage.k8s.io/v1",
            "VolumeAttachment",
            "",
            "csi-1",
            "",
            "spec: {attacher: example.org, nodeName: n1, source: {persistentVolumeName: other}}"));
    kubectl(
        "patch volumeattachment/csi-1 --subresource=status -p {\"status\":{\"attached\":true}}");
    String point = desk.save();
    kubectl("delete volumeattachment/csi-1");
    desk.putBack(point + " --prefix /registry/volumeattachments/ --confirm").requireExit(4);
    assertThat(kubectl("get volumeattachments")).isEmpty();
  }

  @Test
  void tokensFollowTheirServiceAccounts() throws Exception {
    create(
        Manifests.namespace("robots")
            + Manifests.object("v1", "ServiceAccount", "robots", "robot", "", "")
            + Manifests.object(
                "v1",
                "Secret",
                "robots",
                "token",
                ", annotations: {kubernetes.io/service-account.name: robot}",
                "type: kubernetes.io/service-account-token"));
    String token = "get -n robots secret/token -o jsonpath={.data.token}";
    await("the token", () -> !kubectl(token).isEmpty());
    String before = kubectl(token);
    String point = desk.save();
    // The rate parts the writes as a large namespace would.
    for (String selection : List.of("--rate 1", "secret/token")) {
      kubectl("delete -n robots serviceaccount/robot");
      await("the token is deleted", () -> !has("secrets/robots/token"));
      desk.putBack(point + " --namespace robots --confirm " + selection).requireSuccess();
      assertThat(kubectl(token)).isEqualTo(before);
    }
  }

  private static String workload(String kind, String name) {
    return Manifests.object(
        "apps/v1",
        kind,
        "shop",
        name,
        "",
        "spec: {selector: {matchLabels: {app: %s}}, template: {metadata: {labels: {app: %1$s}}, spec: {%s}}}"
            .formatted(name, POD));
  }

  private void requireNewPods(Map<String, String> old) throws InterruptedException {
    await("five pods again", () -> runningPods().size() == 5);
    assertThat(runningPods().values())
        .filteredOn(old::containsValue)
        .containsExactly(old.get("bare"));
    assertThat(jobConditions()).isEmpty();
  }

  /// Reports the address as a kubelet would, and waits until the Service leads there.
  private void giveWebAnAddress(String address) throws InterruptedException {
    kubectl(
        "patch -n shop %s --subresource=status -p {\"status\":{\"podIP\":\"%s\"}}"
            .formatted(kubectl("get -n shop pod -l app=web -o name").strip(), address));
    await(
        "the Service leads to " + address,
        () -> kubectl("get -n shop endpointslices -o jsonpath={..addresses[*]}").equals(address));
  }

  /// {@return the UIDs of the pods that are not terminating, by name}
  private Map<String, String> runningPods() {
    Map<String, String> pods = new TreeMap<>();
    desk.rows()
        .subMap("/registry/pods/shop/", "/registry/pods/shop0")
        .forEach((key, row) ->
            Metadata.find(Bytes.of(row.getValue().toByteArray()))
                .filter(pod -> !pod.isTerminating())
                .ifPresent(pod -> pods.put(key.replaceFirst(".*/", ""), pod.uid())));
    return pods;
  }

  private String jobConditions() {
    return kubectl("get -n shop job/once -o jsonpath={.status.conditions[*].type}");
  }

  private String phase(String object) {
    return kubectl("get " + object + " -o jsonpath={.status.phase}");
  }

  private boolean has(String key) {
    return desk.rows().containsKey("/registry/" + key);
  }

  private void create(String manifests) {
    plane.kubectlReading(manifests, "create", "--validate=false", "-f", "-");
  }

  private String kubectl(String words) {
    return plane.kubectl(words.split(" "));
  }

  private void await(String what, BooleanSupplier condition) throws InterruptedException {
    assertThat(Retry.every(Duration.ofSeconds(1)).within(PATIENCE).until(condition))
        .as(() -> what + "\n" + kubectl("get -A all,endpointslices,pv,pvc"))
        .isTrue();
  }
}
