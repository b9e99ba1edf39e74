package io.fireweed.recovery.context;

import io.fireweed.format.fault.Advice;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// What an operator should know after a recovery has started the clients again.
///
/// @param lost what the restored point lacks, in the clients' terms, such as Kubernetes objects
/// @param steps what is left to do for the clients
/// @param agentAdvice how to start the backups, if nothing starts them at the next boot
public record ClientNotes(
    List<String> lost, List<Advice> warnings, List<String> steps, Optional<String> agentAdvice) {
  public static final ClientNotes NONE =
      new ClientNotes(List.of(), List.of(), List.of(), Optional.empty());

  public ClientNotes {
    lost = List.copyOf(lost);
    warnings = List.copyOf(warnings);
    steps = List.copyOf(steps);
  }

  /// {@return all that is left to do}
  public List<String> next(boolean isAgentRunning) {
    return isAgentRunning ? steps : Stream.concat(steps.stream(), agentAdvice.stream()).toList();
  }
}
