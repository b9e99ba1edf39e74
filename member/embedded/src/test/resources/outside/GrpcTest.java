import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import io.fireweed.testkit.embedded.EmbeddedEtcd;
import io.grpc.CallOptions;
import io.grpc.ManagedChannelBuilder;
import io.grpc.reflection.v1alpha.ServerReflectionGrpc;
import io.grpc.reflection.v1alpha.ServerReflectionRequest;
import io.grpc.stub.ClientCalls;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class GrpcTest {
  @RegisterExtension final EmbeddedEtcd etcd = EmbeddedEtcd.builder().build();

  @Test
  void descriptorsAreWholeAndBothNativeLibrariesLoad() throws Exception {
    int port = etcd.endpoints().getFirst().getPort();
    var channel = ManagedChannelBuilder.forAddress("127.0.0.1", port).usePlaintext().build();
    try {
      var answer =
          ClientCalls.blockingUnaryCall(
              channel,
              ServerReflectionGrpc.getServerReflectionInfoMethod(),
              CallOptions.DEFAULT,
              ServerReflectionRequest.newBuilder()
                  .setFileContainingSymbol("etcdserverpb.Cluster")
                  .build());
      var file = answer.getFileDescriptorResponse().getFileDescriptorProto(0);
      assertEquals("Cluster", FileDescriptorProto.parseFrom(file).getService(0).getName());
    } finally {
      channel.shutdownNow();
    }
    assertTrue(io.netty.channel.epoll.Epoll.isAvailable());
    assertTrue(io.fireweed.shaded.io.netty.channel.epoll.Epoll.isAvailable());
  }
}
