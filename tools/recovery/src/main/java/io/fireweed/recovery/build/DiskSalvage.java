package io.fireweed.recovery.build;

import io.fireweed.archive.compare.Budget;
import io.fireweed.archive.object.Head;
import io.fireweed.archive.object.Keys;
import io.fireweed.archive.object.ObjectName;
import io.fireweed.archive.point.AutoBump;
import io.fireweed.archive.point.Tail;
import io.fireweed.archive.point.write.BuiltPoint;
import io.fireweed.format.bbolt.ReadTx;
import io.fireweed.format.datadir.MemberDir;
import io.fireweed.format.disk.Disk;
import io.fireweed.format.disk.UnforcedDisk;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.CorruptException;
import io.fireweed.format.fault.FailureText;
import io.fireweed.format.fault.NewerEtcdException;
import io.fireweed.format.fault.UnsupportedException;
import io.fireweed.format.schema.ClusterId;
import io.fireweed.format.schema.DbMembers;
import io.fireweed.format.schema.EtcdRelease;
import io.fireweed.format.schema.SnapshotImage;
import io.fireweed.format.schema.hash.HashKv;
import io.fireweed.format.wal.WalMetadata;
import io.fireweed.recovery.context.CommandContext;
import io.fireweed.recovery.context.NodeOptions;
import io.fireweed.recovery.directory.DiskDirectories;
import io.fireweed.recovery.machine.Waiter;
import io.fireweed.recovery.saved.Backups;
import io.fireweed.restore.plan.Candidate;
import io.fireweed.restore.plan.Peer;
import io.fireweed.restore.plan.Plan;
import io.fireweed.restore.plan.Report;
import io.fireweed.restore.plan.StoredSentences;
import io.fireweed.restore.plan.Trace;
import io.fireweed.restore.plan.Traits;
import io.fireweed.restore.plan.UnusedReport;
import io.fireweed.restore.plan.UsersDigest;
import io.fireweed.restore.salvage.Inquest;
import io.fireweed.restore.salvage.LogPosition;
import io.fireweed.restore.salvage.Loss;
import io.fireweed.restore.salvage.Salvage;
import io.fireweed.restore.salvage.SalvagePlan;
import io.fireweed.restore.salvage.UncommittedTail;
import io.fireweed.restore.v2.LoggedMembers;
import io.fireweed.storage.auth.BcryptHasher;
import java.io.IOException;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;

/// Salvages a stopped member's directory, and uploads the writes that the backups lack.
/// [DiskContinuity] decides whether the directory continues the backups at all.
///
/// If the db belongs to this member but does not match the WAL, the WAL is used. The db's writes
/// are then reported as missing, unless a majority of several voters have intact logs.
final class DiskSalvage {
  private static final int MAX_LISTED = 1000;

  private static final long ALL_COMMITTED = Long.MAX_VALUE;

  private static final String DOUBTFUL_BASE =
      "its db is lost, so its log was replayed on a backup that may not be the state it goes on from; check its last writes";

  private final CommandContext context;
  private final Backups backups;
  private final Plan plan;
  private final BuiltPoint point;
  private final NodeOptions.Directory trust;
  private final Waiter waiter;

  /// The id of the cluster that a plan with `--at` has created since the last backup. That cluster
  /// went back in time, so it may differ from the backups.
  private final Optional<Long> rewound;

  private final Disk disk;

  private final List<String> doubts = new ArrayList<>();
  private String summary = "no data directory";
  private final Candidate saved;
  private Candidate committed;
  private Candidate whole;
  private Optional<String> witness = Optional.empty();
  private long cluster;
  private long highestRevision;
  private long bumpRevision;

  /// Whether a WAL whose db is lost is replayed on exactly the right snapshot, because a recovery
  /// plan records the state that the WAL continues.
  private boolean isBaseExact;

  private List<Peer> voters = List.of();
  private Traits traits = Traits.NONE;

  private final Map<Long, String> digests = new HashMap<>();
  private final Set<UsersDigest> users = new LinkedHashSet<>();

  /// @param point the restore point that the backups yield without any member's disk
  DiskSalvage(CommandContext context, Backups backups, Plan plan, BuiltPoint point)
      throws IOException {
    this.context = context;
    this.backups = backups;
    this.plan = plan;
    this.point = point;
    this.trust = context.options().directory();
    this.waiter = context.waiter();
    Optional<Plan> back =
        context.findUnsaved().filter(earlier -> earlier.definition().at().isPresent());
    this.rewound = back.isPresent() ? back.get().findClusterId() : Optional.empty();
    this.disk = backups.scratch().disk();

    this.saved = Candidate.of(point, point.storeTicks(plan.tailPrefix(), backups.scratch()));
    this.committed = saved;
    this.whole = committed;
    // The new cluster must start above every revision that clients may have seen, including the
    // revisions of an ignored directory.
    if (trust == NodeOptions.Directory.IGNORE) {
      for (UnusedReport earlier : UnusedReport.all(context.plans().all())) {
        highestRevision = Math.max(highestRevision, earlier.report().whole().revision());
      }
    }
  }

  static Salvage salvage(Backups backups) throws IOException {
    return new Salvage(
        new UnforcedDisk(backups.scratch().disk()),
        new BcryptHasher(new SecureRandom(), BcryptHasher.DEFAULT_COST),
        backups.progress(),
        backups.findMembersVersion());
  }

  Report report(
      Optional<MemberDir> place,
      long logEnd,
      Optional<String> stopped,
      EtcdRelease release,
      Instant now)
      throws IOException {

    Optional<WalMetadata> identity =
        place.isPresent() ? context.directories().findIdentity(place.get()) : Optional.empty();
    cluster = identity.map(WalMetadata::clusterId).orElse(0L);
    if (place.isPresent()) {
      salvageIfWanted(place.get(), identity, now);
    }
    return new Report(
        stopped,
        summary,
        logEnd,
        committed,
        whole,
        witness,
        doubts,
        release,
        AutoBump.of(backups.catalog(), Math.max(highestRevision, backups.other().revision()), now)
            .revision(),
        new Trace(cluster, voters, digests, traits));
  }

  private void salvageIfWanted(MemberDir place, Optional<WalMetadata> identity, Instant now)
      throws IOException {
    if (trust == NodeOptions.Directory.IGNORE || plan.definition().at().isPresent()) {
      summary = "its directory is not used, as asked";
      return;
    }
    boolean isOfOtherCluster =
        identity.isPresent() && !plan.definition().oldClusters().contains(cluster);
    if (isOfOtherCluster && trust != NodeOptions.Directory.USE) {
      noteOtherCluster(place);
      return;
    }
    try {
      examine(place, identity.map(WalMetadata::nodeId).orElse(0L), now);
    } catch (NewerEtcdException unknown) {
      // The recovery stops at a directory of a newer etcd, because its writes are undamaged and can
      // still be recovered.
      throw new NewerEtcdException(
          "cannot recover from " + place.dataDir() + ": " + FailureText.of(unknown),
          "then run the command again. To recover now, and lose the writes that only this directory has, run the command again with --directory ignore");
    } catch (CorruptException | UnsupportedException damaged) {
      waiter.warn(Code.DATA_DIR_DAMAGED, FailureText.of(damaged));
      leaveUnused(
          "its directory is too damaged to be read alone, though a salvage beside others may");
    }
  }

  private void noteOtherCluster(MemberDir place) throws IOException {
    String other = "its directory " + StoredSentences.OTHER_CLUSTER + ", " + new ClusterId(cluster);
    if (context.dbOperations().findRevision(place, UncommittedTail.KEEP).equals(Optional.of(1L))) {
      summary = other + ", which never had a key";
    } else {
      leaveUnused(other);
    }
  }

  private void leaveUnused(String why) {
    summary = why;
    doubts.add(why + "; what it holds is not used");
  }

  private void examine(MemberDir place, long member, Instant now) throws IOException {
    LogBase bases = new LogBase(context, backups);
    Inquest known = bases.of(place);
    known.requireKnownEncoding();
    isBaseExact = known.snapshot().isPresent() && context.plans().findMaker(cluster).isPresent();
    Inquest inquest = bases.orGuess(known, point);
    DiskContinuity continuity =
        new DiskContinuity(
            context,
            backups,
            point,
            new DiskContinuity.Examined(
                place.dataDir(), cluster, member, rewound.equals(Optional.of(cluster))),
            doubts::add);
    try (Salvage.Trial trial =
        salvage(backups).trial(inquest, backups.scratch().fresh("salvaged.db"))) {
      examine(inquest, trial, continuity, now);
    }
  }

  private void examine(Inquest inquest, Salvage.Trial trial, DiskContinuity continuity, Instant now)
      throws IOException {
    try (SnapshotImage image = SnapshotImage.open(disk, point.file());
        ReadTx tx = image.db().read()) {
      noteUsers(tx);
    }
    SalvagePlan.Evidence evidence = inquest.evidence();
    SalvagePlan all = SalvagePlan.decide(evidence, UncommittedTail.KEEP);
    SalvagePlan certain = SalvagePlan.decide(evidence, UncommittedTail.DROP);
    Replayed sure = replay(inquest, trial, certain, continuity, ALL_COMMITTED, now);
    if (sure.relation() == Tail.Relation.CONTRADICTS) {
      leaveUnused(
          "its directory, at revision " + sure.revision() + ", " + StoredSentences.CONTRADICTION);
      return;
    }
    committed = sure.candidate();
    whole = committed;
    boolean hasUncommitted = all.limit() != certain.limit();
    boolean isTailSuperseded =
        hasUncommitted && isTailSuperseded(inquest, trial, all, continuity, sure.revision());
    Replayed most = sure;
    if (hasUncommitted && !isTailSuperseded) {
      most = replay(inquest, trial, all, continuity, committed.revision(), now);
    }
    // Uncommitted log entries that contradict the backups come from a leader that was replaced, and
    // are left out.
    whole = most.candidate().revision() >= committed.revision() ? most.candidate() : committed;
    traits =
        new Traits(
            DiskContinuity.findForce(most.losses(), all).isPresent(),
            sure.authRevision(),
            most.authRevision(),
            0,
            evidence.certain(),
            List.copyOf(users),
            bumpRevision);
    summary =
        "its directory is at revision "
            + sure.revision()
            + (most.revision() > sure.revision()
                ? ", with uncommitted entries at " + most.revision()
                : "");
    noteDoubts(inquest, all, most.losses(), isTailSuperseded);
    List<Loss> apart = most.losses().stream().filter(Loss.DbApart.class::isInstance).toList();
    if (isLogIntact(most, all, apart)) {
      witness =
          plan.definition().oldVoters().stream()
              .filter(voter -> voter.id() == continuity.member())
              .map(Peer::name)
              .findFirst();
    }
    apart.forEach(loss -> doubts.add(loss.message()));
  }

  private void noteDoubts(
      Inquest inquest, SalvagePlan all, List<Loss> losses, boolean isTailSuperseded)
      throws IOException {
    for (Loss loss : losses) {
      if (castsDoubtOnLog(loss, isTailSuperseded)) {
        doubts.add(loss instanceof Loss.DoubtfulBase ? DOUBTFUL_BASE : loss.message());
      }
    }
    if (!inquest.survivors().getFirst().isWitness()) {
      doubts.add("its log is missing or damaged, and may have held more");
    }
    if (inquest.survivors().getFirst().lacksForcedOver(disk, all.base().index())) {
      doubts.add(
          "its db is lost, and --force-new-cluster has dropped writes from its log that the db may have kept");
    }
  }

  private boolean castsDoubtOnLog(Loss loss, boolean isTailSuperseded) {
    if (loss instanceof Loss.Dropped) {
      return !isTailSuperseded;
    }
    if (loss instanceof Loss.DoubtfulBase) {
      return !isBaseExact;
    }
    return !(loss instanceof Loss.Unproven
        || loss instanceof Loss.Forced
        || loss instanceof Loss.DbApart);
  }

  /// Returns whether a member's log counts towards the majority of intact logs, which proves that a
  /// recovery loses no committed write.
  private boolean isLogIntact(Replayed replayed, SalvagePlan all, List<Loss> dbMismatches) {
    // The log of a member that is behind the backups proves nothing, because the member may have
    // been wiped and have kept its id.
    if (!doubts.isEmpty() || replayed.relation() != Tail.Relation.CONTINUES) {
      return false;
    }
    // If the db of a cluster's only voter does not match its log, the log does not count as intact.
    // In a larger cluster, the leader would have sent any lost entries again.
    return dbMismatches.isEmpty() || all.electorate().voters().size() > 1;
  }

  /// Returns whether the backups show that a later leader has discarded the uncommitted end of a
  /// member's log.
  ///
  /// @param certain the last revision that the log marks as committed
  private boolean isTailSuperseded(
      Inquest inquest,
      Salvage.Trial trial,
      SalvagePlan all,
      DiskContinuity continuity,
      long certain)
      throws IOException {
    long term = DiskContinuity.logEnd(inquest, all).term();
    if (certain > point.revision() || !continuity.hasBackupOfLeaderAfter(term)) {
      return false;
    }
    List<Loss> _ = trial.replay(all);
    try (ReadTx tx = trial.read()) {
      // A log marks entries as committed with a delay, so its seemingly uncommitted end may consist
      // of writes that the backups already have.
      if (HashKv.currentRevision(tx) <= point.revision()) {
        return false;
      }
    }
    waiter.warn(
        Code.DATA_DIR_HAS_MORE_WRITES,
        "the log of this member ends with entries of raft term %d that were never committed, since the backups saw a later leader without them. If other members ran on old copies then, they are in the old directory, for fireweed salvage"
            .formatted(term));
    return true;
  }

  private void noteUsers(ReadTx db) {
    UsersDigest.find(db, backups.repository().keys()).ifPresent(users::add);
  }

  /// The state of a member's db after its log was replayed.
  ///
  /// @param candidate the restore point that this machine proposes; the point of the backups if the
  ///   directory adds nothing
  /// @param authRevision 0 unless the state continues the backups, or has later changes of users
  ///   than they have
  private record Replayed(
      Tail.Relation relation,
      long revision,
      long authRevision,
      Candidate candidate,
      List<Loss> losses) {}

  /// Replays a member's log, and uploads the writes that the backups lack.
  ///
  /// @param listedAfter the revision after which writes are listed as possibly unacknowledged, or
  ///   `ALL_COMMITTED` if only committed entries are replayed
  private Replayed replay(
      Inquest inquest,
      Salvage.Trial trial,
      SalvagePlan how,
      DiskContinuity continuity,
      long listedAfter,
      Instant now)
      throws IOException {
    List<Loss> losses = trial.replay(how);
    DbMembers members;
    try (ReadTx tx = trial.read()) {
      noteUsers(tx);
      members = DbMembers.of(tx);
    }
    if (members.mayBeOutdated()) {
      // The log knows better than the backups, but may be lost.
      members =
          members
              .correctedBy(point.metadata().members())
              .correctedBy(LoggedMembers.read(disk, inquest.survivors().getFirst().place()));
    }
    try (Tail tail = new Tail(disk, point, trial.read(), members.rows())) {
      highestRevision = Math.max(highestRevision, tail.revision());
      Tail.Relation relation = continuity.judge(tail, inquest, how, losses);
      if (relation != Tail.Relation.CONTINUES) {
        long authRevision =
            relation == Tail.Relation.BEHIND && tail.hasLaterUsers() ? tail.authRevision() : 0;
        return new Replayed(relation, tail.revision(), authRevision, saved, losses);
      }
      boolean isNewer = continuity.isNewerThanBackups(tail, how);
      Optional<ObjectName> stored = Optional.empty();
      if (isNewer) {
        stored =
            tail.store(
                backups.repository(),
                plan.tailPrefix(),
                continuity.member(),
                backups.scratch(),
                now);
      }
      Candidate candidate = candidateOf(tail, stored, DiskContinuity.logEnd(inquest, how), isNewer);
      noteDigests(tail, listedAfter);
      long authRevision = 0;
      if (isNewer) {
        authRevision = Math.max(1, tail.authRevision());
        voters = votersOf(tail, inquest, how);
      }
      if (listedAfter == ALL_COMMITTED) {
        compareWithOtherRepository(tail, backups.repository().keys());
        bumpRevision = continuity.bumpOf(tail);
      }
      if (tail.revision() > listedAfter) {
        listUnconfirmed(tail, listedAfter);
      }
      return new Replayed(relation, tail.revision(), authRevision, candidate, losses);
    }
  }

  private Candidate candidateOf(
      Tail tail, Optional<ObjectName> stored, LogPosition end, boolean isNewer) {
    boolean coversAllBackups = isNewer && tail.revision() >= point.generation().lastRevision();
    return new Candidate(
        tail.revision(),
        saved.base(),
        saved.last(),
        stored.or(saved::tail),
        end,
        coversAllBackups ? List.of() : saved.losses());
  }

  private void noteDigests(Tail tail, long listedAfter) throws IOException {
    long first = Math.min(listedAfter, tail.revision());
    Keys keys = backups.repository().keys();
    digests.putAll(tail.digests(keys, first, first + MAX_LISTED));
    if (listedAfter == ALL_COMMITTED) {
      // The sides of a split cluster may have diverged anywhere after the backups, so the report
      // has digests of both the first and the last revisions since then.
      digests.putAll(
          tail.digests(
              keys,
              point.revision() + 1,
              Math.min(first, point.revision() + Budget.REPORTED_REVISIONS)));
      digests.putAll(
          tail.digests(
              keys, Math.max(point.revision() + 1, first - Budget.REPORTED_REVISIONS), first));
    }
  }

  private static List<Peer> votersOf(Tail tail, Inquest inquest, SalvagePlan how) {
    // A restore by etcd 3.4 leaves the earlier members in the db, so an intact log decides which
    // members are voters.
    List<Long> voting =
        inquest.survivors().getFirst().isWitness() ? how.electorate().voters() : List.of();
    return DiskDirectories.votersOf(tail.members()).stream()
        .filter(voter -> voting.isEmpty() || voting.contains(voter.id()))
        .toList();
  }

  /// Notes a possible loss if the other repository has later backups that contradict the data
  /// directory.
  private void compareWithOtherRepository(Tail tail, Keys keys) throws IOException {
    for (Head head : backups.other().heads().values()) {
      boolean isLaterBackup = head.clusterId() == cluster && head.revision() > point.revision();
      if (isLaterBackup && tail.contradicts(head, keys)) {
        doubts.add(
            "its directory %s in the other repository, at revision %d; see them with fireweed changes, %s"
                .formatted(
                    StoredSentences.CONTRADICTION, head.revision(), backups.other().switching()));
        return;
      }
    }
  }

  private void listUnconfirmed(Tail tail, long after) {
    AtomicLong count = new AtomicLong();
    tail.forEachAfter(
        after,
        (change, key) -> {
          if (count.incrementAndGet() <= MAX_LISTED) {
            waiter.say(
                "may or may not have been acknowledged: revision "
                    + change.revision().main()
                    + (change.isTombstone() ? " delete " : " put ")
                    + key);
          }
        });
    if (count.get() > MAX_LISTED) {
      waiter.say("and " + (count.get() - MAX_LISTED) + " more such writes");
    }
  }
}
