package io.fireweed.recovery.evidence;

import io.fireweed.archive.catalog.Catalog;
import io.fireweed.archive.catalog.ClusterGeneration;
import io.fireweed.archive.catalog.Folder;
import io.fireweed.archive.object.Head;
import io.fireweed.archive.object.RestoreRecord;
import io.fireweed.backup.job.BackupHints;
import io.fireweed.backup.job.RecoveryRecords;
import io.fireweed.backup.workdir.KeptHead;
import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.Finding;
import io.fireweed.format.fault.UnavailableException;
import io.fireweed.format.schema.ClusterId;
import io.fireweed.recovery.context.CommandContext;
import io.fireweed.recovery.probe.ClientProbe;
import io.fireweed.recovery.saved.BackupView;
import io.fireweed.recovery.saved.FormerAddresses;
import io.fireweed.recovery.saved.OtherRepository;
import io.fireweed.restore.compare.RestoreGraph;
import io.fireweed.restore.plan.Peer;
import io.fireweed.restore.plan.Plan;
import io.fireweed.restore.plan.Plans;
import io.fireweed.restore.plan.UnusedReport;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongPredicate;

/// Decides whether a running cluster continues the backups, or was restored from them.
///
/// A matching cluster id proves nothing, because members that start empty derive the same ids from
/// their flags again. So [GenerationChoice] selects the backups to compare, and [OriginCheck],
/// [BackupEndCheck], [WritesOutsideBackups] and [OtherRepositoryCheck] each look for an objection.
/// A cluster whose recovery plan was abandoned is refused, unless `--history` is given.
///
/// @param history the backup history that the operator has chosen with `--history`
/// @param remembered the last backup status that this machine wrote, to any repository or spool
/// @param comparedRevision the revision up to which the cluster was compared with another
///   repository already; no snapshot is downloaded to compare backups that end by this revision
public record BackupLineage(
    Catalog catalog,
    List<Plan> plans,
    Optional<String> history,
    Optional<KeptHead> remembered,
    OtherRepository other,
    long comparedRevision) {

  /// How a running cluster relates to the backups.
  public sealed interface Result {
    /// The running cluster continues the backups, as far as the evidence goes.
    ///
    /// @param doubt a warning that the match could not be proven, or that some writes are missing
    record Continues(Optional<Finding> doubt) implements Result {}

    /// The comparison has no result, because the cluster's member has stopped answering.
    record Unknown() implements Result {}

    /// The running cluster does not continue the backups. The finding says why, and what to do.
    record Breaks(Finding finding) implements Result {
      Breaks(Code code, String message, Advice hint) {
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

  /// Finds a responding member whose cluster has a quorum. If several clusters respond, a cluster
  /// that continues the backups is preferred.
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

  /// Returns the records of the `fireweed restore` commands that created a cluster, from either
  /// repository. The list is empty if a recovery plan created the cluster.
  public List<RestoreRecord> restoresByHand(long cluster) throws IOException {
    if (isPlanned(cluster) || Plans.findMaker(other.plans(), cluster).isPresent()) {
      return List.of();
    }
    List<RestoreRecord> own = graph().into(cluster);
    return own.isEmpty() ? other.list((there, _) -> RestoreGraph.of(there).into(cluster)) : own;
  }

  public static BackupLineage ofOneRepository(Catalog catalog, List<Plan> plans) {
    return new BackupLineage(
        catalog, plans, Optional.empty(), Optional.empty(), OtherRepository.NONE);
  }

  /// {@return a list from the command's repository, followed by that from the other repository}
  public <T> List<T> fromBoth(OtherRepository.Query<List<T>> listing) throws IOException {
    return other.listFromBoth(catalog, plans, listing);
  }

  /// Returns the backup status files of all clusters and histories, from both repositories.
  public List<Head> allHeads() throws IOException {
    return fromBoth((listed, _) -> FormerAddresses.heads(listed).toList());
  }

  /// Returns the ids of the clusters that have backups in a repository, or that its recovery plans
  /// create.
  public static Set<Long> clustersOf(Catalog catalog, List<Plan> plans) throws IOException {
    Set<Long> known = new LinkedHashSet<>();
    catalog.folders().forEach(folder -> folder.findClusterId().ifPresent(known::add));
    for (Plan plan : plans) {
      plan.findClusterId().ifPresent(known::add);
    }
    return known;
  }

  /// Returns the backup status files of a cluster, from both repositories and this machine's work
  /// directory. The list is empty while it is unclear which backup history the cluster continues.
  public List<Head> heads(long cluster) throws IOException {
    if (choice().awaitsBackup(cluster)) {
      return List.of();
    }
    List<ClusterGeneration> generations = choice().namedOrCandidates(cluster);
    if (generations.size() > 1) {
      return List.of();
    }
    List<Head> heads = new ArrayList<>();
    generations.stream().flatMap(GenerationChoice::headsOf).forEach(heads::add);
    outside().findRemembered(cluster, Long.MAX_VALUE).ifPresent(kept -> heads.add(kept.head()));
    heads.addAll(headsInOtherRepository(cluster));
    return heads.stream().filter(head -> head.clusterId() == cluster).toList();
  }

  /// Returns a cluster's status files from the other configured repository. There are none with
  /// `--history`, or if only this repository has recorded the cluster's restore: the files may then
  /// describe an earlier cluster with the same id.
  private List<Head> headsInOtherRepository(long cluster) throws IOException {
    boolean isRestored = hasRestoreOf(catalog, cluster);
    if (history.isPresent()) {
      return List.of();
    }
    return other.list((otherCatalog, otherPlans) -> {
      if (isRestored && !hasRestoreOf(otherCatalog, cluster)) {
        return List.of();
      }
      return ofOneRepository(otherCatalog, otherPlans).heads(cluster);
    });
  }

  static boolean hasRestoreOf(Catalog catalog, long cluster) throws IOException {
    return RestoreGraph.of(catalog).restoredClusters().contains(cluster);
  }

  /// Returns whether a running cluster contradicts the backups for certain, so that neither another
  /// backup nor `--history` could get the cluster accepted.
  public boolean refutes(ClientProbe.Responder serving) throws IOException {
    if (choice().awaitsBackup(serving.clusterId())) {
      return false;
    }
    List<ClusterGeneration> candidates = choice().candidates(serving.clusterId(), Long.MAX_VALUE);
    if (!choice().conflictingHistories(candidates).isEmpty()) {
      return false;
    }
    return byCatalog(serving) instanceof Result.Breaks;
  }

  /// Compares a running cluster with the backups in both configured repositories.
  public Result of(ClientProbe.Responder serving) throws IOException {
    Result own = byCatalog(serving);
    if (own instanceof Result.Breaks && isRestoredElsewhere(serving.clusterId())) {
      return new Result.Breaks(
          Code.CLUSTER_CONTRADICTS_BACKUPS,
          "cluster %s at %s was restored from the other repository, and is unknown in this one"
              .formatted(new ClusterId(serving.clusterId()), serving.endpoint()),
          Advice.of("run the command " + other.switching() + ", or first: ")
              .run("fireweed backup"));
    }
    if (!(own instanceof Result.Continues)) {
      return own;
    }
    // Backup histories have different ids in the other repository, so the history that `--history`
    // names cannot be looked up there.
    if (history.isPresent() || other == OtherRepository.NONE) {
      return own;
    }
    long id = serving.clusterId();
    return new OtherRepositoryCheck(
            other,
            clustersOf(catalog, plans),
            graph().restoredClusters(),
            Plans.findMaker(plans, id),
            findUnsavedRestore(serving),
            lastRevisionOf(catalog, id))
        .of(serving)
        .orElse(own);
  }

  static long lastRevisionOf(Catalog catalog, long cluster) {
    return catalog.wanted().stream()
        .filter(folder -> isOf(folder, cluster))
        .mapToLong(Folder::lastRevision)
        .max()
        .orElse(0);
  }

  /// Finds the `fireweed restore` that created a running cluster, until the cluster's first backup.
  /// If the restore kept the cluster id, only the revision bump tells the new cluster from the old.
  private Optional<RecoveryRecords.Restored> findUnsavedRestore(ClientProbe.Responder serving)
      throws IOException {
    long id = serving.clusterId();
    if (isPlanned(id)) {
      return Optional.empty();
    }
    boolean hasBackupsUnderId = isSaved(catalog, id);
    if (hasBackupsUnderId && !choice().awaitsBackup(id)) {
      return Optional.empty();
    }
    long revision = serving.status().getHeader().getRevision();
    Optional<RecoveryRecords.Restored> restored = RecoveryRecords.Restored.find(catalog, id);
    if (!hasBackupsUnderId) {
      return restored;
    }
    return restored.filter(found -> hasPassedBumpOf(found.record(), revision));
  }

  private static boolean hasPassedBumpOf(RestoreRecord restore, long revision) {
    return restore.startRevision() <= revision
        && RestoreGraph.isBumpBetween(restore.revision(), restore.startRevision());
  }

  /// Returns whether `fireweed restore` created a cluster, and only the other repository has a
  /// record of the cluster.
  public boolean isRestoredElsewhere(long cluster) throws IOException {
    if (isSaved(catalog, cluster) || hasRestoreOf(catalog, cluster)) {
      return false;
    }
    return !restoresByHand(cluster).isEmpty();
  }

  public static boolean isSaved(Catalog catalog, long cluster) {
    return catalog.folders().stream().anyMatch(folder -> isOf(folder, cluster));
  }

  public static boolean isOf(Folder folder, long cluster) {
    return folder.findClusterId().equals(Optional.of(cluster));
  }

  /// Compares a running cluster with the backups in the command's own repository only.
  public Result byCatalog(ClientProbe.Responder serving) throws IOException {
    Optional<Long> revision = serving.findRevision();
    if (revision.isEmpty()) {
      return new Result.Unknown();
    }
    Optional<Plan> abandoned = Optional.ofNullable(Plans.abandoned(plans).get(serving.clusterId()));
    if (abandoned.isPresent() && history.isEmpty()) {
      String why = "it was given up with plan " + abandoned.get().id();
      return breaks(serving, revision.get(), why, Advice.NONE);
    }
    try {
      return compare(serving, revision.get());
    } catch (UnavailableException silent) {
      return new Result.Unknown();
    }
  }

  private Result compare(ClientProbe.Responder serving, long revision) throws IOException {
    long cluster = serving.clusterId();
    List<ClusterGeneration> generations = choice().candidates(cluster, revision);
    List<String> contending = choice().conflictingHistories(generations);
    if (!contending.isEmpty()) {
      return severalHistories(serving, contending);
    }
    BackupEndCheck end = new BackupEndCheck(this, serving, revision, generations);
    OriginCheck origin = origin(cluster);
    Optional<String> objection =
        FirstFinding.among(
            () -> origin.findBelowStart(revision),
            () -> origin.findOutdated(generations),
            origin::findOtherOrigin,
            end::findObjection,
            () -> outside().findLack(serving, revision, generations),
            end::findForcedAndCompacted);
    if (objection.isPresent()) {
      return breaks(serving, revision, objection.get(), adviceForExtract(serving));
    }
    return new Result.Continues(
        FirstFinding.among(
            () -> doubt(Code.CHECK_SKIPPED, end.findCompactedEnd()),
            () -> doubt(Code.WRITES_MISSING, origin.findSavedAfterRestore()),
            () -> doubt(Code.WRITES_MISSING, findSpooled(cluster)),
            () -> doubt(Code.SEVERAL_HISTORIES, end.findIgnoredHistory())));
  }

  /// Objects if a cluster is at a lower revision than its recovery plan started it with. The
  /// cluster id is stored in the WAL, so the id survives when an old db is copied beside the WAL.
  public Optional<String> findBelowStart(long cluster, long revision) throws IOException {
    return origin(cluster).findBelowStart(revision);
  }

  /// Describes the backups of a cluster that go beyond a revision. The only voter of a cluster must
  /// not start behind its backups, because it would serve the old data at once.
  public Optional<String> findSavedBeyond(long cluster, long revision) throws IOException {
    List<ClusterGeneration> generations =
        history.isPresent() ? List.of() : choice().candidates(cluster, revision);
    Optional<String> remembered = outside().findRememberedBeyond(cluster, revision);
    if (generations.size() == 1
        && GenerationChoice.goesBeyond(generations.getFirst(), cluster, revision)) {
      return Optional.of("they reach revision " + generations.getFirst().lastRevision());
    }
    return remembered;
  }

  /// Finds a reason why a stopped cluster cannot continue the backups, judging by its id alone.
  public Optional<String> findObjectionById(long cluster) throws IOException {
    if (history.isPresent() || Plans.isGivenBack(plans, cluster)) {
      return origin(cluster).findOtherOrigin();
    }
    List<ClusterGeneration> generations = choice().candidates(cluster, Long.MAX_VALUE);
    boolean hasOwnGeneration =
        generations.stream().anyMatch(generation -> BackupView.isOf(generation, cluster));
    if (generations.isEmpty() || hasOwnGeneration) {
      return origin(cluster).findOutdated(generations);
    }
    return Optional.of(BackupEndCheck.OTHER_ID);
  }

  /// Describes writes that this machine has backed up, and that the cluster lacks because `fireweed
  /// restore` ran on another machine and did not see them.
  public Optional<String> findSpooled(long cluster) throws IOException {
    List<RestoreRecord> restores = restoresByHand(cluster);
    if (restores.isEmpty()) {
      return Optional.empty();
    }
    return outside().findMissedBy(restores.getLast());
  }

  private boolean isPlanned(long cluster) throws IOException {
    return Plans.findMaker(plans, cluster).isPresent();
  }

  private static Optional<Finding> doubt(Code code, Optional<String> message) {
    return message.map(text -> new Finding(code, text, ""));
  }

  private static Result severalHistories(ClientProbe.Responder serving, List<String> contending) {
    return new Result.Breaks(
        Code.SEVERAL_HISTORIES,
        "cluster %s at %s cannot be compared with the backups, because the histories %s contradict each other: one cluster has started empty, or was replaced or cloned"
            .formatted(
                new ClusterId(serving.clusterId()),
                serving.endpoint(),
                String.join(", ", contending)),
        Advice.of("see them: ")
            .run("fireweed points REPO")
            .and("; then run this command again with the right one as --history. Or, ")
            .and(BackupHints.ACCEPT));
  }

  /// Returns whether a cluster's revision suggests that another tool has restored it from a file of
  /// `fireweed extract`. Only the cluster's first backup can confirm that.
  public boolean mayBeOfExtract(ClientProbe.Responder serving) throws IOException {
    long revision = serving.status().getHeader().getRevision();
    long saved = lastRevisionOf(catalog, serving.clusterId());
    return catalog.restores().values().stream()
        .filter(restore -> restore.isExtract() && saved < restore.startRevision())
        .filter(extract -> !RestoreGraph.isBumpBetween(extract.startRevision(), revision))
        .anyMatch(extract -> hasPassedBumpOf(extract, revision));
  }

  private Advice adviceForExtract(ClientProbe.Responder serving) throws IOException {
    return mayBeOfExtract(serving)
        ? Advice.of("if it was restored from a file of fireweed extract, back it up first: ")
            .run("fireweed backup")
            .and(". Otherwise, ")
        : Advice.NONE;
  }

  private static Result breaks(
      ClientProbe.Responder serving, long revision, String why, Advice first) {
    return new Result.Breaks(
        Code.CLUSTER_CONTRADICTS_BACKUPS,
        "cluster %s at %s, at revision %d, does not continue the backups: %s"
            .formatted(new ClusterId(serving.clusterId()), serving.endpoint(), revision, why),
        first
            .and(
                "to get the cluster of the backups, stop etcd on every machine first, at least on those of "
                    + String.join(", ", Peer.names(serving.voters()))
                    + "; what it has written stays only in its directories. Then on each machine: ")
            .runAnywhere("fireweed node recover"));
  }

  GenerationChoice choice() {
    return new GenerationChoice(catalog, plans, history);
  }

  WritesOutsideBackups outside() {
    return new WritesOutsideBackups(catalog, plans, history, remembered);
  }

  private OriginCheck origin(long cluster) throws IOException {
    return OriginCheck.of(choice(), cluster);
  }

  private RestoreGraph graph() throws IOException {
    return RestoreGraph.of(catalog);
  }

  public static BackupLineage of(CommandContext context) {
    return new BackupLineage(
        context.backups().catalog(),
        context.plans().all(),
        context.options().history(),
        context.files().findLastHead(),
        context.backups().other());
  }

  /// Describes the disk reports of earlier recovery plans that are too damaged to be compared with
  /// a cluster.
  public List<String> damagedReports(long cluster) throws IOException {
    List<String> damaged = new ArrayList<>();
    for (UnusedReport report : outside().unusedReports(cluster)) {
      report.findDamage(catalog.repository()).ifPresent(damaged::add);
    }
    return damaged;
  }
}
