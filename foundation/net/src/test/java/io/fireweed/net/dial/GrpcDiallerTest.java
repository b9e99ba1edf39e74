package io.fireweed.net.dial;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.fixtures.Eventually;
import io.fireweed.fixtures.GateCases;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.nio.NioSocketChannel;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("formats")
@Timeout(120)
class GrpcDiallerTest {
  private static final Duration SOON = Duration.ofSeconds(60);

  private final GrpcDialler dialler = new GrpcDialler("test", SOON);

  /// Takes connections, and never greets.
  private final ServerSocket mute = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());

  /// Until then, the caller's own thread could be the one that makes the connection.
  private final CompletableFuture<Boolean> hasReturned = new CompletableFuture<>();

  GrpcDiallerTest() throws IOException {}

  @AfterEach
  void close() throws IOException {
    dialler.close();
    mute.close();
  }

  /// Netty prints a stack trace for a socket that its thread no longer takes.
  @ParameterizedTest
  @CsvSource({"false, false", "true, false", "false, true"})
  @GateCases({1, 2})
  void theThreadOutlivesALookupThatIsMakingItsConnection(boolean isInterrupted, boolean isLate)
      throws Exception {
    CompletableFuture<NioSocketChannel> made = new CompletableFuture<>();
    CompletableFuture<Boolean> goOn = new CompletableFuture<>();
    ManagedChannel channel =
        connect(
            way()
                .offloadExecutor(this::afterTheCaller)
                .channelFactory(() -> {
                  NioSocketChannel socket = new NioSocketChannel();
                  made.complete(socket);
                  boolean _ = goOn.join();
                  return socket;
                }));
    hasReturned.complete(true);
    CompletableFuture<Boolean> isTaken = new CompletableFuture<>();
    made.get()
        .pipeline()
        .addFirst(
            new ChannelInboundHandlerAdapter() {
              @Override
              public void channelRegistered(ChannelHandlerContext context) {
                isTaken.complete(true);
                context.fireChannelRegistered();
              }
            });
    CompletableFuture<Boolean> staysInterrupted = new CompletableFuture<>();
    Thread closer =
        Thread.ofPlatform()
            .start(() -> {
              if (isInterrupted) {
                Thread.currentThread().interrupt();
              }
              dialler.close(List.of(channel));
              staysInterrupted.complete(Thread.interrupted());
            });
    Eventually.within(
        SOON,
        () -> "the closer waits, or is done",
        () -> closer.getState() == Thread.State.TIMED_WAITING || !closer.isAlive());
    if (isLate) {
      closer.join();
    }
    goOn.complete(true);
    assertThat(staysInterrupted.get()).isEqualTo(isInterrupted);
    Eventually.within(SOON, () -> "the socket is closed", () -> !made.get().isOpen());
    assertThat(isTaken).isCompleted();
  }

  @Test
  void aLookupThatHangsIsNotWaitedFor() {
    ManagedChannel channel = connect(way().offloadExecutor(_ -> {}));
    dialler.close(List.of(channel));
    assertThat(channel.isTerminated()).isTrue();
  }

  @Test
  void aServerThatNeverGreetsIsNotWaitedFor() throws IOException {
    ManagedChannel channel = connect(way());
    try (Socket accepted = mute.accept()) {
      assertThat(accepted.getInputStream().read()).isNotNegative();
      channel.shutdownNow();
      Eventually.within(SOON, () -> "the end, with the thread alive", channel::isTerminated);
    }
  }

  private void afterTheCaller(Runnable lookup) {
    Thread.ofPlatform()
        .daemon()
        .start(() -> {
          boolean _ = hasReturned.join();
          lookup.run();
        });
  }

  private NettyChannelBuilder way() {
    return dialler.toHost("localhost", mute.getLocalPort());
  }

  private static ManagedChannel connect(NettyChannelBuilder way) {
    ManagedChannel channel =
        GrpcDialler.open(
            way.directExecutor().disableServiceConfigLookUp(),
            Optional.empty(),
            Duration.ZERO,
            Duration.ZERO);
    channel.getState(true);
    return channel;
  }
}
