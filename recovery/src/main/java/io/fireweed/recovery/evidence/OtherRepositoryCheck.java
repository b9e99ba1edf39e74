package io.fireweed.recovery.evidence;

import io.fireweed.archive.catalog.Catalog;
import io.fireweed.archive.catalog.ClusterGenerations;
import io.fireweed.archive.catalog.Folder;
import io.fireweed.backup.job.RecoveryRecords;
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

/// Compares a running cluster with the other repository. That repository may be behind, so only
/// evidence of later writes or of a later cluster counts.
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

  /// {@return nothing if the other repository has no objection, or cannot be read}
  public Optional<BackupLineage.Result> of(ClientProbe.Responder serving) throws IOException {
    return other.findObjection((catalog, plans) -> of(serving, catalog, plans));
  }

  private Optional<BackupLineage.Result> of(
      ClientProbe.Responder serving, Catalog catalog, List<Plan> plans) throws IOException {
    long id = serving.clusterId();
    String found = "cluster " + new ClusterId(id) + " at " + serving.endpoint();
    String there =
        "see what it has: fireweed points " + ShellWord.of(catalog.repository().store().location());
    Optional<Plan> replacing = Optional.ofNullable(Plans.replaced(plans).get(id));
    if (replacing.isPresent()) {
      return breaks(
          Code.REPLACED_CLUSTER_RUNNING,
          "plan " + replacing.get().id() + " of the other repository has replaced " + found,
          "stop its members, and run the command " + other.switching());
    }
    long revision = serving.findRevision().orElse(Long.MAX_VALUE);
    Optional<Long> later =
        new ClusterGenerations(catalog)
            .current().stream()
                .flatMap(generation -> generation.folders().stream())
                .filter(
                    folder ->
                        folder.lastRevision() > revision
                            || (restored.contains(id)
                                && isOfSameBump(folder.lastRevision(), revision)))
                .flatMap(folder -> folder.findClusterId().stream())
                .filter(one -> one != id && !known.contains(one))
                .findFirst();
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
      long last =
          catalog.wanted().stream()
              .filter(
                  folder -> folder.findClusterId().equals(Optional.of(unsaved.get().originId())))
              .mapToLong(Folder::lastRevision)
              .max()
              .orElse(0);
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
    // Without the record of the restore, the other repository would reject the restored cluster.
    boolean isUnknownThere =
        restored.contains(id)
            && !RestoreGraph.of(catalog).restoredClusters().contains(id)
            && catalog.folders().stream()
                .anyMatch(folder -> !folder.findClusterId().equals(Optional.of(id)));
    if (isUnknownThere || !(known.isEmpty() || BackupLineage.isSaved(catalog, id))) {
      return Optional.empty();
    }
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
                  + "; to go back to that, and lose what the running cluster has written, stop etcd on every machine, and run on each: fireweed node recover "
                  + other.switching());
    };
  }

  /// A restore that has seen another cluster's backups starts a whole bump beyond them.
  private static boolean isOfSameBump(long there, long revision) {
    return RestoreGraph.isBumpBetween(1, there) && !RestoreGraph.isBumpBetween(there, revision);
  }

  private static Optional<BackupLineage.Result> breaks(Code code, String message, String hint) {
    return Optional.of(new BackupLineage.Result.Breaks(code, message, hint));
  }
}
