package io.fireweed.restore.drill;

import io.fireweed.format.fault.UnavailableException;
import io.fireweed.format.text.Printable;
import io.fireweed.format.wire.Bytes;
import io.fireweed.host.Retry;
import io.fireweed.host.Waiting;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/// One member on data that is thrown away, for callers outside a drill. As the members of a drill,
/// it takes nothing from etcd's variables, and ends at the latest when this JVM does.
public final class LoneMember implements AutoCloseable {
  private static final Duration START_PAUSE = Duration.ofMillis(10);
  private static final Duration LIFE_PAUSE = Duration.ofMillis(200);

  /// A signal from a terminal reaches the member too, and may take this long to reach this JVM.
  private static final Duration SIGNAL_GRACE = Duration.ofSeconds(1);

  private static final Duration KILL_LIMIT = Duration.ofSeconds(30);
  private static final String QUESTION =
      "GET /health HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n";
  private static final String HEALTHY = "HTTP/1.1 200";

  private final EtcdProcess process;

  private LoneMember(EtcdProcess process) {
    this.process = process;
  }

  /// Starts it and returns at once.
  ///
  /// @param log takes all that it prints
  public static LoneMember start(List<String> command, Path log) throws IOException {
    return new LoneMember(EtcdProcess.start("etcd", command, Optional.empty(), log));
  }

  /// Waits until it answers clients.
  ///
  /// @param socket one of those that it listens on
  /// @throws UnavailableException if it ends before, or takes longer
  public void awaitHealthy(Path socket, Duration limit) throws InterruptedException {
    Retry retry = Retry.every(START_PAUSE).within(limit);
    while (!isHealthy(socket, retry)) {
      if (!process.isAlive()) {
        throw ended();
      }
      if (retry.isOver()) {
        throw failure("etcd did not answer within " + limit.toSeconds() + " s");
      }
      Waiting.sleep(retry.nextPause());
    }
  }

  /// Asked in plain HTTP: to load a gRPC client would take as long as the member does.
  private static boolean isHealthy(Path socket, Retry retry) throws InterruptedException {
    try (SocketChannel channel = SocketChannel.open(StandardProtocolFamily.UNIX)) {
      channel.connect(UnixDomainSocketAddress.of(socket));
      channel.write(StandardCharsets.US_ASCII.encode(QUESTION));
      channel.configureBlocking(false);
      ByteBuffer answer = ByteBuffer.allocate(HEALTHY.length());
      while (channel.read(answer) >= 0 && answer.hasRemaining() && !retry.isOver()) {
        Waiting.sleep(retry.nextPause());
      }
      return HEALTHY.contentEquals(StandardCharsets.US_ASCII.decode(answer.flip()));
    } catch (IOException notYet) {
      return false;
    }
  }

  /// Waits until the member ends. {@return the exception that reports its end}
  public UnavailableException awaitEnd() throws InterruptedException {
    boolean _ = Retry.every(LIFE_PAUSE).until(() -> !process.isAlive());
    return ended();
  }

  private UnavailableException ended() throws InterruptedException {
    Waiting.sleep(SIGNAL_GRACE);
    return failure("etcd ended with exit code " + process.exitCode());
  }

  private UnavailableException failure(String what) {
    StringBuilder text = new StringBuilder(what);
    process
        .logEnd()
        .forEach(line -> text.append("\n  ").append(Printable.text(Bytes.ofUtf8(line))));
    return new UnavailableException(
        text.toString(), "if it lacked memory, give it more: FIREWEED_JAVA_OPTS=-Xmx4g");
  }

  /// Kills it, and waits until it is gone.
  @Override
  public void close() {
    process.kill();
    EtcdProcess.Ending _ = process.stop(KILL_LIMIT);
  }
}
