package io.fireweed.it.member;

import io.fireweed.fixtures.LoggedProcess;
import io.fireweed.fixtures.OwnJvm;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// The ways in which people type `etcd`, with no flag but the given ones. The log is standard error
/// alone.
final class EtcdCommands {
  /// What a member logs when it serves.
  static final String READY = "ready to serve client requests";

  private EtcdCommands() {}

  /// Starts our program from the classes under test.
  static LoggedProcess ours(Path folder, Map<String, String> environment, String... flags)
      throws IOException {
    return start(folder, environment, program(flags));
  }

  /// Starts our program as a script's `&` does: with SIGINT ignored.
  static LoggedProcess inBackground(Path folder, String... flags) throws IOException {
    List<String> command = new ArrayList<>(List.of("env", "--ignore-signal=INT"));
    command.addAll(program(flags));
    return start(folder, Map.of(), command);
  }

  /// Starts our program as the end of a line of the shell, where it is `"$@"`.
  static LoggedProcess byShell(Path folder, String line, String... flags) throws IOException {
    List<String> command = new ArrayList<>(List.of("sh", "-c", line, "sh"));
    command.addAll(program(flags));
    return start(folder, Map.of("LC_ALL", "C.UTF-8"), command);
  }

  static LoggedProcess start(Path folder, Map<String, String> environment, List<String> command)
      throws IOException {
    // Whoever started the tests in the background may have told them to ignore SIGINT.
    String line = "exec env --default-signal=INT,TERM \"$@\" >/dev/null";
    List<String> listening = new ArrayList<>(List.of("sh", "-c", line, "sh"));
    listening.addAll(command);
    Path log = Files.createTempFile(folder, "etcd", ".log");
    return LoggedProcess.start(listening, log, folder, environment);
  }

  private static List<String> program(String... flags) {
    List<String> command = OwnJvm.command();
    command.addAll(
        List.of(
            "-Xmx256m",
            "-XX:+UseSerialGC",
            "-XX:TieredStopAtLevel=1",
            "-cp",
            OwnJvm.classPath(),
            "io.fireweed.cli.etcd.Etcd"));
    command.addAll(List.of(flags));
    return command;
  }
}
