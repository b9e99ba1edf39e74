package io.fireweed.archive.capture;

import io.fireweed.archive.object.Head;
import io.fireweed.archive.object.HistoryRecord;
import io.fireweed.archive.object.ObjectName;
import io.fireweed.archive.object.Position;
import io.fireweed.archive.object.Witness;
import io.fireweed.archive.rows.RowLedger;
import io.fireweed.archive.rows.RowSource;
import io.fireweed.archive.rows.Surroundings;
import io.fireweed.archive.settings.Settings;
import io.fireweed.format.fault.CorruptException;
import io.fireweed.format.wire.Bytes;
import io.fireweed.host.Room;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/// One try to save all that a cluster has now, from one of its members.
final class Attempt {
  /// A member reads all that a watch is behind, for each thousand revisions that it sends, and
  /// holds up writes meanwhile. Beyond this a snapshot is the cheaper way to the same rows.
  static final long MAX_WATCHED_REVISIONS = 100_000;

  /// A base that is only due, and failed, is not asked of the cluster again in every run.
  private static final Duration BASE_RETRY = Duration.ofMinutes(10);

  private static final String SURROUNDINGS = "surroundings";

  private final Run run;
  private final HistoryWriter writer;
  private final LiveCluster cluster;
  private final Reading now;
  private final Continuity continuity;

  private final Backlog backlog;
  private final LastRow lastRow;
  private final Leases leases;
  private final Staleness staleness;
  private final Meanwhile meanwhile;

  /// As they were surveyed, or as a later base has them.
  private Surroundings surroundings;

  /// Why a new history begins, if one does.
  private Optional<String> beginning;

  /// Whether that is only to record other histories, while the cluster goes on from the head.
  private boolean isParentTrue;

  /// Whether a snapshot may be taken only to spare the member.
  private boolean hasChoice;

  Attempt(Run run, LiveCluster cluster, LiveMember member) throws IOException {
    this.run = run;
    this.writer = run.writer();
    this.cluster = cluster;
    this.meanwhile = new Meanwhile(run);
    this.now = Reading.take(member, run.clock());
    this.continuity = new Continuity(run.keys(), now);
    this.backlog = new Backlog(run.workspace(), now);
    this.lastRow = new LastRow(run.workspace());
    this.beginning =
        writer
            .findHead()
            .map(continuity::findContradiction)
            .orElse(Optional.of("it was this machine's first backup"));
    if (beginning.isEmpty()) {
      beginning = Split.findOtherSide(cluster, member, writer.head());
    }
    if (beginning.isEmpty()) {
      beginning = Rivals.findReturn(run, continuity);
    }
    if (cluster.wasBeyond(now.revision())) {
      run.doubt(cluster, member, member + " lacks revisions that the others have");
    } else if (beginning.isPresent() && writer.findHead().isPresent()) {
      run.doubt(cluster, member, beginning.get() + " at " + member);
    }
    Optional<Surroundings> known =
        beginning.isEmpty()
            ? run.workspace()
                .find(SURROUNDINGS)
                .map(bytes -> Surroundings.decode(bytes, SURROUNDINGS))
            : Optional.empty();
    this.leases = new Leases(cluster, now, known.map(Surroundings::leases).orElse(new TreeMap<>()));
    this.surroundings = Survey.take(cluster, now, known);
    this.staleness = Staleness.of(accountsNow(), member, run.keys(), surroundings);
  }

  private String accountsNow() {
    return Accounts.of(cluster, now.member(), surroundings, run.keys());
  }

  void carryOut() throws IOException {
    hasChoice = hasRoomForSnapshot() && new FailedBases(run.workspace()).areFew();
    if (beginning.isEmpty() && continuity.hashesDifferently(writer.head())) {
      readsDifferently();
    }
    Optional<String> gap = beginning.isEmpty() ? watch() : Optional.empty();
    if (beginning.isEmpty() && isWitnessDue() && !writer.isUnbroken()) {
      writer.change(head -> head.wantingBase("segments since the last base are gone"));
    }
    if (beginning.isPresent() || gap.isPresent()) {
      snapshot(gap);
    } else {
      if (writer.head().findBaseWanted().isEmpty()) {
        reached();
      }
      if (isWitnessDue() && (findBaseReason().isEmpty() || !hasRoomForSnapshot())) {
        writer.publish("");
        witness();
      }
      if (findBaseReason().isPresent()) {
        snapshot(Optional.empty());
      }
    }
    if (!meanwhile.hasSaved()
        && writer
            .head()
            .findFingerprint()
            .filter(print -> print.compactRevision() == now.compactRevision())
            .isEmpty()) {
      continuity
          .findFingerprint(cluster, writer.head().revision())
          .ifPresent(print -> writer.change(head -> head.withFingerprint(print)));
    }
    run.workspace().keep(SURROUNDINGS, surroundings.encode());
  }

  /// Saves the cluster as a new history, whose record tells which others it contradicts.
  void beginAnew(String cause) throws IOException {
    isParentTrue = beginning.isEmpty();
    beginning = beginning.or(() -> Optional.of(cause));
    carryOut();
  }

  /// Saves new revisions, if a watch is all that it takes.
  void keepUp() throws IOException {
    if (beginning.isEmpty()
        && !continuity.hashesDifferently(writer.head())
        && watch().isEmpty()
        && beginning.isEmpty()) {
      reached();
      writer.publish("");
    }
  }

  /// Saves what a watch gives. {@return why a snapshot has to give the rest, if so}
  private Optional<String> watch() throws IOException {
    long saved = writer.head().revision();
    try {
      if (now.compactRevision() > saved) {
        throw Overtaken.by(now.compactRevision(), saved);
      }
      if (now.revision() - saved > MAX_WATCHED_REVISIONS && hasRoomForSnapshot()) {
        throw new Overtaken("the backup was " + (now.revision() - saved) + " revisions behind");
      }
      if (hasChoice) {
        giveWayTo(backlog.findExcess(writer.head(), leases));
      }
      leases.survey(run.workspace());
      surroundings = surroundings.withLeases(leases.granted());
      try (WatchRows watch = new WatchRows(now, writer.head().position(), this::beforeFragments)) {
        saveFrom(lastRow.noting(watch));
        return Optional.empty();
      }
    } catch (Overtaken overtaken) {
      see();
      return Optional.of(overtaken.told());
    }
  }

  private void beforeFragments(long revision) {
    if (hasChoice) {
      giveWayTo(backlog.findFlood(revision));
    }
  }

  private static void giveWayTo(Optional<String> reasonForSnapshot) {
    if (reasonForSnapshot.isPresent()) {
      throw new Overtaken(reasonForSnapshot.get());
    }
  }

  private void saveFrom(RowSource watch) throws IOException {
    Optional<Boolean> isSame =
        lastRow.isAt(now.member(), writer.head())
            ? Optional.of(true)
            : continuity.hasRowsOf(writer.head(), watch);
    if (!isSame.orElse(true)) {
      readsDifferently();
      return;
    }
    see();
    if (isSame.isEmpty() && now.revision() > writer.head().revision() && !isAdvertised()) {
      // No known row has shown that keys arrive whole at this address: a witness has to.
      writer.change(head -> head.witnessedAt(Instant.EPOCH));
    }
    if (hasNews()) {
      writer.saveSegments(
          watch,
          new HistoryWriter.Goal(
              now,
              now.revision(),
              now.answered(),
              this::surroundingsWith,
              now::compactRevisionNow));
    }
    writer.change(head -> head.withFill(backlog.fill()));
    lastRow.keep(writer.head());
  }

  private boolean isAdvertised() {
    return cluster.listOf(now.member()).stream()
        .anyMatch(
            member -> member.getClientURLsList().contains(now.member().endpoint().toString()));
  }

  /// A change of users gets a segment too, which tells readers of it until a base has it.
  private boolean hasNews() {
    Head head = writer.head();
    return now.revision() > head.revision()
        || !head.hasSurroundings(surroundings.digest())
        || !head.accountsSaved().equals(staleness.accountsSeen(head));
  }

  private Surroundings surroundingsWith(Set<Long> usedLeases) throws IOException {
    leases.ask(usedLeases);
    surroundings = surroundings.withLeases(leases.granted());
    return surroundings;
  }

  /// One damaged member is no new history: the others are asked first.
  private void readsDifferently() {
    String cause = "revision " + writer.head().revision() + " read differently";
    run.doubt(cluster, now.member(), cause + " at " + now.member());
    beginning = Optional.of(cause);
  }

  private void see() {
    writer.change(this::seeing);
  }

  private Head seeing(Head head) {
    return staleness
        .noted(head)
        .seeing(now.revision(), now.status().getRaftAppliedIndex(), staleness.accountsSeen(head));
  }

  private void reached() {
    writer.change(
        head -> head.reaching(now.asked(), run.clock().instant(), run.job().schedule().every()));
  }

  private Optional<String> findBaseReason() {
    Head head = writer.head();
    Duration full = run.job().schedule().full();
    // Up to a quarter early, by chance, so that machines which began together drift apart.
    Duration due =
        full.minus(full.dividedBy(1024).multipliedBy(head.base().text().hashCode() & 0xff));
    boolean isOld =
        hasPassed(due, head.base().time())
            && (run.hasTriedBase()
                || hasPassed(Collections.min(List.of(full, BASE_RETRY)), head.baseTried()));
    return head.findBaseWanted()
        .or(() -> staleness.findReason(head))
        .or(() -> Optional.of("it was asked for").filter(_ -> run.wantsBase()))
        .or(() -> Optional.of("the last one is old").filter(_ -> isOld));
  }

  /// Due a run early, so that the time between two is not more than the setting.
  private boolean isWitnessDue() {
    Settings.Schedule schedule = run.job().schedule();
    return hasPassed(
        schedule
            .witness()
            .minus(Collections.min(List.of(schedule.every(), schedule.witness().dividedBy(4)))),
        writer.head().witnessed());
  }

  /// A clock that jumps back must not put anything off.
  private boolean hasPassed(Duration time, Instant since) {
    return Duration.between(since, now.asked()).abs().compareTo(time) >= 0;
  }

  private void witness() throws IOException {
    Head head = writer.head();
    try (RowLedger ledger = new RowLedger()) {
      boolean isKept = run.workspace().loadLedger(ledger, head.position().link());
      Optional<Hearing> hearing =
          Hearing.hold(
              cluster,
              head.baseMember(),
              head.sources(),
              head.revision(),
              isKept ? ledger::agreesWith : _ -> Optional.empty());
      if (hearing.filter(held -> held.verdict() == Witness.Verdict.DIFFERS).isPresent()) {
        writer.change(last -> last.wantingBase("a witness differed"));
      }
      keep(hearing, head.newest(), head.position().link());
      if (isKept) {
        ledger.compact(hearing.map(held -> held.witness().compactRevision()).orElse(0L));
        run.workspace().keepLedger(ledger, head.position().link());
      }
    }
  }

  private void keep(Optional<Hearing> hearing, ObjectName of, Bytes link) throws IOException {
    if (hearing.isPresent()) {
      writer.saveWitness(hearing.get(), of, link);
      writer.change(head -> head.witnessedAt(now.asked()));
      hearing
          .get()
          .dissenters()
          .forEach(
              member ->
                  run.problem(
                      Problem.ofMember(
                          "the HashKV of %s at revision %d differs from what is saved"
                              .formatted(member, of.to()),
                          cluster)));
    } else {
      writer.change(head -> head.witnessedAt(Instant.EPOCH));
    }
  }

  private boolean hasRoomForSnapshot() throws IOException {
    return Room.fits(run.workspace().scratch(), roomForSnapshot());
  }

  /// The snapshot, and the object that is made of it.
  private long roomForSnapshot() {
    return 2 * now.status().getDbSize();
  }

  /// @param gap why the watch did not reach "now"
  private void snapshot(Optional<String> gap) throws IOException {
    Optional<String> reason = beginning.or(this::findBaseReason);
    if (!now.member().isSmall() && !run.wantsBase()) {
      new FailedBases(run.workspace()).requireRested(now.asked());
    }

    Room.require(
        run.workspace().scratch(),
        roomForSnapshot(),
        "a snapshot and its packed copy",
        "free some, or name another disk as backup.work-dir");
    if (beginning.isEmpty()) {
      run.tryBase(now.asked());
      writer.publish("");
    }
    Path file = run.workspace().scratch().resolve("snapshot.db");
    run.workspace().disk().delete(file);
    LiveSnapshot live;
    try (Turn turn = run.turn(now.status().getDbSize())) {
      turn.await();
      live = GuardedSnapshot.take(now.member(), run.workspace().disk(), file, run.progress());
    } catch (MemberFailure failure) {
      if (failure.fault() instanceof CorruptException) {
        run.problem(Problem.ofMember("the snapshot of " + now.member() + " was damaged", cluster));
      }
      throw failure;
    }
    try (TakenSnapshot taken =
        new TakenSnapshot(live, run.workspace().disk(), run.clock().instant().plusMillis(1))) {
      if (taken.revision() < now.revision()) {
        throw new MemberFailure(
            "snapshot of "
                + now.member()
                + ": expected revision "
                + now.revision()
                + " or later, found "
                + taken.revision());
      }
      Optional<Hearing> hearing =
          Hearing.hold(
              cluster, now.member().id(), Set.of(), taken.revision(), taken.ledger()::agreesWith);
      if (hearing.filter(held -> held.verdict() == Witness.Verdict.DIFFERS).isPresent()) {
        run.doubt(
            cluster,
            now.member(),
            "the HashKV of "
                + now.member()
                + " at revision "
                + taken.revision()
                + " differs from that of the others");
      }
      if (gap.isPresent()) {
        leases.learn(taken.surroundings().leases());
        surroundings = surroundings.withLeases(leases.granted());
      }
      Optional<String> hole = beginning.isEmpty() ? bridge(taken) : Optional.empty();
      reason = beginning.or(() -> hole).isPresent() ? beginning.or(() -> hole) : reason;
      if (reason.isPresent()) {
        base(taken, hearing, hole.isEmpty() && beginning.isEmpty());
        run.tookBase(
            live.examination().requireSound().status(),
            (beginning.isPresent() ? "a new history begins, because " : "a new base, because ")
                + reason.get());
      } else {
        run.note("revisions were read from a snapshot, because " + gap.orElseThrow());
      }
      lastRow.noting(taken.rows()).read(taken.revision(), _ -> {});
      lastRow.keep(writer.head());
    }
    if (!meanwhile.hasSaved()) {
      writer.change(head -> head.withFill(backlog.fill()));
    }
    if (!writer.head().reached().equals(now.asked().truncatedTo(ChronoUnit.MILLIS))
        && !(meanwhile.hasSaved() && writer.head().reached().isAfter(now.asked()))) {
      reached();
    }
    if (reason.isEmpty() && isWitnessDue()) {
      witness();
    }
  }

  /// Saves the revisions up to a snapshot's from that snapshot. {@return the cause of a hole}
  private Optional<String> bridge(TakenSnapshot taken) throws IOException {
    long saved = writer.head().revision();
    try {
      if (!hasSavedRows(taken)) {
        readsDifferently();
        return Optional.empty();
      }
      if (taken.compactRevision() > saved) {
        throw Overtaken.by(taken.compactRevision(), saved);
      }
      if (hasNews()) {
        writer.saveSegments(
            taken.rows(),
            new HistoryWriter.Goal(
                now, now.revision(), now.answered(), _ -> surroundings, taken::compactRevision));
      }
      if (writer.head().revision() < taken.revision()) {
        writer.saveSegments(
            taken.rows(),
            new HistoryWriter.Goal(
                now,
                taken.revision(),
                Instant.EPOCH,
                _ -> taken.surroundings(),
                taken::compactRevision));
      }
      return Optional.empty();
    } catch (Overtaken overtaken) {
      writer.saveHole(
          Math.max(writer.head().revision(), taken.compactRevision()), overtaken.told());
      return Optional.of(overtaken.told());
    }
  }

  /// By the last saved revision; if a compaction took that, by the older rows that it has left.
  private boolean hasSavedRows(TakenSnapshot taken) throws IOException {
    Head head = writer.head();
    Optional<Boolean> hasTip = taken.tip(run.keys(), head.revision()).hasRowsOf(head.position());
    if (hasTip.isPresent()) {
      return hasTip.get();
    }
    try (RowLedger saved = new RowLedger()) {
      return !run.workspace().loadLedger(saved, head.position().link())
          || saved.hasSurvivorsOf(taken.ledger(), head.revision());
    }
  }

  /// @param isLinked whether segments lead up to it
  private void base(TakenSnapshot taken, Optional<Hearing> hearing, boolean isLinked)
      throws IOException {
    boolean haveAccountsMoved =
        Accounts.isOfLists(staleness.accounts()) && !accountsNow().equals(staleness.accounts());
    Optional<HistoryRecord> begun = Optional.empty();
    if (beginning.isPresent()) {
      Ends others = new Ends(run.readCatalog(), run.workspace());
      begun =
          Optional.of(
              new Lineage(
                      others,
                      new Continuity(run.keys(), Reading.take(now.member(), run.clock())),
                      taken)
                  .record(
                      writer.findHead(),
                      isParentTrue,
                      writer.findRemoved(),
                      beginning.get(),
                      now.answered()));
      run.began(begun.get());
      if (writer.findHead().isPresent()) {
        others.keep(writer.head());
      }
    }
    List<String> rivals = begun.map(Rivals::of).orElseGet(() -> writer.head().rivals());
    Position position = isLinked ? writer.head().position() : taken.start(run.keys());

    Surroundings stored = taken.surroundings();
    surroundings =
        new Surroundings(
            stored.leases(),
            stored.alarms(),
            stored.members(),
            surroundings.versions(),
            stored.compactRevision());
    FailedBases failed = new FailedBases(run.workspace());
    failed.tried(run.clock().instant());
    writer.saveBase(
        new HistoryWriter.Base(
            staleness
                .into(taken.label(position))
                .with("member", now.member().id())
                .with("version", now.status().getVersion()),
            taken.file(),
            begun,
            head -> seeing(head).withSurroundings(surroundings.digest()).withRivals(rivals)),
        meanwhile);
    failed.stored();
    if (haveAccountsMoved) {
      writer.change(
          head -> head.wantingBase("users or roles changed while the last one was taken"));
    }
    run.workspace().keepLedger(taken.ledger(), position.link());
    keep(hearing, writer.head().base(), position.link());
  }
}
