package io.fireweed.recovery.node;

import io.fireweed.format.fault.Advice;
import io.fireweed.recovery.context.ClientNotes;
import io.fireweed.recovery.probe.HashAgreement;
import io.fireweed.restore.plan.Verdict;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/// The result of a recovery or join on one machine.
///
/// @param plan empty if the machine joined a cluster without a plan
/// @param agreement empty if the machine is not one of the new members
/// @param kept where the old directories are now
/// @param missing the writes in those directories that the restore point lacks
/// @param clients empty if no clients were started
public record RecoveryOutcome(
    Optional<String> plan,
    Optional<Verdict> verdict,
    Optional<HashAgreement> agreement,
    List<Path> kept,
    List<Advice> missing,
    Optional<ClientNotes> clients) {
  public RecoveryOutcome {
    kept = List.copyOf(kept);
    missing = List.copyOf(missing);
  }

  /// {@return whether writes are known to be missing from the new cluster}
  public boolean hasLostWrites() {
    return !missing.isEmpty()
        || verdict.filter(point -> !point.offer().losses().isEmpty()).isPresent();
  }
}
