import static org.junit.jupiter.api.Assertions.assertEquals;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.fireweed.testkit.embedded.EmbeddedCluster;
import io.fireweed.testkit.embedded.EmbeddedEtcd;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class JetcdTest {
  static final ByteSequence TEA = ByteSequence.from("tea".getBytes());

  @RegisterExtension static final EmbeddedEtcd etcd = EmbeddedEtcd.builder().build();
  @RegisterExtension final EmbeddedCluster cluster = EmbeddedCluster.of("--election-timeout=3000");

  @Test
  void jetcdIsServed() throws Exception {
    try (Client client = Client.builder().endpoints(etcd.endpoints()).build()) {
      client.getKVClient().put(TEA, TEA).get();
    }
    etcd.crash();
    etcd.restart();
    try (Client client = Client.builder().endpoints(etcd.endpoints()).build()) {
      assertEquals(TEA, client.getKVClient().get(TEA).get().getKvs().getFirst().getValue());
    }
    try (Client client = Client.builder().endpoints(cluster.clientUrl(cluster.leader())).build()) {
      assertEquals(3, client.getClusterClient().listMember().get().getMembers().size());
    }
  }
}
