package io.fireweed.backup.save;

import io.fireweed.archive.compare.Budget;
import io.fireweed.archive.rows.RowSource;
import io.fireweed.archive.rows.Surroundings;
import io.fireweed.archive.tick.Anchor;
import io.fireweed.archive.tick.Journal;
import io.fireweed.backup.check.split.SplitCheck;
import io.fireweed.backup.connect.AnsweringMember;
import io.fireweed.backup.connect.LinearizableRead;
import io.fireweed.backup.connect.MemberFailure;
import io.fireweed.backup.fetch.watch.SnapshotNeeded;
import io.fireweed.backup.fetch.watch.WatchRows;
import io.fireweed.backup.save.write.HistoryWriter;
import io.fireweed.backup.state.run.ObservedCluster;
import io.fireweed.backup.state.run.RunState;
import io.fireweed.backup.workdir.FailedBases;
import io.fireweed.client.AdvertisedUrls;
import io.fireweed.format.fault.FailureText;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongSupplier;

/// Saves new revisions from a watch, as segments.
public final class WatchSaver {

  private final RunState run;
  private final HistoryWriter writer;
  private final ObservedCluster observed;
  private final LinearizableRead now;

  /// Whether a snapshot may be taken only to spare the member.
  private boolean hasChoice;

  public WatchSaver(RunState run, ObservedCluster observed) {
    this.run = run;
    this.writer = run.writer();
    this.observed = observed;
    this.now = observed.now();
  }

  /// Saves new revisions and the head, if a watch is all that it takes. {@return whether it was}
  public boolean keepUp() throws IOException {
    if (observed.continuesHead()
        && !observed.hasOtherKeys()
        && observed.findDoubt().isEmpty()
        && watch().isEmpty()
        && observed.continuesHead()) {
      SplitCheck.noteAddresses(run, observed);
      observed.reached();
      writer.publish("");
      return true;
    }
    return false;
  }

  /// Saves from a watch while that is cheap for the member. {@return why a snapshot is needed for
  /// the rest}
  Optional<String> catchUp() throws IOException {
    boolean hasRoom = observed.hasRoomForSnapshot();
    hasChoice = hasRoom && new FailedBases(run.workspace()).areFew();
    if (!hasRoom && observed.findJournal().isEmpty()) {
      observed
          .backlog()
          .findSnapshotReason(writer.head(), observed.leases())
          .ifPresent(
              excess ->
                  run.note(
                      excess
                          + ", and backup.work-dir has no room for a snapshot; the member is asked for all of it, which takes its memory"));
    }
    return watch();
  }

  private Optional<String> watch() throws IOException {
    long saved = writer.head().revision();
    try {
      Optional<Journal> journal = observed.findJournal();
      if (journal.isPresent()) {
        saveWatched(journal.get());
        return Optional.empty();
      }
      if (now.compactRevision() > saved) {
        saveFromEndedWatch();
        saved = writer.head().revision();
      }
      if (now.compactRevision() > saved) {
        throw SnapshotNeeded.by(now.compactRevision(), saved);
      }
      if (now.revision() - saved > Budget.WATCHED_REVISIONS && observed.hasRoomForSnapshot()) {
        throw new SnapshotNeeded(
            "the backup was " + (now.revision() - saved) + " revisions behind");
      }
      if (hasChoice) {
        preferSnapshot(observed.backlog().findSnapshotReason(writer.head(), observed.leases()));
      }
      observed.leases().refresh(run.workspace());
      observed.takeLeases();
      try (WatchRows watch = new WatchRows(now, writer.head().position(), this::beforeFragments)) {
        saveFrom(observed.lastRow().noting(watch));
        return Optional.empty();
      }
    } catch (SnapshotNeeded needed) {
      noteObserved();
      return Optional.of(needed.told());
    } catch (HistoryWriter.TickMismatch mismatch) {
      observed.revertObservation();
      observed.readsDifferently(mismatch.revision);
      return Optional.empty();
    }
  }

  /// Saves what a watch delivered before it ended, as when its member was compacted and then
  /// defragmented. The current member is compared with those rows afterwards.
  private void saveFromEndedWatch() throws IOException {
    Optional<Anchor> ended =
        run.findAgentState().flatMap(agentState -> agentState.findBeyond(writer.head()));
    long revision = ended.map(anchor -> anchor.journal().newest()).orElse(Long.MAX_VALUE);
    if (revision > now.revision()) {
      return;
    }
    observed.leases().refresh(run.workspace());
    writer.change(head -> head.withSource(ended.orElseThrow().member()));
    try {
      writer.saveSegments(
          ended.orElseThrow().journal().reader(Duration.ZERO),
          new HistoryWriter.Goal(
              now, revision, Instant.EPOCH, this::surroundingsWith, () -> 0, observed.notes()));
    } catch (Journal.Gone dropped) {
      // The hole is recorded next.
    }
  }

  /// The journal already has these rows, so a compaction cannot remove them.
  private void saveWatched(Journal journal) throws IOException {
    if (hasChoice) {
      preferSnapshot(observed.backlog().findSnapshotReason(observed.leases()));
    }
    observed.leases().refresh(run.workspace());
    observed.takeLeases();
    noteObserved();
    try {
      save(observed.lastRow().noting(journal.reader(AnsweringMember.CALL_LIMIT)), () -> 0);
    } catch (Journal.Gone gone) {
      run.findAgentState().orElseThrow().leave();
      throw new MemberFailure(now.member() + ": " + FailureText.of(gone));
    }
  }

  private void beforeFragments(long revision) {
    if (hasChoice) {
      preferSnapshot(observed.backlog().findMassChange(revision));
    }
  }

  private static void preferSnapshot(Optional<String> reasonForSnapshot) {
    if (reasonForSnapshot.isPresent()) {
      throw new SnapshotNeeded(reasonForSnapshot.get());
    }
  }

  private void saveFrom(RowSource watch) throws IOException {
    Optional<Boolean> isSame =
        observed.lastRow().isAt(now.member(), writer.head())
            ? Optional.of(true)
            : observed.continuity().hasRowsOf(writer.head(), watch);
    if (!isSame.orElse(true)) {
      observed.readsDifferently(writer.head().revision());
      return;
    }
    noteObserved();
    if (isSame.isEmpty() && now.revision() > writer.head().revision() && !isAdvertised()) {
      // No known row has shown that keys arrive whole at this address: a witness has to.
      writer.change(head -> head.witnessedAt(Instant.EPOCH));
    }
    save(watch, now::compactRevisionNow);
  }

  private void save(RowSource rows, LongSupplier compactRevision) throws IOException {
    if (observed.hasUnsavedChanges()) {
      writer.saveSegments(
          rows,
          new HistoryWriter.Goal(
              now,
              now.revision(),
              now.answered(),
              this::surroundingsWith,
              compactRevision,
              observed.notes()));
    }
    writer.change(head -> head.withFill(observed.backlog().fill()));
    observed.lastRow().keep(writer.head());
    observed.joinWatch();
  }

  private boolean isAdvertised() {
    return observed.cluster().listOf(now.member()).stream()
        .anyMatch(member -> AdvertisedUrls.of(member).contains(now.member().endpoint().toString()));
  }

  private Surroundings surroundingsWith(Set<Long> usedLeases) throws IOException {
    observed.leases().ask(usedLeases);
    observed.takeLeases();
    return observed.surroundings();
  }

  private void noteObserved() {
    writer.change(observed::notedIn);
  }
}
