package io.fireweed.recovery.evidence;

import io.fireweed.archive.catalog.ClusterGeneration;
import io.fireweed.archive.catalog.ClusterGenerations;
import io.fireweed.archive.catalog.Folder;
import io.fireweed.archive.catalog.Predecessor;
import io.fireweed.archive.compare.GracePeriods;
import io.fireweed.archive.object.HistoryRecord;
import io.fireweed.archive.object.RestoreRecord;
import io.fireweed.recovery.saved.BackupView;
import io.fireweed.restore.compare.RestoreGraph;
import io.fireweed.restore.plan.Plan;
import io.fireweed.restore.plan.Plans;
import io.fireweed.restore.plan.Step;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/// Decides from the records of restores and recovery plans whether a restored cluster is outdated.
///
/// If the newest backup was restored and the old cluster went on writing, the restored cluster is
/// refused during the first day of its own backups. If an earlier backup was restored, later writes
/// cause only a warning, unless the old cluster still saved writes 30 minutes after the restore.
///
/// @param maker the recovery plan that has made the cluster
/// @param restores the recorded restores that have made it
/// @param isSaved whether the repository has backups under the cluster's id
record OriginCheck(
    GenerationChoice choice,
    RestoreGraph graph,
    long cluster,
    Optional<Plan> maker,
    List<RestoreRecord> restores,
    boolean isSaved) {

  static OriginCheck of(GenerationChoice choice, long cluster) throws IOException {
    RestoreGraph graph = RestoreGraph.of(choice.catalog());
    return new OriginCheck(
        choice,
        graph,
        cluster,
        Plans.findMaker(choice.plans(), cluster),
        graph.into(cluster),
        BackupLineage.isSaved(choice.catalog(), cluster));
  }

  Optional<String> findBelowStart(long revision) {
    if (maker.isEmpty()
        || choice.history().isPresent()
        || !graph.into(cluster, revision).isEmpty()) {
      return Optional.empty();
    }
    return restores.stream()
        .findFirst()
        .map(record ->
            "plan %s has made it at revision %d, so its db is from before that, or was empty"
                .formatted(maker.get().id(), record.startRevision()));
  }

  Optional<String> findOutdated(List<ClusterGeneration> generations) throws IOException {
    boolean isSettled =
        generations.stream().anyMatch(one -> BackupView.isOf(one, cluster) && isSettled(one));
    return FirstFinding.among(
        () -> isSettled || maker.isPresent() ? Optional.empty() : findOvertakenRestore(),
        this::findWithdrawnRewind,
        this::findLaterPlan);
  }

  /// A restored cluster counts as the intended cluster after a day of backups, or once the operator
  /// has chosen it. A single backup proves nothing: restored directories may be started long after
  /// the restore, and an agent then backs them up within seconds.
  private boolean isSettled(ClusterGeneration generation) {
    if (choice.history().isPresent()
        || generation.folders().stream().anyMatch(Folder::isAccepted)) {
      return true;
    }
    Optional<HistoryRecord> start = generation.findContinuation();
    if (start.isEmpty()) {
      return true;
    }
    return !generation.reached().isBefore(start.get().time().plus(GracePeriods.SETTLED));
  }

  private Optional<String> findOvertakenRestore() throws IOException {
    for (RestoreRecord restore : restores) {
      if (graph.isOvertaken(restore)) {
        return Optional.of(
            "it was restored from revision %d, and the backups have gone on to %d since"
                .formatted(restore.revision(), graph.endOfSource(restore)));
      }
      if (restore.isOfNewestPoint()
          && Predecessor.of(choice.catalog(), restore).stream()
              .anyMatch(Predecessor::hasLaterUsers)) {
        return Optional.of(
            "it was restored, and the backups have saved changes of users or roles since");
      }
    }
    return Optional.empty();
  }

  /// Objects if a recovery plan with `--at` was cancelled before any member had joined its cluster,
  /// and that cluster has no backup.
  private Optional<String> findWithdrawnRewind() {
    return maker
        .filter(plan -> !isSaved && plan.definition().at().isPresent())
        .filter(plan -> plan.has(Step.CANCELLED, "") && plan.having(Step.IN).isEmpty())
        .map(plan -> "plan %s, which went back in time for it, was cancelled".formatted(plan.id()));
  }

  /// Objects if a recovery plan has created another cluster after this cluster's last restore. Such
  /// a plan matters only while this cluster has no backups.
  private Optional<String> findLaterPlan() throws IOException {
    if (isSaved || restores.isEmpty()) {
      return Optional.empty();
    }
    for (RestoreRecord restore : graph.all().reversed()) {
      if (restore.clusterId() == cluster) {
        break;
      }
      Optional<Plan> later = Plans.findMaker(choice.plans(), restore.clusterId());
      if (later.isPresent() && later.get().hasReplaced()) {
        return Optional.of(
            "it has no backups, and plan " + later.get().id() + " has made another since");
      }
    }
    return Optional.empty();
  }

  /// Objects if a cluster without backups was restored from a different backup history than
  /// `--history` names.
  Optional<String> findOtherOrigin() throws IOException {
    if (choice.history().isEmpty() || restores.isEmpty() || isSaved) {
      return Optional.empty();
    }
    ClusterGeneration named = choice.named(new ClusterGenerations(choice.catalog()));
    if (restores.stream()
        .anyMatch(restore -> GenerationChoice.hasFolder(named, restore.history()))) {
      return Optional.empty();
    }
    return Optional.of(
        "it was restored from history %s, and not from %s"
            .formatted(restores.getLast().history(), named.id()));
  }

  /// Describes the writes that the old cluster backed up after this cluster was restored from it.
  /// Once the restored cluster has a backup, the backup runs report those writes instead.
  Optional<String> findSavedAfterRestore() {
    return restores.stream()
        .filter(restore ->
            !isSaved && maker.isEmpty() && graph.endOfSource(restore) > restore.reached())
        .findFirst()
        .map(restore ->
            "the cluster was restored from revision %d, and also lacks what was backed up after that restore, up to revision %d; look at its keys"
                .formatted(restore.revision(), graph.endOfSource(restore)));
  }
}
