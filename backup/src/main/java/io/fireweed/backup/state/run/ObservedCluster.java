package io.fireweed.backup.state.run;

import io.fireweed.archive.catalog.Folder;
import io.fireweed.archive.compare.Budget;
import io.fireweed.archive.object.Head;
import io.fireweed.archive.object.ObjectName;
import io.fireweed.archive.object.Position;
import io.fireweed.archive.object.RevisionTimes;
import io.fireweed.archive.rows.Row;
import io.fireweed.archive.rows.Surroundings;
import io.fireweed.archive.tick.Journal;
import io.fireweed.backup.check.continuity.Continuity;
import io.fireweed.backup.check.continuity.HistoryEnds;
import io.fireweed.backup.check.continuity.LastRow;
import io.fireweed.backup.check.continuity.VanishedMembers;
import io.fireweed.backup.connect.AnsweringMember;
import io.fireweed.backup.connect.AuthState;
import io.fireweed.backup.connect.LinearizableRead;
import io.fireweed.backup.connect.LiveCluster;
import io.fireweed.backup.connect.MemberComparison;
import io.fireweed.backup.connect.MemberFailure;
import io.fireweed.backup.connect.SurroundingsQuery;
import io.fireweed.backup.fetch.watch.ChangeFeed;
import io.fireweed.backup.save.write.BaseFreshness;
import io.fireweed.backup.save.write.HistoryWriter;
import io.fireweed.backup.state.agent.AgentState;
import io.fireweed.backup.state.agent.DeletionCounter;
import io.fireweed.format.schema.MemberId;
import io.fireweed.format.schema.MemberRow;
import io.fireweed.format.wire.Bytes;
import io.fireweed.host.Progress;
import io.fireweed.host.Room;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/// The state of the cluster as one attempt read it, and whether it continues the saved history.
///
/// The HashKV of a large db is compared with the ledger only in a new raft term, or if the last
/// successful run ended 1.5 times `backup.every` ago. A member that has delivered damaged rows
/// since the last witness then causes a new history too. Otherwise only the next witness finds a
/// difference, and the snapshot that follows is a contradiction if it has other rows up to the last
/// witness that agreed.
public final class ObservedCluster {
  private static final String SURROUNDINGS = "surroundings";
  private static final String TERM = "term";

  private final RunState run;
  private final HistoryWriter writer;
  private final LiveCluster cluster;
  private final Optional<ChangeFeed> feed;
  private final LinearizableRead now;
  private final Continuity continuity;
  private final Backlog backlog;
  private final LastRow lastRow;
  private final LeaseTtls leases;
  private final BaseFreshness freshness;
  private final int ordinal;
  private final boolean isNewTerm;
  private final boolean hasAuthStatus;
  private final List<MemberRow> formerMembers;

  /// The head at the start of this attempt.
  private final Optional<Head> firstHead;

  /// As they were surveyed, or as a later base has them.
  private Surroundings surroundings;

  /// Why a new history begins, if one does.
  private Optional<String> newHistoryCause;

  /// Whether the cluster continues the head, and the new history only records a conflict with
  /// others.
  private boolean continuesParent;

  public ObservedCluster(RunState run, LiveCluster cluster, AnsweringMember member)
      throws IOException {
    this.run = run;
    this.writer = run.writer();
    this.cluster = cluster;
    this.firstHead = writer.findHead();
    Optional<AgentState> agentState = run.findAgentState();
    this.feed =
        agentState.isPresent() ? Optional.of(agentState.get().attach(member)) : Optional.empty();
    long ticked =
        firstHead
            .flatMap(head -> run.ticks().findBeyond(head, Long.MAX_VALUE))
            .map(ObjectName::to)
            .orElse(0L);
    this.now = LinearizableRead.take(member, run.clock());
    this.isNewTerm = !run.workspace().find(TERM).equals(Optional.of(term()));
    this.continuity = new Continuity(run.keys(), now);
    this.backlog = new Backlog(run.workspace(), now);
    this.lastRow = new LastRow(run.workspace());
    this.newHistoryCause =
        writer
            .findHead()
            .map(continuity::findContradiction)
            .orElse(Optional.of("it was this machine's first backup"));
    if (newHistoryCause.isEmpty() && now.revision() < ticked) {
      newHistoryCause =
          Optional.of("the revision went back from " + ticked + " to " + now.revision());
    }
    if (newHistoryCause.isEmpty()) {
      newHistoryCause = findOtherSide(cluster, member, writer.head());
    }
    if (newHistoryCause.isEmpty()) {
      newHistoryCause = findReturn(run, continuity);
    }
    if (cluster.wasBeyond(now.revision())) {
      run.distrust(cluster, member, member + " lacks revisions that the others have");
    } else if (newHistoryCause.isPresent() && writer.findHead().isPresent()) {
      run.distrust(cluster, member, newHistoryCause.get() + " at " + member);
    }
    Optional<Surroundings> known =
        newHistoryCause.isEmpty()
            ? run.workspace()
                .find(SURROUNDINGS)
                .map(bytes -> Surroundings.decode(bytes, SURROUNDINGS))
            : Optional.empty();
    this.formerMembers = known.map(Surroundings::members).orElse(List.of());
    this.leases =
        new LeaseTtls(cluster, now, known.map(Surroundings::leases).orElse(new TreeMap<>()));
    this.surroundings = SurroundingsQuery.take(cluster, now, known);
    this.hasAuthStatus =
        AuthState.mayAskStatus(
            cluster,
            member,
            surroundings,
            () -> firstHead.isPresent() ? firstHead : findNewestHead(run));
    String accounts = accountsNow();
    // Without users there is no password, and the first shows in the lists.
    Optional<Long> counted =
        firstHead
            .flatMap(Head::findBaseUsers)
            .filter(users -> users.areBeyond(0))
            .flatMap(_ -> AuthState.findRevisionInMetrics(accounts, cluster, member));
    this.freshness = BaseFreshness.of(accounts, counted, member, run.keys(), surroundings);
    this.ordinal = run.countObservation();
    agentState.ifPresent(
        _ -> run.progress().update("reading the cluster", ordinal, 0, Progress.Unit.ITEMS));
    if (newHistoryCause.isEmpty() && freshness.isBehind(writer.head())) {
      lacksUsers();
    }
    firstHead
        .flatMap(Head::findPassedBy)
        .ifPresent(
            name ->
                beginNewHistory(
                    "its history had gone on to revision "
                        + name.to()
                        + " without this work directory"));
  }

  public LiveCluster cluster() {
    return cluster;
  }

  public LinearizableRead now() {
    return now;
  }

  public Continuity continuity() {
    return continuity;
  }

  public Backlog backlog() {
    return backlog;
  }

  public LastRow lastRow() {
    return lastRow;
  }

  public LeaseTtls leases() {
    return leases;
  }

  public BaseFreshness freshness() {
    return freshness;
  }

  public Surroundings surroundings() {
    return surroundings;
  }

  /// {@return whether at most one is left of the several members that the last run saw}
  public boolean hasLostMembers() {
    List<MemberId> ids = surroundings.members().stream().map(MemberRow::id).toList();
    return formerMembers.size() > 1
        && formerMembers.stream().map(MemberRow::id).filter(ids::contains).count() <= 1;
  }

  /// {@return whether the cluster is taken to go on from the head}
  public boolean continuesHead() {
    return newHistoryCause.isEmpty();
  }

  public Optional<String> findNewHistoryCause() {
    return newHistoryCause;
  }

  public boolean continuesParent() {
    return continuesParent;
  }

  /// Asks for a new history, whose record tells which others the cluster contradicts.
  public void beginNewHistory(String cause) {
    continuesParent |= newHistoryCause.isEmpty();
    newHistoryCause = newHistoryCause.or(() -> Optional.of(cause));
  }

  /// Begins a new history if the member has other keys at the head's revision.
  public void compareKeys() throws IOException {
    if (continuesHead() && hasOtherKeys()) {
      readsDifferently(writer.head().revision());
    }
  }

  public boolean hasOtherKeys() throws IOException {
    Head head = writer.head();
    if (findJournal().isPresent()) {
      return false;
    }
    if (!now.member().isSmall()) {
      return mayHaveBeenDown() && hashesUnlikeLedger(head);
    }
    return continuity.hashesDifferently(head)
        || (!hasHashedRows() && continuity.listsDifferently(head, run.workspace()))
        || (run.findAgentState().isPresent()
            && head.findLiving().isEmpty()
            && continuity.hasOtherRecentRevisions(head));
  }

  /// Hashing a large db in every run would harm its member. But directories are swapped only while
  /// members are down, and that makes a run fail or be missed, and brings an election.
  private boolean mayHaveBeenDown() throws IOException {
    return hasPassed(
            run.job().schedule().every().multipliedBy(3).dividedBy(2).plus(writer.head().run()),
            writer.head().reached())
        || isNewTerm;
  }

  /// {@return whether there may have been an election since the last run}
  public boolean isNewTerm() {
    return isNewTerm;
  }

  /// After a hash mismatch a base follows anyway. While a first base is uploaded, the ledger has no
  /// start yet, and loading it would discard the rest.
  private boolean hashesUnlikeLedger(Head head) throws IOException {
    try {
      return head.findBaseWanted().isEmpty()
          && !writer.isAwaitingBase()
          && !run.hasTakenSnapshot()
          && !continuity.hashesAsLedger(head, run.workspace()).orElse(true);
    } catch (MemberFailure slow) {
      run.noteSkipped("the keys were not compared before the next witness", slow);
      return false;
    }
  }

  private Bytes term() {
    return Bytes.ofLong(now.status().getRaftTerm());
  }

  /// etcd gives no hash at its compact revision once it has gone on. A list of keys does then.
  private boolean hasHashedRows() {
    return writer.head().findLiving().isPresent()
        && now.compactRevision() < writer.head().revision();
  }

  /// {@return why a snapshot should show that members were removed} Saving does not depend on it.
  public Optional<String> findDoubtOfMembers() throws IOException {
    return vanished().areAny() && hasRoomForSnapshot() && vanished().countTry(run.workspace())
        ? Optional.of("the members " + vanished().ids() + " were no longer listed")
        : Optional.empty();
  }

  /// {@return why only a snapshot can show that the cluster goes on from the head}
  public Optional<String> findDoubt() throws IOException {
    Head head = writer.head();
    return findJournal().isEmpty()
            && hasHashedRows()
            && continuity.needsSnapshot(head)
            && !continuity.hashesAsLedger(head, run.workspace()).orElse(false)
        ? Optional.of("no hash confirmed revision " + head.revision() + " since a compaction")
        : Optional.empty();
  }

  public VanishedMembers vanished() {
    return VanishedMembers.since(writer.head(), cluster.listOf(now.member()));
  }

  /// {@return the revisions since the head, if an agent has watched the member without a break}
  public Optional<Journal> findJournal() {
    return feed.filter(own -> run.findAgentState().orElseThrow().goesOn(own, writer.head()))
        .map(ChangeFeed::journal);
  }

  /// {@return what an agent notes of the rows that it saves}
  public HistoryWriter.Notes notes() {
    String history = writer.head().history();
    Optional<DeletionCounter> deletions = run.findAgentState().map(AgentState::deletions);
    return new HistoryWriter.Notes() {
      @Override
      public void take(Row row) {
        deletions.ifPresent(counted -> counted.note(history, row));
      }

      @Override
      public RevisionTimes times() {
        return new RevisionTimes(watchedTimes());
      }
    };
  }

  private NavigableMap<Long, Instant> watchedTimes() {
    NavigableMap<Long, Instant> times = run.ticks().times();
    feed.ifPresent(own -> times.putAll(own.journal().times().times()));
    return times;
  }

  /// Lets ticks go on from the head, which this member has been found to have.
  public void joinWatch() throws IOException {
    if (feed.isPresent() && !writer.isAwaitingBase()) {
      AgentState agentState = run.findAgentState().orElseThrow();
      NavigableMap<Long, Instant> times = watchedTimes();
      firstHead.ifPresent(head -> times.put(head.revision(), head.reached()));
      times.putIfAbsent(now.revision(), now.answered());
      agentState.join(feed.get(), writer.head(), run.ticks());
      agentState.deletions().detectBursts(run.workspace(), writer.head(), times, now.answered());
    }
  }

  public void readsDifferently(long revision) {
    contradicts("revision " + revision + " read differently");
  }

  public void lacksUsers() {
    contradicts("changes of users or roles were gone");
  }

  /// Begins a new history, but only after most members have shown the same: one may be damaged.
  public void contradicts(String cause) {
    run.distrust(cluster, now.member(), cause + " at " + now.member());
    newHistoryCause = Optional.of(cause);
  }

  /// Takes back what the head has noted of a cluster that turns out to be another.
  public void revertObservation() throws IOException {
    Head first = firstHead.orElseThrow();
    writer.change(head -> head.unseeing(first));
    writer.publish("");
  }

  /// {@return whether the head may know of a later moment than this}
  public boolean isOutdated() {
    return run.observationCount() > ordinal;
  }

  /// {@return the head that any machine has written last}
  private static Optional<Head> findNewestHead(RunState run) throws IOException {
    return run.readCatalog().folders().stream()
        .flatMap(folder -> folder.head().stream())
        .max(Comparator.comparing(Head::reached));
  }

  public String accountsNow() {
    return hasAuthStatus
        ? AuthState.fromStatus(now.member())
        : AuthState.fromLists(cluster, now.member(), run.keys());
  }

  /// Puts the leases that are known by now into the surroundings.
  public void takeLeases() {
    surroundings = surroundings.withLeases(leases.granted());
  }

  /// Takes the surroundings of a base, which knows all but the members' versions.
  public void takeSurroundings(Surroundings stored) {
    surroundings =
        new Surroundings(
            stored.leases(),
            stored.alarms(),
            stored.members(),
            surroundings.versions(),
            stored.compactRevision());
  }

  public void keepSurroundings() throws IOException {
    run.workspace().keep(SURROUNDINGS, surroundings.encode());
    run.workspace().keep(TERM, term());
  }

  /// A change of users gets a segment too, which tells readers of it until a base has it.
  public boolean hasUnsavedChanges() {
    Head head = writer.head();
    return now.revision() > head.revision()
        || !head.hasSurroundings(surroundings.digest())
        || !head.accountsSaved().equals(freshness.accountsSeen(head));
  }

  public Head notedIn(Head head) {
    return freshness
        .noted(now.status().getLeader() == 0 ? head : head.withTerm(now.status().getRaftTerm()))
        .seeing(now.revision(), now.status().getRaftAppliedIndex(), freshness.accountsSeen(head));
  }

  public void reached() {
    writer.change(
        head ->
            head.reaching(now.asked(), run.clock().instant(), run.job().schedule().every())
                .withTick(run.findAgentState().flatMap(AgentState::tick)));
  }

  /// A clock that jumps back must not put anything off.
  public boolean hasPassed(Duration time, Instant since) {
    return Duration.between(since, now.asked()).abs().compareTo(time) >= 0;
  }

  public boolean hasRoomForSnapshot() throws IOException {
    return Room.fits(run.workspace().scratch(), roomForSnapshot());
  }

  /// The snapshot, and the object that is made of it.
  public long roomForSnapshot() {
    return 2 * now.status().getDbSize();
  }

  /// {@return why an empty history does not go on: the cluster that it contradicted is back}
  private static Optional<String> findReturn(RunState run, Continuity continuity)
      throws IOException {
    Head head = run.writer().head();
    LinearizableRead now = continuity.now();
    if (!Continuity.isOfEmptyCluster(head)
        || head.rivals().isEmpty()
        || now.revision() == head.revision()) {
      return Optional.empty();
    }
    HistoryEnds ends = new HistoryEnds(run.readCatalog(), run.workspace());
    for (Folder folder : ends.catalog().folders()) {
      Optional<Position> end =
          head.rivals().contains(folder.id()) ? ends.findPosition(folder) : Optional.empty();
      long revision = end.map(Position::revision).orElse(0L);
      if (revision > 1
          && revision >= now.compactRevision()
          && revision <= now.revision()
          && now.revision() - revision <= Budget.WATCHED_REVISIONS
          && continuity.hasRowsByWatch(end.orElseThrow()).orElse(false)) {
        return Optional.of("the keys of history " + folder.id() + " were back");
      }
    }
    return Optional.empty();
  }

  /// {@return why a member must not extend a history: it is on the other side of a split}
  private static Optional<String> findOtherSide(
      LiveCluster cluster, AnsweringMember member, Head saved) {
    MemberComparison comparison = new MemberComparison(member);
    boolean isOnSavedSide =
        !LiveCluster.mayBeApart(saved, member)
            || cluster.answering().stream()
                .filter(other -> other.follows() && !LiveCluster.mayBeApart(saved, other))
                .anyMatch(other -> comparison.compare(other) instanceof MemberComparison.Agrees);
    return isOnSavedSide
        ? Optional.empty()
        : Optional.of("only the other side of a split cluster answered");
  }
}
