package io.fireweed.backup.save;

import io.fireweed.archive.catalog.Catalog;
import io.fireweed.archive.object.Alarm;
import io.fireweed.archive.object.BaseUsers;
import io.fireweed.archive.object.EarlyCompression;
import io.fireweed.archive.object.Head;
import io.fireweed.archive.object.HistoryRecord;
import io.fireweed.archive.object.Position;
import io.fireweed.archive.object.Witness;
import io.fireweed.archive.rows.LastWrites;
import io.fireweed.backup.check.attempt.AttemptCheck;
import io.fireweed.backup.check.continuity.Continuity;
import io.fireweed.backup.check.continuity.HistoryEnds;
import io.fireweed.backup.check.histories.ClusterBesideRestoreCheck;
import io.fireweed.backup.check.histories.ConflictingHistories;
import io.fireweed.backup.check.histories.GapCheck;
import io.fireweed.backup.check.histories.HistoryRelations;
import io.fireweed.backup.check.histories.LostUsers;
import io.fireweed.backup.check.histories.RestoreRecordImport;
import io.fireweed.backup.connect.AnsweringMember;
import io.fireweed.backup.connect.AuthState;
import io.fireweed.backup.connect.LinearizableRead;
import io.fireweed.backup.connect.MemberFailure;
import io.fireweed.backup.connect.MemberHashCheck;
import io.fireweed.backup.fetch.snapshot.DownloadedSnapshot;
import io.fireweed.backup.fetch.snapshot.GuardedDownload;
import io.fireweed.backup.fetch.snapshot.OpenedSnapshot;
import io.fireweed.backup.fetch.snapshot.SnapshotTurn;
import io.fireweed.backup.fetch.watch.SnapshotNeeded;
import io.fireweed.backup.job.BackupHints;
import io.fireweed.backup.prove.HashVerifier;
import io.fireweed.backup.save.write.BaseFreshness;
import io.fireweed.backup.save.write.HistoryWriter;
import io.fireweed.backup.save.write.SavedLeases;
import io.fireweed.backup.save.write.SlowStoreWork;
import io.fireweed.backup.state.agent.SnapshotSlots;
import io.fireweed.backup.state.run.HistoryDecision;
import io.fireweed.backup.state.run.ObservedCluster;
import io.fireweed.backup.state.run.RunState;
import io.fireweed.backup.workdir.FailedBases;
import io.fireweed.backup.workdir.KeptUsers;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.CorruptException;
import io.fireweed.format.fault.FailureText;
import io.fireweed.format.fault.Finding;
import io.fireweed.format.fault.UnavailableException;
import io.fireweed.format.schema.MemberRow;
import io.fireweed.host.Room;
import io.fireweed.host.Waiting;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/// Saves from a snapshot: a base, and the revisions that a watch does not give.
///
/// A base takes these passes. Those in one row run at the same time.
///
/// | over | pass | shows that |
/// |---|---|---|
/// | the db | receive, write, SHA-256, CRC-32C, compress | it has arrived as the member sent it |
/// | the db | read ahead, check the pages, check the rows | etcd can start on it |
/// | the db | fill the ledger, a member's HashKV | the cluster has the same rows |
/// | the object | encrypt, digest the result | |
/// | the object | upload | |
/// | the object | read back and compare | the store has it |
final class SnapshotSaver {
  /// How long to wait after a routine full snapshot has failed, so that the cluster is not asked
  /// for a snapshot in every run.
  private static final Duration BASE_RETRY = Duration.ofMinutes(10);

  private final RunState run;
  private final HistoryWriter writer;
  private final ObservedCluster observed;
  private final HistoryDecision decision;
  private final LinearizableRead now;
  private final HashVerifier verifier;
  private final SlowStoreWork slow;

  SnapshotSaver(RunState run, ObservedCluster observed, HashVerifier verifier, SlowStoreWork slow) {
    this.run = run;
    this.writer = run.writer();
    this.observed = observed;
    this.decision = observed.decision();
    this.now = observed.now();
    this.verifier = verifier;
    this.slow = slow;
  }

  Optional<String> findBaseReason() {
    Head head = writer.head();
    Duration full = run.job().schedule().full();
    // A full snapshot is due up to a quarter of its interval early, by a pseudo-random amount, so
    // that machines which began together drift apart.
    Duration due =
        full.minus(full.dividedBy(1024).multipliedBy(head.base().text().hashCode() & 0xff));
    boolean mayRetry =
        run.hasTriedBase()
            || observed.hasPassed(Collections.min(List.of(full, BASE_RETRY)), head.baseTried());
    if (head.has(Alarm.Kind.UPGRADE) && !run.wantsBase()) {
      return mayRetry ? Optional.of("etcd had data that could not be read") : Optional.empty();
    }
    boolean isOld = observed.hasPassed(due, head.base().timeOrEpoch()) && mayRetry;
    Optional<String> required =
        head.findBaseWanted().or(() -> observed.freshness().findReason(head));
    if (required.isPresent()) {
      return required;
    }
    if (run.wantsBase()) {
      return Optional.of("it was asked for");
    }
    return isOld ? Optional.of("the last one is old") : Optional.empty();
  }

  /// Downloads a snapshot and saves the new revisions from it. The snapshot itself is stored only
  /// if a new base is needed.
  ///
  /// @param snapshotReason why a watch was not enough to save the current revision
  void take(Optional<String> snapshotReason, SnapshotSlots.Held slot) throws IOException {
    Optional<String> reason = decision.findNewHistoryCause().or(this::findBaseReason);
    if (!now.member().isSmall() && !run.wantsBase()) {
      new FailedBases(run.workspace()).requireRetryDue(now.asked());
    }

    Room.require(
        run.workspace().scratch(),
        observed.roomForSnapshot(),
        "a snapshot and its packed copy",
        "free some, or name another disk as backup.work-dir");
    if (decision.continuesHead()) {
      run.tryBase(now.asked());
      writer.publish("");
    }
    Path file = run.workspace().scratch().resolve("snapshot.db");
    run.workspace().disk().delete(file);
    // Compressing during the download needs extra disk space of the db's size, because encrypted
    // values do not shrink.
    if (reason.isEmpty() || !slot.tryReserve(now.status().getDbSize())) {
      save(receive(file), Optional.empty(), reason, snapshotReason);
      return;
    }
    try (EarlyCompression early = new EarlyCompression(run.workspace().disk(), file)) {
      DownloadedSnapshot downloaded = receive(file);
      early.endAt(downloaded.transfer().sizeBytes());
      save(downloaded, Optional.of(early), reason, snapshotReason);
    }
  }

  private DownloadedSnapshot receive(Path file) throws IOException {
    try (SnapshotTurn turn = run.turn(now.status().getDbSize())) {
      turn.await();
      run.tookSnapshot();
      return GuardedDownload.take(now.member(), run.workspace().disk(), file, run.progress());
    } catch (MemberFailure failure) {
      if (failure.fault() instanceof CorruptException) {
        run.problem(
            new Finding(
                Code.MEMBERS_DIFFER,
                "the snapshot of " + now.member() + " was damaged",
                BackupHints.compareMembers(observed.cluster())));
      } else {
        run.note("a full snapshot was not received whole: " + FailureText.of(failure));
      }
      throw failure;
    }
  }

  /// Checks a downloaded snapshot against the other members and the backups, and stores segments or
  /// a base from it.
  ///
  /// @param firstReason why a base was wanted before the download
  private void save(
      DownloadedSnapshot downloaded,
      Optional<EarlyCompression> early,
      Optional<String> firstReason,
      Optional<String> snapshotReason)
      throws IOException {
    Optional<String> reason;
    try (OpenedSnapshot taken =
        new OpenedSnapshot(
            downloaded, run.workspace().disk(), run.clock().instant().plusMillis(1))) {
      if (taken.revision() < now.revision()) {
        throw new MemberFailure(
            "the snapshot of %s ends at revision %d, although the member had reported %d"
                .formatted(now.member(), taken.revision(), now.revision()));
      }
      Optional<MemberHashCheck> hashCheck =
          MemberHashCheck.perform(
              observed.cluster(),
              now.member().id(),
              Set.of(),
              member -> askWhileReading(member, taken),
              witness -> taken.ledger().compareHash(witness));
      if (hashCheck.filter(check -> check.verdict() == Witness.Verdict.DIFFERS).isPresent()) {
        run.distrust(
            observed.cluster(),
            now.member(),
            "the HashKV of "
                + now.member()
                + " at revision "
                + taken.revision()
                + " differs from that of the others");
      }
      if (snapshotReason.isPresent()) {
        observed.leases().learn(taken.metadata().leases());
        observed.takeLeases();
      }
      new AttemptCheck(run, observed).checkSnapshot(taken);
      Optional<String> hole = decision.continuesHead() ? saveSegmentsFrom(taken) : Optional.empty();
      if (hole.isEmpty() && decision.continuesHead()) {
        observed.watch().join(now);
      }
      reason = decision.findNewHistoryCause().or(() -> hole).or(() -> firstReason);
      if (reason.isPresent()) {
        saveBase(taken, early, hashCheck, hole.isEmpty() && decision.continuesHead());
        run.tookBase(
            downloaded.examination().requireSound().status(),
            (!decision.continuesHead()
                    ? "a new history begins, because "
                    : "a new full snapshot, because ")
                + reason.get());
      } else {
        run.note("revisions were read from a snapshot, because " + snapshotReason.orElseThrow());
      }
      observed.lastRow().noting(taken.rows()).read(taken.revision(), _ -> {});
      observed.lastRow().keep(writer.head());
    }
    if (!observed.isOutdated()) {
      writer.change(head -> head.withFill(observed.backlog().fill()));
    }
    if (!hasRecordedThisOrLaterRead()) {
      observed.reached();
    }
    if (reason.isEmpty()) {
      verifier.followCompaction();
      if (verifier.isDue()) {
        verifier.verify();
      }
    }
  }

  private boolean hasRecordedThisOrLaterRead() {
    Instant recorded = writer.head().reached();
    return recorded.equals(now.asked().truncatedTo(ChronoUnit.MILLIS))
        || (observed.isOutdated() && recorded.isAfter(now.asked()));
  }

  /// {@return a member's HashKV} While the member scans its db, this thread reads the snapshot's
  /// rows for the comparison.
  private static Optional<Witness> askWhileReading(AnsweringMember member, OpenedSnapshot taken) {
    try (ExecutorService other = Executors.newSingleThreadExecutor()) {
      Future<Optional<Witness>> hash =
          other.submit(() -> MemberHashCheck.ask(member, taken.revision()));
      taken.ledger().prepareHash(taken.revision());
      return Waiting.on(hash);
    } catch (IOException interrupted) {
      throw new UnavailableException("interrupted while waiting for the HashKV of " + member);
    }
  }

  /// Reads the unsaved revisions from a snapshot, and stores them as segments.
  ///
  /// @return the cause of the gap, if the snapshot no longer has all of these revisions
  private Optional<String> saveSegmentsFrom(OpenedSnapshot taken) throws IOException {
    long saved = writer.head().revision();
    try {
      if (!hasSavedRows(taken)) {
        observed.revertObservation();
        decision.recordDifferenceAt(saved);
        return Optional.empty();
      }
      if (taken.compactRevision() > saved) {
        throw SnapshotNeeded.by(taken.compactRevision(), saved);
      }
      if (observed.hasUnsavedChanges()) {
        writer.saveSegments(
            taken.rows(),
            new HistoryWriter.Goal(
                now,
                now.revision(),
                now.answered(),
                _ -> observed.metadata(),
                taken::compactRevision,
                observed.watch().notes()));
      }
      if (writer.head().revision() < taken.revision()) {
        writer.saveSegments(
            taken.rows(),
            new HistoryWriter.Goal(
                now,
                taken.revision(),
                Instant.EPOCH,
                _ -> taken.metadata(observed.metadata().members()),
                taken::compactRevision,
                observed.watch().notes()));
      }
      return Optional.empty();
    } catch (SnapshotNeeded needed) {
      Optional<String> broken = new GapCheck(run, observed, taken).findBreak();
      if (broken.isPresent()) {
        observed.revertObservation();
        decision.beginNewHistory(broken.get());
        return Optional.empty();
      }
      writer.saveHole(Math.max(writer.head().revision(), taken.compactRevision()), needed.reason());
      return Optional.of(needed.reason());
    } catch (HistoryWriter.TickMismatch mismatch) {
      observed.revertObservation();
      decision.recordDifferenceAt(mismatch.revision);
      return Optional.empty();
    }
  }

  /// {@return whether a snapshot contains the rows that were saved last} The last saved revision is
  /// compared, or if it was compacted, the older rows that survived.
  private boolean hasSavedRows(OpenedSnapshot taken) throws IOException {
    Head head = writer.head();
    boolean continuesHead =
        switch (taken.tip(run.keys(), head.revision()).compareRows(head.position())) {
          case SAME -> true;
          case DIFFERENT -> false;
          case UNKNOWN -> taken.goesOnFrom(run.workspace(), head);
        };
    return continuesHead
        && !taken.hasOtherLiveKeys(run.keys(), head)
        && !taken.differsFromProvenRows(run.workspace(), head);
  }

  /// Stores a snapshot as a base, which begins a new history if the cluster does not continue the
  /// old history.
  ///
  /// @param isLinked whether saved segments lead up to the snapshot's revision without a gap
  private void saveBase(
      OpenedSnapshot taken,
      Optional<EarlyCompression> early,
      Optional<MemberHashCheck> hashCheck,
      boolean isLinked)
      throws IOException {
    BaseFreshness freshness = observed.freshness();
    boolean haveAccountsMoved = !observed.accountsNow().equals(freshness.accounts());
    BaseUsers users =
        new BaseUsers(taken.authRevision(), now.member().status().getRaftAppliedIndex());
    Optional<HistoryRecord> begun =
        decision.continuesHead() ? Optional.empty() : Optional.of(beginHistory(taken));
    List<String> rivals =
        begun.map(ConflictingHistories::of).orElseGet(() -> writer.head().rivals());
    Position position = isLinked ? writer.head().position() : taken.start(run.keys());

    List<MemberRow> listed = observed.metadata().members();
    observed.takeMetadata(taken.metadata(listed));
    SavedLeases leases = new SavedLeases(run.workspace());
    if (isLinked) {
      leases.continueWith(observed.metadata(), writer.head());
    } else {
      leases.beginWith(observed.metadata());
    }
    LastWrites written = LastWrites.of(run.keys(), taken.ledger(), 0, taken.revision());
    FailedBases failed = new FailedBases(run.workspace());
    failed.tried(run.clock().instant());
    writer.saveBase(
        new HistoryWriter.Base(
            (haveAccountsMoved ? freshness.withoutRoster() : freshness)
                .into(users.into(taken.label(position, listed)))
                .with("member", now.member().id())
                .with("version", now.status().getVersion()),
            taken.file(),
            early,
            begun,
            head ->
                observed
                    .notedIn(needsLastWrites(head) ? written.into(head) : head)
                    .withMetadata(observed.metadata().digest())
                    .withRivals(rivals)),
        slow);
    failed.stored();
    new KeptUsers(run.workspace()).keep(writer.head().base(), taken.users());
    if (haveAccountsMoved && AuthState.isFromLists(freshness.accounts())) {
      writer.change(
          head -> head.wantingBase("users or roles changed while the last one was taken"));
    }
    run.workspace().keepLedger(taken.ledger(), position.link());
    verifier.keepForBase(hashCheck, position.link());
  }

  /// Returns the record of a new history, which says how the cluster relates to all saved
  /// histories.
  private HistoryRecord beginHistory(OpenedSnapshot taken) throws IOException {
    long clusterId = now.member().clusterId();
    Catalog catalog = run.readCatalog();
    if (taken.claimExtract(catalog, clusterId)) {
      catalog = run.readCatalog();
    }
    HistoryEnds others =
        new HistoryEnds(RestoreRecordImport.adopt(run, catalog, clusterId, taken), run.workspace());
    HistoryRelations relations =
        new HistoryRelations(
            others,
            new Continuity(run.keys(), LinearizableRead.take(now.member(), run.clock())),
            taken,
            new HistoryRelations.Users(
                new LostUsers(observed, run.keys()), now.status().getRaftAppliedIndex()),
            writer.isHeadAdopted());
    HistoryRecord record =
        relations.record(
            writer.findHead(),
            decision.continuesParent(),
            writer.findRemoved(),
            decision.findNewHistoryCause().orElseThrow(),
            now.answered());
    run.began(record);
    new ClusterBesideRestoreCheck(run).begin(record);
    relations.problems().forEach(run::problem);
    relations.findUncomparedNote().ifPresent(run::noteSkipped);
    if (writer.findHead().isPresent()) {
      others.keep(writer.head());
    }
    return record;
  }

  /// {@return whether the head of an encrypted backup needs the digests of the last writes from the
  /// snapshot} Digests from a segment are preferred, since they include deletions that were
  /// compacted since.
  private boolean needsLastWrites(Head head) {
    return run.keys().hasRecipient()
        && LastWrites.find(head).filter(last -> last.revision() == head.revision()).isEmpty();
  }
}
