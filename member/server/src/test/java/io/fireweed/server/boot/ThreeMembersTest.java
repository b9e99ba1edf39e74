package io.fireweed.server.boot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.fireweed.api.rpc.KVGrpc;
import io.fireweed.api.rpc.MaintenanceGrpc;
import io.fireweed.api.rpc.PutRequest;
import io.fireweed.api.rpc.RangeRequest;
import io.fireweed.api.rpc.StatusRequest;
import io.fireweed.api.rpc.lock.LockGrpc;
import io.fireweed.api.rpc.lock.UnlockRequest;
import io.fireweed.fixtures.ClusterPlan;
import io.fireweed.fixtures.Eventually;
import io.fireweed.format.disk.LocalDisk;
import io.fireweed.server.config.MemberConfig;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Three members in this process that find each other over their peer ports.
@Tag("server")
@Tag("gate")
class ThreeMembersTest {
  @TempDir Path work;
  private String token = "first";

  private final List<RunningMember> opened = new ArrayList<>();

  @AfterEach
  void closeAll() throws Exception {
    for (RunningMember member : opened) {
      member.close();
    }
  }

  private void openAll(ClusterPlan plan) throws Exception {
    for (ClusterPlan.Member member : plan.members()) {
      opened.add(open(plan, member));
    }
    for (RunningMember member : opened) {
      assertThat(member.ready().get(2, TimeUnit.MINUTES)).isTrue();
    }
  }

  @Test
  void aWriteThatItsClientGaveUpIsNotAppliedOnceThereIsALeader() throws Exception {
    ClusterPlan plan = ClusterPlan.of(3);
    openAll(plan);
    ClusterPlan.Member alone = plan.members().getFirst();
    put(alone, "lock");
    opened.removeLast().close();
    opened.removeLast().close();
    ManagedChannel channel = channel(alone);
    try {
      Eventually.within(
          Duration.ofMinutes(2),
          () -> "no leader",
          () ->
              MaintenanceGrpc.newBlockingStub(channel)
                      .status(StatusRequest.getDefaultInstance())
                      .getLeader()
                  == 0);
      PutRequest put = PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("given-up")).build();
      assertThatThrownBy(() ->
              KVGrpc.newBlockingStub(channel)
                  .withDeadlineAfter(300, TimeUnit.MILLISECONDS)
                  .put(put))
          .isInstanceOf(StatusRuntimeException.class);
      UnlockRequest unlock =
          UnlockRequest.newBuilder().setKey(ByteString.copyFromUtf8("lock")).build();
      assertThatThrownBy(() ->
              LockGrpc.newBlockingStub(channel)
                  .withDeadlineAfter(300, TimeUnit.MILLISECONDS)
                  .unlock(unlock))
          .isInstanceOf(StatusRuntimeException.class);
    } finally {
      channel.shutdownNow();
    }
    opened.add(open(plan, plan.members().get(1)));
    put(alone, "later");
    put(alone, "later");
    assertThat(count(alone, "given-up")).isZero();
    assertThat(count(alone, "lock")).isOne();
  }

  @Test
  @Tag("release")
  void aNewClusterIsFoundedInPlaceOneMemberAtATime() throws Exception {
    ClusterPlan plan = ClusterPlan.of(3);
    openAll(plan);
    put(plan.members().getFirst(), "old");
    token = "second";
    for (ClusterPlan.Member member : plan.members()) {
      opened.removeFirst().close();
      new LocalDisk().deleteTree(work.resolve(member.name()));
      opened.add(open(plan, member));
    }
    for (RunningMember member : opened) {
      assertThat(member.ready().get(2, TimeUnit.MINUTES)).isTrue();
    }
    assertThat(count(plan.members().getFirst(), "old")).isZero();
  }

  private RunningMember open(ClusterPlan plan, ClusterPlan.Member member) throws Exception {
    return RunningMember.open(
        new LocalDisk(),
        MemberConfig.of(
            "--name=" + member.name(),
            "--data-dir=" + work.resolve(member.name()),
            "--listen-client-urls=" + member.clientUrl(),
            "--advertise-client-urls=" + member.clientUrl(),
            "--listen-peer-urls=" + member.peerUrl(),
            "--initial-advertise-peer-urls=" + member.peerUrl(),
            "--initial-cluster-token=" + token,
            "--initial-cluster=" + plan.initialCluster()));
  }

  @Test
  void whatOneIsToldAllKnowAndTwoAreEnough() throws Exception {
    ClusterPlan plan = ClusterPlan.of(3);
    List<RunningMember> members = new ArrayList<>();
    try {
      for (ClusterPlan.Member member : plan.members()) {
        members.add(open(plan, member));
      }
      for (RunningMember member : members) {
        assertThat(member.ready().get(2, TimeUnit.MINUTES)).isTrue();
      }
      put(plan.members().get(0), "a");
      for (ClusterPlan.Member member : plan.members()) {
        assertThat(count(member, "a")).isEqualTo(1);
      }
      members.removeFirst().close();
      put(plan.members().get(1), "b");
      assertThat(count(plan.members().get(2), "b")).isEqualTo(1);
      members.addFirst(open(plan, plan.members().getFirst()));
      assertThat(members.getFirst().ready().get(2, TimeUnit.MINUTES)).isTrue();
      assertThat(count(plan.members().get(0), "b")).isEqualTo(1);
    } finally {
      for (RunningMember member : members) {
        member.close();
      }
    }
  }

  private static void put(ClusterPlan.Member at, String key) {
    PutRequest put = PutRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)).build();
    var _ = insist(at, keys -> keys.put(put));
  }

  private static long count(ClusterPlan.Member at, String key) {
    RangeRequest range = RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)).build();
    return insist(at, keys -> keys.range(range)).getCount();
  }

  /// {@return the first answer} A call that meets an election gets none.
  private static <T> T insist(ClusterPlan.Member at, Function<KVGrpc.KVBlockingStub, T> call) {
    ManagedChannel channel = channel(at);
    try {
      KVGrpc.KVBlockingStub keys = KVGrpc.newBlockingStub(channel).withWaitForReady();
      List<T> answers = new ArrayList<>();
      Eventually.within(
          Duration.ofMinutes(2),
          () -> "an answer of " + at.name(),
          () -> answers.add(call.apply(keys.withDeadlineAfter(1, TimeUnit.MINUTES))));
      return answers.getFirst();
    } finally {
      channel.shutdownNow();
    }
  }

  private static ManagedChannel channel(ClusterPlan.Member at) {
    return NettyChannelBuilder.forTarget(at.clientAddress()).usePlaintext().build();
  }
}
