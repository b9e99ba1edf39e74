package io.fireweed.it.snapshots;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.fixtures.ControlPlane;
import io.fireweed.fixtures.Eventually;
import io.fireweed.fixtures.ProgramRun;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A deleted namespace comes back into a real API server, from the snapshot of a nightly job.
@Tag("restore")
@Tag("release")
class LastNightIT {
  @TempDir Path folder;

  @Test
  void aNamespaceComesBackWithItsObjects() throws Exception {
    try (Bucket bucket = new Bucket(folder.resolve("bucket"));
        ControlPlane plane =
            ControlPlane.start(folder.resolve("plane"), ControlPlane.Option.CONTROLLERS)) {
      plane.kubectl("create", "namespace", "shop");
      plane.kubectl("create", "deployment", "web", "--image=none", "-n", "shop");
      plane.kubectl("create", "secret", "generic", "tls", "--from-literal=a=b", "-n", "shop");
      String objects = objects(plane);
      Instant now = Instant.now();
      bucket.put(
          name(now.minus(Duration.ofHours(9))), bucket.piped(bucket.save(plane.etcd()), "gzip"));
      plane.kubectl("delete", "namespace", "shop");
      byte[] afterwards = bucket.piped(bucket.save(plane.etcd()), "gzip");
      bucket.put(name(now), afterwards);
      assertThat(objects(plane)).isEmpty();

      // The newest snapshot before that time is cut, so an older one would be written.
      bucket.put(name(now.minus(Duration.ofMinutes(30))), Arrays.copyOf(afterwards, 2000));
      String place = bucket.location("nightly");
      String endpoints = plane.etcd().clientUrl();
      ProgramRun refused =
          bucket.fireweed(
              "put-back",
              place + "@" + now.minusSeconds(60),
              "--namespace",
              "shop",
              "--endpoints",
              endpoints,
              "--confirm");
      assertThat(refused.requireExit(3).err()).contains("missing: ", "nothing was written");
      assertThat(objects(plane)).isEmpty();

      assertThat(
              bucket.follow(
                  "docs/backup/snapshots.md",
                  "Get data back",
                  Map.of("SNAPSHOTS", place, "ENDPOINTS", endpoints)))
          .contains("the only snapshot by ", "9 h old");
      Eventually.within(
          Bucket.PATIENCE, () -> objects(plane), () -> objects(plane).equals(objects));
    }
  }

  private static String name(Instant time) {
    return "nightly/etcd-" + time.getEpochSecond() + ".db.gz";
  }

  private static String objects(ControlPlane plane) {
    return plane.kubectl(
        "get", "deployments,secrets", "-n", "shop", "-o", "jsonpath={..metadata.uid}{..data}");
  }
}
