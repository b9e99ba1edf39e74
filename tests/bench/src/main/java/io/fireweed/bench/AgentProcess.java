package io.fireweed.bench;

import io.fireweed.fixtures.Eventually;
import io.fireweed.fixtures.LoggedProcess;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/// `fireweed run` with the priority that its unit gives it, watched through `/proc`.
final class AgentProcess implements AutoCloseable {
  private final LoggedProcess process;

  /// Returns when it has its base and its watch.
  AgentProcess(Installation installation, String configuration) throws IOException {
    installation.remove("agent.log");
    this.process =
        LoggedProcess.start(
            List.of(
                "nice",
                "-n",
                "10",
                installation.root().resolve("bin/fireweed").toString(),
                "run",
                "-c",
                configuration),
            installation.folder().resolve("agent.log"),
            installation.folder(),
            Map.of());
    Eventually.within(
        Duration.ofMinutes(10), process::log, () -> process.log().contains("watching"));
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
