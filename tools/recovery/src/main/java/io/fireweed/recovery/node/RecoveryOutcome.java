package io.fireweed.recovery.node;

import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.Finding;
import io.fireweed.recovery.context.ClientNotes;
import io.fireweed.recovery.probe.HashAgreement;
import io.fireweed.restore.plan.RecoveryPoint;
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
/// @param problems what keeps the application from working, although the member runs
/// @param next what is left to do, besides the steps in `clients`
public record RecoveryOutcome(
    Optional<String> plan,
    Optional<RecoveryPoint> recoveryPoint,
    Optional<HashAgreement> agreement,
    List<Path> kept,
    List<Advice> missing,
    Optional<ClientNotes> clients,
    List<Finding> problems,
    List<String> next) {
  public RecoveryOutcome {
    kept = List.copyOf(kept);
    missing = List.copyOf(missing);
    problems = List.copyOf(problems);
    next = List.copyOf(next);
  }

  /// {@return the code of the worst thing that is wrong with the new cluster}
  public Optional<Code> findCode() {
    return hasLostWrites()
        ? Optional.of(Code.WRITES_MISSING)
        : problems.stream().map(Finding::code).findFirst();
  }

  /// {@return whether writes are known to be missing from the new cluster}
  public boolean hasLostWrites() {
    return !missing.isEmpty()
        || recoveryPoint.filter(point -> !point.candidate().losses().isEmpty()).isPresent();
  }
}
