package io.fireweed.it.conformance;

import io.fireweed.fixtures.Eventually;
import io.fireweed.fixtures.FreePorts;
import io.fireweed.fixtures.LoggedProcess;
import io.fireweed.fixtures.ProgramRun;
import io.fireweed.it.served.Client;
import io.fireweed.it.served.Server;
import io.fireweed.it.served.Subject;
import io.grpc.netty.NettyChannelBuilder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// A gateway or a gRPC proxy as a process, Go's or ours.
public final class ProxyProcess implements AutoCloseable {
  static final Duration PATIENCE = Duration.ofMinutes(2);

  private final String address = "127.0.0.1:" + FreePorts.one();
  private final LoggedProcess process;

  public ProxyProcess(Subject subject, Path folder, String command, String... flags)
      throws IOException {
    List<String> words =
        new ArrayList<>(
            List.of(
                subject.programs().etcd().toString(),
                command,
                "start",
                "--listen-addr=" + address));
    if (command.equals("grpc-proxy")) {
      words.add("--advertise-client-url=" + address);
    }
    words.addAll(List.of(flags));
    Path log = Files.createTempFile(folder, command, ".log");
    process = LoggedProcess.start(words, log);
    String ready = command.equals("gateway") ? "ready to proxy" : "started gRPC proxy";
    try {
      process.awaitLog(ready);
    } catch (AssertionError | RuntimeException e) {
      close();
      throw e;
    }
  }

  String address() {
    return address;
  }

  public Client connect(Server behind) {
    return Client.over(
            NettyChannelBuilder.forTarget("dns:///" + address)
                .usePlaintext()
                .flowControlWindow(1 << 16)
                .maxInboundMessageSize(Integer.MAX_VALUE)
                .build(),
            behind)
        .patientFor(PATIENCE);
  }

  String get(String path) {
    return curl("http://" + address + path).out();
  }

  void awaitText(String path, String text) {
    Eventually.within(PATIENCE, () -> text + " in " + get(path), () -> get(path).contains(text));
  }

  public static ProgramRun curl(String... words) {
    return ProgramRun.of(
        Stream.concat(Stream.of("curl", "-sS", "--noproxy", "*"), Stream.of(words)).toList(),
        Map.of(),
        PATIENCE);
  }

  /// {@return the exit code after SIGTERM}
  int stop() {
    process.terminate();
    return process.awaitEnd();
  }

  @Override
  public void close() {
    process.close();
  }
}
