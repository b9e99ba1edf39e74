package io.fireweed.recovery.diagnosis;

import io.fireweed.archive.pin.Pin;
import io.fireweed.format.fault.Finding;
import java.util.Optional;

/// The facts of a [Survey], and the details that only the words of a diagnosis need.
///
/// @param cause why the cluster contradicts the backups, or refuses access
/// @param earlierHistory the backups to recover, if the running cluster has its own beside them
/// @param isCompared whether the repository and a comparison with it have answered in time
record Observation(
    Facts facts,
    Diagnosis.Saved saved,
    boolean isEncrypted,
    Optional<PlanFacts.Open> plan,
    boolean isPlanInSecondRepository,
    Optional<Finding> cause,
    Optional<String> earlierHistory,
    Optional<Pin> massDeletion,
    boolean isCompared) {}
