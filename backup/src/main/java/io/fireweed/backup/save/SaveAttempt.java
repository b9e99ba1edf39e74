package io.fireweed.backup.save;

import io.fireweed.backup.prove.HashVerifier;
import io.fireweed.backup.save.write.HistoryWriter;
import io.fireweed.backup.save.write.SlowStoreWork;
import io.fireweed.backup.state.agent.AgentState;
import io.fireweed.backup.state.agent.SnapshotSlots;
import io.fireweed.backup.state.run.ObservedCluster;
import io.fireweed.backup.state.run.RunState;
import java.io.IOException;
import java.util.Optional;

/// One try to save all that a cluster has now, from one of its members.
public final class SaveAttempt {
  private final RunState run;
  private final SnapshotSlots.User slots;
  private final HistoryWriter writer;
  private final ObservedCluster observed;
  private final WatchSaver watchSaver;
  private final HashVerifier verifier;
  private final SnapshotSaver snapshotSaver;

  public SaveAttempt(RunState run, ObservedCluster observed, SlowStoreWork slow) {
    this.run = run;
    this.slots = run.findAgentState().map(AgentState::slots).orElseGet(SnapshotSlots.User::alone);
    this.writer = run.writer();
    this.observed = observed;
    this.watchSaver = new WatchSaver(run, observed);
    this.verifier = new HashVerifier(run, observed);
    this.snapshotSaver = new SnapshotSaver(run, observed, verifier, slow);
  }

  public void carryOut() throws IOException {
    observed.compareKeys();
    Optional<String> gap = observed.continuesHead() ? observed.findDoubt() : Optional.empty();
    if (observed.continuesHead() && gap.isEmpty()) {
      gap = observed.findDoubtOfMembers();
    }
    if (observed.continuesHead() && gap.isEmpty()) {
      gap = watchSaver.catchUp();
    }
    if (observed.continuesHead() && verifier.isDue() && !writer.isUnbroken()) {
      writer.change(head -> head.wantingBase("segments since the last base are gone"));
    }
    if (observed.continuesHead() && gap.isEmpty()) {
      doWhatIsDue();
    } else {
      takeSnapshot(gap);
    }
    observed.joinWatch();
    verifier.fingerprint();
    observed.keepSurroundings();
    writer.confirmHead();
  }

  private void doWhatIsDue() throws IOException {
    if (writer.head().findBaseWanted().isEmpty()) {
      observed.reached();
      verifier.followCompaction();
    }
    if (verifier.isDue() && (!takesBase() || !observed.hasRoomForSnapshot())) {
      writer.publish("");
      verifier.verify();
    }
    if (takesBase()) {
      takeSnapshot(Optional.empty());
    }
  }

  /// A base that is due only by its age is left to a later step while other clusters take theirs.
  /// Waiting for them would hold up the segments.
  private boolean takesBase() {
    return snapshotSaver.findBaseReason().isPresent()
        && (run.wantsBase()
            || writer.head().findBaseWanted().isPresent()
            || observed.freshness().findReason(writer.head()).isPresent()
            || !slots.wouldWait(need()));
  }

  private void takeSnapshot(Optional<String> gap) throws IOException {
    try (SnapshotSlots.Held slot = slots.take(need(), run.progress())) {
      snapshotSaver.take(gap, slot);
    }
  }

  private SnapshotSlots.Need need() {
    return new SnapshotSlots.Need(
        observed.now().member().isSmall() ? SnapshotSlots.Size.SMALL : SnapshotSlots.Size.LARGE,
        run.workspace().scratch(),
        observed.roomForSnapshot());
  }
}
