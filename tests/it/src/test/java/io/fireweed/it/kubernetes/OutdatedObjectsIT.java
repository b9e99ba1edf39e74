package io.fireweed.it.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.fixtures.ControlPlane;
import io.fireweed.fixtures.Eventually;
import io.fireweed.format.wire.Bytes;
import io.fireweed.format.wire.ProtoWriter;
import io.fireweed.it.undo.Desk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Objects that a real control plane can no longer read, or would delete again at once.
@Tag("undo")
@Tag("release")
class OutdatedObjectsIT {
  private static final Duration PATIENCE = Duration.ofMinutes(5);
  private static final String CRD = "crd/widgets.example.com";
  private static final String WIDGET = "/apis/example.com/v1/namespaces/shop/widgets/one";

  private static final String FINISHED =
      """
      {"status": {"startTime": "2020-01-01T00:00:00Z", "completionTime": "2020-01-01T00:01:00Z",
        "conditions": [
          {"type": "SuccessCriteriaMet", "status": "True", "lastTransitionTime": "2020-01-01T00:01:00Z"},
          {"type": "Complete", "status": "True", "lastTransitionTime": "2020-01-01T00:01:00Z"}]}}
      """;

  /// A version, a kind, the start of its etcd keys, and its path in the API.
  private static final List<String> BUILT_IN =
      List.of(
          "batch/v2alpha1 CronJob cronjobs/default batch/v1/namespaces/default/cronjobs",
          "batch/v1beta1 CronJob cronjobs/default batch/v1/namespaces/default/cronjobs",
          "extensions/v1beta1 Deployment deployments/default apps/v1/namespaces/default/deployments",
          "discovery.k8s.io/v1alpha1 EndpointSlice endpointslices/default discovery.k8s.io/v1/namespaces/default/endpointslices",
          "flowcontrol.apiserver.k8s.io/v1alpha1 FlowSchema flowschemas flowcontrol.apiserver.k8s.io/v1/flowschemas",
          "flowcontrol.apiserver.k8s.io/v1beta1 FlowSchema flowschemas flowcontrol.apiserver.k8s.io/v1/flowschemas",
          "networking.k8s.io/v1alpha1 ServiceCIDR servicecidrs networking.k8s.io/v1/servicecidrs",
          "resource.k8s.io/v1alpha1 ResourceClaim resourceclaims/default resource.k8s.io/v1/namespaces/default/resourceclaims",
          "resource.k8s.io/v1alpha2 ResourceClaim resourceclaims/default resource.k8s.io/v1/namespaces/default/resourceclaims",
          "resource.k8s.io/v1alpha3 DeviceClass deviceclasses resource.k8s.io/v1/deviceclasses",
          "resource.k8s.io/v1beta1 DeviceClass deviceclasses resource.k8s.io/v1/deviceclasses");

  @TempDir Path folder;

  @Test
  void droppedVersionsAreRefusedAndWhatKubernetesLooksAfterIsLeftToIt() throws Exception {
    try (ControlPlane plane = ControlPlane.start(folder);
        Desk desk = new Desk(folder, plane.etcd())) {
      refusesExactlyTheBuiltInVersionsThatTheServerCannotDecode(plane, desk);

      Operator operator = Operator.configure(folder, plane, desk);
      Files.writeString(operator.keyFile(), "");
      fill(plane);
      operator.fireweed("backup").requireSuccess();
      operator.fireweed("pin @latest --name before").requireSuccess();
      deleteAndMoveTheDefinition(plane, desk);
      operator.fireweed("backup").requireSuccess();

      String changes = operator.fireweed("changes --deleted").requireSuccess().out();
      assertThat(changes).contains("job/once", "endpoints/web", "/v1alpha1.example.com");
      assertThat(changes.lines().filter(line -> line.contains("fireweed put-back")))
          .as(changes)
          .filteredOn(command -> !command.contains("/old "))
          .satisfiesExactlyInAnyOrder(
              command -> assertThat(command).contains("service/web"),
              command -> assertThat(command).contains("--namespace shop"));

      String shop = "@pin:before --namespace shop";
      assertThat(operator.putBack(shop).requireExit(4).err())
          .contains("example.com/v1alpha1", "served: false");
      assertThat(operator.putBack(shop + " --force").requireSuccess().out())
          .contains("ttlSecondsAfterFinished");
      assertThat(plane.get(WIDGET, "*/*").statusCode()).as("the judge").isEqualTo(500);

      setVersions(plane, version("v1", true), version("v1alpha1", false));
      desk.client().delete(Bytes.ofUtf8("/registry/example.com/widgets/shop/one"));
      operator.putBack(shop).requireSuccess();
      Eventually.within(PATIENCE, () -> "the widget is read", () -> plane.answers(WIDGET));
    }
  }

  private static void refusesExactlyTheBuiltInVersionsThatTheServerCannotDecode(
      ControlPlane plane, Desk desk) throws IOException, InterruptedException {
    for (String row : BUILT_IN) {
      String[] words = row.split(" ");
      Bytes key = Bytes.ofUtf8("/registry/" + words[2] + "/old");
      desk.client().put(key, stored(words[0], words[1]));
      boolean isRead = plane.answers("/apis/" + words[3] + "/old");
      String point = desk.save();
      desk.client().delete(key);

      String preview = desk.putBack(point + " --key " + key.toUtf8()).requireSuccess().out();
      assertThat(preview.lines().filter(line -> line.contains("grave: ")))
          .as(row)
          .hasSize(isRead ? 0 : 1)
          .allMatch(line -> line.contains(words[0]));
    }
  }

  /// {@return an object in protobuf that has only a name and a UID}
  private static Bytes stored(String apiVersion, String kind) {
    return Bytes.ofUtf8("k8s\0")
        .plus(
            new ProtoWriter()
                .message(1, new ProtoWriter().utf8(1, apiVersion).utf8(2, kind))
                .message(
                    2, new ProtoWriter().message(1, new ProtoWriter().utf8(1, "old").utf8(5, "u")))
                .toBytes());
  }

  /// No controller runs yet, so the Job outlives its time.
  private static void fill(ControlPlane plane) {
    create(
        plane,
        Manifests.namespace("shop")
            + Manifests.definition("example.com").replace("name: v1,", "name: v1alpha1,")
            + Manifests.service("default", "web", "ports: [{port: 80}]")
            + Manifests.object(
                "batch/v1",
                "Job",
                "shop",
                "once",
                "",
                "spec: {ttlSecondsAfterFinished: 60, template: {spec: {restartPolicy: Never, containers: [{name: a, image: none}]}}}"));
    plane.kubectl("wait", "--for=condition=Established", CRD, "--timeout=5m");
    create(plane, Manifests.object("example.com/v1alpha1", "Widget", "shop", "one", "", ""));
    plane.kubectl(
        "patch", "-n", "shop", "job/once", "--subresource=status", "--type=merge", "-p", FINISHED);
  }

  private static void deleteAndMoveTheDefinition(ControlPlane plane, Desk desk) throws IOException {
    plane.startControllers();
    Eventually.within(
        PATIENCE,
        () -> "the Job is gone, and the Service has Endpoints",
        () ->
            !desk.rows().containsKey("/registry/jobs/shop/once")
                && desk.rows().containsKey("/registry/services/endpoints/default/web"));
    plane.kubectl("delete", "service/web", "namespace/shop");
    setVersions(plane, version("v1", true), version("v1alpha1", false));
    plane.kubectl(
        "patch",
        CRD,
        "--subresource=status",
        "--type=merge",
        "-p",
        "{\"status\": {\"storedVersions\": [\"v1\"]}}");
    setVersions(plane, version("v1", true));
    Eventually.within(
        PATIENCE,
        () -> "the APIService is gone",
        () -> desk.rows().keySet().stream().noneMatch(key -> key.endsWith("v1alpha1.example.com")));
  }

  private static void create(ControlPlane plane, String manifests) {
    plane.kubectlReading(manifests, "create", "--validate=false", "-f", "-");
  }

  private static String version(String name, boolean isUsed) {
    return "{name: %s, served: %s, storage: %<s, schema: {openAPIV3Schema: {type: object}}}"
        .formatted(name, isUsed);
  }

  private static void setVersions(ControlPlane plane, String... versions) {
    plane.kubectl(
        "patch", CRD, "--type=merge", "-p", "spec: {versions: " + List.of(versions) + "}");
  }
}
