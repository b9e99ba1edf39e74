package io.fireweed.testkit.members;

import io.fireweed.api.error.EtcdError;
import io.fireweed.server.auth.CallOrigin;
import io.fireweed.server.auth.LiveRights;
import io.fireweed.server.auth.LoginWait;
import io.fireweed.server.auth.SimpleTokens;
import io.fireweed.server.auth.Tokens;
import io.fireweed.server.member.LiveMember;
import io.fireweed.server.member.StateListener;
import io.fireweed.server.rpc.KvService;
import io.fireweed.server.rpc.Quota;
import io.fireweed.server.state.LiveState;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerInterceptors;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;

/// One member's service for keys with its checks of rights, called without a transport or a thread.
final class ReadDoor implements StateListener {
  private static final Metadata.Key<String> TOKEN =
      Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER);
  private static final int MAX_TXN_OPS = 128;
  private static final int MAX_PART_BYTES = 1 << 20;

  private final LiveState state;
  private final Tokens tokens;
  private final ServerServiceDefinition service;
  private long forgottenUpTo;

  /// To be made before the member begins.
  ReadDoor(WholeCluster cluster, LiveMember member, LiveState state) {
    this.state = state;
    this.tokens = new SimpleTokens(cluster.random(), cluster.time()::nowNanos, Duration.ofDays(1));
    this.forgottenUpTo = state.appliedIndex();
    state.follow(tokens);
    LiveRights rights = new LiveRights(member, tokens, LiveRights.CertificateNames.IGNORED);
    Quota none = new Quota(member, () -> 0, Long.MAX_VALUE);
    this.service =
        ServerInterceptors.intercept(
            new KvService(member, rights, none, MAX_TXN_OPS, MAX_PART_BYTES, Runnable::run)
                .definition(),
            new LoginWait(rights, Runnable::run),
            CallOrigin.interceptor());
  }

  Tokens tokens() {
    return tokens;
  }

  /// {@return up to which entry logins are unknown here, because of a start or a snapshot}
  long forgottenUpTo() {
    return forgottenUpTo;
  }

  @Override
  public void installed() {
    forgottenUpTo = state.appliedIndex();
  }

  /// Makes a call. `ended` is given the error, or nothing for an answer.
  @SuppressWarnings("unchecked") // The service has the method, with its type of request.
  <Q> void call(
      MethodDescriptor<Q, ?> method,
      Q request,
      Optional<String> token,
      Consumer<Optional<EtcdError>> ended) {
    var served =
        (ServerMethodDefinition<Q, Object>)
            Objects.requireNonNull(service.getMethod(method.getFullMethodName()));
    Metadata headers = new Metadata();
    token.ifPresent(text -> headers.put(TOKEN, text));
    ServerCall.Listener<Q> listener =
        served
            .getServerCallHandler()
            .startCall(new Call<>(served.getMethodDescriptor(), ended), headers);
    listener.onMessage(request);
    listener.onHalfClose();
  }

  /// A call of which only the end matters.
  private static final class Call<Q> extends ServerCall<Q, Object> {
    private final MethodDescriptor<Q, Object> method;
    private final Consumer<Optional<EtcdError>> ended;

    Call(MethodDescriptor<Q, Object> method, Consumer<Optional<EtcdError>> ended) {
      this.method = method;
      this.ended = ended;
    }

    @Override
    public void close(Status status, Metadata trailers) {
      ended.accept(
          status.isOk()
              ? Optional.empty()
              : EtcdError.find(status).or(() -> Optional.of(EtcdError.STOPPED)));
    }

    @Override
    public void request(int count) {}

    @Override
    public void sendHeaders(Metadata headers) {}

    @Override
    public void sendMessage(Object message) {}

    @Override
    public boolean isCancelled() {
      return false;
    }

    @Override
    public MethodDescriptor<Q, Object> getMethodDescriptor() {
      return method;
    }
  }
}
