package io.fireweed.it.backup;

import io.fireweed.api.rpc.AuthGrpc;
import io.fireweed.api.rpc.ClusterGrpc;
import io.fireweed.api.rpc.KVGrpc;
import io.fireweed.api.rpc.LeaseGrpc;
import io.fireweed.api.rpc.MaintenanceGrpc;
import io.fireweed.api.rpc.StatusResponse;
import io.fireweed.api.rpc.WatchGrpc;
import io.fireweed.api.rpc.WatchResponse;
import io.fireweed.fixtures.FreePorts;
import io.fireweed.it.cluster.Member;
import io.fireweed.it.served.Client;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServiceDescriptor;
import io.grpc.Status;
import io.grpc.netty.NettyServerBuilder;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/// Stands before a member: counts calls, lets a test act before one, and edits what watches tell.
final class Relay implements AutoCloseable {
  private final Client member;
  private final Server server;
  private final List<String> calls = new CopyOnWriteArrayList<>();
  private final Map<String, Runnable> before = new ConcurrentHashMap<>();

  /// The methods that fail.
  final Set<String> broken = ConcurrentHashMap.newKeySet();

  /// What is told in place of a response.
  volatile Function<WatchResponse, List<WatchResponse>> watch = List::of;

  /// What is told in place of a status.
  volatile UnaryOperator<StatusResponse> status = UnaryOperator.identity();

  Relay(Site site) throws IOException {
    this(site.member(0));
  }

  Relay(Member target) throws IOException {
    member = target.connect();
    NettyServerBuilder builder =
        NettyServerBuilder.forAddress(new InetSocketAddress("127.0.0.1", FreePorts.one()));
    for (ServiceDescriptor service :
        List.of(
            KVGrpc.getServiceDescriptor(),
            WatchGrpc.getServiceDescriptor(),
            LeaseGrpc.getServiceDescriptor(),
            ClusterGrpc.getServiceDescriptor(),
            AuthGrpc.getServiceDescriptor(),
            MaintenanceGrpc.getServiceDescriptor())) {
      ServerServiceDefinition.Builder methods = ServerServiceDefinition.builder(service);
      service.getMethods().forEach(method -> methods.addMethod(method, this::pass));
      builder.addService(methods.build());
    }
    server = builder.build().start();
  }

  List<String> urls() {
    return List.of("http://127.0.0.1:" + server.getPort());
  }

  int count(String method) {
    return Collections.frequency(calls, method);
  }

  void beforeNext(String method, Runnable action) {
    before.put(method, action);
  }

  private <Q, A> ServerCall.Listener<Q> pass(ServerCall<Q, A> in, Metadata headers) {
    String method = in.getMethodDescriptor().getBareMethodName();
    calls.add(method);
    Optional.ofNullable(before.remove(method)).ifPresent(Runnable::run);
    if (broken.contains(method)) {
      in.close(Status.UNAVAILABLE.withDescription("broken by the test"), new Metadata());
      return new ServerCall.Listener<>() {};
    }
    ClientCall<Q, A> out = member.channel().newCall(in.getMethodDescriptor(), CallOptions.DEFAULT);
    in.sendHeaders(new Metadata());
    out.start(
        new ClientCall.Listener<>() {
          @Override
          @SuppressWarnings("unchecked")
          public void onMessage(A answer) {
            List<?> answers =
                switch (answer) {
                  case WatchResponse told -> watch.apply(told);
                  case StatusResponse told -> List.of(status.apply(told));
                  default -> List.of(answer);
                };
            ((List<A>) answers).forEach(in::sendMessage);
          }

          @Override
          public void onClose(Status status, Metadata trailers) {
            in.close(status, new Metadata());
          }
        },
        new Metadata());
    out.request(Integer.MAX_VALUE);
    in.request(Integer.MAX_VALUE);
    return new ServerCall.Listener<>() {
      @Override
      public void onMessage(Q request) {
        out.sendMessage(request);
      }

      @Override
      public void onHalfClose() {
        out.halfClose();
      }

      @Override
      public void onCancel() {
        out.cancel("its client is gone", null);
      }
    };
  }

  @Override
  public void close() {
    server.shutdownNow();
    member.close();
  }
}
