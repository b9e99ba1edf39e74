package io.fireweed.it.manual;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.it.cluster.Member;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// One machine of the manual: the server that runs there, its log, and the settings of its service.
/// All machines share one working directory, so that nothing has to be copied between them.
final class Machine {
  private static final int QUOTED_CHARS = 2000;

  private final Path folder;
  private final int number;
  private volatile @Nullable Process server;

  Machine(Path folder, int number) {
    this.folder = folder;
    this.number = number;
  }

  String name() {
    return "m" + number;
  }

  String host() {
    return "127.0.0." + number;
  }

  /// {@return what the manual has its reader set here}
  Map<String, String> variables() {
    return Map.of(
        "NAME", name(), "HOST", host(), "DATA", name() + ".data", "CONFIG", name() + ".env");
  }

  /// Starts a server in place of the one that runs.
  void start(String script, Map<String, String> environment) throws Exception {
    stop();
    ProcessBuilder builder =
        new ProcessBuilder("bash", "-uc", script)
            .directory(folder.toFile())
            .redirectInput(Path.of("/dev/null").toFile())
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.appendTo(logFile().toFile()));
    builder.environment().putAll(environment);
    builder.environment().keySet().removeIf(variable -> variable.startsWith("ETCD"));
    server = builder.start();
  }

  boolean isServing() {
    Process process = server;
    return process != null && process.isAlive();
  }

  void stop() throws InterruptedException {
    Process process = server;
    if (process != null) {
      process.destroy();
      assertThat(process.waitFor(Member.PATIENCE)).as(this::lastWords).isTrue();
    }
  }

  void kill() {
    Process process = server;
    if (process != null) {
      process.destroyForcibly().onExit().join();
    }
  }

  String log() {
    try {
      return new String(Files.readAllBytes(logFile()), StandardCharsets.UTF_8);
    } catch (IOException e) {
      return e.toString();
    }
  }

  String lastWords() {
    String text = log();
    return "\n--- " + name() + "\n" + text.substring(Math.max(0, text.length() - QUOTED_CHARS));
  }

  private Path logFile() {
    return folder.resolve(name() + ".log");
  }
}
