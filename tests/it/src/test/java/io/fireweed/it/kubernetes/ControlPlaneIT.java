package io.fireweed.it.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.fixtures.ControlPlane;
import io.fireweed.fixtures.ControlPlane.Option;
import io.fireweed.fixtures.Eventually;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// What the other tests rely on: without working controllers, nothing would test a put-back.
@Tag("undo")
@Tag("release")
class ControlPlaneIT {
  private static final Duration PATIENCE = Duration.ofMinutes(3);

  @TempDir Path folder;

  @Test
  void controllersMakeAndCollectPodsAndSecretsAreEncrypted() throws Exception {
    try (ControlPlane plane =
        ControlPlane.start(folder, Option.CONTROLLERS, Option.ENCRYPTED_SECRETS)) {
      plane.kubectl("create", "secret", "generic", "till", "--from-literal=pin=123");
      assertThat(plane.etcd().etcdctl("get", "/registry/secrets/default/till").out())
          .contains("k8s:enc:aesgcm:v1:k1:");

      plane.kubectl("create", "deployment", "web", "--image=web", "--replicas=2");
      Eventually.within(PATIENCE, () -> "two pods", () -> pods(plane) == 2);

      plane.stopControllers();
      plane.kubectl("delete", "deployment", "web");
      assertThat(pods(plane)).isEqualTo(2);
      plane.startControllers();
      Eventually.within(PATIENCE, () -> "no pod", () -> pods(plane) == 0);
    }
  }

  private static long pods(ControlPlane plane) {
    return plane.kubectl("get", "pods", "-o", "name").lines().count();
  }
}
