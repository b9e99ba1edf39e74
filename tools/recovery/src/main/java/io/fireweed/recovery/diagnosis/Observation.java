package io.fireweed.recovery.diagnosis;

import io.fireweed.archive.pin.Pin;
import io.fireweed.format.fault.Finding;
import io.fireweed.recovery.settings.MissingMembers;
import io.fireweed.restore.plan.Peer;
import java.util.List;
import java.util.Optional;

/// The result of a [Survey]: the facts for [Triage], and further details that [Cures] needs for its
/// texts.
///
/// @param learners the members that make backups and do not vote
/// @param cause why the cluster contradicts the backups, or refuses access
/// @param earlierHistory the history to recover, if the running cluster has begun backups of its
///   own beside it
/// @param savedVoters the voters that the backups to recover have recorded
/// @param missing the voters that a recovery has left out
/// @param hasWaitingPlan whether a plan is open that has not begun, because its cluster still
///   serves
record Observation(
    Facts facts,
    List<Peer> voters,
    List<String> learners,
    Diagnosis.Saved saved,
    boolean isEncrypted,
    Optional<PlanFacts.Open> plan,
    boolean isPlanInSecondRepository,
    Optional<Finding> cause,
    Optional<String> earlierHistory,
    List<String> savedVoters,
    Optional<Pin> massDeletion,
    OwnMember own,
    Optional<MissingMembers> missing,
    boolean hasWaitingPlan) {}
