package io.fireweed.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fireweed.api.error.EtcdError;
import io.fireweed.api.rpc.AuthGrpc;
import io.fireweed.api.rpc.AuthenticateRequest;
import io.fireweed.api.rpc.AuthenticateResponse;
import io.fireweed.api.rpc.KVGrpc;
import io.fireweed.api.rpc.PutRequest;
import io.fireweed.api.rpc.PutResponse;
import io.fireweed.api.rpc.RangeRequest;
import io.fireweed.api.rpc.RangeStreamResponse;
import io.fireweed.api.rpc.WatchCreateRequest;
import io.fireweed.api.rpc.WatchGrpc;
import io.fireweed.api.rpc.WatchRequest;
import io.fireweed.api.rpc.WatchResponse;
import io.grpc.Server;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A member that refuses calls because users and roles have changed meanwhile.
@Tag("tools")
@Tag("release")
class OldRevisionTest {
  private static final Duration PATIENCE = Duration.ofMinutes(1);
  private static final PutRequest PUT = PutRequest.getDefaultInstance();
  private static final UserLogin LOGIN = new UserLogin("u", "u");

  private final AtomicInteger puts = new AtomicInteger();
  private final AtomicInteger logins = new AtomicInteger();
  private volatile int refusals = 3;
  private volatile EtcdError error = EtcdError.AUTH_OLD_REVISION;
  private volatile String token = "letters.7";
  private Server server;
  private ClientOptions options;

  @BeforeEach
  void start() throws IOException {
    server =
        NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
            .addService(new Keys())
            .addService(new Logins())
            .addService(new Watches())
            .build()
            .start();
    options =
        ClientOptions.of("127.0.0.1:" + server.getPort())
            .withCallLimit(PATIENCE)
            .withDialLimit(PATIENCE);
  }

  @AfterEach
  void stop() throws InterruptedException {
    server.shutdownNow().awaitTermination();
  }

  @Test
  void aCallWithoutAPasswordIsRepeatedUntilItIsAccepted() {
    put(options);
    assertThat(puts).hasValue(4);
  }

  @Test
  void aSimpleTokenIsUsedAgain() {
    put(options.withLogin(LOGIN));
    assertThat(logins).hasValue(1);
  }

  @Test
  void aSignedTokenIsRenewedEachTime() {
    token = "header.claims.signature";
    put(options.withLogin(LOGIN));
    assertThat(logins).hasValue(4);
  }

  @Test
  void aSignedTokenThatCannotBeRenewedFailsAtOnce() {
    assertThatThrownBy(() -> put(options.withToken("header.claims.signature")))
        .hasMessageContaining(error.text());
    assertThat(puts).hasValue(1);
  }

  @Test
  void refusalsWithoutEndAreReported() {
    refusals = Integer.MAX_VALUE;
    assertThatThrownBy(() -> put(options)).hasMessageContaining(error.text());
    assertThat(puts).hasValue(100);
  }

  @Test
  void anInvalidTokenIsRenewedOnlyOnce() {
    error = EtcdError.INVALID_AUTH_TOKEN;
    assertThatThrownBy(() -> put(options.withLogin(LOGIN))).hasMessageContaining(error.text());
    assertThat(puts).hasValue(2);
  }

  /// Upstream's member refuses such a stream after its last piece.
  @Test
  void aStreamThatHasBegunIsNotRepeated() {
    List<RangeStreamResponse> pieces = new ArrayList<>();
    try (EtcdClient client = EtcdClient.open(options.withLogin(LOGIN))) {
      RangeRequest range = RangeRequest.getDefaultInstance();
      assertThatThrownBy(() -> client.stream(StreamRpc.RANGE, range, PATIENCE, pieces::add))
          .hasMessageContaining(error.text());
    }
    assertThat(pieces).hasSize(1);
  }

  @Test
  void aWatchIsCreatedAgainWithANewToken() throws InterruptedException {
    token = "header.claims.signature";
    assertThat(firstNews(options.withLogin(LOGIN)).getCanceled()).isFalse();
    assertThat(logins).hasValue(4);
  }

  @Test
  void aWatchWhoseTokenCannotBeRenewedIsEnded() throws InterruptedException {
    assertThat(firstNews(options.withToken("header.claims.signature")).getCancelReason())
        .contains(error.text());
  }

  private static WatchResponse firstNews(ClientOptions options) throws InterruptedException {
    try (EtcdClient client = EtcdClient.open(options);
        Watching watching = client.watch()) {
      watching.add(WatchCreateRequest.getDefaultInstance());
      return ((WatchNews.Told) watching.next(PATIENCE).orElseThrow()).response();
    }
  }

  private static void put(ClientOptions options) {
    try (EtcdClient client = EtcdClient.open(options)) {
      var _ = client.ask(Rpc.PUT, PUT);
    }
  }

  private final class Keys extends KVGrpc.KVImplBase {
    @Override
    public void put(PutRequest request, StreamObserver<PutResponse> call) {
      if (puts.incrementAndGet() <= refusals) {
        call.onError(error.status().asRuntimeException());
      } else {
        call.onNext(PutResponse.getDefaultInstance());
        call.onCompleted();
      }
    }

    @Override
    public void rangeStream(RangeRequest request, StreamObserver<RangeStreamResponse> call) {
      call.onNext(RangeStreamResponse.getDefaultInstance());
      call.onError(error.status().asRuntimeException());
    }
  }

  private final class Watches extends WatchGrpc.WatchImplBase {
    private final AtomicInteger creations = new AtomicInteger();

    @Override
    public StreamObserver<WatchRequest> watch(StreamObserver<WatchResponse> call) {
      return new StreamObserver<>() {
        @Override
        public void onNext(WatchRequest request) {
          WatchResponse.Builder created = WatchResponse.newBuilder().setCreated(true);
          if (creations.incrementAndGet() <= refusals) {
            String reason = "rpc error: code = InvalidArgument desc = " + error.text();
            call.onNext(created.setCanceled(true).setCancelReason(reason).build());
          } else {
            call.onNext(created.build());
            call.onNext(WatchResponse.getDefaultInstance());
          }
        }

        @Override
        public void onError(Throwable gone) {}

        @Override
        public void onCompleted() {}
      };
    }
  }

  private final class Logins extends AuthGrpc.AuthImplBase {
    @Override
    public void authenticate(
        AuthenticateRequest request, StreamObserver<AuthenticateResponse> call) {
      logins.incrementAndGet();
      call.onNext(AuthenticateResponse.newBuilder().setToken(token).build());
      call.onCompleted();
    }
  }
}
