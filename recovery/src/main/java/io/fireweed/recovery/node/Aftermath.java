package io.fireweed.recovery.node;

import java.util.List;

/// What an operator should know now that the clients run again.
///
/// @param lost in the words of the clients
/// @param next what is left to do
public record Aftermath(List<String> lost, List<String> warnings, List<String> next) {
  static final Aftermath NONE = new Aftermath(List.of(), List.of(), List.of());

  public Aftermath {
    lost = List.copyOf(lost);
    warnings = List.copyOf(warnings);
    next = List.copyOf(next);
  }
}
