package io.fireweed.it.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.fixtures.ControlPlane;
import io.fireweed.fixtures.ProgramRun;
import io.fireweed.it.undo.Desk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The preview and the reversal of `put-back --overwrite`, with a real API server that encrypts
/// Secrets. The controllers are stopped while Fireweed writes, so that no write races with theirs.
@Tag("undo")
@Tag("release")
class OverwriteIT {
  private static final String UNDO = "to take it back:";
  private static final String OLD_PASSWORD = "aHVudGVyMg==";
  private static final String NEW_PASSWORD = "cm90YXRlZA==";

  @TempDir Path folder;

  private ControlPlane plane;
  private Desk desk;
  private Operator operator;

  @Test
  void anOverwriteShowsItsFieldsAndIsReversedAfterControllersHaveWritten() throws IOException {
    try (ControlPlane started =
            ControlPlane.start(
                folder.resolve("plane"),
                ControlPlane.Option.CONTROLLERS,
                ControlPlane.Option.ENCRYPTED_SECRETS);
        Desk opened = new Desk(folder, started.etcd())) {
      plane = started;
      desk = opened;
      operator = Operator.configure(folder, plane, desk);
      Files.copy(folder.resolve("plane/encryption.yaml"), operator.keyFile());
      apply(
          Manifests.definition("example.org")
              + Manifests.namespace("shop")
              + shop("512Mi", "hunter2"));
      plane.kubectl(
          "wait", "--for=condition=established", "crd/widgets.example.org", "--timeout=4m");
      apply(
          IntStream.range(0, 20)
              .mapToObj(i -> Manifests.widget("example.org", "default", "w" + i, ""))
              .collect(Collectors.joining()));
      awaitRollout(1);
      operator.fireweed("backup").requireSuccess();
      operator.fireweed("pin @latest --name good").requireSuccess();
      String point = "@pin:good";
      apply(shop("16Mi", "rotated"));
      awaitRollout(2);
      plane.stopControllers();

      previewShowsFields("put-back " + point + " -n shop --overwrite");
      reverse(operator.putBack(point + " -n shop --overwrite --settle 0s").requireSuccess().out());

      plane.kubectl("delete", "crd/widgets.example.org");
      ProgramRun crd = operator.fireweed("put-back " + point + " crd/widgets.example.org");
      assertThat(crd.requireSuccess().out())
          .contains("and 17 more under /registry/example.org/widgets/", "21 to create");
      assertThat(crd.err()).doesNotContain("fireweed changes");
    }
  }

  private void previewShowsFields(String words) {
    ProgramRun preview = operator.fireweed(words).requireSuccess();
    assertThat(preview.out())
        .contains(
            "containers[name=main].resources.limits.memory: \"16Mi\" -> \"512Mi\"",
            "data.password: (hidden) -> (hidden)")
        .doesNotContain("last-applied", "managedFields", OLD_PASSWORD, NEW_PASSWORD, "hunter2");
    assertThat(preview.err()).contains("keep the later ones", "fireweed changes");
    assertThat(operator.fireweed(words + " -w json").requireSuccess().out())
        .contains("\"before\":\"512Mi\"", "\"path\":\"data.password\"")
        .doesNotContain(OLD_PASSWORD, NEW_PASSWORD, "hunter2");
    assertThat(operator.fireweed(words + " --show-secrets").requireSuccess().out())
        .contains("data.password: \"%s\" -> \"%s\"".formatted(NEW_PASSWORD, OLD_PASSWORD));
  }

  private void reverse(String output) throws IOException {
    assertThat(state()).isEqualTo("512Mi 512Mi " + OLD_PASSWORD);
    plane.startControllers();
    awaitRollout(3);
    plane.stopControllers();
    plane.kubectl("label", "-n", "shop", "deployment/api", "edited=later");

    assertThat(desk.follow(output, UNDO).requireExit(4).out())
        .containsPattern("changed +/registry/deployments/shop/api")
        .containsPattern("left out +/registry/replicasets/shop/web");
    assertThat(state()).isEqualTo("512Mi 16Mi " + NEW_PASSWORD);

    plane.kubectl("label", "-n", "shop", "deployment/api", "edited-");
    plane.kubectl(
        "patch",
        "-n",
        "shop",
        "deployment/web",
        "--subresource=status",
        "-p={\"status\":{\"collisionCount\":1}}");
    assertThat(desk.follow(output, UNDO).requireSuccess().out()).contains("done: 1 written");
    assertThat(state()).isEqualTo("16Mi 16Mi " + NEW_PASSWORD);
  }

  private static String shop(String memory, String password) {
    // Without a kubelet, a rolling update would never scale the old ReplicaSet down.
    return (Manifests.application("shop", "api", "app:1", memory)
                + Manifests.application("shop", "web", "app:1", memory))
            .replace("replicas: 1", "replicas: 1\n  strategy: {type: Recreate}")
        + Manifests.object(
            "v1", "Secret", "shop", "db", "", "stringData: {password: " + password + "}");
  }

  private void apply(String manifests) {
    plane.kubectlReading(manifests, "apply", "-f", "-");
  }

  /// The controller numbers each template that a Deployment gets, also one that it had before.
  private void awaitRollout(int number) {
    plane.kubectl(
        "wait",
        "-n",
        "shop",
        "deployment/api",
        "deployment/web",
        "--for=jsonpath={.metadata.annotations.deployment\\.kubernetes\\.io/revision}=" + number,
        "--timeout=4m");
  }

  private String state() {
    return plane
        .kubectl(
            "get",
            "-n",
            "shop",
            "deploy,secret",
            "-o",
            "jsonpath={..limits.memory} {..data.password}")
        .strip();
  }
}
