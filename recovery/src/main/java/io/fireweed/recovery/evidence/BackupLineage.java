package io.fireweed.recovery.evidence;

import io.fireweed.archive.catalog.Catalog;
import io.fireweed.archive.catalog.ClusterGeneration;
import io.fireweed.archive.catalog.ClusterGenerations;
import io.fireweed.archive.catalog.Folder;
import io.fireweed.archive.catalog.Moment;
import io.fireweed.archive.catalog.Predecessor;
import io.fireweed.archive.catalog.SurvivingRowCheck;
import io.fireweed.archive.catalog.TickDisputes;
import io.fireweed.archive.compare.GracePeriods;
import io.fireweed.archive.object.Head;
import io.fireweed.archive.object.HistoryRecord;
import io.fireweed.archive.object.Keys;
import io.fireweed.archive.object.ObjectKind;
import io.fireweed.archive.object.ObjectName;
import io.fireweed.archive.object.Position;
import io.fireweed.archive.object.RestoreRecord;
import io.fireweed.archive.object.SeenMembers;
import io.fireweed.backup.check.continuity.CompactedEnd;
import io.fireweed.backup.check.continuity.LastTick;
import io.fireweed.backup.check.continuity.SavedUsers;
import io.fireweed.backup.job.BackupHints;
import io.fireweed.backup.job.RecoveryRecords;
import io.fireweed.backup.workdir.KeptHead;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.Finding;
import io.fireweed.format.fault.UnavailableException;
import io.fireweed.format.schema.ClusterId;
import io.fireweed.recovery.context.Node;
import io.fireweed.recovery.probe.ClientProbe;
import io.fireweed.recovery.saved.BackupView;
import io.fireweed.recovery.saved.FormerAddresses;
import io.fireweed.recovery.saved.OtherRepository;
import io.fireweed.restore.compare.RestoreGraph;
import io.fireweed.restore.plan.Peer;
import io.fireweed.restore.plan.Plan;
import io.fireweed.restore.plan.Plans;
import io.fireweed.restore.plan.Step;
import io.fireweed.restore.plan.UnusedReport;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongPredicate;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Decides whether a running cluster continues the backups, or was restored from them.
///
/// Ids are no proof: members that start empty derive the same ids from their flags again.
///
/// What this machine has saved to another repository counts for the revision that the cluster must
/// have reached. Its spool, and what a disk has reported to a cancelled plan, count for their last
/// rows too; an encrypted report does so only with the identity.
///
/// A cluster whose plan was abandoned is refused. If the newest point was restored and the old
/// cluster went on, the restored one is refused for the first day of its backups. For an earlier
/// point that is a warning, unless the old cluster still saved writes 30 minutes after the restore.
///
/// @param history the history that the operator has chosen, if the backups have several
/// @param remembered the last head that this machine wrote, to any repository or spool
/// @param comparedRevision backups that end by this revision are not worth a snapshot, because
///     later backups were compared already
public record BackupLineage(
    Catalog catalog,
    List<Plan> plans,
    Optional<String> history,
    Optional<KeptHead> remembered,
    OtherRepository other,
    long comparedRevision) {

  private static final String OTHER_ID = "they belong to another cluster id";

  static final String OTHER_SURVIVORS = "the keys that its compaction has left read differently";

  /// How a running cluster relates to the backups.
  public sealed interface Result {
    /// @param doubt a warning that no row could prove it, or that a restore has left writes behind
    record Continues(Optional<Finding> doubt) implements Result {}

    /// The member has stopped answering.
    record Unknown() implements Result {}

    /// The hint says how to get the cluster of the backups back.
    record Breaks(Finding finding) implements Result {
      Breaks(Code code, String message, String hint) {
        this(new Finding(code, message, hint));
      }
    }
  }

  public BackupLineage(
      Catalog catalog,
      List<Plan> plans,
      Optional<String> history,
      Optional<KeptHead> remembered,
      OtherRepository other) {
    this(catalog, plans, history, remembered, other, 0);
  }

  /// {@return a member with a quorum} If several clusters answer, the cluster of the backups is
  /// preferred.
  public Optional<ClientProbe.Responder> findServing(ClientProbe probe, LongPredicate allowed)
      throws IOException {
    List<ClientProbe.Responder> serving =
        probe.responders().stream()
            .map(ClientProbe.Responder::clusterId)
            .distinct()
            .filter(allowed::test)
            .flatMap(id -> probe.findServing(one -> one == id).stream())
            .toList();
    for (ClientProbe.Responder responder : serving) {
      if (serving.size() > 1 && of(responder) instanceof Result.Continues) {
        return Optional.of(responder);
      }
    }
    return serving.stream().findFirst();
  }

  /// {@return the calls of `fireweed restore` that have made a cluster, from either repository}
  public List<RestoreRecord> restoresByHand(long cluster) throws IOException {
    if (isPlanned(cluster) || Plans.findMaker(other.plans(), cluster).isPresent()) {
      return List.of();
    }
    List<RestoreRecord> own = graph().into(cluster);
    return own.isEmpty() ? other.list((there, _) -> RestoreGraph.of(there).into(cluster)) : own;
  }

  private static BackupLineage ofOneRepository(Catalog catalog, List<Plan> plans) {
    return new BackupLineage(
        catalog, plans, Optional.empty(), Optional.empty(), OtherRepository.NONE);
  }

  /// {@return the heads of all clusters and histories, in both repositories}
  public List<Head> allHeads() throws IOException {
    return other.listFromBoth(
        catalog, plans, (listed, _) -> FormerAddresses.heads(listed).toList());
  }

  /// {@return what the backups of a cluster have seen of its members}
  public List<SeenMembers> seenMembers(long cluster) throws IOException {
    return heads(cluster).stream().map(Head::members).toList();
  }

  /// {@return the heads of a cluster; none while it is unclear which of its histories is right}
  public List<Head> heads(long cluster) throws IOException {
    if (awaitsBackup(cluster)) {
      return List.of();
    }
    List<ClusterGeneration> generations =
        history.isPresent() && isSaved(catalog, cluster)
            ? List.of(named(new ClusterGenerations(catalog)))
            : candidates(cluster, Long.MAX_VALUE);
    return generations.size() > 1
        ? List.of()
        : Stream.of(
                generations.stream()
                    .flatMap(generation -> generation.folders().stream())
                    .flatMap(folder -> folder.head().stream()),
                findRemembered(cluster, Long.MAX_VALUE).map(KeptHead::head).stream(),
                headsElsewhere(cluster).stream())
            .flatMap(heads -> heads)
            .filter(head -> head.clusterId() == cluster)
            .toList();
  }

  /// The other repository may have missed a restore that gave the cluster its id again.
  private List<Head> headsElsewhere(long cluster) throws IOException {
    boolean isRestored = graph().restoredClusters().contains(cluster);
    return history.isPresent()
        ? List.of()
        : other.list(
            (there, planned) ->
                isRestored && !RestoreGraph.of(there).restoredClusters().contains(cluster)
                    ? List.of()
                    : ofOneRepository(there, planned).heads(cluster));
  }

  /// {@return whether the cluster contradicts the backups, and neither another backup nor
  /// `--history` could change that}
  public boolean refutes(ClientProbe.Responder serving) throws IOException {
    return !awaitsBackup(serving.clusterId())
        && conflictingHistories(candidates(serving.clusterId(), Long.MAX_VALUE)).isEmpty()
        && byCatalog(serving) instanceof Result.Breaks;
  }

  /// After a restore under a cluster's own token, it may take a backup to tell the two apart.
  private boolean awaitsBackup(long cluster) throws IOException {
    Set<ObjectName> continued =
        catalog.folders().stream()
            .flatMap(folder -> folder.record().flatMap(HistoryRecord::restore).stream())
            .collect(Collectors.toSet());
    return isSaved(catalog, cluster)
        && catalog.restores().reversed().entrySet().stream()
            .filter(one -> one.getValue().clusterId() == cluster)
            .limit(1)
            .filter(last -> !continued.contains(last.getKey()))
            .map(Map.Entry::getValue)
            .anyMatch(Predicate.not(graph()::isOvertaken));
  }

  /// Compares a running cluster with both repositories.
  public Result of(ClientProbe.Responder serving) throws IOException {
    Result own = byCatalog(serving);
    if (own instanceof Result.Breaks && isRestoredElsewhere(serving.clusterId())) {
      return new Result.Breaks(
          Code.CLUSTER_CONTRADICTS_BACKUPS,
          "cluster %s at %s was restored from the other repository, and is unknown in this one"
              .formatted(new ClusterId(serving.clusterId()), serving.endpoint()),
          "run the command " + other.switching() + ", or first: fireweed backup");
    }
    // Histories have other ids in the other repository, so the operator's choice cannot be found
    // there.
    if (!(own instanceof Result.Continues)
        || history.isPresent()
        || other == OtherRepository.NONE) {
      return own;
    }
    long id = serving.clusterId();
    return new OtherRepositoryCheck(
            other,
            SuccessorSearch.clustersOf(catalog, plans),
            graph().restoredClusters(),
            Plans.findMaker(plans, id),
            findUnsavedRestore(serving),
            catalog.wanted().stream()
                .filter(folder -> isOf(folder, id))
                .mapToLong(Folder::lastRevision)
                .max()
                .orElse(0))
        .of(serving)
        .orElse(own);
  }

  /// Under the old token, only its bump tells a restored cluster from the saved one.
  private Optional<RecoveryRecords.Restored> findUnsavedRestore(ClientProbe.Responder serving)
      throws IOException {
    long id = serving.clusterId();
    if (isPlanned(id) || (isSaved(catalog, id) && !awaitsBackup(id))) {
      return Optional.empty();
    }
    long revision = serving.status().getHeader().getRevision();
    return RecoveryRecords.Restored.find(catalog, id)
        .filter(
            made ->
                !isSaved(catalog, id)
                    || (made.record().startRevision() <= revision
                        && RestoreGraph.isBumpBetween(
                            made.record().revision(), made.record().startRevision())));
  }

  /// {@return whether only the other repository knows how `fireweed restore` has made a cluster}
  public boolean isRestoredElsewhere(long cluster) throws IOException {
    return !isSaved(catalog, cluster)
        && !graph().restoredClusters().contains(cluster)
        && !restoresByHand(cluster).isEmpty();
  }

  public static boolean isSaved(Catalog catalog, long cluster) {
    return catalog.folders().stream().anyMatch(folder -> isOf(folder, cluster));
  }

  public static boolean isOf(Folder folder, long cluster) {
    return folder.findClusterId().equals(Optional.of(cluster));
  }

  /// Compares a running cluster with this repository alone.
  public Result byCatalog(ClientProbe.Responder serving) throws IOException {
    Optional<Long> revision = serving.findRevision();
    if (revision.isEmpty()) {
      return new Result.Unknown();
    }
    Optional<Plan> abandoned = Optional.ofNullable(Plans.abandoned(plans).get(serving.clusterId()));
    if (abandoned.isPresent() && history.isEmpty()) {
      return breaks(serving, revision.get(), "it was given up with plan " + abandoned.get().id());
    }
    try {
      List<ClusterGeneration> generations = candidates(serving.clusterId(), revision.get());
      List<String> contending = conflictingHistories(generations);
      if (!contending.isEmpty()) {
        return new Result.Breaks(
            Code.SEVERAL_HISTORIES,
            "cluster %s at %s cannot be compared with the backups, because the histories %s contradict each other: one cluster has started empty, or was replaced or cloned"
                .formatted(
                    new ClusterId(serving.clusterId()),
                    serving.endpoint(),
                    String.join(", ", contending)),
            "see them: fireweed points REPO; then run this command again with the right one as --history. Or, "
                + BackupHints.ACCEPT);
      }
      Optional<String> outdated = findBelowStart(serving.clusterId(), revision.get());
      if (outdated.isEmpty()) {
        outdated = findOutdated(serving.clusterId(), generations);
      }
      if (outdated.isEmpty()) {
        outdated = findOtherOrigin(serving.clusterId());
      }
      Optional<String> broken =
          outdated.isPresent() ? outdated : findBreak(serving, revision.get(), generations);
      Optional<String> spooled = findSpooled(serving.clusterId());
      Optional<String> passed = findSavedAfterRestore(serving.clusterId()).or(() -> spooled);
      Optional<String> why =
          (broken.isPresent()
                  ? broken
                  : findOnlyInReportOrSpool(serving, revision.get(), generations))
              .or(() -> findForcedAndCompacted(serving, generations));
      return why.isPresent()
          ? breaks(serving, revision.get(), why.get())
          : new Result.Continues(
              doubt(Code.CHECK_SKIPPED, findCompactedEnd(serving, generations))
                  .or(() -> doubt(Code.WRITES_MISSING, passed))
                  .or(
                      () ->
                          doubt(
                              Code.SEVERAL_HISTORIES,
                              findIgnoredHistory(
                                  serving.clusterId(), revision.get(), generations))));
    } catch (UnavailableException silent) {
      return new Result.Unknown();
    }
  }

  /// {@return a warning if `--history` ignores later backups that nothing contradicts}
  private Optional<String> findIgnoredHistory(
      long cluster, long revision, List<ClusterGeneration> generations) {
    return generations.stream()
        .filter(_ -> history.isPresent() && generations.size() == 1)
        .filter(
            generation ->
                BackupView.isOf(generation, cluster) && generation.lastRevision() > revision)
        .findFirst()
        .map(
            generation ->
                "another history goes up to revision %d, and may be of this cluster, which is at %d; unless that is a clone's, this is an old copy"
                    .formatted(generation.lastRevision(), revision));
  }

  /// {@return the histories between which a restore would ask the operator to choose}
  private List<String> conflictingHistories(List<ClusterGeneration> generations)
      throws IOException {
    if (history.isPresent() || generations.isEmpty()) {
      return List.of();
    }
    return generations.size() > 1
        ? generations.stream().map(ClusterGeneration::id).toList()
        : strangers(generations.getFirst()).stream()
            .flatMap(pair -> Stream.of(pair.one().id(), pair.other().id()))
            .distinct()
            .toList();
  }

  private List<TickDisputes.Conflict> strangers(ClusterGeneration generation) throws IOException {
    return new TickDisputes(catalog, generation).conflictsAt(generation.lastRevision());
  }

  /// {@return the generation of `--history`, without folders whose ticks show another cluster}
  private ClusterGeneration named(ClusterGenerations generations) throws IOException {
    ClusterGeneration generation = generations.choose(new Moment.Latest(), history);
    String start = history.orElseThrow().strip().toLowerCase(Locale.ROOT);
    List<Folder> folders = new ArrayList<>(generation.folders());
    for (TickDisputes.Conflict pair : strangers(generation)) {
      if (pair.one().id().startsWith(start) || pair.other().id().startsWith(start)) {
        folders.removeIf(folder -> pair.has(folder) && !folder.id().startsWith(start));
      }
    }
    return folders.size() == generation.folders().size()
        ? generation
        : generations.generationOf(folders);
  }

  /// {@return evidence that a recovered cluster has lost its db} The cluster id is in the log, so
  /// it survives if an old db is copied beside the log.
  public Optional<String> findBelowStart(long cluster, long revision) throws IOException {
    Optional<Plan> maker = Plans.findMaker(plans, cluster);
    return maker.isEmpty() || history.isPresent() || !graph().into(cluster, revision).isEmpty()
        ? Optional.empty()
        : graph().into(cluster).stream()
            .findFirst()
            .map(
                record ->
                    "plan %s has made it at revision %d, so its db is from before that, or was empty"
                        .formatted(maker.get().id(), record.startRevision()));
  }

  /// {@return what a cluster of one lacks at a revision} It would serve clients as soon as it
  /// starts.
  public Optional<String> findBeyond(long cluster, long revision) throws IOException {
    List<ClusterGeneration> generations =
        history.isPresent() ? List.of() : candidates(cluster, revision);
    Optional<KeptHead> kept =
        findRemembered(cluster, revision).filter(one -> one.revision() > revision);
    return generations.stream()
        .filter(generation -> generations.size() == 1 && BackupView.isOf(generation, cluster))
        .filter(generation -> generation.lastRevision() > revision)
        .findFirst()
        .map(generation -> "they reach revision " + generation.lastRevision())
        .or(() -> kept.map(BackupLineage::describeKept));
  }

  /// {@return why a cluster cannot continue the backups, judged before it starts, by its id alone}
  public Optional<String> findAgainst(long cluster) throws IOException {
    if (history.isPresent() || Plans.isGivenBack(plans, cluster)) {
      return findOtherOrigin(cluster);
    }
    List<ClusterGeneration> generations = candidates(cluster, Long.MAX_VALUE);
    return generations.isEmpty()
            || generations.stream().anyMatch(generation -> BackupView.isOf(generation, cluster))
        ? findOutdated(cluster, generations)
        : Optional.of(OTHER_ID);
  }

  /// {@return why a restored cluster is out of date}
  ///
  /// Restored directories may be started long after the restore. An agent backs them up within
  /// seconds, so a backup proves nothing. Only a day of backups or the operator's choice settles
  /// it.
  private Optional<String> findOutdated(long cluster, List<ClusterGeneration> generations)
      throws IOException {
    boolean isSettled =
        generations.stream()
            .filter(generation -> BackupView.isOf(generation, cluster))
            .anyMatch(
                generation ->
                    history.isPresent()
                        || generation.folders().stream().anyMatch(Folder::isAccepted)
                        || generation
                            .findContinuation()
                            .filter(
                                record ->
                                    generation
                                        .reached()
                                        .isBefore(record.time().plus(GracePeriods.SETTLED)))
                            .isEmpty());
    for (RestoreRecord restore : isSettled ? List.<RestoreRecord>of() : graph().into(cluster)) {
      if (graph().isOvertaken(restore) && !isPlanned(cluster)) {
        return Optional.of(
            "it was restored from revision %d, and the backups have gone on to %d since"
                .formatted(restore.revision(), graph().endOfSource(restore)));
      }
      if (restore.isOfNewestPoint()
          && !isPlanned(cluster)
          && Predecessor.of(catalog, restore).stream().anyMatch(Predecessor::hasLaterUsers)) {
        return Optional.of(
            "it was restored, and the backups have saved changes of users or roles since");
      }
    }
    Optional<Plan> withdrawn =
        Plans.findMaker(plans, cluster)
            .filter(plan -> plan.opening().at().isPresent() && !isSaved(catalog, cluster))
            .filter(plan -> plan.has(Step.CANCELLED, "") && plan.having(Step.IN).isEmpty());
    if (withdrawn.isPresent()) {
      return Optional.of(
          "plan %s, which went back in time for it, was cancelled".formatted(withdrawn.get().id()));
    }
    return findLaterPlan(cluster)
        .map(later -> "it has no backups, and plan " + later.id() + " has made another since");
  }

  /// {@return evidence that a cluster without backups was not restored from the named history}
  private Optional<String> findOtherOrigin(long cluster) throws IOException {
    List<RestoreRecord> restores = graph().into(cluster);
    if (history.isEmpty() || restores.isEmpty() || isSaved(catalog, cluster)) {
      return Optional.empty();
    }
    ClusterGeneration named = named(new ClusterGenerations(catalog));
    List<String> ids = named.folders().stream().map(Folder::id).toList();
    return Optional.of(
            "it was restored from history %s, and not from %s"
                .formatted(restores.getLast().history(), named.id()))
        .filter(_ -> restores.stream().map(RestoreRecord::history).noneMatch(ids::contains));
  }

  /// {@return the writes in this machine's work directory that a restore on another machine missed}
  public Optional<String> findSpooled(long cluster) throws IOException {
    for (RestoreRecord restore : restoresByHand(cluster).reversed().stream().limit(1).toList()) {
      List<String> origins = catalog.origins(restore).stream().map(Folder::id).toList();
      Optional<KeptHead> later =
          remembered.filter(
              kept -> origins.contains(kept.head().history()) && restore.lacks(kept.revision()));
      if (later.isPresent()) {
        return Optional.of(
            "the cluster was restored from revision %d, and %s"
                .formatted(restore.revision(), describeKept(later.get())));
      }
    }
    return Optional.empty();
  }

  private static String describeKept(KeptHead kept) {
    return "this machine has saved revision %d, to its spool or another repository"
        .formatted(kept.revision());
  }

  /// {@return what the old cluster saved after this one was restored} From the first backup on, the
  /// backup runs report that instead.
  private Optional<String> findSavedAfterRestore(long cluster) throws IOException {
    if (isSaved(catalog, cluster) || isPlanned(cluster)) {
      return Optional.empty();
    }
    RestoreGraph graph = graph();
    return graph.into(cluster).stream()
        .filter(one -> graph.endOfSource(one) > one.reached())
        .findFirst()
        .map(
            one ->
                "the cluster was restored from revision %d, and also lacks what was backed up after that restore, up to revision %d; look at its keys"
                    .formatted(one.revision(), graph.endOfSource(one)));
  }

  /// {@return the writes that the cluster lacks and that only a disk report or the spool holds}
  private Optional<String> findOnlyInReportOrSpool(
      ClientProbe.Responder serving, long revision, List<ClusterGeneration> generations)
      throws IOException {
    Keys keys = catalog.repository().keys();
    for (UnusedReport one : unusedReports(serving.clusterId())) {
      if (!RestoreGraph.isBumpBetween(revision, one.revision())) {
        Optional<Position> end = one.findEnd(catalog.repository());
        if (revision < one.revision()) {
          return Optional.of(one.told());
        }
        if (end.isPresent() && !serving.connection().hasRowsOf(end.get(), keys).orElse(true)) {
          return Optional.of(one.told() + ", which reads differently there");
        }
        for (ClusterGeneration generation : generations) {
          if (one.wasLatelyPassed(catalog, generation)) {
            return Optional.of(one.toldPassed());
          }
        }
      }
    }
    Optional<KeptHead> spooled =
        findRemembered(serving.clusterId(), revision).filter(kept -> kept.spooled().isPresent());
    if (spooled.isEmpty()) {
      return Optional.empty();
    }
    ObjectName last = spooled.get().spooled().orElseThrow();
    boolean differs =
        last.kind() == ObjectKind.TICK
            ? serving.connection().contradicts(new LastTick(last, Optional.empty()), keys)
            : !serving.connection().hasRowsOf(spooled.get().head().position(), keys).orElse(true);
    return Optional.of(
            "it reads differently than this machine's spool, up to revision " + last.to())
        .filter(_ -> differs);
  }

  /// {@return the last plan that created a cluster after this unsaved cluster was restored}
  private Optional<Plan> findLaterPlan(long cluster) throws IOException {
    Optional<Plan> later = Optional.empty();
    boolean isRestored = false;
    for (RestoreRecord restore :
        isSaved(catalog, cluster) ? List.<RestoreRecord>of() : graph().all()) {
      Optional<Plan> maker = Plans.findMaker(plans, restore.clusterId());
      if (restore.clusterId() == cluster) {
        isRestored = true;
        later = Optional.empty();
      } else if (isRestored && maker.isPresent() && maker.get().hasReplaced()) {
        later = maker;
      }
    }
    return later;
  }

  private boolean isPlanned(long cluster) throws IOException {
    return Plans.findMaker(plans, cluster).isPresent();
  }

  private Optional<String> findCompactedEnd(
      ClientProbe.Responder serving, List<ClusterGeneration> generations) throws IOException {
    Optional<ClusterGeneration> compacted =
        generations.stream()
            .filter(generation -> BackupView.isOf(generation, serving.clusterId()))
            .max(Comparator.comparingLong(ClusterGeneration::knownRevision))
            .filter(generation -> serving.hasCompacted(generation.knownRevision()));
    return compacted.isEmpty()
            || survivorsOf(serving, compacted.get()) == SurvivingRowCheck.Finding.HAS_END
        ? Optional.empty()
        : Optional.of(
            "the cluster has compacted revision "
                + compacted.get().knownRevision()
                + ", where the backups end, so nothing shows that it is the one that they saved; look at its keys");
  }

  private SurvivingRowCheck.Finding survivorsOf(
      ClientProbe.Responder serving, ClusterGeneration generation) throws IOException {
    if (generation.lastRevision() <= comparedRevision) {
      return SurvivingRowCheck.Finding.UNSHOWN;
    }
    return serving
        .connection()
        .survivorsOf(
            new CompactedEnd(
                generation.folders().stream()
                    .max(Comparator.comparingLong(Folder::lastRevision))
                    .map(folder -> new CompactedEnd.Stored(catalog, folder)),
                remembered.filter(
                    kept ->
                        kept.head().clusterId() == serving.clusterId()
                            && generation.folders().stream()
                                .anyMatch(folder -> folder.id().equals(kept.head().history())))));
  }

  /// A forced member may have lacked the last saved writes, and only rows would show it.
  private static Optional<String> findForcedAndCompacted(
      ClientProbe.Responder serving, List<ClusterGeneration> generations) {
    return generations.stream()
        .flatMap(generation -> generation.folders().stream())
        .flatMap(folder -> folder.head().stream())
        .filter(head -> head.clusterId() == serving.clusterId())
        .max(Comparator.comparingLong(Head::revision))
        .filter(
            head ->
                head.notes(Head.VOTER).size() > 1
                    && serving.voters().size() == 1
                    && serving.hasCompacted(head.revision()))
        .map(
            head ->
                "it has one of their voters left, as after --force-new-cluster, and has compacted revision %d, which would show that it has their last writes"
                    .formatted(head.revision()));
  }

  private static Optional<Finding> doubt(Code code, Optional<String> message) {
    return message.map(text -> new Finding(code, text, ""));
  }

  private static Result breaks(ClientProbe.Responder serving, long revision, String why) {
    return new Result.Breaks(
        Code.CLUSTER_CONTRADICTS_BACKUPS,
        "cluster %s at %s, at revision %d, does not continue the backups: %s"
            .formatted(new ClusterId(serving.clusterId()), serving.endpoint(), revision, why),
        "to get the cluster of the backups, stop etcd on every machine first, at least on those of "
            + String.join(", ", Peer.names(serving.voters()))
            + "; what it has written stays only in its directories. Then on each machine: fireweed node recover");
  }

  /// {@return the generations that the cluster may have to continue} A restore rules out the other
  /// generations that the operator could have chosen.
  private List<ClusterGeneration> candidates(long cluster, long revision) throws IOException {
    Optional<Plan> maker = Plans.findMaker(plans, cluster);
    List<RestoreRecord> restores = graph().into(cluster, revision);
    boolean isNew = (maker.isPresent() || !restores.isEmpty()) && !isSaved(catalog, cluster);
    // A cluster that has started empty meanwhile is left behind by the first backup too.
    Predicate<Folder> isLeftBehind =
        folder ->
            maker
                    .filter(
                        plan ->
                            folder
                                .findClusterId()
                                .filter(plan.opening().oldClusters()::contains)
                                .isPresent())
                    .isPresent()
                || (isNew
                    && (restores.stream().anyMatch(restore -> restore.saw().contains(folder.id()))
                        || folder.record().flatMap(HistoryRecord::restore).isEmpty()));
    List<ClusterGeneration> generations =
        new ArrayList<>(new ClusterGenerations(catalog).current());
    generations.removeIf(
        generation ->
            !BackupView.isOf(generation, cluster)
                && generation.folders().stream().allMatch(isLeftBehind));
    return generations;
  }

  private Optional<String> findBreak(
      ClientProbe.Responder serving, long revision, List<ClusterGeneration> all)
      throws IOException {
    if (all.isEmpty()) {
      return Optional.empty();
    }
    ClusterGenerations generations = new ClusterGenerations(catalog);
    long id = serving.clusterId();
    ClusterGeneration generation = history.isPresent() ? named(generations) : all.getFirst();
    // The history that the operator names goes on in the cluster that was restored from it.
    List<String> named = generation.folders().stream().map(Folder::id).toList();
    for (ClusterGeneration own :
        BackupView.isOf(generation, id) ? List.<ClusterGeneration>of() : all) {
      if (BackupView.isOf(own, id)
          && own.findContinuation()
              .flatMap(HistoryRecord::continues)
              .filter(named::contains)
              .isPresent()) {
        generation = own;
      }
    }
    if (!BackupView.isOf(generation, id) && Plans.isGivenBack(plans, id)) {
      generation =
          generations.generationOf(
              catalog.folders().stream().filter(folder -> isOf(folder, id)).toList());
    }
    Optional<Head> head =
        generation.folders().stream()
            .flatMap(folder -> folder.head().stream())
            .max(Comparator.comparingLong(Head::revision).thenComparingLong(Head::appliedIndex));
    Optional<String> why;
    if (!BackupView.isOf(generation, id)) {
      why = Optional.of(OTHER_ID);
    } else if (revision < generation.lastRevision()) {
      why = Optional.of("they reach revision " + generation.lastRevision());
    } else if (findRemembered(id, revision)
        .filter(kept -> kept.revision() > revision)
        .isPresent()) {
      why = remembered.map(BackupLineage::describeKept);
    } else if (isBumpedFrom(generation, serving, revision)) {
      why = Optional.empty();
    } else if (head.isPresent()) {
      why = findContradiction(serving, generation, head.get());
      if (why.isEmpty() && serving.hasCompacted(head.get().revision())) {
        why = findRival(serving, generation, all);
        if (why.isEmpty()
            && survivorsOf(serving, generation) == SurvivingRowCheck.Finding.DIFFERS) {
          why = Optional.of(OTHER_SURVIVORS);
        }
      }
    } else {
      // Every machine has left that history for another.
      why =
          Optional.of("they went on with another history than " + generation.id())
              .filter(_ -> all.size() > 1);
    }
    String cause =
        BackupView.isOf(generation, id)
            ? ""
            : "; or repository names an old copy, or another cluster's";
    return why.map(text -> text + "; it has started empty, or from old copies" + cause);
  }

  /// {@return whether the cluster was restored from this generation under the generation's own
  /// cluster token}
  ///
  /// A bump compacts at exactly the revision that its record names.
  private boolean isBumpedFrom(
      ClusterGeneration generation, ClientProbe.Responder serving, long revision)
      throws IOException {
    return graph().all().reversed().stream()
        .limit(1)
        .filter(last -> last.clusterId() == serving.clusterId() && last.startRevision() <= revision)
        .filter(
            last ->
                generation.folders().stream()
                    .anyMatch(folder -> folder.id().equals(last.history())))
        .filter(last -> RestoreGraph.isBumpBetween(generation.lastRevision(), last.startRevision()))
        .filter(
            last ->
                Predecessor.of(catalog, last).stream()
                    .allMatch(old -> old.findLaterWrites().isEmpty()))
        .anyMatch(
            last ->
                serving.hasCompacted(last.startRevision() - 1)
                    && serving.canRead(last.startRevision()));
  }

  /// {@return another generation that the cluster matches, if it has compacted the end of the named
  /// generation}
  private Optional<String> findRival(
      ClientProbe.Responder serving, ClusterGeneration named, List<ClusterGeneration> all)
      throws IOException {
    List<String> own = named.folders().stream().map(Folder::id).toList();
    for (ClusterGeneration other : all) {
      Optional<Head> head =
          other.folders().stream()
              .flatMap(folder -> folder.head().stream())
              .max(Comparator.comparingLong(Head::revision))
              // Any cluster fits one that has written nothing.
              .filter(last -> last.clusterId() == serving.clusterId() && last.revision() > 1);
      if (other.folders().stream().map(Folder::id).noneMatch(own::contains)
          && head.isPresent()
          && findContradiction(serving, other, head.get()).isEmpty()) {
        return Optional.of("it has compacted their last revision, and fits history " + other.id());
      }
    }
    return Optional.empty();
  }

  /// Copies that were made after the last segment match the head, so only ticks reveal them.
  private Optional<String> findContradiction(
      ClientProbe.Responder serving, ClusterGeneration generation, Head head) throws IOException {
    Keys keys = catalog.repository().keys();
    Optional<SavedUsers.Stored> stored =
        generation.folders().stream()
            .filter(folder -> folder.history().equals(head.history()))
            .findFirst()
            .map(folder -> new SavedUsers.Stored(catalog.repository(), folder.path()));
    Optional<String> why =
        serving
            .connection()
            .findContradiction(
                head, new SavedUsers(stored, remembered.map(KeptHead::folder)), keys);
    Optional<LastTick> tick =
        generation.folders().stream()
            .flatMap(folder -> LastTick.find(folder).stream())
            .max(Comparator.comparing(LastTick::name, ObjectName.ORDER))
            .filter(last -> last.name().to() > head.revision());
    return why.isEmpty() && tick.isPresent() && serving.connection().contradicts(tick.get(), keys)
        ? Optional.of(
            "it reads differently than what the agents stored last, up to revision "
                + tick.get().name().to())
        : why;
  }

  /// {@return what this machine has saved of a cluster} A restore without a bump may give a cluster
  /// its id again.
  private Optional<KeptHead> findRemembered(long cluster, long revision) throws IOException {
    List<RestoreRecord> restores = graph().into(cluster, revision);
    return remembered
        .filter(
            kept ->
                history.isEmpty()
                    && kept.head().clusterId() == cluster
                    && kept.head().rivals().isEmpty())
        .filter(
            kept ->
                catalog.folders().stream()
                    .noneMatch(
                        folder ->
                            folder.isGivenUp()
                                && folder.history().equals(kept.head().history())
                                && kept.revision() <= folder.lastRevision()))
        .filter(
            kept ->
                restores.stream()
                    .noneMatch(restore -> restore.time().isAfter(kept.head().reached())));
  }

  private RestoreGraph graph() throws IOException {
    return RestoreGraph.of(catalog);
  }

  public static BackupLineage of(Node node) {
    return new BackupLineage(
        node.backups().catalog(),
        node.plans().all(),
        node.options().history(),
        node.files().findLastHead(),
        node.backups().other());
  }

  /// {@return the reports to earlier plans with which a cluster could not be compared}
  public List<String> damagedReports(long cluster) throws IOException {
    List<String> damaged = new ArrayList<>();
    for (UnusedReport one : unusedReports(cluster)) {
      one.findDamage(catalog.repository()).ifPresent(damaged::add);
    }
    return damaged;
  }

  private List<UnusedReport> unusedReports(long cluster) throws IOException {
    return history.isPresent()
        ? List.of()
        : UnusedReport.all(plans).stream()
            .filter(one -> one.report().trace().cluster() == cluster && !one.isForced())
            .toList();
  }
}
