package io.fireweed.it.fleet;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.client.ClientOptions;
import io.fireweed.client.EtcdClient;
import io.fireweed.fixtures.ClusterPlan;
import io.fireweed.fixtures.EtcdPrograms;
import io.fireweed.fixtures.RealEtcd;
import io.fireweed.format.wire.Bytes;
import io.fireweed.it.backup.RunningAgent;
import io.fireweed.it.served.OurPrograms;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A file of `clusters-dir` was copied, and leads to the cluster of another name.
@Tag("backup")
@Tag("release")
class TwoNamesIT {
  @TempDir Path root;

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void theCopyRaisesAnAlarmAndATwinWithTheSameIdAndKeysDoesNot(boolean isOurServer)
      throws IOException {
    EtcdPrograms programs = isOurServer ? OurPrograms.fromClassPath(256) : FleetMachine.etcd();
    FleetMachine machine = new FleetMachine(root, "");
    ClusterPlan plan = ClusterPlan.of(1);
    try (RealEtcd shop = startTwin(programs, plan, "shop");
        RealEtcd twin = startTwin(programs, plan, "twin")) {
      assertThat(idOf(twin)).isEqualTo(idOf(shop));
      Files.writeString(machine.folder().resolve("shop.yaml"), "endpoints: " + shop.clientUrl());
      Files.writeString(machine.folder().resolve("twin.yaml"), "endpoints: " + twin.clientUrl());
      try (RunningAgent agent = machine.startAgent()) {
        agent.awaitLog("shop: saved up to revision 2; watching");
        agent.awaitLog("twin: saved up to revision 2; watching");
        Path copy =
            Files.writeString(
                machine.folder().resolve("tenant.yaml"),
                "endpoints: " + shop.clientUrl().replace("127.0.0.1", "localhost"));

        agent.awaitLog("shop: alarm settings");
        assertThat(machine.fireweed("status --cluster tenant").requireExit(3).out())
            .contains("the names shop, tenant lead to one cluster");
        machine.fireweed("status --cluster twin").requireSuccess();

        Files.delete(copy);
        agent.awaitLog("shop: resolved settings");
        assertThat(agent.log()).doesNotContain("twin: alarm", "cannot tell");
      }
    }
  }

  private static long idOf(RealEtcd etcd) {
    try (EtcdClient client = EtcdClient.open(ClientOptions.of(etcd.clientUrl()))) {
      return client.status(client.endpoints().getFirst()).getHeader().getClusterId();
    }
  }

  /// Ids come from the token and the advertised peer URL, which a lone member never calls.
  private RealEtcd startTwin(EtcdPrograms programs, ClusterPlan shared, String name) {
    ClusterPlan own = ClusterPlan.of(1);
    RealEtcd etcd =
        RealEtcd.launch(
            programs,
            own,
            own.members().getFirst(),
            root.resolve(name),
            List.of(
                "--initial-cluster-token=" + shared.token(),
                "--initial-cluster=" + shared.initialCluster(),
                "--initial-advertise-peer-urls=" + shared.members().getFirst().peerUrl()));
    etcd.awaitReady(FleetMachine.PATIENCE);
    try (EtcdClient client = EtcdClient.open(ClientOptions.of(etcd.clientUrl()))) {
      client.put(Bytes.ofUtf8("same"), Bytes.ofUtf8("value"));
    }
    return etcd;
  }
}
