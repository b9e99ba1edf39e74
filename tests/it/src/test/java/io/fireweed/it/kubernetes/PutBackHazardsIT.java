package io.fireweed.it.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.fixtures.ControlPlane;
import io.fireweed.fixtures.Eventually;
import io.fireweed.fixtures.LoggedProcess;
import io.fireweed.fixtures.ProgramRun;
import io.fireweed.host.Retry;
import io.fireweed.it.undo.Desk;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// What the preview warns of, and a call that is killed between its stages.
@Tag("undo")
@Tag("release")
class PutBackHazardsIT {
  private static final Duration PATIENCE = Duration.ofMinutes(5);
  private static final String STORAGE = "accessModes: [ReadWriteOnce], storageClassName: ''";

  private static final String UNDO = "to take it back:";

  @TempDir Path folder;

  private static String volume(String name) {
    return Manifests.object(
            "v1",
            "PersistentVolume",
            "",
            name,
            "",
            "spec: {%s, capacity: {storage: 1Gi}, hostPath: {path: /%s}}".formatted(STORAGE, name))
        + Manifests.object(
            "v1",
            "PersistentVolumeClaim",
            "shop",
            name,
            "",
            "spec: {%s, volumeName: %s, resources: {requests: {storage: 1Gi}}}"
                .formatted(STORAGE, name));
  }

  private static void await(ControlPlane plane, String wanted, String... get)
      throws InterruptedException {
    assertThat(
            Retry.every(Duration.ofSeconds(1))
                .within(PATIENCE)
                .until(() -> plane.attempt(get).out().equals(wanted)))
        .as(() -> plane.attempt(get).toString())
        .isTrue();
  }

  @Test
  void takenAddressesStopItAndARetainedVolumeIsBoundAgain() throws Exception {
    try (ControlPlane plane = ControlPlane.start(folder, ControlPlane.Option.CONTROLLERS);
        Desk desk = new Desk(folder, plane.etcd())) {
      String addresses =
          "type: NodePort, clusterIP: 127.1.0.7, ports: [{port: 80, nodePort: 30080}]";
      plane.kubectlReading(
          Manifests.namespace("shop")
              + Manifests.service("shop", "web", addresses)
              + volume("kept")
              + volume("lost"),
          "create",
          "-f",
          "-");
      await(
          plane,
          "Bound Bound",
          "get",
          "pvc",
          "-n",
          "shop",
          "-o",
          "jsonpath={.items[*].status.phase}");
      String words = desk.save() + " --namespace shop";
      plane.kubectl("delete", "namespace/shop", "pv/lost");
      plane.kubectlReading(Manifests.service("default", "usurper", addresses), "create", "-f", "-");

      ProgramRun refused = desk.putBack(words + " --confirm");
      assertThat(refused.exitCode()).isEqualTo(4);
      assertThat(refused.out())
          .contains(
              "grave: ClusterIP 127.1.0.7 of service/web in shop was taken by service/usurper in default",
              "grave: NodePort 30080",
              "warning: persistentvolume/lost is gone")
          .doesNotContain("persistentvolume/kept");
      assertThat(desk.rows().keySet()).noneMatch(key -> key.contains("/shop"));

      plane.kubectl("delete", "service/usurper");
      String out = desk.putBack(words + " --confirm").requireSuccess().out();
      await(plane, "Bound", "get", "pv/kept", "-o", "jsonpath={.status.phase}");
      await(plane, "web", "get", "ipaddress/127.1.0.7", "-o", "jsonpath={.spec.parentRef.name}");

      plane.kubectl("create", "-n", "shop", "configmap", "later");
      assertThat(desk.follow(out, UNDO).out())
          .contains("grave: configmap/later in shop would stay behind");
      plane.kubectl("delete", "-n", "shop", "configmap/later");
      plane.kubectl(
          "patch", "pv/kept", "-p", "{\"spec\":{\"persistentVolumeReclaimPolicy\":\"Delete\"}}");
      ProgramRun harmful = desk.follow(out, UNDO);
      assertThat(harmful.exitCode()).isEqualTo(4);
      assertThat(harmful.out())
          .contains("persistentvolume/kept will be released, and its data deleted");
      plane.kubectl(
          "patch", "pv/kept", "-p", "{\"spec\":{\"persistentVolumeReclaimPolicy\":\"Retain\"}}");
      desk.follow(out, UNDO).requireSuccess();
      assertThat(desk.rows().keySet())
          .noneMatch(key -> key.matches("/registry/(?!events).*/shop.*"));
    }
  }

  @Test
  void whatLivesIsNotCollectedAndAStatefulSetKeepsItsClaim() throws Exception {
    try (ControlPlane plane = ControlPlane.start(folder, ControlPlane.Option.CONTROLLERS);
        Desk desk = new Desk(folder, plane.etcd())) {
      String web = Manifests.workload("Deployment", "default", "web", "", 2);
      String db =
          Manifests.workload("StatefulSet", "default", "db", "", 1)
              + "  volumeClaimTemplates: [{metadata: {name: data}, spec: {%s, resources: {requests: {storage: 1Gi}}}}]\n"
                  .formatted(STORAGE);
      plane.kubectlReading(web + db, "create", "-f", "-");
      await(plane, "2 1", "get", "deploy,sts", "-o", "jsonpath={.items[*].status.replicas}");
      String[] listing = {
        "get",
        "deploy,rs,po,sts,pvc",
        "-o",
        "jsonpath={.items[*].metadata.uid} {.items[*].metadata.ownerReferences}"
      };
      String before = plane.kubectl(listing);
      String point = desk.save() + " --confirm ";

      plane.kubectl("delete", "--cascade=foreground", "sts/db");
      plane.kubectl("delete", "pvc/data-db-0");
      String out = desk.putBack(point + "sts/db").requireSuccess().out();
      desk.follow(desk.follow(out, UNDO).requireSuccess().out(), UNDO).requireSuccess();
      await(plane, before, listing);

      plane.kubectl("delete", "--cascade=orphan", "deploy/web");
      out = desk.putBack(point + "deploy/web").requireSuccess().out();
      await(plane, before, listing);
      assertThat(desk.follow(out, UNDO).out())
          .containsPattern("grave: replicaset/.* is older than deployment/web");

      plane.kubectl("scale", "deploy/web", "--replicas=3");
      out = desk.putBack(point + "deploy/web --overwrite").requireSuccess().out();
      plane.kubectl("label", "deploy/web", "touched=yes");
      assertThat(desk.follow(out, UNDO).exitCode()).isEqualTo(4);
      desk.follow(out.replace("--plan", "--overwrite --plan"), UNDO).requireSuccess();
      await(plane, "3", "get", "deploy/web", "-o", "jsonpath={.status.replicas}");

      plane.kubectl("delete", "--cascade=foreground", "deploy/web");
      plane.kubectlReading(web, "create", "-f", "-");
      await(plane, "2", "get", "deploy/web", "-o", "jsonpath={.status.replicas}");
      assertThat(desk.putBack(point + "deploy/web").exitCode()).isEqualTo(4);
      assertThat(desk.putBack(point + "deploy/web --overwrite").out())
          .contains("would stay behind without its owner")
          .doesNotContain(UNDO);
    }
  }

  @Test
  void aSecondCallEndsWhatAKilledOneBegan() throws Exception {
    try (ControlPlane plane = ControlPlane.start(folder, ControlPlane.Option.CONTROLLERS);
        Desk desk = new Desk(folder, plane.etcd())) {
      plane.kubectlReading(
          Manifests.workload("Deployment", "default", "web", "", 3), "create", "-f", "-");
      await(plane, "3", "get", "deployment/web", "-o", "jsonpath={.status.replicas}");
      // No controller adopts this one.
      String owner =
          ", ownerReferences: [{apiVersion: apps/v1, kind: Deployment, name: web, uid: %s}]"
              .formatted(plane.kubectl("get", "deployment/web", "-o", "jsonpath={.metadata.uid}"));
      plane.kubectlReading(
          Manifests.object("v1", "ConfigMap", "default", "owned", owner, ""), "create", "-f", "-");
      String[] listing = {
        "get",
        "deploy,rs,po,cm",
        "-o",
        "jsonpath={.items[*].metadata.uid} {.items[*].metadata.ownerReferences}"
      };
      String before = plane.kubectl(listing);
      String words = desk.save() + " deploy/web --confirm";
      for (String written :
          List.of("/pods/default/", "/replicasets/default/", "/deployments/default/")) {
        plane.kubectl("delete", "deployment/web");
        Eventually.within(
            PATIENCE,
            () -> "the tree is collected",
            () ->
                desk.rows().keySet().stream()
                    .noneMatch(key -> key.matches("/registry/(?!events).*/default/(web|owned).*")));
        try (LoggedProcess killed = desk.startPutBack(words)) {
          killed.await(
              PATIENCE,
              written,
              () -> desk.rows().keySet().stream().anyMatch(key -> key.contains(written)));
        }
        desk.putBack(words).requireSuccess();
        await(plane, before, listing);
      }
    }
  }
}
