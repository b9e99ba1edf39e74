package io.fireweed.recovery.context;

import io.fireweed.format.fault.Advice;
import java.util.List;

/// What an operator should know after a recovery has started the clients again.
///
/// @param lost what the restored point lacks, in the clients' terms, such as Kubernetes objects
/// @param next what is left to do
public record ClientNotes(List<String> lost, List<Advice> warnings, List<String> next) {
  public static final ClientNotes NONE = new ClientNotes(List.of(), List.of(), List.of());

  public ClientNotes {
    lost = List.copyOf(lost);
    warnings = List.copyOf(warnings);
    next = List.copyOf(next);
  }
}
