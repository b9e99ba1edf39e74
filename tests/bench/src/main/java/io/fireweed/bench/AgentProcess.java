package io.fireweed.bench;

import io.fireweed.fixtures.LoggedProcess;
import io.fireweed.fixtures.Unencrypted;
import java.io.IOException;
import java.time.Duration;
import java.util.List;

/// `fireweed run` with the priority that its unit gives it, watched through `/proc`.
final class AgentProcess implements AutoCloseable {
  private final LoggedProcess process;

  /// Returns when it has its base and its watch.
  AgentProcess(Installation installation, String configuration) throws IOException {
    this(start(installation, configuration));
    awaitWatch();
  }

  private AgentProcess(LoggedProcess process) {
    this.process = process;
  }

  /// Returns at once.
  static AgentProcess launch(Installation installation, String configuration) throws IOException {
    return new AgentProcess(start(installation, configuration));
  }

  private static LoggedProcess start(Installation installation, String configuration)
      throws IOException {
    installation.remove("agent.log");
    String launcher = installation.root().resolve("bin/fireweed").toString();
    return LoggedProcess.start(
        List.of("nice", "-n", "10", launcher, "run", "-c", configuration),
        installation.folder().resolve("agent.log"),
        installation.folder(),
        Unencrypted.VARIABLES);
  }

  /// Returns when it has its base and its watch.
  void awaitWatch() {
    process.await(
        Duration.ofMinutes(10), "the agent watches", () -> process.log().contains("watching"));
  }

  /// {@return a visitor of the page that it serves}
  PageClient visit() {
    return new PageClient(process);
  }

  Duration cpu() {
    return ProcessHandle.of(process.pid())
        .flatMap(handle -> handle.info().totalCpuDuration())
        .orElseThrow();
  }

  double residentMegabytes() {
    return statusBytes("VmRSS:") / 1e6;
  }

  long statusBytes(String field) {
    return ProcessTimer.statusBytes(process.pid(), field);
  }

  /// Says so if the figures are of an agent that has not simply followed.
  @Override
  public void close() throws IOException {
    String log = process.log();
    process.stop();
    List<String> troubles =
        log.lines().filter(line -> line.contains("warning") || line.contains("has ended")).toList();
    if (!troubles.isEmpty()) {
      IO.println("\nThe agent was disturbed:\n" + String.join("\n", troubles));
    }
  }
}
