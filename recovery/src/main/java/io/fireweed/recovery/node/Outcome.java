package io.fireweed.recovery.node;

import io.fireweed.recovery.plan.Verdict;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/// What a machine has done.
///
/// @param plan nothing if it joined a cluster that needed none
/// @param agreement nothing if the machine is not one of the new members
/// @param kept where its old directories are
/// @param missing what they hold that came too late for the point
/// @param clients nothing if it has started none
public record Outcome(
    Optional<String> plan,
    Optional<Verdict> verdict,
    Optional<Agreement> agreement,
    List<Path> kept,
    List<String> missing,
    Optional<Aftermath> clients) {
  public Outcome {
    kept = List.copyOf(kept);
    missing = List.copyOf(missing);
  }
}
