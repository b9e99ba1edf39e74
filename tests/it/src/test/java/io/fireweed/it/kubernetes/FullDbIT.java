package io.fireweed.it.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.client.ClientOptions;
import io.fireweed.client.EtcdClient;
import io.fireweed.fixtures.ControlPlane;
import io.fireweed.fixtures.EtcdPrograms;
import io.fireweed.fixtures.Eventually;
import io.fireweed.fixtures.RealEtcd;
import io.fireweed.format.fault.Fault;
import io.fireweed.format.wire.Bytes;
import io.fireweed.it.backup.RunningAgent;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The API server writes a key before each compaction, so it cannot compact during NOSPACE.
@Tag("undo")
@Tag("release")
class FullDbIT {
  private static final Duration PATIENCE = Duration.ofMinutes(3);
  private static final String FULL = "database space exceeded";

  @TempDir Path folder;

  @Test
  void theAgentCompactsInPlaceOfTheApiServerWhichThenGoesOn() throws IOException {
    try (ControlPlane plane =
        ControlPlane.start(
            folder,
            EtcdPrograms.assumeFrom("3.5"),
            List.of("--quota-backend-bytes=12000000"),
            List.of("--etcd-compaction-interval=3s"))) {
      RealEtcd etcd = plane.etcd();
      plane.kubectl("create", "configmap", "before");
      await(etcd, () -> !lastCompaction(etcd).isEmpty());
      fill(etcd);
      await(
          etcd,
          () ->
              Files.readAllLines(folder.resolve("kube-apiserver.log")).stream()
                  .anyMatch(line -> line.contains("compact") && line.contains(FULL)));
      String stuck = lastCompaction(etcd);
      assertThat(plane.attempt("create", "configmap", "during").err()).contains(FULL);

      try (RunningAgent agent = new RunningAgent(configure(etcd, "compact-after: off"), Map.of())) {
        agent.awaitLog("defragmented");
        agent.awaitLog("disarming NOSPACE waits");
        assertThat(agent.log()).doesNotContain("compacted");
      }
      try (RunningAgent agent = new RunningAgent(configure(etcd, "disarm: on"), Map.of())) {
        agent.awaitLog("disarmed NOSPACE");
        assertThat(agent.log()).containsSubsequence("compacted up to", "defragmented");
        plane.kubectl("create", "configmap", "after");
        assertThat(plane.kubectl("get", "configmaps")).contains("before", "after");
        await(etcd, () -> !lastCompaction(etcd).equals(stuck));
        assertThat(agent.await(coverage -> coverage.warnings().isEmpty()).alarms()).isEmpty();
      }
    }
  }

  /// Leaves nothing but old revisions of one key, which only a compaction removes.
  private static void fill(RealEtcd etcd) {
    try (EtcdClient client = EtcdClient.open(ClientOptions.of(etcd.clientUrl()))) {
      await(
          etcd,
          () -> {
            try {
              for (int i = 0; i < 100; i++) {
                client.put(Bytes.ofUtf8("/filler"), Bytes.ofUtf8("x".repeat(200_000)));
              }
              return false;
            } catch (Fault refused) {
              return String.valueOf(refused.getMessage()).contains(FULL);
            }
          });
    }
  }

  private static String lastCompaction(RealEtcd etcd) {
    return etcd.etcdctl("get", "compact_rev_key").requireSuccess().out().strip();
  }

  private Path configure(RealEtcd etcd, String setting) throws IOException {
    return Files.writeString(
        folder.resolve("fireweed.yaml"),
        """
        repository: repo
        machine-id: one
        cluster: {name: prod, endpoints: ['%s']}
        backup: {same-disk: accept, work-dir: work, every: 1s}
        member: {name: %s, data-dir: '%s', start: 'true', stop: 'echo stop'}
        maintenance: {%s, defragment: {window: 00:00-24:00}}
        """
            .formatted(etcd.clientUrl(), etcd.member().name(), etcd.dataDirectory(), setting));
  }

  private static void await(RealEtcd etcd, Eventually.Condition condition) {
    Eventually.within(PATIENCE, etcd::logText, condition);
  }
}
