package io.fireweed.recovery.check;

import io.fireweed.archive.catalog.Catalog;
import io.fireweed.archive.catalog.ClusterGenerations;
import io.fireweed.archive.catalog.Folder;
import io.fireweed.archive.object.Head;
import io.fireweed.archive.object.RestoreRecord;
import io.fireweed.backup.fetch.snapshot.ExtractClaim;
import io.fireweed.backup.workdir.KeptHead;
import io.fireweed.client.Endpoint;
import io.fireweed.format.bbolt.DbFile;
import io.fireweed.format.bbolt.ReadTx;
import io.fireweed.format.datadir.MemberDir;
import io.fireweed.format.disk.Disk;
import io.fireweed.format.disk.LocalDisk;
import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.FailureText;
import io.fireweed.format.fault.Fault;
import io.fireweed.format.fault.Finding;
import io.fireweed.format.schema.ClusterId;
import io.fireweed.format.wal.WalMetadata;
import io.fireweed.recovery.context.CommandContext;
import io.fireweed.recovery.context.DbOperations;
import io.fireweed.recovery.context.NodeOptions;
import io.fireweed.recovery.directory.Revisions;
import io.fireweed.recovery.evidence.BackupLineage;
import io.fireweed.recovery.evidence.MovedAside;
import io.fireweed.recovery.fence.DiskMembers;
import io.fireweed.recovery.fence.LoneVoter;
import io.fireweed.recovery.fence.OtherClusters;
import io.fireweed.recovery.probe.ClientProbe;
import io.fireweed.recovery.probe.PeerProbe;
import io.fireweed.recovery.saved.FormerAddresses;
import io.fireweed.recovery.saved.OtherRepository;
import io.fireweed.recovery.settings.DirectoryCheck;
import io.fireweed.recovery.settings.IdentityCheck;
import io.fireweed.recovery.settings.MovedMember;
import io.fireweed.restore.compare.RestoreGraph;
import io.fireweed.restore.plan.Peer;
import io.fireweed.restore.plan.Plan;
import io.fireweed.restore.plan.Plans;
import io.fireweed.restore.plan.Roster;
import io.fireweed.restore.salvage.UncommittedTail;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Compares a stopped member's directory with its cluster and its backups, for `node start` and
/// `doctor`. It refuses a directory that would overwrite the cluster's writes, or lose its own.
///
/// If the cluster runs, a directory is refused if it is another or a removed member's, has writes
/// that the cluster lacks, or has a different raft log. It is also refused in these cases, most of
/// which are checked only while the cluster is down:
///
/// - Its WAL is damaged or ends before its db, or its db does not follow from its WAL.
/// - Another cluster serves at `cluster.endpoints`, or a recently restored cluster accepts
///   connections at most of its peer URLs.
/// - A backup saw this member removed, at a later revision, or as the only member on another
///   machine.
/// - Its WAL is behind the backups, and its voters could form a quorum apart from a quorum of the
///   voters that the last backup saw.
/// - It lists only one voter, and is behind the backups or belongs to a cluster that had several.
/// - It belongs to another cluster than the backups, has a db from before the recovery, or was
///   restored before later backups or from another history than `--history` names.
/// - It was built by a plan with `--at` that was cancelled before any member had joined.
/// - `fireweed restore` wrote it, and this machine's spool or a member of an earlier restore has
///   later writes.
///
/// A directory from `fireweed restore` whose cluster has no backups yet is also refused while an
/// earlier cluster has a quorum or later keys, or is unreachable and still backed up. The same
/// holds while the cluster of a plan or of another restore accepts connections or is unreachable.
///
/// Some conflicts show only once the cluster has a quorum. If this member has completed that
/// quorum, `node start` stops it again.
public final class StartCheck {
  private static final Disk DISK = new LocalDisk();
  private static final Advice INSTEAD_OF_OLD_COPY =
      Advice.of("if most members have their own directories, start those first, then here: ")
          .run("fireweed node join")
          .and(". If not, on each machine: ")
          .runAnywhere("fireweed node recover")
          .and(". To start it all the same, and maybe lose writes: ")
          .run("fireweed node start --accept-other-history");

  private final CommandContext context;
  private Optional<List<Peer>> knownVoters = Optional.empty();

  public StartCheck(CommandContext context) {
    this.context = context;
  }

  /// Runs all checks before a member's start, and fails if any check cannot read its evidence.
  public void requireContained() throws IOException {
    run(CheckRunner.STRICT);
  }

  /// Runs all checks that can read their evidence, and names the others in a warning. A storage or
  /// a peer that fails must not keep a healthy member down.
  public void runSkippingUnreadable() throws IOException {
    CheckRunner.Skipping checks = new CheckRunner.Skipping();
    try {
      checks.run("any problem with the data directory", () -> run(checks));
    } finally {
      checks.report(context.waiter()::warnSkipped);
    }
  }

  /// Checks only that the data directory is not an old copy. This is enough when the cluster is
  /// down, but is known to be the intended cluster.
  void requireCurrent(long cluster) throws IOException {
    requireVotersOfPlan(cluster);
    requireVotersOfBackups(cluster);
    checkForOldCopy(CheckRunner.STRICT, cluster);
  }

  /// The order of the start checks matters, because the operator sees only the hint of the first
  /// check that refuses.
  private void run(CheckRunner checks) throws IOException {
    Optional<WalMetadata> own = context.directories().findWholeIdentity();
    if (own.isEmpty() || context.directories().isInUse()) {
      return;
    }
    long cluster = own.get().clusterId();
    if (mustMatchBackups()) {
      checks.run("another directory in member.start", this::requireStartedHere);
      checks.run("a restored export", this::claimExtract);
      checks.run("a cluster that has replaced this one", () -> requireNotReplaced(cluster));
      checks.run("a conflict with the backups", () -> requireOfTheBackups(cluster));
      checks.run("voters lost since a recovery", () -> requireVotersOfPlan(cluster));
      checks.run("damage in the log", this::requireOwnLog);
    }
    checks.run("an old copy or a conflict with other members", () -> checkMembers(checks, cluster));
  }

  private void checkMembers(CheckRunner checks, long cluster) throws IOException {
    try (ClientProbe probe = probeAllKnownAddresses(cluster)) {
      Optional<ClientProbe.Responder> serving = probe.findServing(id -> id == cluster);
      if (serving.isPresent()) {
        JoinCheck join = new JoinCheck(context, serving.get());
        checks.run(
            "this member running on another directory", () -> requireNotRunningElsewhere(probe));
        checks.run("writes that the cluster lacks", join::requireOfDataDirectory);
        checks.run("a different raft log", () -> requireSameLog(serving.get()));
        checks.run("writes in nearby directories", join::requireOfNeighbours);
      } else if (mustMatchBackups()) {
        checkWithoutQuorum(checks, cluster, probe);
      }
    }
  }

  /// A start needs more checks while the cluster is down, because this data directory may then
  /// become the state that all members follow.
  private void checkWithoutQuorum(CheckRunner checks, long cluster, ClientProbe probe)
      throws IOException {
    checks.run("voters lost since the last backup", () -> requireVotersOfBackups(cluster));
    checks.run("a newer directory nearby", this::requireNoNewerDirectory);
    checks.run("later writes in the spool", () -> requireNothingSpooled(cluster));
    checkForOldCopy(checks, cluster);
    checks.run("a second cluster", () -> requireNoSecondCluster(cluster));
    checks.run("the old cluster still running", () -> requireOldClusterDown(cluster));
    checks.run("members restored separately", () -> requireNotRestoredApart(cluster));
    checks.run("a survivor of an earlier restore", () -> requireNotRestoredAgain(probe, voters()));
    checks.run("a later cluster", () -> requireNoneLater(probe, cluster));
    checks.run("members with other certificates", () -> requireNoTlsMinority(probe, voters()));
  }

  private void checkForOldCopy(CheckRunner checks, long cluster) throws IOException {
    checks.run("the removal of this member", () -> requireNotRemoved(cluster, voters()));
    checks.run(
        "a move of this member",
        () -> new MovedMember(context).requireStartable(cluster, voters()));
    checks.run("an outdated db", () -> requireNoOldCopy(cluster));
    checks.run("an outdated log", () -> requireNoQuorumOfItsOwn(cluster, voters()));
  }

  /// The data directory must continue the backups unless the operator has passed
  /// `--accept-other-history`.
  private boolean mustMatchBackups() {
    return context.options().clusterChoice() == NodeOptions.ClusterChoice.OF_THE_BACKUPS;
  }

  /// The directory's voters are read on first use, so that a failure to read them skips only the
  /// checks that need them.
  private List<Peer> voters() throws IOException {
    if (knownVoters.isEmpty()) {
      knownVoters = Optional.of(context.directories().findVoters(context.machine().place()));
    }
    return knownVoters.get();
  }

  /// Links the data directory's cluster to the backups, if etcd's own tool has restored the
  /// directory from a snapshot that `fireweed extract` wrote. The backups do not know that cluster
  /// id yet.
  public void claimExtract() throws IOException {
    Catalog catalog = context.backups().catalog();
    Path db = context.machine().place().db();
    if (RestoreGraph.of(catalog).all().stream().noneMatch(RestoreRecord::isExtract)
        || !DISK.exists(db)) {
      return;
    }
    Optional<Long> cluster = context.directories().findWholeIdentity().map(WalMetadata::clusterId);
    if (cluster.isEmpty() || context.plans().replaced().containsKey(cluster.get())) {
      return;
    }
    try (DbFile file = DbFile.open(DISK, db);
        ReadTx tx = file.read()) {
      if (ExtractClaim.claim(catalog, cluster.get(), tx)) {
        context.backups().refresh();
      }
    } catch (Fault | IOException failure) {
      context
          .waiter()
          .warnSkipped(
              "the directory was not compared with the recorded extracts: "
                  + FailureText.of(failure));
    }
  }

  /// Refuses to start if the TLS handshake fails at some configured endpoints, but at fewer than
  /// half as many as there are voters. Those servers may run with `--force-new-cluster`, and cannot
  /// be compared. Half or more are taken to be the cluster itself, whose certificates are being
  /// replaced.
  private void requireNoTlsMinority(ClientProbe probe, List<Peer> voters) {
    List<Endpoint> running =
        probe.tlsFailures().stream()
            .filter(context.machine().cluster().client().endpoints()::contains)
            .toList();
    if (!running.isEmpty() && running.size() < (voters.size() + 1) / 2) {
      throw new Finding(
              Code.CHECK_SKIPPED,
              "cannot compare this directory with the servers at %s, because their TLS handshake fails; one may have been forced, and have later writes"
                  .formatted(
                      running.stream().map(Endpoint::toString).collect(Collectors.joining(", "))),
              Advice.of(
                      "correct cluster.tls or their certificates, and run the command again. To start it all the same, and maybe lose writes: ")
                  .run("fireweed node start --accept-other-history"))
          .refusal();
    }
  }

  private void requireNoneLater(ClientProbe probe, long cluster) throws IOException {
    long reached =
        Math.max(
            context.directories().findRoster().map(Roster::revision).orElse(1L),
            Revisions.savedOf(cluster, context.backups().catalog()).revision());
    Optional<ClusterCheck.Objection> later =
        ClusterCheck.of(context).findLater(probe, cluster, reached);
    if (later.isPresent()) {
      throw later.get().finding().refusal();
    }
  }

  /// Refuses to start a freshly restored member while a member from an earlier restore has later
  /// writes. A repeated restore yields the same ids, so its members would outvote that survivor.
  ///
  /// A restored member that has never run has one log entry for each voter, and has not published
  /// its client URLs.
  private void requireNotRestoredAgain(ClientProbe probe, List<Peer> voters) throws IOException {
    // After a power cut the other members are starting too, so their silence causes a warning only
    // if this directory was restored and has not run yet.
    boolean isFresh = context.directories().logEnd() <= voters.size();
    PeerProbe peers =
        probe.peers(isFresh ? context.waiter()::warnSkipped : _ -> {}).with(Peer.peerUrls(voters));
    WalMetadata own = context.directories().findWholeIdentity().orElseThrow();
    Optional<Long> here = context.directories().findRoster().map(Roster::revision);
    if (here.isEmpty() || !isFresh) {
      return;
    }
    Optional<PeerProbe.MemberRevision> survivor = findSurvivorAtClientPort(probe, own, here.get());
    if (survivor.isEmpty()) {
      survivor = findSurvivorAtPeerPort(peers, own, here.get());
    }
    if (survivor.isPresent()) {
      throw new Finding(
              Code.DATA_DIR_OUTDATED,
              "%s is not the directory on which %s has run, but a newly restored one at revision %d; it could outvote the member at %s, which is at %d"
                  .formatted(
                      context.machine().place().dataDir(),
                      context.machine().name(),
                      here.get(),
                      survivor.get().endpoint(),
                      survivor.get().revision()),
              OtherClusters.FOR_THOSE_WRITES)
          .refusal();
    }
  }

  private static Optional<PeerProbe.MemberRevision> findSurvivorAtClientPort(
      ClientProbe probe, WalMetadata own, long revision) {
    return probe.responders().stream()
        .filter(responder -> responder.clusterId() == own.clusterId())
        .filter(responder -> listsAsStarted(responder.voters().stream(), own))
        .map(responder -> PeerProbe.MemberRevision.of(responder.endpoint(), responder.status()))
        .filter(member -> member.revision() > revision)
        .findFirst();
  }

  private static Optional<PeerProbe.MemberRevision> findSurvivorAtPeerPort(
      PeerProbe peers, WalMetadata own, long revision) {
    return peers
        .peerOnlyBeyond(
            revision,
            cluster ->
                cluster.id().value() == own.clusterId()
                    && listsAsStarted(cluster.members().stream().map(Peer::of), own))
        .stream()
        .findFirst();
  }

  private static boolean listsAsStarted(Stream<Peer> members, WalMetadata own) {
    return members.anyMatch(
        member -> member.id() == own.nodeId() && !member.clientUrls().isEmpty());
  }

  /// Refuses to start a member that already runs on another directory. `MemberSwitch` makes the
  /// same check, but only at the configured endpoints.
  private void requireNotRunningElsewhere(ClientProbe probe) throws IOException {
    WalMetadata own = context.directories().findWholeIdentity().orElseThrow();
    if (mustMatchBackups()) {
      DirectoryCheck.requireStopped(own, probe, context.directories());
    }
  }

  /// Refuses if etcd would start on another directory than the configured data directory, because
  /// all start checks would then have examined the wrong directory.
  private void requireStartedHere() throws IOException {
    Optional<Finding> elsewhere =
        new IdentityCheck(context)
            .findStartedElsewhere(context.directories().findWholeIdentity().orElseThrow().nodeId());
    if (elsewhere.isPresent()) {
      throw new Finding(
              Code.WRONG_SETTING, elsewhere.get().message(), DirectoryCheck.NAME_THE_NEWER)
          .refusal();
    }
    Optional<Finding> other = context.process().findOtherDirectory();
    if (other.isPresent()) {
      throw other.get().refusal();
    }
  }

  /// Probes the members at their current and former addresses. A member started with
  /// `--force-new-cluster` makes the other members exit, so they must be found wherever they run.
  private ClientProbe probeAllKnownAddresses(long cluster) throws IOException {
    FormerAddresses former = ClusterCheck.of(context).former();
    Stream<Head> heads =
        Stream.concat(
            former.seen().stream(), context.files().keptHeads().stream().map(KeptHead::head));
    return former.ask(
        heads.filter(head -> head.clusterId() == cluster).toList(),
        urls -> context.probeClients(urls, ClientProbe.Wait.BRIEFLY));
  }

  /// Refuses to start a member of a cluster that a restored cluster has replaced. The guard misses
  /// this case, because it reads only recovery plans, and `fireweed restore` writes no plan.
  private void requireNotReplaced(long cluster) throws IOException {
    Catalog catalog = context.backups().catalog();
    OtherRepository other = context.backups().other();
    List<Folder> own = foldersOf(catalog, cluster);
    if (Plans.isGivenBack(context.plans().all(), cluster) || isNamedByOperator(own)) {
      return;
    }
    List<Folder> replaced =
        other.listFromBoth(
            catalog, context.plans().all(), (listed, plans) -> replaced(listed, plans, cluster));
    if (!replaced.isEmpty()) {
      throw new Finding(
              Code.DATA_DIR_OUTDATED,
              "%s belongs to cluster %s, whose place a restored cluster has taken"
                  .formatted(context.machine().place().dataDir(), new ClusterId(cluster)),
              own.isEmpty()
                  ? Advice.of(
                      "only the other repository knows that; run the command " + other.switching())
                  : Advice.of("bring this machine in with: ")
                      .run("fireweed node join")
                      .and(". If the restored one was a rehearsal: ")
                      .run(
                          "fireweed node start --history "
                              + Collections.max(own, Comparator.comparingLong(Folder::lastRevision))
                                  .id()))
          .refusal();
    }
  }

  private boolean isNamedByOperator(List<Folder> folders) {
    Optional<String> named =
        context.options().history().map(id -> id.strip().toLowerCase(Locale.ROOT));
    return named.isPresent()
        && folders.stream().anyMatch(folder -> folder.id().startsWith(named.get()));
  }

  /// Returns the histories of a cluster if another cluster has replaced all of them, and otherwise
  /// an empty list.
  private static List<Folder> replaced(Catalog catalog, List<Plan> plans, long cluster)
      throws IOException {
    List<Folder> own = foldersOf(catalog, cluster);
    boolean areAllReplaced = own.stream().allMatch(new ClusterGenerations(catalog)::isReplaced);
    if (areAllReplaced && !Plans.isGivenBack(plans, cluster)) {
      return own;
    }
    return List.of();
  }

  private static List<Folder> foldersOf(Catalog catalog, long cluster) {
    return catalog.folders().stream()
        .filter(folder -> BackupLineage.isOf(folder, cluster))
        .toList();
  }

  /// Refuses to start a cluster that does not continue the backups. The check after the start would
  /// reject the cluster too, but clients could write to it in the meantime.
  private void requireOfTheBackups(long cluster) throws IOException {
    Optional<String> against = BackupLineage.of(context).findObjectionById(cluster);
    if (against.isEmpty()) {
      against = findTooLow(cluster);
    } else if (BackupLineage.of(context).isRestoredElsewhere(cluster)) {
      throw new Finding(
              Code.DATA_DIR_OF_OTHER_CLUSTER,
              "%s belongs to cluster %s, which was restored from the other repository, and is unknown in this one"
                  .formatted(context.machine().place().dataDir(), new ClusterId(cluster)),
              "run the command " + context.backups().other().switching())
          .refusal();
    }
    requireNone(against, cluster);
  }

  private void requireNone(Optional<String> against, long cluster) {
    if (against.isPresent()) {
      throw new Finding(
              Code.DATA_DIR_OF_OTHER_CLUSTER,
              "%s belongs to cluster %s, and does not continue the backups: %s"
                  .formatted(
                      context.machine().place().dataDir(), new ClusterId(cluster), against.get()),
              Advice.of("if the cluster of the backups runs: ")
                  .run("fireweed node join")
                  .and(". If it is lost, on each machine: ")
                  .runAnywhere("fireweed node recover")
                  .and(". To start this one all the same, and give up what only the backups have: ")
                  .run("fireweed node start --accept-other-history"))
          .refusal();
    }
  }

  /// Objects to a db from before the cluster's recovery, and to a cluster's only voter if it is
  /// behind the backups. A member of a larger cluster may be behind, and a member that has just
  /// joined has an empty db.
  private Optional<String> findTooLow(long cluster) throws IOException {
    Optional<Roster> db = context.directories().findRoster().filter(own -> own.revision() > 1);
    if (db.isEmpty()) {
      return Optional.empty();
    }
    BackupLineage lineage = BackupLineage.of(context);
    Optional<String> early = lineage.findBelowStart(cluster, db.get().revision());
    if (early.isPresent()) {
      return early;
    }
    boolean isAlone = db.get().voters().size() == 1;
    if (!isAlone || lineage.findSavedBeyond(cluster, db.get().revision()).isEmpty()) {
      return Optional.empty();
    }
    Optional<Long> withLog =
        context.dbOperations().findRevision(context.machine().place(), UncommittedTail.KEEP);
    return withLog.isEmpty() ? Optional.empty() : lineage.findSavedBeyond(cluster, withLog.get());
  }

  private void requireNotAlone(Optional<Finding> lone) {
    if (lone.isPresent()) {
      throw new Finding(
              Code.FORCED_MEMBER,
              context.machine().place().dataDir()
                  + " would start as a cluster of one: "
                  + lone.get().message(),
              Advice.of(
                      "if the others have a quorum, this replaces it, and loses the writes that only it has: ")
                  .run("fireweed node join --directory ignore")
                  .and(". If not, ")
                  .and(lone.get().hint())
                  .and(". To go on alone, and lose the writes that only the others have: ")
                  .run("fireweed node start --accept-other-history"))
          .refusal();
    }
  }

  private void requireVotersOfPlan(long cluster) throws IOException {
    requireNotAlone(
        LoneVoter.find(
            cluster,
            voters(),
            context.plans().all(),
            context.backups().catalog(),
            context.waiter()::warnSkipped));
  }

  private void requireVotersOfBackups(long cluster) throws IOException {
    requireNotAlone(LoneVoter.findUnseen(cluster, voters(), context.backups().catalog()));
  }

  private void requireNoNewerDirectory() throws IOException {
    new MovedAside(context)
        .requireNoneNewer(
            Advice.of("To start this one all the same, and give up what only that has: ")
                .run("fireweed node start --accept-other-history"));
  }

  private void requireNothingSpooled(long cluster) throws IOException {
    requireNone(BackupLineage.of(context).findSpooled(cluster), cluster);
  }

  private void requireNoSecondCluster(long cluster) throws IOException {
    Optional<ClusterCheck.Objection> beside =
        ClusterCheck.of(context).findBeforeStart(cluster, voters());
    if (beside.isPresent()) {
      throw beside.get().finding().refusal();
    }
  }

  private void requireOldClusterDown(long cluster) throws IOException {
    Catalog catalog = context.backups().catalog();
    Optional<String> old =
        catalog.hasBackupsOf(cluster)
            ? Optional.empty()
            : new DiskMembers(context).findServing(catalog::hasBackupsOf, List.of());
    if (old.isPresent()) {
      throw OtherClusters.secondCluster(old.get()).refusal();
    }
  }

  private void requireNotRestoredApart(long cluster) throws IOException {
    if (context.plans().findMaker(cluster).isEmpty() && context.client().endpoints().size() > 1) {
      requireNotAlone(LoneVoter.findRestoredApart(cluster, voters(), context.backups().catalog()));
    }
  }

  /// Refuses a directory that is below the revision at which a backup saw the same member, because
  /// it must be an old copy or damaged. Members on old copies could hold an election and outvote
  /// the up-to-date members.
  private void requireNoOldCopy(long cluster) throws IOException {
    long member = context.directories().findWholeIdentity().orElseThrow().nodeId();
    long seen =
        BackupLineage.of(context).seenMembers(cluster).stream()
            .mapToLong(one -> one.revisionOf(member))
            .max()
            .orElse(0);
    long inDb = context.directories().findRoster().map(Roster::revision).orElse(1L);
    if (inDb >= seen) {
      return;
    }
    MemberDir place = context.machine().place();
    long here = context.dbOperations().findRevision(place, UncommittedTail.KEEP).orElse(inDb);
    if (here < seen) {
      throw new Finding(
              Code.DATA_DIR_OUTDATED,
              "%s is an old copy, or damaged: a backup saw %s at revision %d, but the directory is at revision %d, and could outvote the members that have the later writes"
                  .formatted(place.dataDir(), context.machine().name(), seen, here),
              INSTEAD_OF_OLD_COPY)
          .refusal();
    }
  }

  /// Refuses a directory whose log is behind the backups, if it has only one voter, or if its
  /// voters could form a quorum apart from a quorum of the voters that the last backup saw. Such a
  /// member must not run even once: each start adds log entries, until the index no longer shows
  /// that it is behind.
  private void requireNoQuorumOfItsOwn(long cluster, List<Peer> voters) throws IOException {
    Optional<Head> last =
        BackupLineage.of(context).heads(cluster).stream()
            .max(Comparator.comparingLong(Head::revision).thenComparingLong(Head::appliedIndex));
    if (last.isEmpty() || voters.isEmpty()) {
      return;
    }
    if (!canFormSeparateQuorum(voters, last.get().notes(Head.VOTER))) {
      return;
    }
    long end = context.directories().logEnd();
    if (end < last.get().appliedIndex()) {
      throw new Finding(
              Code.DATA_DIR_OUTDATED,
              "%s seems to be an old copy: a backup saw raft index %d, but its log ends at %d, and its voters %s could serve without the later entries"
                  .formatted(
                      context.machine().place().dataDir(),
                      last.get().appliedIndex(),
                      end,
                      String.join(", ", Peer.names(voters))),
              INSTEAD_OF_OLD_COPY)
          .refusal();
    }
  }

  private static boolean canFormSeparateQuorum(List<Peer> voters, List<String> later) {
    if (voters.size() == 1) {
      return true;
    }
    long all = Stream.concat(later.stream(), Peer.names(voters).stream()).distinct().count();
    int ownQuorum = voters.size() / 2 + 1;
    int laterQuorum = later.size() / 2 + 1;
    return !later.isEmpty() && ownQuorum + laterQuorum <= all;
  }

  /// Refuses to start a member that the last backup no longer lists. Members that
  /// `--force-new-cluster` has removed do not know of their removal, and would form a quorum of
  /// their own. A member that was added since the last backup may start, because no backup has seen
  /// its address.
  private void requireNotRemoved(long cluster, List<Peer> voters) throws IOException {
    String name = context.machine().name();
    List<Head> heads =
        BackupLineage.of(context).allHeads().stream()
            .filter(head -> head.clusterId() == cluster)
            .sorted(Comparator.comparing(Head::reached))
            .toList();
    List<String> last = heads.isEmpty() ? List.of() : heads.getLast().notes(Head.VOTER);
    List<String> seenAt = FormerAddresses.urls(heads.stream(), cluster);
    boolean wasSeen =
        voters.stream()
            .filter(voter -> voter.name().equals(name))
            .anyMatch(own -> !Collections.disjoint(own.clientUrls(), seenAt));
    if (!last.isEmpty() && !last.contains(name) && wasSeen) {
      throw new Finding(
              Code.DATA_DIR_OUTDATED,
              "%s is outdated: the last backup saw only %s, so %s was removed, as by --force-new-cluster, and may lack the writes since"
                  .formatted(context.machine().place().dataDir(), String.join(", ", last), name),
              Advice.of("start those, then here: ")
                  .run("fireweed node join")
                  .and(". If they are lost, on each machine: ")
                  .runAnywhere("fireweed node recover")
                  .and(". If it was added again, or to give up their writes: ")
                  .run("fireweed node start --accept-other-history"))
          .refusal();
    }
  }

  /// Refuses a WAL that is damaged or does not belong to the db. etcd would mistake a gap in the
  /// WAL for its end, and drop the rest. etcd would also apply an old WAL to a restored db again,
  /// with different results.
  private void requireOwnLog() throws IOException {
    MemberDir place = context.machine().place();
    DbOperations.Misfit misfit = context.dbOperations().findMisfit(place).orElse(null);
    if (misfit instanceof DbOperations.Misfit.DamagedLog(String reason)) {
      throw new Finding(
              Code.DATA_DIR_DAMAGED,
              "the log in %s is damaged (%s), and etcd could drop writes if it started"
                  .formatted(place.walDir(), reason),
              Advice.of(
                      "if the cluster runs, or the other members can start it, replace this one: ")
                  .run("fireweed node join --directory ignore")
                  .and(". If not, on each machine: ")
                  .runAnywhere("fireweed node recover")
                  .and(". To start it all the same, and maybe lose writes: ")
                  .run("fireweed node start --accept-other-history"))
          .refusal();
    }
    if (misfit instanceof DbOperations.Misfit.OtherDb(String reason)) {
      throw new Finding(
              Code.DATA_DIR_DAMAGED,
              "%s does not match the log in %s: %s, as after a restore beside the old log"
                  .formatted(place.db(), place.walDir(), reason),
              Advice.of("if the cluster runs: ")
                  .run("fireweed node join")
                  .and(
                      ". If not, move %s to another disk and keep the log, which may have the newest writes; then on each machine: "
                          .formatted(
                              place.equals(MemberDir.of(place.dataDir()))
                                  ? place.db()
                                  : place.memberDir()))
                  .runAnywhere("fireweed node recover")
                  .and(". To start it all the same, and maybe lose writes: ")
                  .run("fireweed node start --accept-other-history"))
          .refusal();
    }
  }

  private void requireSameLog(ClientProbe.Responder serving) throws IOException {
    if (context.directories().findRaftPosition().filter(serving::isInOtherLogThan).isPresent()) {
      throw new Finding(
              Code.DATA_DIR_OUTDATED,
              "%s has another raft log than the cluster at %s, as after etcdutl snapshot restore; it could win an election, and undo the writes since"
                  .formatted(context.machine().place().dataDir(), serving.endpoint()),
              Advice.of("replace this member: ").run("fireweed node join"))
          .refusal();
    }
  }
}
