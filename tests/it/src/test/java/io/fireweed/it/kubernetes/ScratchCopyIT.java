package io.fireweed.it.kubernetes;

import static io.fireweed.fixtures.ControlPlane.Option.ENCRYPTED_SECRETS;
import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.fixtures.ControlPlane;
import io.fireweed.it.serve.Serving;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A real API server on the socket of `fireweed serve --scratch`.
@Tag("undo")
@Tag("release")
class ScratchCopyIT {
  @TempDir Path folder;

  @Test
  void kubectlShowsASecretThatWasDeletedLater() throws IOException {
    try (ControlPlane plane = ControlPlane.start(folder.resolve("plane"), ENCRYPTED_SECRETS)) {
      String made =
          plane.kubectl(
              "create",
              "secret",
              "generic",
              "till",
              "--from-literal=pin=123",
              "-o=jsonpath={.metadata.resourceVersion} {.metadata.uid} {.data.pin}");
      plane.kubectl("delete", "secret", "till");
      plane.etcd().etcdctl("snapshot", "save", folder + "/saved.db").requireSuccess();

      String point = "saved.db@rev:" + made.split(" ", -1)[0];
      try (Serving served = Serving.start(folder, point, "--scratch")) {
        plane.moveTo(served.endpoint(), ENCRYPTED_SECRETS);

        assertThat(
                plane.kubectl(
                    "get",
                    "secret",
                    "till",
                    "-o=jsonpath={.metadata.resourceVersion} {.metadata.uid} {.data.pin}"))
            .isEqualTo(made)
            .endsWith(" MTIz");
        plane.kubectl("create", "namespace", "trial");
        assertThat(plane.kubectl("get", "namespaces")).contains("trial");
      }
    }
  }
}
