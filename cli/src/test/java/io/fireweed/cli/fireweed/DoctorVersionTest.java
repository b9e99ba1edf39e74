package io.fireweed.cli.fireweed;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.fixtures.CrashedCluster;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// What the doctor says of the cluster's version.
@Tag("restore")
class DoctorVersionTest {
  @TempDir Path scratch;

  @Test
  void eachRaiseNamesTheReleasesThatItShutsOut() {
    Path member = CrashedCluster.unpack("force-new-cluster-mixed", scratch).resolve("m1");

    assertThat(FireweedRun.of("doctor", member).requireExit(0).out())
        .contains(
            "cluster at 3.5.0, shuts out etcd 3.4\n",
            "a raise to 3.6 shuts out etcd 3.5\n",
            "a raise to 3.7 shuts out etcd 3.5, 3.6\n");
    assertThat(FireweedRun.of("doctor", member, "-w", "json").out())
        .contains(
            "\"version\":{\"cluster\":\"3.5.0\",\"shutsOut\":[\"3.4\"],\"raises\":[",
            "{\"to\":\"3.7\",\"shutsOut\":[\"3.5\",\"3.6\"]}]}}");
  }
}
