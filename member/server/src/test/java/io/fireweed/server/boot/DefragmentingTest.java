package io.fireweed.server.boot;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.fireweed.api.rpc.CompactionRequest;
import io.fireweed.api.rpc.DefragmentRequest;
import io.fireweed.api.rpc.KVGrpc;
import io.fireweed.api.rpc.MaintenanceGrpc;
import io.fireweed.api.rpc.PutRequest;
import io.fireweed.api.rpc.StatusRequest;
import io.grpc.ManagedChannel;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthCheckResponse;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.netty.NettyChannelBuilder;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.Iterator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// What settings say about defragmentation.
@Tag("server")
class DefragmentingTest {
  private static final int VALUE_BYTES = 1_000_000;

  @TempDir Path temporary;

  private static ManagedChannel channel(RunningMember member) {
    return NettyChannelBuilder.forAddress((InetSocketAddress) member.clientAddresses().getFirst())
        .usePlaintext()
        .build();
  }

  private static long dbBytes(ManagedChannel channel) {
    return MaintenanceGrpc.newBlockingStub(channel)
        .status(StatusRequest.getDefaultInstance())
        .getDbSize();
  }

  @Test
  void aStartGivesBackWhatIsFreeFromTheThresholdOn() throws Exception {
    long before;
    try (RunningMember member = MemberHere.start(temporary)) {
      ManagedChannel channel = channel(member);
      try {
        KVGrpc.KVBlockingStub keys = KVGrpc.newBlockingStub(channel);
        long revision = 0;
        for (int i = 0; i < 8; i++) {
          PutRequest.Builder put = PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("k"));
          ByteString value = ByteString.copyFrom(new byte[i == 7 ? 1 : VALUE_BYTES]);
          revision = keys.put(put.setValue(value).build()).getHeader().getRevision();
        }
        var _ =
            keys.compact(
                CompactionRequest.newBuilder().setRevision(revision).setPhysical(true).build());
        before = dbBytes(channel);
      } finally {
        channel.shutdownNow();
      }
    }
    assertThat(before).isGreaterThan(5 * VALUE_BYTES);
    assertThat(sizeAfterStart("--bootstrap-defrag-threshold-megabytes=100"))
        .isGreaterThanOrEqualTo(before);
    assertThat(sizeAfterStart("--bootstrap-defrag-threshold-megabytes=2")).isLessThan(VALUE_BYTES);
  }

  private long sizeAfterStart(String setting) throws Exception {
    try (RunningMember member = MemberHere.start(temporary, setting)) {
      ManagedChannel channel = channel(member);
      try {
        return dbBytes(channel);
      } finally {
        channel.shutdownNow();
      }
    }
  }

  /// Clients that ask for a member's health go elsewhere meanwhile.
  @Test
  void healthSaysSoIfTheGateIsOn() throws Exception {
    try (RunningMember member =
        MemberHere.start(temporary, "--feature-gates=StopGRPCServiceOnDefrag=true")) {
      ManagedChannel channel = channel(member);
      try {
        Iterator<HealthCheckResponse> told =
            HealthGrpc.newBlockingStub(channel).watch(HealthCheckRequest.getDefaultInstance());
        assertThat(told.next().getStatus()).isEqualTo(ServingStatus.SERVING);
        var _ =
            MaintenanceGrpc.newBlockingStub(channel)
                .defragment(DefragmentRequest.getDefaultInstance());
        assertThat(told.next().getStatus()).isEqualTo(ServingStatus.NOT_SERVING);
        assertThat(told.next().getStatus()).isEqualTo(ServingStatus.SERVING);
      } finally {
        channel.shutdownNow();
      }
    }
  }
}
