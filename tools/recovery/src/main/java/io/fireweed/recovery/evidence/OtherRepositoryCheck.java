package io.fireweed.recovery.evidence;

import io.fireweed.archive.catalog.Catalog;
import io.fireweed.archive.catalog.ClusterGenerations;
import io.fireweed.archive.catalog.Folder;
import io.fireweed.backup.job.RecoveryRecords;
import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.Finding;
import io.fireweed.format.schema.ClusterId;
import io.fireweed.format.text.ShellWord;
import io.fireweed.recovery.probe.ClientProbe;
import io.fireweed.recovery.saved.OtherRepository;
import io.fireweed.restore.compare.RestoreGraph;
import io.fireweed.restore.plan.Plan;
import io.fireweed.restore.plan.Plans;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/// Compares a running cluster with the other of two configured repositories. The other repository
/// may be behind, so only evidence of later writes or of a later cluster counts.
///
/// @param known the clusters that the command's own repository knows
/// @param restored the clusters that were restored from the command's repository
/// @param maker the plan in the command's repository that has created this cluster
/// @param unsaved the `fireweed restore` that has created this cluster, until its first backup
/// @param savedRevision where the command's repository ends for this cluster
public record OtherRepositoryCheck(
    OtherRepository other,
    Set<Long> known,
    Set<Long> restored,
    Optional<Plan> maker,
    Optional<RecoveryRecords.Restored> unsaved,
    long savedRevision) {
  /// {@return the check for a command whose own repository is unreachable}
  ///
  /// @param known the clusters that this machine remembers as replaced
  public static OtherRepositoryCheck alone(OtherRepository other, Set<Long> known) {
    return new OtherRepositoryCheck(other, known, Set.of(), Optional.empty(), Optional.empty(), 0);
  }

  /// Finds the other repository's objection to a running cluster. The result is empty if that
  /// repository has no objection or cannot be read.
  public Optional<BackupLineage.Result> of(ClientProbe.Responder serving) throws IOException {
    return other.findObjection((catalog, plans) -> of(serving, catalog, plans));
  }

  private Optional<BackupLineage.Result> of(
      ClientProbe.Responder serving, Catalog catalog, List<Plan> plans) throws IOException {
    long id = serving.clusterId();
    String found = "cluster " + new ClusterId(id) + " at " + serving.endpoint();
    Advice there =
        Advice.of("see what it has: ")
            .run("fireweed points " + ShellWord.of(catalog.repository().store().location()));
    Optional<Plan> replacing = Optional.ofNullable(Plans.replaced(plans).get(id));
    if (replacing.isPresent()) {
      return breaks(
          Code.REPLACED_CLUSTER_RUNNING,
          "plan " + replacing.get().id() + " of the other repository has replaced " + found,
          Advice.of("stop its members, and run the command " + other.switching()));
    }
    Optional<Long> later = findLaterCluster(serving, catalog);
    if (later.isPresent()) {
      return breaks(
          Code.NEWER_WRITES_ELSEWHERE,
          found
              + " is older than cluster "
              + new ClusterId(later.get())
              + " in the other repository",
          there);
    }
    if (unsaved.isPresent()) {
      long last = BackupLineage.lastRevisionOf(catalog, unsaved.get().originId());
      boolean hasOldId = unsaved.get().originId() == id;
      boolean isSavedThere = hasOldId && last >= unsaved.get().record().startRevision();
      if (!isSavedThere && unsaved.get().record().lacks(last)) {
        return breaks(
            Code.NEWER_WRITES_ELSEWHERE,
            "%s was restored from revision %d, but the other repository has gone on to %d"
                .formatted(found, unsaved.get().record().revision(), last),
            there);
      }
      if (hasOldId && !isSavedThere) {
        return Optional.empty();
      }
    }
    if (hasMissedRestore(catalog, id)) {
      return Optional.empty();
    }
    if (!known.isEmpty() && !BackupLineage.isSaved(catalog, id)) {
      return Optional.empty();
    }
    return compareWithBackups(serving, catalog, plans, there);
  }

  private Optional<Long> findLaterCluster(ClientProbe.Responder serving, Catalog catalog)
      throws IOException {
    long id = serving.clusterId();
    long revision = serving.findRevision().orElse(Long.MAX_VALUE);
    return new ClusterGenerations(catalog)
        .current().stream()
            .flatMap(generation -> generation.folders().stream())
            .filter(folder -> isLaterThan(folder, id, revision))
            .flatMap(folder -> folder.findClusterId().stream())
            .filter(cluster -> cluster != id && !known.contains(cluster))
            .findFirst();
  }

  private boolean isLaterThan(Folder folder, long cluster, long revision) {
    if (folder.lastRevision() > revision) {
      return true;
    }
    return restored.contains(cluster) && isOfSameBump(folder.lastRevision(), revision);
  }

  /// Returns whether the other repository has backups of other cluster ids, but no record of the
  /// restore that created this cluster. Comparing with those backups would wrongly reject the
  /// cluster.
  private boolean hasMissedRestore(Catalog catalog, long cluster) throws IOException {
    if (!restored.contains(cluster) || BackupLineage.hasRestoreOf(catalog, cluster)) {
      return false;
    }
    return catalog.folders().stream().anyMatch(folder -> !BackupLineage.isOf(folder, cluster));
  }

  private Optional<BackupLineage.Result> compareWithBackups(
      ClientProbe.Responder serving, Catalog catalog, List<Plan> plans, Advice there)
      throws IOException {
    return switch (new BackupLineage(
            catalog,
            Stream.concat(plans.stream(), maker.stream()).toList(),
            Optional.empty(),
            Optional.empty(),
            OtherRepository.NONE,
            savedRevision)
        .of(serving)) {
      case BackupLineage.Result.Continues _ -> Optional.empty();
      case BackupLineage.Result.Unknown unknown -> Optional.of(unknown);
      case BackupLineage.Result.Breaks(Finding finding) ->
          breaks(
              finding.code(),
              "in the other repository, " + finding.message(),
              there
                  .and(
                      "; to go back to that, and lose what the running cluster has written, stop etcd on every machine, and run on each: ")
                  .runAnywhere("fireweed node recover")
                  .and(" " + other.switching()));
    };
  }

  /// Returns whether a running cluster is less than a revision bump ahead of the backups of another
  /// restored cluster. If its restore had seen those backups, the running cluster would have
  /// started a whole bump beyond them.
  private static boolean isOfSameBump(long there, long revision) {
    return RestoreGraph.isBumpBetween(1, there) && !RestoreGraph.isBumpBetween(there, revision);
  }

  private static Optional<BackupLineage.Result> breaks(Code code, String message, Advice hint) {
    return Optional.of(new BackupLineage.Result.Breaks(code, message, hint));
  }
}
