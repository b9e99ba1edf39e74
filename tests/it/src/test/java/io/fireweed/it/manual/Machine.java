package io.fireweed.it.manual;

import io.fireweed.fixtures.LoggedProcess;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// One machine of the manual: the server that runs there, its log, and the settings of its service.
/// All machines share one working directory, so that nothing has to be copied between them.
final class Machine {

  private final Path folder;
  private final int number;
  private volatile @Nullable LoggedProcess server;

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
  void start(String script, Map<String, String> environment) {
    stop();
    Map<String, String> ofServers = new HashMap<>(environment);
    ofServers.keySet().removeIf(variable -> variable.startsWith("ETCD"));
    Path log = folder.resolve(name() + ".log");
    server = LoggedProcess.start(List.of("bash", "-uc", script), log, folder, ofServers);
  }

  boolean isServing() {
    LoggedProcess process = server;
    return process != null && process.isAlive();
  }

  void stop() {
    LoggedProcess process = server;
    if (process != null) {
      process.terminate();
      int _ = process.awaitEnd();
      process.close();
    }
  }

  void kill() {
    LoggedProcess process = server;
    if (process != null) {
      process.close();
    }
  }

  String log() {
    LoggedProcess process = server;
    return process == null ? "" : process.log();
  }

  String lastWords() {
    LoggedProcess process = server;
    return "\n--- " + name() + "\n" + (process == null ? "" : process.lastWords());
  }
}
