package io.fireweed.recovery.diagnosis;

import java.time.Instant;
import java.util.List;
import java.util.Set;

/// What has happened, what is safe, and what to do.
///
/// @param summary what has happened, in one line
/// @param unknown the facts that this machine cannot find out, and that could change the advice
/// @param cautions what the operator should know before taking the steps
/// @param needsKit whether a step reads encrypted backups
/// @param isInSecondRepository whether the commands must use the second repository, which has the
///   newest recovery plan
/// @param isOnNewMachine whether this machine is to take a member's place at another address
public record Diagnosis(
    Situation situation,
    String summary,
    Saved saved,
    List<String> unknown,
    List<String> cautions,
    List<CureStep> steps,
    boolean needsKit,
    boolean isInSecondRepository,
    boolean isOnNewMachine) {

  /// What the backups hold.
  public sealed interface Saved {
    /// @param time the time up to which every write is backed up
    record UpTo(long revision, Instant time) implements Saved {}

    record Unknown(String reason) implements Saved {}
  }

  public Diagnosis {
    unknown = List.copyOf(unknown);
    cautions = List.copyOf(cautions);
    steps = List.copyOf(steps);
  }

  /// {@return whether the steps replace the cluster with one from the backups}
  public boolean recovers() {
    return Set.of(
            Situation.QUORUM_LOST,
            Situation.MACHINE_SILENT,
            Situation.RECOVERY_WAITING,
            Situation.WRONG_DATA)
        .contains(situation);
  }
}
