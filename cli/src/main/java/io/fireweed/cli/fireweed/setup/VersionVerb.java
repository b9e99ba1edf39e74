package io.fireweed.cli.fireweed.setup;

import io.fireweed.cli.command.ArgumentCount;
import io.fireweed.cli.command.Command;
import io.fireweed.cli.command.ExitCode;
import io.fireweed.host.FireweedRelease;
import java.util.List;

/// `fireweed version`.
public final class VersionVerb {
  private VersionVerb() {}

  public static Command command() {
    return new Command(
        "version",
        "",
        "Prints the version of fireweed",
        "",
        List.of(),
        new Command.Body.Leaf(
            new ArgumentCount.None(),
            call -> {
              call.terminal().out().println("fireweed version: " + FireweedRelease.name());
              call.terminal().out().println("etcd files: 3.4 to 3.7");
              return ExitCode.DONE;
            }));
  }
}
