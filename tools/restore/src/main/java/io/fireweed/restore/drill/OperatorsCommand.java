package io.fireweed.restore.drill;

import io.fireweed.format.text.DurationText;
import io.fireweed.host.Retry;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Runs an operator's own check against a restored member.
final class OperatorsCommand {
  private static final Duration PAUSE = Duration.ofMillis(50);

  private OperatorsCommand() {}

  static StepResult run(
      String command,
      Map<String, String> variables,
      TrialSockets.Member member,
      WorkArea area,
      Duration limit)
      throws IOException {
    List<String> words =
        new ArrayList<>(List.of("env", "ETCDCTL_API=3", "ETCDCTL_ENDPOINTS=" + member.clientUrl()));
    variables.forEach((name, value) -> words.add(name + "=" + value));
    words.addAll(List.of("/bin/sh", "-c", command));
    EtcdProcess process =
        area.start("command", words, Optional.empty(), area.directory().resolve("command.log"));
    for (Retry retry = Retry.every(PAUSE).within(limit);
        process.isAlive();
        TrialCluster.pause(retry.nextPause())) {
      if (retry.isOver()) {
        process.killWithChildren();
        return new StepResult.Unhealthy(
            "drill.command did not finish within " + DurationText.printGo(limit), process.logEnd());
      }
    }
    return process.exitCode() == 0
        ? new StepResult.Passed("ended with 0")
        : new StepResult.Unhealthy(
            "drill.command failed with exit code " + process.exitCode(), process.logEnd());
  }
}
