package io.fireweed.client;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fireweed.api.rpc.MaintenanceGrpc;
import io.fireweed.api.rpc.StatusRequest;
import io.fireweed.api.rpc.StatusResponse;
import io.fireweed.fixtures.FreePorts;
import io.fireweed.format.fault.UnavailableException;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.MethodDescriptor;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A call to a paused member is left behind on its thread, and the client is closed meanwhile.
@Tag("tools")
class ClosingTest {
  private final ClientOptions options = ClientOptions.of("http://127.0.0.1:" + FreePorts.one());
  private final Endpoint endpoint = options.endpoints().getFirst();
  private final Connections connections = Connections.open(options);
  private final ClusterCalls calls = new ClusterCalls(options, connections);

  @Test
  void aCallStillHasTheNetworkThreadWhenItsClientIsClosed() {
    // Until a channel has looked up its host, it only queues calls.
    assertThatThrownBy(() -> askStatus(() -> {})).isInstanceOf(UnavailableException.class);
    assertThatThrownBy(() -> askStatus(connections::close))
        .isInstanceOf(UnavailableException.class);
    assertThatThrownBy(() -> askStatus(() -> {})).isInstanceOf(UnavailableException.class);
  }

  /// @param meanwhile runs when the call is made, and not yet started
  private StatusResponse askStatus(Runnable meanwhile) {
    ClientInterceptor delay =
        new ClientInterceptor() {
          @Override
          public <Q, A> ClientCall<Q, A> interceptCall(
              MethodDescriptor<Q, A> method, CallOptions callOptions, Channel next) {
            ClientCall<Q, A> call = next.newCall(method, callOptions);
            meanwhile.run();
            return call;
          }
        };
    return calls.at(
        endpoint,
        "status",
        channel ->
            MaintenanceGrpc.newBlockingStub(channel)
                .withInterceptors(delay)
                .withDeadlineAfter(1, TimeUnit.MINUTES)
                .status(StatusRequest.getDefaultInstance()));
  }
}
