package io.fireweed.backup.state.run;

import io.fireweed.archive.catalog.Folder;
import io.fireweed.archive.compare.Agreement;
import io.fireweed.archive.compare.Budget;
import io.fireweed.archive.object.Head;
import io.fireweed.archive.object.ObjectName;
import io.fireweed.archive.object.Position;
import io.fireweed.archive.object.RevisionTimes;
import io.fireweed.archive.rows.ClusterMetadata;
import io.fireweed.archive.rows.Row;
import io.fireweed.archive.tick.WatchBuffer;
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
import io.fireweed.backup.connect.MetadataQuery;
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

/// The state of the cluster as one attempt read it, and the decision whether the cluster continues
/// the saved history.
///
/// The HashKV of a large db is compared with the saved rows only in a new raft term, or if the last
/// successful run ended at least 1.5 times `backup.every` ago. A mismatch at most members then
/// begins a new history, even if the saved rows are the damaged side.
///
/// At other times only the next hash check finds a difference, and causes a snapshot. The snapshot
/// contradicts the history if it differs in rows that an earlier hash check had confirmed.
public final class ObservedCluster {
  private static final String METADATA_FILE = "surroundings";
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

  /// The state of this machine's backups before this attempt saved anything.
  private final Optional<Head> firstHead;

  /// The cluster's leases, members and alarms, as the member reported them or as a later snapshot
  /// contains them.
  private ClusterMetadata metadata;

  /// Why a new history begins, if one does.
  private Optional<String> newHistoryCause;

  /// Whether the cluster does continue this machine's previous history, so that a new history
  /// begins only to record a conflict with other histories.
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
    long lastTickRevision =
        firstHead
            .flatMap(head -> run.ticks().findBeyond(head, Long.MAX_VALUE))
            .map(ObjectName::to)
            .orElse(0L);
    this.now = LinearizableRead.take(member, run.clock());
    this.isNewTerm = !run.workspace().find(TERM).equals(Optional.of(term()));
    this.continuity = new Continuity(run.keys(), now);
    this.backlog = new Backlog(run.workspace(), now);
    this.lastRow = new LastRow(run.workspace());
    this.newHistoryCause = findEvidentBreak(run, cluster, continuity, lastTickRevision);
    if (cluster.wasBeyond(now.revision())) {
      run.distrust(cluster, member, member + " lacks revisions that the others have");
    } else if (newHistoryCause.isPresent() && writer.findHead().isPresent()) {
      run.distrust(cluster, member, newHistoryCause.get() + " at " + member);
    }
    Optional<ClusterMetadata> known =
        newHistoryCause.isEmpty()
            ? run.workspace()
                .find(METADATA_FILE)
                .map(bytes -> ClusterMetadata.decode(bytes, METADATA_FILE))
            : Optional.empty();
    this.formerMembers = known.map(ClusterMetadata::members).orElse(List.of());
    this.leases =
        new LeaseTtls(cluster, now, known.map(ClusterMetadata::leases).orElse(new TreeMap<>()));
    this.metadata = MetadataQuery.take(cluster, now, known);
    this.hasAuthStatus =
        AuthState.mayAskStatus(
            cluster,
            member,
            metadata,
            () -> firstHead.isPresent() ? firstHead : findNewestHead(run));
    String accounts = accountsNow();
    // The metrics are read to notice changed passwords, so they are skipped for a cluster without
    // users. Its first user will show in the list of users.
    Optional<Long> counted =
        firstHead
            .flatMap(Head::findBaseUsers)
            .filter(users -> users.areBeyond(0))
            .flatMap(_ -> AuthState.findRevisionInMetrics(accounts, cluster, member));
    this.freshness = BaseFreshness.of(accounts, counted, member, run.keys(), metadata);
    this.ordinal = run.countObservation();
    agentState.ifPresent(
        _ -> run.progress().update("reading the cluster", ordinal, 0, Progress.Unit.ITEMS));
    if (newHistoryCause.isEmpty() && freshness.isBehind(writer.head())) {
      recordLostUsers();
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

  /// {@return why a new history must begin, as far as the first read of the cluster shows}
  private static Optional<String> findEvidentBreak(
      RunState run, LiveCluster cluster, Continuity continuity, long lastTickRevision)
      throws IOException {
    Optional<Head> head = run.writer().findHead();
    if (head.isEmpty()) {
      return Optional.of("it was this machine's first backup");
    }
    Optional<String> contradiction = continuity.findContradiction(head.get());
    if (contradiction.isPresent()) {
      return contradiction;
    }
    LinearizableRead now = continuity.now();
    if (now.revision() < lastTickRevision) {
      return Optional.of(
          "the revision went back from " + lastTickRevision + " to " + now.revision());
    }
    Optional<String> otherSide = findOtherSide(cluster, now.member(), head.get());
    return otherSide.isPresent() ? otherSide : findReturnOfFormerCluster(run, continuity);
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

  public ClusterMetadata metadata() {
    return metadata;
  }

  /// {@return whether the previous run saw several members, of which at most one is still in the
  /// cluster}
  public boolean hasLostMembers() {
    List<MemberId> ids = metadata.members().stream().map(MemberRow::id).toList();
    return formerMembers.size() > 1
        && formerMembers.stream().map(MemberRow::id).filter(ids::contains).count() <= 1;
  }

  /// {@return whether the cluster still counts as the saved cluster, because no check has asked for
  /// a new history}
  public boolean continuesHead() {
    return newHistoryCause.isEmpty();
  }

  public Optional<String> findNewHistoryCause() {
    return newHistoryCause;
  }

  public boolean continuesParent() {
    return continuesParent;
  }

  /// Requests a new history, whose record will name the histories that the cluster contradicts.
  public void beginNewHistory(String cause) {
    continuesParent |= newHistoryCause.isEmpty();
    newHistoryCause = newHistoryCause.or(() -> Optional.of(cause));
  }

  /// Requests a new history if the member's keys at the last saved revision differ from the backup.
  public void compareKeys() throws IOException {
    if (continuesHead() && hasOtherKeys()) {
      recordDifferenceAt(writer.head().revision());
    }
  }

  public boolean hasOtherKeys() throws IOException {
    Head head = writer.head();
    if (findBuffer().isPresent()) {
      return false;
    }
    if (!now.member().isSmall()) {
      return mayHaveBeenDown() && hashesUnlikeLedger(head);
    }
    if (continuity.hashesDifferently(head)) {
      return true;
    }
    if (!hasHashedRows() && continuity.listsDifferently(head, run.workspace())) {
      return true;
    }
    return run.findAgentState().isPresent()
        && head.findLiving().isEmpty()
        && continuity.hasOtherRecentRevisions(head);
  }

  /// {@return whether a late run or an election suggests that the members were stopped since the
  /// previous run} Data directories can be swapped only then. Only in this case is a large db
  /// hashed to recognize the cluster, because a hash in every run would harm its member.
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

  /// {@return whether the member's HashKV differs from the ledger, which holds checksums of the
  /// saved rows}
  ///
  /// The result is false without a comparison if a new base is requested, or if this run has taken
  /// a snapshot. Until a new base is uploaded, the ledger may not reach the head, and loading such
  /// a ledger deletes its files.
  private boolean hashesUnlikeLedger(Head head) throws IOException {
    try {
      return head.findBaseWanted().isEmpty()
          && !writer.isAwaitingBase()
          && !run.hasTakenSnapshot()
          && continuity.compareHashWithLedger(head, run.workspace()) == Agreement.DIFFERENT;
    } catch (MemberFailure slow) {
      run.noteSkipped("the keys were not compared before the next hash check", slow);
      return false;
    }
  }

  private Bytes term() {
    return Bytes.ofLong(now.status().getRaftTerm());
  }

  /// {@return whether the last saved revision has a confirmed digest of its keys, and the member
  /// can still hash that revision} etcd gives no hash at its compact revision once it has newer
  /// writes, so the caller then compares a list of keys.
  private boolean hasHashedRows() {
    return writer.head().findLiving().isPresent()
        && now.compactRevision() < writer.head().revision();
  }

  /// {@return the reason for a snapshot that checks whether the members that are no longer listed
  /// were properly removed} The backup goes on without this check if disk space is short or the
  /// snapshot keeps failing.
  public Optional<String> findReasonToCheckRemovals() throws IOException {
    return vanished().areAny() && hasRoomForSnapshot() && vanished().countTry(run.workspace())
        ? Optional.of("the members " + vanished().ids() + " were no longer listed")
        : Optional.empty();
  }

  /// {@return the reason for a snapshot, if after a compaction nothing else can show that the
  /// cluster continues the last backup}
  public Optional<String> findReasonToCompareSnapshot() throws IOException {
    Head head = writer.head();
    if (findBuffer().isPresent() || !hasHashedRows() || !continuity.needsSnapshot(head)) {
      return Optional.empty();
    }
    if (continuity.compareHashWithLedger(head, run.workspace()) == Agreement.SAME) {
      return Optional.empty();
    }
    return Optional.of("no hash confirmed revision " + head.revision() + " since a compaction");
  }

  public VanishedMembers vanished() {
    return VanishedMembers.since(writer.head(), cluster.listOf(now.member()));
  }

  /// {@return the revisions since the last backup, if an agent has watched the member without a
  /// break}
  public Optional<WatchBuffer> findBuffer() {
    return feed.filter(own -> run.findAgentState().orElseThrow().goesOn(own, writer.head()))
        .map(ChangeFeed::buffer);
  }

  /// {@return the observer with which an agent counts the saved deletions and dates the saved
  /// revisions}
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
    feed.ifPresent(own -> times.putAll(own.buffer().times().times()));
    return times;
  }

  /// Lets the agent write ticks after the current head, and looks for mass deletions. Call this
  /// only once the watched member is known to continue the head.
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

  public void recordDifferenceAt(long revision) {
    recordContradiction("revision " + revision + " read differently");
  }

  public void recordLostUsers() {
    recordContradiction("changes of users or roles were gone");
  }

  /// Records that the member contradicts the backups. One member may be damaged, so the attempt
  /// fails until most members have contradicted them. Only then is a new history requested.
  public void recordContradiction(String cause) {
    run.distrust(cluster, now.member(), cause + " at " + now.member());
    newHistoryCause = Optional.of(cause);
  }

  /// Removes the revision, raft index and users that this attempt saw from the head, after the
  /// cluster has turned out not to be the saved cluster.
  public void revertObservation() throws IOException {
    Head first = firstHead.orElseThrow();
    writer.change(head -> head.unseeing(first));
    writer.publish("");
  }

  /// {@return whether the run has read the cluster again since this observation, so that the head
  /// may hold newer information}
  public boolean isOutdated() {
    return run.observationCount() > ordinal;
  }

  /// {@return the head of the machine that has backed up the cluster most recently}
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

  /// Adds the lease TTLs that are known by now to the cluster state that will be saved.
  public void takeLeases() {
    metadata = metadata.withLeases(leases.granted());
  }

  /// Replaces the observed leases, members and alarms with those in a snapshot. The members'
  /// versions are kept, because a snapshot does not contain them.
  public void takeMetadata(ClusterMetadata stored) {
    metadata =
        new ClusterMetadata(
            stored.leases(),
            stored.alarms(),
            stored.members(),
            metadata.versions(),
            stored.compactRevision());
  }

  public void keepMetadata() throws IOException {
    run.workspace().keep(METADATA_FILE, metadata.encode());
    run.workspace().keep(TERM, term());
  }

  /// {@return whether a segment is needed, because revisions, leases, members, alarms or users have
  /// changed} A segment cannot save changed users, but warns readers of the change until a full
  /// snapshot has it.
  public boolean hasUnsavedChanges() {
    Head head = writer.head();
    return now.revision() > head.revision()
        || !head.hasMetadata(metadata.digest())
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

  /// {@return whether an interval has passed since the given time} The distance counts in both
  /// directions, so that a clock which was set back postpones nothing.
  public boolean hasPassed(Duration time, Instant since) {
    return Duration.between(since, now.asked()).abs().compareTo(time) >= 0;
  }

  public boolean hasRoomForSnapshot() throws IOException {
    return Room.fits(run.workspace().scratch(), roomForSnapshot());
  }

  /// {@return the bytes of disk space that a snapshot and its compressed copy need}
  public long roomForSnapshot() {
    return 2 * now.status().getDbSize();
  }

  /// {@return the reason for a new history, if this machine last saved a wiped, empty cluster and
  /// the original cluster is now back}
  private static Optional<String> findReturnOfFormerCluster(RunState run, Continuity continuity)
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
      if (isWatchable(revision, now)
          && continuity.compareByWatch(end.orElseThrow()) == Agreement.SAME) {
        return Optional.of("the keys of history " + folder.id() + " were back");
      }
    }
    return Optional.empty();
  }

  private static boolean isWatchable(long revision, LinearizableRead now) {
    return revision > 1
        && revision >= now.compactRevision()
        && revision <= now.revision()
        && now.revision() - revision <= Budget.WATCHED_REVISIONS;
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
