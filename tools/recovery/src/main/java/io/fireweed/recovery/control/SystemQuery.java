package io.fireweed.recovery.control;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.fireweed.host.Waiting;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/// Calls a program of the system, such as `systemctl`, whose answer is a few lines that fit into a
/// pipe.
public record SystemQuery(Map<String, String> environment, Duration limit) {
  /// @param text both outputs of the program
  public record Answer(boolean isSuccess, String text) {}

  public SystemQuery {
    environment = Map.copyOf(environment);
  }

  /// @param arguments as words of the shell
  public Answer ask(String program, String arguments) throws IOException {
    ProcessBuilder builder =
        new ProcessBuilder("/bin/sh", "-c", "exec " + program + " " + arguments)
            .redirectErrorStream(true);
    builder.environment().putAll(environment);
    Process process = builder.start();
    try (InputStream output = process.getInputStream()) {
      process.getOutputStream().close();
      return Waiting.on(
                  process.onExit().completeOnTimeout(process, limit.toSeconds(), TimeUnit.SECONDS))
              .isAlive()
          ? new Answer(false, program + " does not answer")
          : new Answer(process.exitValue() == 0, new String(output.readAllBytes(), UTF_8));
    } finally {
      process.destroy();
    }
  }
}
