package io.fireweed.cli.etcdctl;

import io.fireweed.cli.command.Flag;
import io.fireweed.cli.command.FlagKind;
import io.fireweed.cli.command.Invocation;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/// How `etcdctl` of the v2 API spelled the way to a cluster, as flags and as `ETCDCTL_` variables.
final class OldFlags {
  private record Spelling(Flag old, String today) {}

  /// Of two spellings of one flag the earlier counts.
  private static final List<Spelling> SPELLINGS =
      List.of(
          text("endpoint", "", GlobalFlags.ENDPOINTS),
          text("peers", "C", GlobalFlags.ENDPOINTS),
          text("ca-file", "", GlobalFlags.CACERT),
          text("cert-file", "", GlobalFlags.CERT),
          text("key-file", "", GlobalFlags.KEY),
          text("username", "u", GlobalFlags.USER),
          text("discovery-domain", "D", GlobalFlags.DISCOVERY),
          new Spelling(
              Flag.duration("timeout", "2s", "as --dial-timeout"), GlobalFlags.DIAL_TIMEOUT),
          new Spelling(
              Flag.duration("total-timeout", "5s", "as --command-timeout"),
              GlobalFlags.COMMAND_TIMEOUT));

  private OldFlags() {}

  private static Spelling text(String name, String letter, String today) {
    return new Spelling(Flag.string(name, "", "as --" + today).orShort(letter), today);
  }

  /// {@return the flags of a command of that time: its own, and the global ones}
  static List<Flag> with(Flag... own) {
    List<Flag> flags = new ArrayList<>(List.of(own));
    SPELLINGS.forEach(spelling -> flags.add(spelling.old()));
    flags.add(Flag.onOff("no-sync", "has no effect"));
    flags.add(Flag.string("output", "simple", "has no effect").orShort("o"));
    return flags;
  }

  /// {@return the same call in today's spelling}
  static Invocation translated(Invocation call) {
    Map<String, String> given = new HashMap<>(call.flags().given());
    for (Spelling spelling : SPELLINGS) {
      String name = spelling.old().name();
      String variable = "ETCDCTL_" + name.toUpperCase(Locale.ROOT).replace('-', '_');
      // The old tool took no duration from the environment.
      String fallback =
          spelling.old().kind() == FlagKind.DURATION
              ? ""
              : call.terminal().environment().getOrDefault(variable, "");
      String value = call.flags().given().getOrDefault(name, fallback);
      if (!value.isEmpty()) {
        given.putIfAbsent(spelling.today(), value);
      }
    }
    return new Invocation(
        call.path(),
        call.arguments(),
        call.afterDash(),
        new Invocation.FlagValues(call.flags().known(), given),
        call.terminal());
  }
}
