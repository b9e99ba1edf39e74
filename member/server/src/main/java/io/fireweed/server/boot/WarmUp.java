package io.fireweed.server.boot;

import io.fireweed.api.rpc.ClusterGrpc;
import io.fireweed.api.rpc.KVGrpc;
import io.fireweed.api.rpc.LeaseGrpc;
import io.fireweed.api.rpc.MaintenanceGrpc;
import io.fireweed.api.rpc.WatchGrpc;
import io.fireweed.net.port.SocketlessPort;
import io.fireweed.server.auth.CallOrigin;
import io.fireweed.server.gateway.Gateway;
import io.fireweed.server.gateway.GatewayPaths;
import io.fireweed.server.guard.ReadableRequests;
import io.fireweed.server.state.AnswerRoom;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerInterceptors;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServiceDescriptor;
import io.grpc.Status;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/// Answers one call of each kind inside the process, before clients are let in.
///
/// The first calls need a thousand classes of HTTP/2, gRPC, JSON and messages, and whoever else is
/// on their network thread waits while they are loaded. Stand-ins answer, not the member: nothing
/// is written, counted or logged, and neither a leader nor a login is needed.
final class WarmUp {
  /// Beyond it a slow machine is better off serving.
  private static final Duration LIMIT = Duration.ofSeconds(10);

  private static final int ROOM_BYTES = 1 << 20;
  private static final AtomicBoolean IS_DUE = new AtomicBoolean(true);

  private final Semaphore answered = new Semaphore(0);

  /// Does nothing for further members of this process, nor where the launcher says that an
  /// ahead-of-time cache has loaded those classes.
  static void once() throws IOException, InterruptedException {
    if (IS_DUE.getAndSet(false) && !Boolean.getBoolean("fireweed.cached")) {
      boolean _ = new WarmUp().run(LIMIT);
    }
  }

  /// {@return whether all calls were answered in time}
  boolean run(Duration limit) throws IOException, InterruptedException {
    List<ServiceDescriptor> kinds =
        List.of(
            KVGrpc.getServiceDescriptor(),
            WatchGrpc.getServiceDescriptor(),
            LeaseGrpc.getServiceDescriptor(),
            ClusterGrpc.getServiceDescriptor(),
            MaintenanceGrpc.getServiceDescriptor());
    List<String> methods =
        kinds.stream()
            .flatMap(kind -> kind.getMethods().stream())
            .map(MethodDescriptor::getFullMethodName)
            .toList();
    List<ServerServiceDefinition> services = kinds.stream().map(this::standIn).toList();
    try (Gateway gateway =
            Gateway.open(services, List.of(), ROOM_BYTES, () -> false, new AnswerRoom(ROOM_BYTES));
        SocketlessPort port = new SocketlessPort(services, gateway)) {
      port.call(methods);
      port.post(GatewayPaths.ROOT + "kv/range", "{\"key\":\"YQ==\"}");
      return answered.tryAcquire(methods.size() + 1, limit.toMillis(), TimeUnit.MILLISECONDS);
    }
  }

  private ServerServiceDefinition standIn(ServiceDescriptor kind) {
    ServerServiceDefinition.Builder service = ServerServiceDefinition.builder(kind);
    kind.getMethods().forEach(method -> service.addMethod(standIn(method)));
    return ReadableRequests.of(
        ServerInterceptors.intercept(service.build(), CallOrigin.interceptor()));
  }

  private <Q, A> ServerMethodDefinition<Q, A> standIn(MethodDescriptor<Q, A> method) {
    return ServerMethodDefinition.create(
        method,
        (call, _) -> {
          call.request(2);
          return new ServerCall.Listener<Q>() {
            @Override
            public void onHalfClose() {
              call.sendHeaders(new Metadata());
              call.sendMessage(method.parseResponse(InputStream.nullInputStream()));
              call.close(Status.OK, new Metadata());
            }

            @Override
            public void onComplete() {
              answered.release();
            }
          };
        });
  }
}
