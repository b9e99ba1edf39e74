package io.fireweed.cli.etcd;

import io.fireweed.cli.command.Command;
import io.fireweed.cli.command.Flag;
import io.fireweed.cli.command.FlagKind;
import io.fireweed.server.config.FlagHelp;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/// `etcd --help` in the form that manual pages and completion are made from.
public final class EtcdHelp {
  private static final Pattern FLAG = Pattern.compile("(?m)^  --(\\S+) '(.*)'\n    (.*)$");

  private EtcdHelp() {}

  /// {@return a description of `etcd`} It starts no member: a member reads its flags as Go does.
  public static Command program() {
    String flags = FlagHelp.flags();
    return new Command(
        "etcd",
        "[flags]",
        "A member of an etcd cluster.",
        FlagHelp.usage().strip() + flags.substring(flags.lastIndexOf("\n\n")),
        FLAG.matcher(flags).results().map(EtcdHelp::flag).toList(),
        new Command.Body.Group(ProxyCommands.commands()));
  }

  private static Flag flag(MatchResult help) {
    String initial = help.group(2);
    FlagKind kind = initial.matches("true|false") ? FlagKind.SWITCH : FlagKind.STRING;
    return new Flag(help.group(1), "", kind, initial, Flag.Requirement.OPTIONAL, help.group(3));
  }
}
