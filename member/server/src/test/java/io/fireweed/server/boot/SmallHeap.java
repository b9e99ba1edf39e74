package io.fireweed.server.boot;

import io.fireweed.fixtures.LoggedProcess;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/// A [SmallHeapMember] of 256 MB and a channel to it.
final class SmallHeap implements AutoCloseable {
  private final LoggedProcess member;
  private final int port;
  private final ManagedChannel channel;

  private SmallHeap(LoggedProcess member, int port) {
    this.member = member;
    this.port = port;
    this.channel =
        NettyChannelBuilder.forAddress("127.0.0.1", port)
            .usePlaintext()
            .maxInboundMessageSize(Integer.MAX_VALUE)
            .build();
  }

  static SmallHeap start(Path directory) throws Exception {
    Path port = directory.resolve("port");
    LoggedProcess member =
        LoggedProcess.start(
            List.of(
                Path.of(System.getProperty("java.home"), "bin/java").toString(),
                "-Xmx256m",
                "-XX:+ExitOnOutOfMemoryError",
                "--enable-native-access=ALL-UNNAMED",
                "-cp",
                System.getProperty("java.class.path"),
                SmallHeapMember.class.getName(),
                directory.resolve("m1").toString(),
                port.toString()),
            directory.resolve("log"));
    member.await(Duration.ofSeconds(60), "the member has started", () -> Files.exists(port));
    return new SmallHeap(member, Integer.parseInt(Files.readString(port)));
  }

  ManagedChannel channel() {
    return channel;
  }

  int port() {
    return port;
  }

  boolean isAlive() {
    return member.isAlive();
  }

  @Override
  public void close() {
    channel.shutdownNow();
    member.stop();
  }
}
