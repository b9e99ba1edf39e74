package io.fireweed.it.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.backup.connect.LiveCluster;
import io.fireweed.backup.connect.MemberConnections;
import io.fireweed.client.ClientOptions;
import io.fireweed.fixtures.ClusterPlan;
import io.fireweed.fixtures.FreePorts;
import io.fireweed.fixtures.TcpRelay;
import io.fireweed.it.cluster.Cluster;
import io.fireweed.it.cluster.Kind;
import io.fireweed.it.cluster.Member;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/// Three members that also advertise one Service, as in Bitnami's chart. It leads each connection
/// to the next member that runs.
@Tag("backup")
@Tag("release")
@Execution(ExecutionMode.CONCURRENT)
class SharedServiceIT {
  @TempDir Path folder;
  private final AtomicInteger connectionCount = new AtomicInteger();
  private Cluster cluster;
  private TcpRelay balancer;
  private String service;
  private List<String> ownUrls;

  private record Unchanged() implements TcpRelay.Tap {
    @Override
    public byte[] toServer(byte[] piece) {
      return piece;
    }

    @Override
    public byte[] toCaller(byte[] piece) {
      return piece;
    }
  }

  @BeforeEach
  void start() throws IOException {
    int port = FreePorts.one();
    service = "http://127.0.0.1:" + port;
    balancer = new TcpRelay(port, this::nextPort, Unchanged::new);
    ClusterPlan plan = ClusterPlan.of(3);
    ownUrls = plan.members().stream().map(ClusterPlan.Member::clientUrl).toList();
    cluster = Cluster.planned(plan, folder, List.of());
    for (String own : ownUrls) {
      cluster
          .place(Kind.GO_FROM_3_5)
          .start(plan, "new", "--advertise-client-urls=" + own + "," + service);
    }
    cluster.agree();
  }

  private int nextPort() {
    List<Member> running = cluster.members().stream().filter(Member::isRunning).toList();
    Member next = running.get(connectionCount.getAndIncrement() % running.size());
    return URI.create(next.place().clientUrl()).getPort();
  }

  @AfterEach
  void end() throws IOException {
    balancer.close();
    cluster.close();
  }

  @Test
  void eachMemberIsAskedAtItsOwnAddress() throws IOException {
    try (MemberConnections connections = new MemberConnections()) {
      LiveCluster live =
          LiveCluster.reach(connections, ClientOptions.of(service), Optional.empty());

      assertThat(live.voters().stream().map(voter -> voter.endpoint().toString()))
          .containsExactlyInAnyOrderElementsOf(ownUrls);
    }
  }

  @Test
  void theServiceIsNoMemberAndRaisesNoAlarmWhenOneIsDown() throws IOException {
    Saver saver = new Saver(folder, List.of(service));
    saver.command().requireSuccess();
    cluster.members().getFirst().stop();
    cluster.awaitLeader().running().etcdctl("put", "a", "1").requireSuccess();

    assertThat(saver.command().requireSuccess().err()).doesNotContain("warning");
    assertThat(saver.whenWitnessIsDue().backup().problems()).isEmpty();
    assertThat(saver.contents("@proven").pairs()).containsExactly("a=1");
    assertThat(saver.head().alarms()).isEmpty();
    assertThat(saver.head().addresses()).containsOnlyKeys(ownUrls);
  }
}
