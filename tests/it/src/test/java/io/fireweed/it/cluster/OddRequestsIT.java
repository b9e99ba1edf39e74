package io.fireweed.it.cluster;

import static io.fireweed.it.cluster.Kind.GO_3_4;
import static io.fireweed.it.cluster.Kind.OURS;
import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.api.rpc.AlarmRequest;
import io.fireweed.api.rpc.AlarmRequest.AlarmAction;
import io.fireweed.api.rpc.AuthGrpc;
import io.fireweed.api.rpc.AuthRoleAddRequest;
import io.fireweed.api.rpc.AuthRoleGrantPermissionRequest;
import io.fireweed.api.rpc.ClusterGrpc;
import io.fireweed.api.rpc.MaintenanceGrpc;
import io.fireweed.api.rpc.MemberUpdateRequest;
import io.fireweed.api.rpc.auth.Permission;
import io.fireweed.it.served.Ask;
import io.fireweed.it.served.Client;
import io.grpc.StatusRuntimeException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Go's members let requests into the log that ours refuse. Then every member has to live with
/// them.
@Tag("cluster")
@Tag("soak")
class OddRequestsIT {
  @TempDir Path temporary;

  @Test
  void whatAMemberOfGoLetsInEndsNoneOfOurs() {
    try (Cluster cluster = Cluster.found(temporary, List.of(OURS, OURS, GO_3_4))) {
      Member ours = cluster.members().getFirst();
      Member door = cluster.members().getLast();
      try (Client client = door.connect()) {
        client.call(
            AuthGrpc.getRoleAddMethod(), AuthRoleAddRequest.newBuilder().setName("x").build());
        client.call(
            AuthGrpc.getRoleGrantPermissionMethod(),
            AuthRoleGrantPermissionRequest.newBuilder()
                .setName("x")
                .setPerm(Permission.newBuilder().setPermTypeValue(7).setKey(Ask.bytes("a")))
                .build());
        client.call(
            MaintenanceGrpc.getAlarmMethod(),
            AlarmRequest.newBuilder().setAction(AlarmAction.ACTIVATE).setAlarmValue(7).build());
        client.put("a", "1");
        // Go's own member counts as unhealthy with it.
        var _ = cluster.insist("alarm", "disarm");
        cluster.agree();
        long id = Long.parseUnsignedLong(cluster.idOf(ours), 16);
        // Go's members end at that.
        try {
          client.call(
              ClusterGrpc.getMemberUpdateMethod(),
              MemberUpdateRequest.newBuilder().setID(id).addPeerURLs("no url").build());
        } catch (StatusRuntimeException ended) {
          assertThat(ended).isNotNull();
        }
      }
      cluster.awaitEnd(door);
      cluster.forget(door);
      ours.stop();
      ours.restart();
      cluster.fill("after", 10);
      cluster.agree();
    }
  }
}
