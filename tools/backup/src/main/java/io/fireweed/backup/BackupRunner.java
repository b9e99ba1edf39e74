package io.fireweed.backup;

import io.fireweed.archive.catalog.Catalog;
import io.fireweed.archive.catalog.Folder;
import io.fireweed.archive.catalog.KeyFlags;
import io.fireweed.archive.compare.Lookup;
import io.fireweed.archive.health.Reach;
import io.fireweed.archive.object.Alarm;
import io.fireweed.archive.object.Head;
import io.fireweed.archive.object.Repository;
import io.fireweed.archive.retention.Expiry;
import io.fireweed.archive.retention.Keep;
import io.fireweed.archive.retention.PinExpiry;
import io.fireweed.archive.retention.Renewal;
import io.fireweed.archive.retention.Retirement;
import io.fireweed.archive.tick.OwnTicks;
import io.fireweed.backup.check.attempt.ClusterObserver;
import io.fireweed.backup.check.histories.ClusterBesideRestoreCheck;
import io.fireweed.backup.check.histories.ConflictingHistories;
import io.fireweed.backup.check.histories.OtherRepositoryAlarm;
import io.fireweed.backup.check.histories.SameNameCheck;
import io.fireweed.backup.check.split.SplitCheck;
import io.fireweed.backup.connect.AnsweringMember;
import io.fireweed.backup.connect.LiveCluster;
import io.fireweed.backup.connect.LoginRequired;
import io.fireweed.backup.connect.MemberConnections;
import io.fireweed.backup.connect.MemberFailure;
import io.fireweed.backup.connect.MemberListing;
import io.fireweed.backup.connect.StoppedMember;
import io.fireweed.backup.job.BackupHints;
import io.fireweed.backup.job.BackupReport;
import io.fireweed.backup.job.MachineCheck;
import io.fireweed.backup.prove.HashVerifier;
import io.fireweed.backup.save.FileSaver;
import io.fireweed.backup.save.QuotaRecorder;
import io.fireweed.backup.save.SaveAttempt;
import io.fireweed.backup.save.SpoolUpload;
import io.fireweed.backup.save.UpgradeAlarm;
import io.fireweed.backup.save.WatchSaver;
import io.fireweed.backup.save.write.SlowStoreWork;
import io.fireweed.backup.state.run.ObservedCluster;
import io.fireweed.backup.state.run.RunState;
import io.fireweed.backup.workdir.KeptUsers;
import io.fireweed.backup.workdir.Spool;
import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.ConflictException;
import io.fireweed.format.fault.CorruptException;
import io.fireweed.format.fault.FailureText;
import io.fireweed.format.fault.Fault;
import io.fireweed.format.fault.Finding;
import io.fireweed.format.fault.NewerEtcdException;
import io.fireweed.format.fault.NotFoundException;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.format.fault.UnavailableException;
import io.fireweed.format.fault.UnsupportedException;
import io.fireweed.format.wire.Bytes;
import io.fireweed.host.Errand;
import io.fireweed.host.Waiting;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/// Carries out one backup run, which saves what has changed in the cluster since the previous run.
///
/// 1. Connect: [LiveCluster] finds the members, and the run chooses one voter.
/// 2. Check: [ClusterObserver] reads the cluster, and `SameClusterCheck` lists the questions that
///    decide whether it is still the cluster that was saved.
/// 3. Save: [SaveAttempt] stores the new revisions, and a full snapshot if one is due.
/// 4. Prove: [HashVerifier] has another member confirm the saved rows.
///
/// If the chosen member fails, these steps are repeated with another member. The run then looks for
/// a split or a second cluster, writes its status file (the head), and deletes expired backups.
final class BackupRunner implements SlowStoreWork {
  /// A run makes enough attempts to try each of five members, and once more after an election.
  private static final int MAX_ATTEMPTS = 6;

  /// After a run has been trying for this long, it fails once every voter has been tried.
  private static final Duration PATIENCE = Duration.ofSeconds(20);

  private static final Duration PAUSE = Duration.ofMillis(500);
  private static final Duration MACHINE_CHECK_LIMIT = Duration.ofSeconds(15);
  private static final Duration DISK_CHECK_LIMIT = Duration.ofSeconds(2);
  private static final int MAX_FAILURE_LENGTH = 300;

  /// During a long upload or deletion, new revisions are saved no more often than at this interval.
  private static final Duration SHORTEST_INTERVAL = Duration.ofSeconds(5);

  /// Half a day, so that a lost object is noticed within a day even if one listing fails.
  private static final Duration LISTING_INTERVAL = Duration.ofHours(12);

  /// About nine days of one machine's backups, whose names fit into the heap of any command.
  private static final long LISTED_PART_COUNT = 25_000;

  private static final String LISTED = "listed";

  private final RunState run;
  private final MemberConnections connections;

  BackupRunner(RunState run, MemberConnections connections) {
    this.run = run;
    this.connections = connections;
  }

  /// Makes the backup run, and returns its report.
  ///
  /// @param spooled the ticks that wait in the local spool
  BackupReport carryOut(Spool spool, OwnTicks spooled) throws IOException {
    resumeHistory(spool, spooled);
    SameNameCheck sameNameCheck = new SameNameCheck(run);
    try {
      saveFromAnyMember(sameNameCheck);
    } catch (Fault failure) {
      throw reworded(failure, recordFailure(failure));
    } catch (IOException failure) {
      throw new IOException(recordFailure(failure), failure);
    }
    UpgradeAlarm.review(run);
    new FileSaver(run).carryOut();
    reportOtherClusters(sameNameCheck);
    publishHead();
    warnOfRetiredKey();
    cleanUp();
    return run.report();
  }

  /// Uploads the backups that wait in the spool, and loads the head from which this run continues.
  private void resumeHistory(Spool spool, OwnTicks spooled) throws IOException {
    requireRepository();
    run.workspace().takeNote().ifPresent(run::note);
    boolean hasFoundSpool = adoptSpools();
    // Uploading the spool replaces the head in the work directory. So whether the work directory
    // is behind the store has to be checked first.
    boolean isBehind = spool.findHead().isPresent() && run.writer().resume(_ -> {});
    if (new SpoolUpload(run, spool).drain()) {
      run.ticks().forget();
      spooled.forget();
    }
    if (!isBehind) {
      boolean _ = run.writer().resume(run::note);
    }
    run.findAgentState().ifPresent(_ -> run.writer().watchForClones(run::note));
    listOwnTicks();
    if (hasFoundSpool) {
      SameNameCheck.requestCheck(run);
    }
  }

  private void reportOtherClusters(SameNameCheck sameNameCheck) throws IOException {
    ConflictingHistories.check(run);
    new OtherRepositoryAlarm(run).check();
    sameNameCheck.check();
  }

  /// An agent learns of a retired key from its listing, and raises the alarm.
  private void warnOfRetiredKey() {
    try {
      if (run.findAgentState().isEmpty()
          && KeyFlags.retiresAny(run.job().repository(), run.job().cluster().name())) {
        String text = "a retired key can read this backup";
        run.note(new Finding(Code.WRONG_RECIPIENTS, text, BackupHints.SWITCH_KEYS).printed());
      }
    } catch (Fault | IOException unread) {
      run.noteSkipped("cannot tell whether this machine's key is retired", unread);
    }
  }

  private void publishHead() throws IOException {
    Optional<Long> keptMillis =
        run.job()
            .keep()
            .filter(_ -> run.keys().hasRecipient())
            .map(keep -> keep.longestTime(run.job().schedule().full()).toMillis());
    run.writer().change(head -> head.withNumberNote(Head.KEEP, keptMillis));
    run.writer()
        .publish(
            run.report().problems().stream()
                .map(Finding::message)
                .collect(Collectors.joining("; ")));
  }

  private void cleanUp() throws IOException {
    sweep(
        run.findAgentState().isPresent()
            ? OwnTicks.Haste.AT_THE_NEXT_SWEEP
            : OwnTicks.Haste.AT_ONCE);
    renewObjects(run.writer().head());
    if (run.report().base().isPresent() && run.job().keep().isPresent()) {
      expire(run.job().keep().get());
    }
    listOldBackupsIfDue();
  }

  /// Makes a reduced backup run, which saves only the revisions that a watch delivers after the
  /// given head. The run does not load the head from the store.
  ///
  /// @param haste when replaced ticks are deleted. `AT_ONCE` also skips a hash check that is due; a
  ///   check that the scan budget of a large db limits is always skipped
  /// @return false if a watch is not enough, because a snapshot or a new history is needed
  boolean carryOutWatchOnly(Head from, OwnTicks.Haste haste) throws IOException {
    run.writer().continueFrom(from);
    listOwnTicks();
    for (int attempt = 0; ; attempt++) {
      try {
        LiveCluster cluster = connect();
        List<AnsweringMember> voters = run.voters(cluster);
        ObservedCluster observed =
            ClusterObserver.observe(run, cluster, voters.get(attempt % voters.size()));
        if (!new WatchSaver(run, observed).keepUp()) {
          return false;
        }
        HashVerifier verifier = new HashVerifier(run, observed);
        if (haste == OwnTicks.Haste.AT_THE_NEXT_SWEEP
            && verifier.isDue()
            && !verifier.isBudgeted()) {
          verifier.verify();
          run.writer().publish("");
        }
        observed.keepMetadata();
        sweep(haste);
        return true;
      } catch (MemberFailure failure) {
        connections.retireAll();
        if (attempt == 1) {
          throw failure.fault();
        }
      }
    }
  }

  /// Uploads backups that were spooled while the store had another address. Each address has its
  /// own folder in the work directory, so these backups would otherwise stay behind.
  ///
  /// @return whether anything was uploaded
  private boolean adoptSpools() throws IOException {
    if (run.workspace().find(Head.NAME).isPresent()) {
      return false;
    }
    try {
      int count = SpoolUpload.adopt(run);
      if (count > 0) {
        run.note("stored " + count + " objects that waited in the spool of an earlier address");
      }
      return count > 0;
    } catch (CorruptException | RefusedException unread) {
      run.problem(
          new Finding(
              Code.WORK_DIR_UNUSABLE,
              "the spool of an earlier address was not stored: " + FailureText.of(unread),
              "this is reported only once. It may have writes that the repository lacks; to read them, copy its content over a copy of the repository"));
      return false;
    }
  }

  /// Lists this machine's ticks in the store. Only agents write ticks, so the listing is skipped
  /// unless the work directory says that an agent may have left some.
  private void listOwnTicks() throws IOException {
    if (run.writer().findHead().isPresent()
        && run.workspace()
            .find(ContinuousCapture.TICKED)
            .filter(mark -> !mark.isEmpty())
            .isPresent()) {
      run.ticks().turnTo(run.writer().head().history());
    }
  }

  private void sweep(OwnTicks.Haste haste) {
    try {
      if (run.ticks().sweep(haste)
          && run.findAgentState().isEmpty()
          && run.workspace().find(ContinuousCapture.TICKED).isPresent()) {
        run.workspace().keep(ContinuousCapture.TICKED, Bytes.EMPTY);
      }
    } catch (Fault | IOException kept) {
      run.note(
          "temporary increments that an incremental backup has replaced were not deleted: "
              + FailureText.of(kept));
    }
  }

  private void requireRepository() throws IOException {
    Repository repository = run.job().repository();
    if (repository.isInitialized()) {
      return;
    }
    String place = repository.store().location();
    if (run.workspace().find(Head.NAME).isPresent()
        && !repository.store().exists(run.job().machinePath() + Head.NAME)) {
      throw run.job()
          .missingRepository(
              Advice.of("mount its disk, or start a new repository there: ")
                  .runAnywhere("fireweed init REPO"));
    }
    run.job().machineCheck().requireMayMakeRepository();
    if (repository.initialize(run.clock().instant())) {
      run.note("a new repository was made at " + place);
    }
  }

  private void saveFromAnyMember(SameNameCheck sameNameCheck) throws IOException {
    long began = System.nanoTime();
    Optional<Head> earlier = run.writer().findHead();
    Map<Long, Integer> tries = new HashMap<>();
    for (int attempt = 1; ; attempt++) {
      boolean hasUntried = false;
      try {
        LiveCluster cluster = connect();
        run.job().requireMounted();
        AnsweringMember member = leastTriedVoter(cluster, tries);
        tries.merge(member.id(), 1, Integer::sum);
        hasUntried = cluster.voters().stream().anyMatch(one -> !tries.containsKey(one.id()));
        ObservedCluster observed = ClusterObserver.observe(run, cluster, member);
        checkSaveAndProve(observed, earlier);
        recordOtherCluster(sameNameCheck.findUnrecorded(observed));
        return;
      } catch (MemberFailure failure) {
        connections.retireAll();
        connections.tidy();
        boolean isHopeless =
            failure.fault() instanceof CorruptException
                || failure.fault() instanceof NewerEtcdException
                || System.nanoTime() - began > PATIENCE.toNanos();
        if (attempt == MAX_ATTEMPTS || (isHopeless && !hasUntried)) {
          throw failure.fault();
        }
        if (!hasUntried) {
          Waiting.pause(PAUSE);
        }
      }
    }
  }

  private AnsweringMember leastTriedVoter(LiveCluster cluster, Map<Long, Integer> tries) {
    return Collections.min(
        run.voters(cluster), Comparator.comparing(voter -> tries.getOrDefault(voter.id(), 0)));
  }

  private LiveCluster connect() throws IOException {
    Optional<Head> head = run.writer().findHead();
    List<String> known =
        head.stream()
            .flatMap(last -> last.notes(Head.ENDPOINT).stream())
            .map(line -> line.split(" ", 2)[0])
            .toList();
    return LiveCluster.reach(connections, run.job().cluster().clientKnowing(known), head);
  }

  /// Saves the cluster from one member, and then checks the other members.
  ///
  /// @param earlier the head from before the run's first attempt
  private void checkSaveAndProve(ObservedCluster observed, Optional<Head> earlier)
      throws IOException {
    try {
      new SaveAttempt(run, observed, this).carryOut();
    } catch (InterruptedIOException interrupted) {
      throw interrupted;
    } catch (Fault | IOException failure) {
      // The members are checked even after a failure. Full snapshots may fail for weeks while
      // incremental backups succeed, and monitoring would then miss a split.
      try {
        if (observed.decision().continuesHead()) {
          checkMembers(observed, earlier);
        }
      } catch (MemberFailure | Fault | IOException also) {
        failure.addSuppressed(also);
      }
      throw failure;
    }
    checkMembers(observed, earlier);
  }

  private void checkMembers(ObservedCluster observed, Optional<Head> earlier) throws IOException {
    QuotaRecorder.note(run, observed.cluster(), observed.cluster().listOf(observed.now().member()));
    Optional<StoppedMember> stopped = inspect(observed.cluster(), observed.now().member());
    SplitCheck.check(run, observed, earlier, stopped);
    new ClusterBesideRestoreCheck(run).check(observed.cluster().listOf(observed.now().member()));
  }

  /// Begins a new history if another cluster was found under the same name, so that the history's
  /// record names the conflict permanently. An alarm would end when the other cluster stops,
  /// although its backups stay.
  private void recordOtherCluster(Optional<String> cause) throws IOException {
    if (cause.isPresent()) {
      Optional<Head> before = run.writer().findHead();
      run.writer().publish("");
      LiveCluster cluster = connect();
      ObservedCluster observed =
          ClusterObserver.observe(run, cluster, run.voters(cluster).getFirst());
      observed.decision().beginNewHistory(cause.get());
      checkSaveAndProve(observed, before);
    }
  }

  @Override
  public <T> T await(Callable<T> slow) throws IOException {
    Duration interval = Collections.max(List.of(run.job().schedule().every(), SHORTEST_INTERVAL));
    try (ExecutorService other = Executors.newSingleThreadExecutor()) {
      Future<T> work = other.submit(slow);
      other.shutdown();
      long savedNanos = System.nanoTime();
      while (!other.awaitTermination(PAUSE.toMillis(), TimeUnit.MILLISECONDS)) {
        if (run.findAgentState().filter(agent -> agent.users().takeUnrecorded()).isPresent()
            || System.nanoTime() - savedNanos >= interval.toNanos()) {
          keepUp();
          savedNanos = System.nanoTime();
        }
      }
      return Waiting.on(work);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted while waiting for the store");
    }
  }

  private void keepUp() {
    try {
      LiveCluster cluster = connect();
      ObservedCluster observed =
          ClusterObserver.observe(run, cluster, run.voters(cluster).getFirst());
      if (new WatchSaver(run, observed).keepUp() && !run.writer().isAwaitingBase()) {
        sweep(OwnTicks.Haste.AT_THE_NEXT_SWEEP);
      }
    } catch (MemberFailure | Fault | IOException failure) {
      // A failure to save new revisions must not abort the long upload or deletion that is under
      // way. If the failure persists, the next backup run fails with it.
      connections.retireAll();
      run.note(
          "while the store was busy, new revisions were not saved: " + FailureText.of(failure));
    }
  }

  /// Checks this machine's settings, and returns its member if the member is stopped. The check has
  /// a time limit, because the member's disk may hang and the head must still be written.
  private Optional<StoppedMember> inspect(LiveCluster cluster, AnsweringMember member)
      throws IOException {
    record Found(Head head, Optional<StoppedMember> stopped) {}
    Head before = run.writer().head();
    MachineCheck machineCheck = run.job().machineCheck();
    Errand<Found> check =
        new Errand<>(
            "machine check",
            MACHINE_CHECK_LIMIT,
            () -> {
              MemberListing seen = cluster.listing(member);
              return new Found(machineCheck.inspect(before, seen), machineCheck.findStopped(seen));
            });

    try {
      Found found = check.await();
      run.writer().change(_ -> found.head());
      return found.stopped();
    } catch (MemberFailure gone) {
      // A member that stops answering during the check is no sign of wrong settings on this
      // machine.
    } catch (IOException | RuntimeException failure) {
      if (Lookup.isInterruption(failure)) {
        throw failure;
      }
      reportUncheckedSettings(FailureText.of(failure));
    } catch (VirtualMachineError failure) {
      // A bad sector in the mapped db of the member arrives as an InternalError.
      reportUncheckedSettings(FailureText.of(failure));
    }
    return Optional.empty();
  }

  /// The member's disk may hang, and the failure must be recorded all the same.
  private Head inspectAfterFailure(Head head) {
    MachineCheck machineCheck = run.job().machineCheck();
    try {
      return new Errand<>(
              "disk check", DISK_CHECK_LIMIT, () -> machineCheck.inspectAfterFailure(head))
          .await();
    } catch (Fault | IOException unchecked) {
      return head;
    }
  }

  private void reportUncheckedSettings(String cause) {
    String text = "the settings of this machine could not be checked: " + cause;
    run.noteSkipped(text);
    run.writer().change(head -> head.withAlarms(Alarm.Kind.SETTING, List.of(text)));
  }

  /// Records a failed run in the head, if the store can be written. Returns the failure's message,
  /// extended by the last saved revision.
  private String recordFailure(Exception failure) {
    String message = FailureText.of(failure);
    // A message about a damaged db may contain keys. The head is not encrypted, so it gets a
    // general text instead.
    String stored =
        switch (failure) {
          case CorruptException _ -> "something was damaged; see that machine's log";
          case NewerEtcdException _ -> UpgradeAlarm.TEXT;
          default -> message;
        };
    if (failure instanceof NewerEtcdException) {
      run.writer().change(UpgradeAlarm::raise);
    }
    if (failure.getCause() instanceof LoginRequired) {
      run.writer().change(this::lockedOut);
    }
    run.writer().change(this::inspectAfterFailure);
    try {
      run.job().requireMounted();
      run.writer().publish(stored.substring(0, Math.min(stored.length(), MAX_FAILURE_LENGTH)));
      // Long-lived records in the repository are rewritten even after a failed run, because a
      // bucket's lifecycle rules would otherwise delete them by their age.
      run.writer().findHead().ifPresent(this::renewObjects);
    } catch (Fault | IOException also) {
      failure.addSuppressed(also);
    }
    return message
        + "; "
        + run.writer()
            .findHead()
            .map(head ->
                "saved up to revision "
                    + head.revision()
                    + (head.seenRevision() > head.revision() ? " of " + head.seenRevision() : "")
                    + (head.findTick().isPresent()
                        ? " by the last backup run, not counting what agents have stored since"
                        : ""))
            .orElse("nothing is saved yet");
  }

  /// Notes in the head that the cluster now demands a login, and whether authentication was off in
  /// the last full snapshot. With etcd 3.4, only the work directory records whether it was off.
  private Head lockedOut(Head head) {
    try {
      boolean wasOpen =
          new KeptUsers(run.workspace())
              .find(head.base())
              .filter(users -> !users.isEnabled())
              .isPresent();
      return (wasOpen ? head.withOpenBase() : head).lockedOut();
    } catch (Fault | IOException unread) {
      return head.lockedOut();
    }
  }

  private static Fault reworded(Fault fault, String message) {
    Advice hint =
        fault
            .hint()
            .orElse(
                Advice.of("the next run goes on from there; see what is saved with: ")
                    .run("fireweed points REPO"));
    Code code = fault.code().orElse(Code.BACKUP_FAILING);
    return switch (fault) {
      case CorruptException _, UnsupportedException _ -> new CorruptException(code, message, hint);
      case RefusedException _ -> new RefusedException(code, message, hint);
      case ConflictException _, NotFoundException _, UnavailableException _ ->
          new UnavailableException(code, message, hint);
    };
  }

  private void renewObjects(Head head) {
    new Renewal(
            run.job().repository(), run.job().workspace().resolve("records"), run.clock().instant())
        .run(run.job().machinePath() + head.history() + "/")
        .forEach(run::note);
  }

  private void expire(Keep keep) throws IOException {
    try {
      Catalog all = Catalog.read(run.job().repository(), run.job().cluster().name() + "/");
      new PinExpiry(all, run.clock().instant())
          .removeEnded()
          .forEach(pin -> run.note("the pin " + pin.name() + " has ended"));
      Expiry expiry = new Expiry(all, run.clock().instant());
      for (Folder folder :
          all.folders().stream()
              .filter(one -> one.machine().equals(run.job().machine()))
              .toList()) {
        apply(expiry, expiry.plan(folder, keep), "keep");
        if (folder.history().equals(run.writer().head().history())) {
          expireRetired(expiry, new Retirement(all, folder), keep);
        }
      }
      noteLastBreak(all);
    } catch (Fault | IOException failure) {
      throw new IOException(
          "saved up to revision "
              + run.writer().head().revision()
              + ", but keep failed: "
              + FailureText.of(failure),
          failure);
    }
  }

  /// Looks for lost objects in the old chains, which other listings skip. The time of an attempt is
  /// kept before it begins, so that a listing that fails is not repeated by every run.
  private void listOldBackupsIfDue() {
    try {
      Instant now = run.clock().instant();
      Optional<Instant> last =
          run.workspace().find(LISTED).flatMap(Bytes::findUtf8).map(Instant::parse);
      if (last.isPresent()
          && Duration.between(last.get(), now).abs().compareTo(LISTING_INTERVAL) < 0) {
        return;
      }
      run.workspace().keep(LISTED, Bytes.ofUtf8(now.toString()));
      // A new work directory only starts the interval, because some jobs get one for each run.
      if (last.isPresent()) {
        noteLastBreak(Catalog.readRecent(run.job().repository(), run.job().cluster().name() + "/"));
      }
    } catch (Fault | IOException failure) {
      run.noteSkipped("cannot tell whether old backups are lost", failure);
    }
  }

  /// Records in the head what only a full listing shows, so that `status` needs no such listing.
  private void noteLastBreak(Catalog catalog) throws IOException {
    String history = run.writer().head().history();
    Optional<Instant> since =
        await(() -> Reach.findEndOfLastBreak(catalog, history, LISTED_PART_COUNT));
    if (!since.equals(run.writer().head().findIntactSince())) {
      run.writer().change(last -> last.withIntactSince(since));
      publishHead();
    }
  }

  /// Deletes the expired backups of machines that no longer back up. This machine's credentials may
  /// not allow that in another machine's folder, so a failure causes only a note.
  private void expireRetired(Expiry expiry, Retirement retirement, Keep keep) throws IOException {
    for (Folder folder : retirement.folders()) {
      String subject = "keep, for the retired " + folder.told();
      try {
        apply(expiry, await(() -> expiry.planRetired(folder, retirement, keep)), subject);
      } catch (Fault | IOException failure) {
        run.note(subject + ": " + FailureText.of(failure));
      }
    }
  }

  private void apply(Expiry expiry, Expiry.Change change, String subject) throws IOException {
    boolean _ =
        await(() -> {
          expiry.apply(change);
          return true;
        });
    if (!change.marked().isEmpty() || !change.deleted().isEmpty()) {
      run.note(
          "%s: %d objects marked to go in a day, %d deleted"
              .formatted(subject, change.marked().size(), change.deleted().size()));
    }
  }
}
