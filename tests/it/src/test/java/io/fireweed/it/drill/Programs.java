package io.fireweed.it.drill;

import io.fireweed.fixtures.OwnJvm;
import java.util.List;

/// Our programs as commands, run from the classes under test.
final class Programs {
  private Programs() {}

  /// {@return the command that runs a main class of `io.fireweed.cli`}
  static List<String> command(String main, List<String> words) {
    List<String> command = OwnJvm.command();
    command.addAll(
        List.of(
            "-Xmx256m",
            "-XX:+UseSerialGC",
            "-XX:TieredStopAtLevel=1",
            "-cp",
            OwnJvm.classPath(),
            "io.fireweed.cli." + main));
    command.addAll(words);
    return command;
  }

  /// {@return the same for a shell, to be followed by more words}
  static String shell(String main) {
    return "'" + String.join("' '", command(main, List.of())) + "'";
  }
}
