package io.fireweed.recovery.diagnosis;

import io.fireweed.archive.pin.Pin;
import io.fireweed.format.fault.Finding;
import io.fireweed.restore.plan.Peer;
import java.util.List;
import java.util.Optional;

/// The facts of a [Survey], and the details that only the words of a diagnosis need.
///
/// @param cause why the cluster contradicts the backups, or refuses access
/// @param earlierHistory the backups to recover, if the running cluster has its own beside them
/// @param savedVoters the voters of the cluster that those backups are of
/// @param isComplete whether the repository, the comparison with it and the disk were in time
record Observation(
    Facts facts,
    List<Peer> voters,
    Diagnosis.Saved saved,
    boolean isEncrypted,
    Optional<PlanFacts.Open> plan,
    boolean isPlanInSecondRepository,
    Optional<Finding> cause,
    Optional<String> earlierHistory,
    List<String> savedVoters,
    Optional<Pin> massDeletion,
    boolean isComplete) {}
