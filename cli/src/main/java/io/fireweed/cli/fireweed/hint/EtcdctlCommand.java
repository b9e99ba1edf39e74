package io.fireweed.cli.fireweed.hint;

import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Makes a suggested `etcdctl` command work where `ETCDCTL_` variables are set, as in the chart's
/// pods. `etcdctl` refuses a setting that it gets both as a variable and as a flag.
public final class EtcdctlCommand {
  private EtcdctlCommand() {}

  /// {@return the word `etcdctl`, after an `env` that unsets the variables of these flags}
  public static String program(Map<String, String> environment, String arguments) {
    String unset =
        Stream.of(arguments.split(" "))
            .filter(word -> word.matches("--[a-z-]+"))
            .map(flag -> "ETCDCTL_" + flag.substring(2).replace('-', '_').toUpperCase(Locale.ROOT))
            .filter(environment::containsKey)
            .map(variable -> "-u " + variable + " ")
            .collect(Collectors.joining());
    return unset.isEmpty() ? "etcdctl" : "env " + unset + "etcdctl";
  }
}
