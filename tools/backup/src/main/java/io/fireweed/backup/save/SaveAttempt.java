package io.fireweed.backup.save;

import io.fireweed.backup.check.attempt.AttemptCheck;
import io.fireweed.backup.prove.HashVerifier;
import io.fireweed.backup.save.write.HistoryWriter;
import io.fireweed.backup.save.write.SlowStoreWork;
import io.fireweed.backup.state.agent.AgentState;
import io.fireweed.backup.state.agent.SnapshotSlots;
import io.fireweed.backup.state.run.HistoryDecision;
import io.fireweed.backup.state.run.ObservedCluster;
import io.fireweed.backup.state.run.RunState;
import java.io.IOException;
import java.util.Optional;

/// One attempt to back up the cluster's current state from one member. The attempt checks that the
/// cluster continues the saved history, saves from a watch or a snapshot, and has other members
/// confirm the result.
public final class SaveAttempt {
  private final RunState run;
  private final SnapshotSlots.User slots;
  private final HistoryWriter writer;
  private final ObservedCluster observed;
  private final HistoryDecision decision;
  private final WatchSaver watchSaver;
  private final HashVerifier verifier;
  private final SnapshotSaver snapshotSaver;

  public SaveAttempt(RunState run, ObservedCluster observed, SlowStoreWork slow) {
    this.run = run;
    this.slots = run.findAgentState().map(AgentState::slots).orElseGet(SnapshotSlots.User::alone);
    this.writer = run.writer();
    this.observed = observed;
    this.decision = observed.decision();
    this.watchSaver = new WatchSaver(run, observed);
    this.verifier = new HashVerifier(run, observed);
    this.snapshotSaver = new SnapshotSaver(run, observed, verifier, slow);
  }

  public void carryOut() throws IOException {
    Optional<String> snapshotReason = checkSameCluster();
    if (decision.continuesHead() && snapshotReason.isEmpty()) {
      snapshotReason = watchSaver.catchUp();
    }
    if (decision.continuesHead() && verifier.isDue() && !writer.isUnbroken()) {
      writer.change(
          head -> head.wantingBase("incremental backups since the last full snapshot are gone"));
    }
    if (decision.continuesHead() && snapshotReason.isEmpty()) {
      proveAndTakeBaseIfDue();
    } else {
      takeSnapshot(snapshotReason);
    }
    observed.watch().join(observed.now());
    verifier.fingerprint();
    observed.keepMetadata();
    writer.confirmHead();
  }

  /// Checks that the cluster continues the saved history. Returns the reason if the check cannot be
  /// finished without a snapshot.
  private Optional<String> checkSameCluster() throws IOException {
    AttemptCheck check = new AttemptCheck(run, observed);
    check.checkKeys();
    if (!decision.continuesHead()) {
      return Optional.empty();
    }
    Optional<String> reason = check.findReasonToCompareSnapshot();
    return reason.isPresent() ? reason : check.findReasonToCheckRemovals();
  }

  private void proveAndTakeBaseIfDue() throws IOException {
    if (writer.head().findBaseWanted().isEmpty()) {
      observed.reached();
      verifier.followCompaction();
    }
    if (verifier.isDue() && (!shouldTakeBase() || !observed.hasRoomForSnapshot())) {
      writer.publish("");
      verifier.verify();
    }
    if (shouldTakeBase()) {
      takeSnapshot(Optional.empty());
    }
  }

  /// {@return whether to take a full snapshot in this run} A snapshot that is due only by age is
  /// postponed while the agent's other clusters take their snapshots, because waiting would delay
  /// the incremental backups.
  private boolean shouldTakeBase() {
    if (snapshotSaver.findBaseReason().isEmpty()) {
      return false;
    }
    return isBaseUrgent() || !slots.wouldWait(need());
  }

  private boolean isBaseUrgent() {
    return run.wantsBase()
        || writer.head().findBaseWanted().isPresent()
        || observed.freshness().findReason(writer.head()).isPresent();
  }

  private void takeSnapshot(Optional<String> snapshotReason) throws IOException {
    try (SnapshotSlots.Held slot = slots.take(need(), run.progress())) {
      snapshotSaver.take(snapshotReason, slot);
    }
  }

  private SnapshotSlots.Need need() {
    return new SnapshotSlots.Need(
        observed.now().member().isSmall() ? SnapshotSlots.Size.SMALL : SnapshotSlots.Size.LARGE,
        run.workspace().scratch(),
        observed.roomForSnapshot());
  }
}
