package io.fireweed.cli.fireweed;

import java.util.List;

/// A line of `fireweed changes -w json`.
record ShownChange(String json) {
  static List<ShownChange> of(FireweedRun run) {
    return run.lines().stream().map(ShownChange::new).toList();
  }

  String text(String name) {
    return BackedUp.field(json, name);
  }

  long number(String name) {
    return Long.parseLong(text(name));
  }

  /// {@return for a deletion its group, key, count and the revision before}
  String summary() {
    return String.join(" ", text("group"), text("key"), text("deleted"), text("before"));
  }

  /// {@return its command from the `@` on}
  String command() {
    String command = text("command");
    return command.substring(command.indexOf('@'));
  }
}
