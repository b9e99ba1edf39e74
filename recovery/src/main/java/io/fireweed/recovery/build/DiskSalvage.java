package io.fireweed.recovery.build;

import io.fireweed.archive.compare.Budget;
import io.fireweed.archive.object.Head;
import io.fireweed.archive.object.Keys;
import io.fireweed.archive.object.ObjectName;
import io.fireweed.archive.object.RestoreRecord;
import io.fireweed.archive.point.AutoBump;
import io.fireweed.archive.point.Tail;
import io.fireweed.archive.point.write.BuiltPoint;
import io.fireweed.backup.job.RecoveryRecords;
import io.fireweed.format.bbolt.ReadTx;
import io.fireweed.format.datadir.MemberDir;
import io.fireweed.format.disk.Disk;
import io.fireweed.format.disk.UnforcedDisk;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.CorruptException;
import io.fireweed.format.fault.FailureText;
import io.fireweed.format.fault.NewerEtcdException;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.format.fault.UnsupportedException;
import io.fireweed.format.schema.ClusterId;
import io.fireweed.format.schema.EtcdRelease;
import io.fireweed.format.schema.MemberRow;
import io.fireweed.format.schema.SnapshotImage;
import io.fireweed.format.schema.hash.HashKv;
import io.fireweed.format.text.ShellWord;
import io.fireweed.format.wal.WalMetadata;
import io.fireweed.format.wire.Bytes;
import io.fireweed.recovery.context.DbOperations;
import io.fireweed.recovery.context.Node;
import io.fireweed.recovery.context.NodeOptions;
import io.fireweed.recovery.directory.Directories;
import io.fireweed.recovery.evidence.BackupLineage;
import io.fireweed.recovery.machine.Waiter;
import io.fireweed.recovery.saved.Backups;
import io.fireweed.restore.compare.RestoreGraph;
import io.fireweed.restore.plan.Offer;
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
import io.fireweed.storage.auth.BcryptHasher;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;

/// Salvages a stopped member's directory, and stores what it has beyond the repository.
///
/// All keys at the last saved revision are compared, or after a compaction the rows that it left.
/// If the disk has no trace of a key that the backups gained after the last row that both have,
/// deletions may explain that. The disk is then used with a warning, provided that it belongs to a
/// known member, shares a row with the backups, was neither forced nor bumped, and has no lower
/// raft term or index. Otherwise the operator decides with `--directory`, as also for a disk of an
/// unknown cluster that is ahead of the backups. A disk with later writes that lacks saved changes
/// of users contradicts the backups.
///
/// If a db names its member and does not fit its log, the log is used, and the db is reported as
/// missing unless a majority of several voters have intact logs.
final class DiskSalvage {
  private static final int MAX_LISTED = 1000;

  private static final String LACKS_KEYS =
      "lacks keys that the backups have, and shows no delete of them";

  private static final String DOUBTFUL_BASE =
      "its db is lost, so its log was replayed on a backup that may not be the state it goes on from; check its last writes";

  private final Backups backups;
  private final Directories directories;
  private final DbOperations dbOperations;
  private final Plan plan;
  private final BuiltPoint point;
  private final NodeOptions.Directory trust;
  private final Waiter waiter;

  /// The cluster that went back in time since the last backup, and so may differ from the backups.
  private final Optional<Long> rewound;

  private final Disk disk;
  private final Salvage salvage;
  private final LogBase bases;
  private final List<String> doubts = new ArrayList<>();
  private String summary = "no data directory";
  private final Offer saved;
  private Offer committed;
  private Offer whole;
  private Optional<String> witness = Optional.empty();
  private Path examined = Path.of("");
  private long cluster;
  private long highestRevision;
  private long bumpRevision;
  private boolean isLackReported;
  private boolean areKeysCounted;

  /// Whether a plan records the exact state that a log without its db continues.
  private boolean isBaseExact;
  private List<Peer> voters = List.of();
  private Traits traits = Traits.NONE;

  /// The compact revision with which the directory was found to have the point's keys.
  private OptionalLong continuesAt = OptionalLong.empty();
  private final Map<Long, String> digests = new HashMap<>();
  private final Set<UsersDigest> users = new LinkedHashSet<>();

  /// @param point what the repository alone has
  DiskSalvage(Node node, Backups backups, Plan plan, BuiltPoint point) throws IOException {
    this.backups = backups;
    this.directories = node.directories();
    this.dbOperations = node.dbOperations();
    this.plan = plan;
    this.point = point;
    this.trust = node.options().directory();
    this.waiter = node.waiter();
    Optional<Plan> back = node.findUnsaved().filter(earlier -> earlier.opening().at().isPresent());
    this.rewound = back.isPresent() ? back.get().findClusterId() : Optional.empty();
    this.disk = backups.scratch().disk();
    this.salvage = salvage(backups);
    this.bases = new LogBase(node, backups);
    this.saved = Offer.of(point, point.storeTicks(plan.tailPrefix(), backups.scratch()));
    this.committed = saved;
    this.whole = committed;
    // The new cluster must start above all that clients may have seen, even in an ignored
    // directory.
    if (trust == NodeOptions.Directory.IGNORE) {
      for (UnusedReport earlier : UnusedReport.all(node.plans().all())) {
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
        place.isPresent() ? directories.findIdentity(place.get()) : Optional.empty();
    cluster = identity.map(WalMetadata::clusterId).orElse(0L);
    if (place.isPresent()
        && (trust == NodeOptions.Directory.IGNORE || plan.opening().at().isPresent())) {
      summary = "its directory is not used, as asked";
    } else if (identity
            .filter(found -> !plan.opening().oldClusters().contains(found.clusterId()))
            .isPresent()
        && trust != NodeOptions.Directory.USE) {
      String other =
          "its directory "
              + StoredSentences.OTHER_CLUSTER
              + ", "
              + new ClusterId(identity.orElseThrow().clusterId());
      if (dbOperations
          .findRevision(place.orElseThrow(), UncommittedTail.KEEP)
          .equals(Optional.of(1L))) {
        summary = other + ", which never had a key";
      } else {
        leaveUnused(other);
      }
    } else if (place.isPresent()) {
      try {
        examined = place.get().dataDir();
        examine(place.get(), identity.map(WalMetadata::nodeId).orElse(0L), now);
      } catch (NewerEtcdException unknown) {
        // Unlike after damage, the writes of this directory can still be had.
        throw new NewerEtcdException(
            "cannot recover from " + examined + ": " + FailureText.of(unknown),
            "then run the command again. To recover now, and lose the writes that only this directory has, run the command again with --directory ignore");
      } catch (CorruptException | UnsupportedException damaged) {
        waiter.warn(Code.DATA_DIR_DAMAGED, FailureText.of(damaged));
        leaveUnused(
            "its directory is too damaged to be read alone, though a salvage beside others may");
      }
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

  private void leaveUnused(String why) {
    summary = why;
    doubts.add(why + "; what it holds is not used");
  }

  private void examine(MemberDir place, long member, Instant now) throws IOException {
    Inquest known = bases.of(place);
    known.requireKnownEncoding();
    isBaseExact =
        known.snapshot().isPresent() && bases.node().plans().findMaker(cluster).isPresent();
    Inquest inquest = bases.orGuess(known, point);
    try (Salvage.Trial trial = salvage.trial(inquest, backups.scratch().fresh("salvaged.db"))) {
      examine(inquest, trial, member, now);
    }
  }

  private void examine(Inquest inquest, Salvage.Trial trial, long member, Instant now)
      throws IOException {
    try (SnapshotImage image = SnapshotImage.open(disk, point.file());
        ReadTx tx = image.db().read()) {
      noteUsers(tx);
    }
    SalvagePlan.Evidence evidence = inquest.evidence();
    SalvagePlan all = SalvagePlan.decide(evidence, UncommittedTail.KEEP);
    SalvagePlan certain = SalvagePlan.decide(evidence, UncommittedTail.DROP);
    Replayed sure = replay(inquest, trial, certain, member, Long.MAX_VALUE, now);
    if (sure.relation() == Tail.Relation.CONTRADICTS) {
      leaveUnused(
          "its directory, at revision " + sure.revision() + ", " + StoredSentences.CONTRADICTION);
      return;
    }
    committed = sure.offer();
    whole = committed;
    boolean isTailSuperseded =
        all.limit() != certain.limit()
            && isTailSuperseded(inquest, trial, all, member, sure.revision());
    Replayed most =
        all.limit() == certain.limit() || isTailSuperseded
            ? sure
            : replay(inquest, trial, all, member, committed.revision(), now);
    // Uncommitted entries that contradict the backups are those of a leader that was replaced.
    whole = most.offer().revision() >= committed.revision() ? most.offer() : committed;
    traits =
        new Traits(
            findForce(most.losses(), all).isPresent(),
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
    most.losses().stream()
        .filter(loss -> !(loss instanceof Loss.Unproven || loss instanceof Loss.Forced))
        .filter(loss -> !(loss instanceof Loss.DbApart))
        .filter(loss -> !(isTailSuperseded && loss instanceof Loss.Dropped))
        .filter(loss -> !(isBaseExact && loss instanceof Loss.DoubtfulBase))
        .map(loss -> loss instanceof Loss.DoubtfulBase ? DOUBTFUL_BASE : loss.message())
        .forEach(doubts::add);
    if (!inquest.survivors().getFirst().isWitness()) {
      doubts.add("its log is missing or damaged, and may have held more");
    }
    if (inquest.survivors().getFirst().lacksForcedOver(disk, all.base().index())) {
      doubts.add(
          "its db is lost, and --force-new-cluster has dropped writes from its log that the db may have kept");
    }
    // A db that does not fit its log matters most to a lone member: no leader sends the lost
    // entries again.
    List<Loss> apart = most.losses().stream().filter(Loss.DbApart.class::isInstance).toList();
    // A member that is behind cannot vouch for the log: it may have been wiped, and kept its id.
    if (doubts.isEmpty()
        && most.relation() == Tail.Relation.CONTINUES
        && (apart.isEmpty() || all.electorate().voters().size() > 1)) {
      witness =
          plan.opening().oldVoters().stream()
              .filter(voter -> voter.id() == member)
              .map(Peer::name)
              .findFirst();
    }
    apart.forEach(loss -> doubts.add(loss.message()));
  }

  /// {@return whether the backups show that a later leader has replaced the end of a log}
  ///
  /// A run reads after that leader's first entry, and so saves all that earlier terms will ever
  /// commit. A forced member proves nothing by its term.
  ///
  /// @param certain the revision that the log knows to be committed
  private boolean isTailSuperseded(
      Inquest inquest, Salvage.Trial trial, SalvagePlan all, long member, long certain)
      throws IOException {
    long term = end(inquest, all).term();
    if (certain > point.revision()
        || heads()
            .noneMatch(
                head ->
                    head.term() > term
                        && head.seenRevision() <= point.revision()
                        && head.members().listed().size() > 1
                        && head.members().listed().containsKey(member))) {
      return false;
    }
    List<Loss> _ = trial.replay(all);
    try (ReadTx tx = trial.read()) {
      // A log notes a commit late, so its end may be what the backups have.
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

  /// {@return the index of the `--force-new-cluster` entry, if the member is still alone}
  private static Optional<Long> findForce(List<Loss> losses, SalvagePlan how) {
    return losses.stream()
        .flatMap(
            loss -> loss instanceof Loss.Forced(long index) ? Stream.of(index) : Stream.empty())
        .max(Comparator.naturalOrder())
        .filter(_ -> how.electorate().voters().size() == 1);
  }

  /// The state after a replay of the log.
  ///
  /// @param offer that of the repository if the directory adds nothing
  /// @param authRevision 0 unless the state continues the backups, or has later users
  private record Replayed(
      Tail.Relation relation, long revision, long authRevision, Offer offer, List<Loss> losses) {}

  /// Replays the log, and stores the writes that the backups lack.
  ///
  /// @param listedAfter the revision after which writes are listed as unconfirmed
  private Replayed replay(
      Inquest inquest,
      Salvage.Trial trial,
      SalvagePlan how,
      long member,
      long listedAfter,
      Instant now)
      throws IOException {
    List<Loss> losses = trial.replay(how);
    try (ReadTx tx = trial.read()) {
      noteUsers(tx);
    }
    try (Tail tail = new Tail(disk, point, trial.read())) {
      highestRevision = Math.max(highestRevision, tail.revision());
      long savedIndex = point.chain().folder().head().map(Head::appliedIndex).orElse(0L);
      Optional<Long> earlyForce =
          findForce(losses, how)
              .filter(index -> index <= savedIndex && point.surroundings().members().size() > 1);
      Tail.Relation relation =
          relationToBackups(
              tail, earlyForce.isPresent(), hasOnlyRunOn(member, end(inquest, how), how, losses));
      if (earlyForce.isPresent()
          && relation == Tail.Relation.CONTINUES
          && tail.revision() > point.revision()) {
        requireNotLeftBehind(
            tail, member, findTerm(inquest, earlyForce.get()).orElse(Long.MAX_VALUE));
      }
      Offer offer = saved;
      long authRevision =
          relation == Tail.Relation.BEHIND && tail.hasLaterUsers() ? tail.authRevision() : 0;
      if (relation == Tail.Relation.CONTINUES) {
        // At one revision, a member that is behind has older leases and users than the backups.
        boolean isNewer =
            tail.revision() > point.revision() || (how.limit() >= savedIndex && !tail.lacksUsers());
        Optional<ObjectName> stored =
            isNewer
                ? tail.store(
                    backups.repository(), plan.tailPrefix(), member, backups.scratch(), now)
                : Optional.empty();
        offer =
            new Offer(
                tail.revision(),
                offer.base(),
                offer.last(),
                stored.or(saved::tail),
                end(inquest, how),
                isNewer && tail.revision() >= point.generation().lastRevision()
                    ? List.of()
                    : offer.losses());
        long first = Math.min(listedAfter, tail.revision());
        Keys keys = backups.repository().keys();
        digests.putAll(tail.digests(keys, first, first + MAX_LISTED));
        if (listedAfter == Long.MAX_VALUE) {
          // Two sides of a split have parted somewhere after the backups.
          digests.putAll(
              tail.digests(
                  keys,
                  point.revision() + 1,
                  Math.min(first, point.revision() + Budget.REPORTED_REVISIONS)));
          digests.putAll(
              tail.digests(
                  keys, Math.max(point.revision() + 1, first - Budget.REPORTED_REVISIONS), first));
        }
        if (isNewer) {
          authRevision = Math.max(1, tail.authRevision());
          // A restore by 3.4 leaves the rows of the members before it; a whole log knows better.
          List<Long> voting =
              inquest.survivors().getFirst().isWitness() ? how.electorate().voters() : List.of();
          voters =
              tail.members().stream()
                  .filter(row -> row.role() == MemberRow.Role.VOTER && !row.name().isEmpty())
                  .filter(row -> voting.isEmpty() || voting.contains(row.id().value()))
                  .map(Peer::of)
                  .toList();
        }
        if (listedAfter == Long.MAX_VALUE) {
          compareWithOtherRepository(tail, keys);
          bumpRevision = bumpOf(tail);
        }
        if (tail.revision() > listedAfter) {
          listUnconfirmed(tail, listedAfter);
        }
      }
      return new Replayed(relation, tail.revision(), authRevision, offer, losses);
    }
  }

  /// {@return the revision of its last bump beyond the backups; 0 if there is none}
  ///
  /// A bump compacts all before it, and leaves a row without a key that no compaction takes.
  private long bumpOf(Tail tail) {
    AtomicLong bump = new AtomicLong();
    if (tail.hasCompactedPoint()) {
      tail.forEachAfter(
          point.revision(),
          (change, key) -> {
            if (key.equals(Bytes.EMPTY)) {
              bump.set(change.revision().main());
            }
          });
    }
    return bump.get();
  }

  /// The other repository may hold later revisions, which the directory contradicts.
  private void compareWithOtherRepository(Tail tail, Keys keys) throws IOException {
    for (Head head : backups.other().heads().values()) {
      if (head.clusterId() == cluster
          && head.revision() > point.revision()
          && tail.contradicts(head, keys)) {
        doubts.add(
            "its directory %s in the other repository, at revision %d; see them with fireweed changes, %s"
                .formatted(
                    StoredSentences.CONTRADICTION, head.revision(), backups.other().switching()));
        return;
      }
    }
  }

  /// {@return whether a log is that of a member which the backups know, has passed all that they
  /// saw, and was not forced since}
  ///
  /// The entry of a forced start may be purged, but it leaves only one of the earlier members.
  private boolean hasOnlyRunOn(long member, LogPosition end, SalvagePlan how, List<Loss> losses) {
    List<Long> known =
        point.surroundings().members().stream().map(row -> row.id().value()).toList();
    long savedIndex = heads().mapToLong(Head::appliedIndex).max().orElse(Long.MAX_VALUE);
    return known.contains(member)
        && end.index() >= savedIndex
        && heads().allMatch(head -> head.term() <= end.term() && !head.apart().contains(member))
        && findForce(losses, how).filter(index -> index > savedIndex).isEmpty()
        && how.electorate().voters().stream().filter(known::contains).count()
            >= Math.min(2, known.size());
  }

  /// {@return how the directory relates to the backups} Refuses if that cannot be shown, unless the
  /// operator has passed `--directory use`.
  ///
  /// @param hasLeftEarly whether the member was forced, and the backups saw the others go on
  /// @param hasOnlyRunOn see [#hasOnlyRunOn]
  private Tail.Relation relationToBackups(Tail tail, boolean hasLeftEarly, boolean hasOnlyRunOn)
      throws IOException {
    if (rewound.equals(Optional.of(cluster)) && tail.revision() > point.revision()) {
      return Tail.Relation.CONTINUES;
    }
    // Later entries change nothing up to the point, unless they compact.
    Tail.Relation relation =
        continuesAt.equals(OptionalLong.of(tail.compactRevision()))
            ? Tail.Relation.CONTINUES
            : tail.relation();
    if (relation == Tail.Relation.CONTINUES && !tail.hasCompactedPoint()) {
      continuesAt = OptionalLong.of(tail.compactRevision());
    }
    if (relation == Tail.Relation.BEHIND
        && !RestoreGraph.isBumpBetween(tail.revision(), point.revision())
        && !tail.leadsToPoint(backups.catalog())) {
      return Tail.Relation.CONTRADICTS;
    }
    if (tail.revision() > point.revision()
        && (!RestoreGraph.isBumpBetween(point.revision(), tail.revision())
            || point.chain().folder().findClusterId().equals(Optional.of(cluster)))
        && tail.lacksUsers()) {
      return Tail.Relation.CONTRADICTS;
    }
    if (relation == Tail.Relation.LACKS_KEYS && hasOnlyRunOn && bumpOf(tail) == 0) {
      relation = Tail.Relation.CONTINUES;
    }
    if (relation == Tail.Relation.CONTINUES && hasOnlyRunOn && tail.hasCompactedPoint()) {
      warnOfVanishedKeys(tail);
    }
    // The rows that a compaction has left are those from before the member was forced.
    boolean isOpen =
        relation == Tail.Relation.UNCOMPARED
            || relation == Tail.Relation.LACKS_KEYS
            || (relation == Tail.Relation.CONTINUES && hasLeftEarly && tail.hasCompactedPoint());
    if (isOpen && trust != NodeOptions.Directory.USE) {
      throw new RefusedException(
          Code.DATA_DIR_OF_OTHER_CLUSTER,
          "cannot confirm that the data directory, at revision %d, has the last writes of the backups, at %d: "
                  .formatted(tail.revision(), point.revision())
              + (hasLeftEarly
                  ? "it was forced before the last backup, and compacted since"
                  : "it has compacted those revisions")
              + (tail.lacksKeys() ? ", and it " + LACKS_KEYS : ""),
          howToChoose());
    }
    if (trust == NodeOptions.Directory.USE && (isOpen || relation == Tail.Relation.CONTINUES)) {
      noteLack(tail, isOpen);
    }
    return isOpen ? Tail.Relation.CONTINUES : relation;
  }

  private void warnOfVanishedKeys(Tail tail) {
    long count = areKeysCounted ? 0 : tail.vanishedKeyCount();
    areKeysCounted = true;
    if (count > 0) {
      waiter.warn(
          Code.CHECK_SKIPPED,
          "the data directory no longer has %d of the keys in the last backup. It is used, because deletes and expired leases before a compaction explain that. The backups keep those keys at revision %d"
              .formatted(count, point.revision()));
    }
  }

  /// Refuses the writes of a forced member, if the backups saw the others go on beside it, or hold
  /// an election without it. That is a clone, or one side of a split.
  private void requireNotLeftBehind(Tail tail, long member, long forcedTerm) {
    boolean isLeftBehind =
        heads()
            .anyMatch(
                head ->
                    head.members().listed().size() > 1
                        && (head.term() > forcedTerm || head.apart().contains(member)));
    if (isLeftBehind && trust != NodeOptions.Directory.USE) {
      throw new RefusedException(
          Code.DATA_DIR_OF_OTHER_CLUSTER,
          "the data directory, at revision %d, may be a clone: it was started with --force-new-cluster, while the backups, at %d, saw the others go on without it"
              .formatted(tail.revision(), point.revision()),
          howToChoose());
    }
  }

  /// {@return the heads in the point's line that belong to the directory's cluster}
  private Stream<Head> heads() {
    return point.generation().folders().stream()
        .flatMap(folder -> folder.head().stream())
        .filter(head -> head.clusterId() == cluster);
  }

  private String howToChoose() {
    return "look at it: fireweed ls "
        + ShellWord.of(examined)
        + ". If it is the cluster that you want, run the command again with --directory use, which loses what only the backups have; else with --directory ignore, which leaves its writes out";
  }

  /// Reports what a directory lacks that the operator chose with `--directory use`. In a restored
  /// cluster that is a loss. In the original cluster, missing keys were probably deleted.
  private void noteLack(Tail tail, boolean isOpen) throws IOException {
    boolean isRestored =
        bumpOf(tail) > 0 || (cluster != 0 && !BackupLineage.isOf(point.chain().folder(), cluster));
    Optional<RestoreRecord> origin =
        RecoveryRecords.Restored.find(backups.catalog(), cluster)
            .map(RecoveryRecords.Restored::record)
            .filter(restore -> restore.startRevision() > point.revision());
    Optional<String> lack = Optional.empty();
    if (origin.filter(restore -> restore.revision() < point.revision()).isPresent()) {
      lack =
          Optional.of(
              "was restored from revision %d, and lacks the later writes that the backups have"
                  .formatted(origin.get().revision()));
    } else if (origin.isEmpty() && isOpen && tail.lacksKeys()) {
      lack = Optional.of(LACKS_KEYS);
    } else if (isRestored && tail.lacksUsers()) {
      lack = Optional.of("lacks changes of users or roles that the backups have");
    }
    if (lack.isPresent() && !isLackReported) {
      isLackReported = true;
      String text =
          "its directory %s; they end at revision %d of history %s"
              .formatted(lack.get(), point.revision(), point.generation().id());
      if (isRestored) {
        doubts.add(text);
      } else {
        waiter.warn(Code.WRITES_MISSING, text);
      }
    }
  }

  private static LogPosition end(Inquest inquest, SalvagePlan how) throws IOException {
    return new LogPosition(
        findTerm(inquest, how.limit()).orElse(how.base().term().orElse(0)), how.limit());
  }

  private static OptionalLong findTerm(Inquest inquest, long index) throws IOException {
    return inquest.evidence().fragments().stream()
        .flatMapToLong(fragment -> fragment.termAt(index).stream())
        .max();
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
