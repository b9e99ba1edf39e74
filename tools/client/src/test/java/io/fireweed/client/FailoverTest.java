package io.fireweed.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fireweed.api.error.EtcdError;
import io.fireweed.api.rpc.KVGrpc;
import io.fireweed.api.rpc.LeaseGrpc;
import io.fireweed.api.rpc.LeaseKeepAliveResponse;
import io.fireweed.api.rpc.PutRequest;
import io.fireweed.api.rpc.PutResponse;
import io.fireweed.api.rpc.RangeRequest;
import io.fireweed.api.rpc.RangeResponse;
import io.fireweed.api.rpc.ResponseHeader;
import io.fireweed.api.rpc.WatchCreateRequest;
import io.fireweed.api.rpc.WatchGrpc;
import io.fireweed.api.rpc.WatchResponse;
import io.fireweed.fixtures.FreePorts;
import io.fireweed.format.fault.Fault;
import io.grpc.HandlerRegistry;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerMethodDefinition;
import io.grpc.Status;
import io.grpc.netty.NettyServerBuilder;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Endpoints that hang, refuse or go, beside one that answers. Each member's id is its port.
@Tag("tools")
@Tag("gate")
class FailoverTest {
  private static final Duration PATIENCE = Duration.ofMinutes(1);

  private final List<AutoCloseable> opened = new ArrayList<>();
  private Duration greeting = Duration.ZERO;
  private Duration callLimit = PATIENCE;
  private Duration dialLimit = Duration.ofSeconds(3);

  @AfterEach
  void closeAll() throws Exception {
    for (AutoCloseable one : opened.reversed()) {
      one.close();
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"UNAVAILABLE", "FAILED_PRECONDITION"})
  void aLearnerIsPassedOverByCallsAndStreams(Status.Code code) throws Exception {
    dialLimit = PATIENCE; // Nobody hangs here, and the first connection of a JVM is slow.
    Status refusal = code.toStatus().withDescription(EtcdError.NOT_SUPPORTED_FOR_LEARNER.text());
    int learner = member(FreePorts.one(), refusal);
    int voter = member(FreePorts.one(), Status.OK);
    PutRequest put = PutRequest.getDefaultInstance();
    assertThat(
            List.of(
                client(learner, voter).ask(Rpc.PUT, put).getHeader(),
                client(learner, voter).range(RangeRequest.getDefaultInstance()).getHeader(),
                client(learner, voter).renewals().renew(1, PATIENCE).getHeader()))
        .allMatch(header -> header.getMemberId() == voter);
    assertThat(nextTeller(watch(client(learner, voter)))).isEqualTo(voter);
  }

  @ParameterizedTest
  @EnumSource(names = {"UNAVAILABLE", "FAILED_PRECONDITION"})
  void aWatchAmongLearnersAloneEndsWithTheirRefusal(Status.Code code) throws Exception {
    dialLimit = PATIENCE;
    String words = EtcdError.NOT_SUPPORTED_FOR_LEARNER.text();
    int one = member(FreePorts.one(), code.toStatus().withDescription(words));
    int other = member(FreePorts.one(), code.toStatus().withDescription(words));
    for (EtcdClient client : List.of(client(one, other), client(one, one), client(one))) {
      assertThat(watch(client).next(PATIENCE).orElseThrow())
          .matches(news ->
              news instanceof WatchNews.Lost(var why) && Watching.reason(why).equals(words));
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"UNAVAILABLE", "FAILED_PRECONDITION"})
  void aCallAmongLearnersAloneDoesNotWaitForItsLimit(Status.Code code) throws Exception {
    dialLimit = PATIENCE;
    callLimit = Duration.ofDays(1);
    Status refusal = code.toStatus().withDescription(EtcdError.NOT_SUPPORTED_FOR_LEARNER.text());
    int one = member(FreePorts.one(), refusal);
    int other = member(FreePorts.one(), refusal);
    for (EtcdClient client : List.of(client(one, other), client(one, one), client(one))) {
      assertThatThrownBy(() -> client.ask(Rpc.PUT, PutRequest.getDefaultInstance()))
          .matches(why -> CallWords.isAbout((Fault) why, EtcdError.NOT_SUPPORTED_FOR_LEARNER));
    }
  }

  @Test
  void aWatchBesideALearnerWaitsForAVoterThatIsDown() throws Exception {
    dialLimit = PATIENCE;
    int late = FreePorts.one();
    int learner = member(FreePorts.one(), EtcdError.NOT_SUPPORTED_FOR_LEARNER.status());
    Watching watching = watch(client(learner, late));
    assertThat(watching.next(Duration.ofSeconds(1))).isEmpty();
    member(late, Status.OK);
    assertThat(nextTeller(watching)).isEqualTo(late);
  }

  @Test
  void aWatchThatIsEndedPassesOverWhoHangs() throws Exception {
    int first = member(FreePorts.one(), Status.UNAVAILABLE);
    int last = member(FreePorts.one(), Status.OK);
    assertThat(nextTeller(watch(client(first, hanging(), last)))).isEqualTo(last);
  }

  /// The member greets later than a call may take, as a first handshake of TLS does.
  @Test
  @Tag("release")
  void connectingTakesNothingFromTheTimeOfACall() throws Exception {
    // A first call loads classes, which takes seconds on a busy machine.
    var _ =
        client(member(FreePorts.one(), Status.OK)).ask(Rpc.PUT, PutRequest.getDefaultInstance());
    callLimit = Duration.ofSeconds(5);
    greeting = callLimit.plusMillis(500);
    int port = member(FreePorts.one(), Status.OK);
    ClientOptions options = ClientOptions.of("127.0.0.1:" + port).withDialLimit(PATIENCE);
    try (EtcdClient client = EtcdClient.open(options.withCallLimit(callLimit))) {
      assertThat(client.ask(Rpc.PUT, PutRequest.getDefaultInstance()).hasHeader()).isTrue();
    }
  }

  @Test
  void aWatchThatFoundNobodyLeavesWhoHangsForWhoComes() throws Exception {
    int late = FreePorts.one();
    Watching watching = watch(client(hanging(), late));
    member(late, Status.OK);
    assertThat(nextTeller(watching)).isEqualTo(late);
  }

  private static Watching watch(EtcdClient client) {
    Watching watching = client.watch();
    watching.add(WatchCreateRequest.getDefaultInstance());
    return watching;
  }

  private static long nextTeller(Watching watching) throws InterruptedException {
    WatchNews.Told told = (WatchNews.Told) watching.next(PATIENCE).orElseThrow();
    return told.response().getHeader().getMemberId();
  }

  private EtcdClient client(int... ports) {
    String[] urls = Arrays.stream(ports).mapToObj(p -> "127.0.0.1:" + p).toArray(String[]::new);
    EtcdClient client =
        EtcdClient.open(ClientOptions.of(urls).withCallLimit(callLimit).withDialLimit(dialLimit));
    opened.add(client);
    return client;
  }

  /// The system takes connections there, and nobody answers.
  private int hanging() throws IOException {
    ServerSocket socket = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    opened.add(socket);
    return socket.getLocalPort();
  }

  /// @param end of every call; only with OK there are answers, and streams go on
  private int member(int port, Status end) throws IOException {
    ResponseHeader header = ResponseHeader.newBuilder().setMemberId(port).build();
    WatchResponse progress = WatchResponse.newBuilder().setHeader(header).build();
    List<ServerMethodDefinition<?, ?>> methods =
        List.of(
            method(
                KVGrpc.getPutMethod(),
                end,
                List.of(PutResponse.newBuilder().setHeader(header).build())),
            method(
                KVGrpc.getRangeMethod(),
                end,
                List.of(RangeResponse.newBuilder().setHeader(header).build())),
            method(
                LeaseGrpc.getLeaseKeepAliveMethod(),
                end,
                List.of(LeaseKeepAliveResponse.newBuilder().setHeader(header).build())),
            method(
                WatchGrpc.getWatchMethod(),
                end,
                List.of(progress.toBuilder().setCreated(true).build(), progress)));
    EventLoopGroup loop = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    opened.add(() -> loop.shutdownGracefully(0, 0, TimeUnit.SECONDS).await());
    Server server =
        NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), port))
            .bossEventLoopGroup(loop)
            .workerEventLoopGroup(loop)
            .channelType(NioServerSocketChannel.class)
            .fallbackHandlerRegistry(
                new HandlerRegistry() {
                  @Override
                  public ServerMethodDefinition<?, ?> lookupMethod(String name, String authority) {
                    return methods.stream()
                        .filter(one -> one.getMethodDescriptor().getFullMethodName().equals(name))
                        .findFirst()
                        .orElseThrow();
                  }
                })
            .build()
            .start();
    opened.add(() -> server.shutdownNow().awaitTermination());
    delayGreeting(loop, greeting);
    return port;
  }

  /// Returns once the loop has paused: else it could greet first, and pause during the call.
  private static void delayGreeting(EventLoopGroup loop, Duration delay) {
    CompletableFuture<Boolean> paused = new CompletableFuture<>();
    loop.execute(() -> {
      paused.complete(true);
      LockSupport.parkNanos(delay.toNanos());
    });
    boolean _ = paused.join();
  }

  private static <Q, A> ServerMethodDefinition<Q, A> method(
      MethodDescriptor<Q, A> method, Status end, List<A> answers) {
    return ServerMethodDefinition.create(
        method,
        (call, _) -> {
          if (end.isOk()) {
            call.sendHeaders(new Metadata());
            answers.forEach(call::sendMessage);
          }
          if (!end.isOk() || method.getType().serverSendsOneMessage()) {
            call.close(end, new Metadata());
          }
          return new ServerCall.Listener<Q>() {};
        });
  }
}
