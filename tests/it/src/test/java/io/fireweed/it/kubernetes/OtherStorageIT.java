package io.fireweed.it.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.fixtures.ControlPlane;
import io.fireweed.fixtures.ProgramRun;
import io.fireweed.format.wire.Bytes;
import io.fireweed.it.undo.Desk;
import io.fireweed.kubernetes.key.ObjectKey;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// API servers that store their objects otherwise than kubeadm's does.
@Tag("undo")
@Tag("release")
class OtherStorageIT {
  @TempDir Path folder;

  @Test
  void aRetiredKmsKeyIsRefusedBecauseItBreaksEveryListOfSecrets() throws Exception {
    try (KmsPlugin kms = new KmsPlugin(folder.resolve("kms"));
        ControlPlane plane = ControlPlane.start(folder);
        Desk desk = new Desk(folder, plane.etcd())) {
      plane.restartWith(kms.flag());
      plane.kubectl("create", "secret", "generic", "old");
      String words = desk.save() + " secret/old --confirm";
      plane.kubectl("delete", "secret/old");
      kms.replaceKey("second");
      plane.restartWith(kms.flag());
      plane.kubectl("create", "secret", "generic", "new");

      ProgramRun refused = desk.putBack(words);
      desk.putBack(words + " --force").requireSuccess();
      assertThat(plane.attempt("get", "secrets").exitCode()).as("listing Secrets").isNotZero();
      assertThat(refused.exitCode()).isEqualTo(4);
      assertThat(refused.out()).contains("the kms key first of vault");
    }
  }

  @Test
  void oneOfTwoTenantsGetsItsNamespaceBack() throws Exception {
    try (ControlPlane plane = ControlPlane.start(folder);
        Desk desk = new Desk(folder, plane.etcd())) {
      String shop =
          Manifests.namespace("shop")
              + Manifests.workload("Deployment", "shop", "web", "", 0)
              + Manifests.service("shop", "web", "clusterIP: 127.1.0.7, ports: [{port: 80}]")
              + Manifests.object("v1", "Secret", "shop", "till", "", "data: {pin: c2VzYW1l}");
      plane.kubectlReading(shop, "create", "--validate=false", "-f", "-");
      plane.restartWith("--etcd-prefix=/team_one", "--storage-media-type=application/json");
      plane.kubectlReading(shop, "create", "--validate=false", "-f", "-");
      plane.startControllers();
      assertThat(desk.rows().keySet())
          .filteredOn(key -> key.startsWith("/team_one/"))
          .isNotEmpty()
          .allSatisfy(key ->
              assertThat(ObjectKey.findLikely(Bytes.ofUtf8(key)).map(ObjectKey::root))
                  .as(key)
                  .contains("/team_one/"));
      String[] listing = {
        "get", "-n", "shop", "deploy,svc,secret", "-o", "jsonpath={..metadata.uid}"
      };
      String before = plane.kubectl(listing);
      String point = desk.save();
      plane.kubectl("delete", "namespace/shop");
      desk.client().delete(Bytes.ofUtf8("/registry/secrets/shop/till"));
      var others = desk.rows().subMap("/registry/", "/registry0");

      String words = point + " --namespace shop --overwrite --delete-newer --confirm";
      assertThat(desk.putBack(words).requireExit(4).err())
          .contains("/registry/, /team_one/", "--etcd-prefix");
      desk.putBack(words + " --etcd-prefix /team_one").requireSuccess();
      assertThat(plane.kubectl(listing)).isEqualTo(before);
      assertThat(desk.rows().subMap("/registry/", "/registry0")).isEqualTo(others);

      String part = desk.newFile();
      desk.fireweed(List.of("extract", point, "-n", "shop", "-o", part)).requireExit(4);
      desk.fireweed(List.of("extract", point, "-n", "shop", "-o", part, "--etcd-prefix=/team_one"))
          .requireSuccess();
      assertThat(desk.fireweed(List.of("ls", part)).out())
          .contains("/team_one/")
          .doesNotContain("/registry/");
      assertThat(desk.fireweed(List.of("get", part, "secret/till")).requireSuccess().out())
          .contains("pin: (hidden")
          .doesNotContain("c2VzYW1l");
    }
  }
}
