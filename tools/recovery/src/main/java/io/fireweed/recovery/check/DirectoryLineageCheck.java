package io.fireweed.recovery.check;

import io.fireweed.archive.catalog.Catalog;
import io.fireweed.archive.catalog.ClusterGenerations;
import io.fireweed.archive.catalog.Folder;
import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.Finding;
import io.fireweed.format.schema.ClusterId;
import io.fireweed.recovery.context.CommandContext;
import io.fireweed.recovery.evidence.BackupLineage;
import io.fireweed.recovery.saved.OtherRepository;
import io.fireweed.restore.plan.Plan;
import io.fireweed.restore.plan.Plans;
import io.fireweed.restore.plan.Roster;
import java.io.IOException;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/// Refuses to start a member whose data directory does not continue the backups. That is the case
/// if the directory:
///
/// - belongs to another cluster than the backups, or to one that a restored cluster has replaced;
/// - has a db from before the recovery, or lists only one voter and is behind the backups;
/// - was restored before later backups, or from another history than `--history` names;
/// - was built by a plan with `--at` that was cancelled before any member had joined;
/// - was written by `fireweed restore`, while this machine's spool has later writes.
public record DirectoryLineageCheck(CommandContext context, StoppedMember member) {
  /// Refuses to start a member of a cluster that a restored cluster has replaced. The guard misses
  /// this case, because it reads only recovery plans, and `fireweed restore` writes no plan.
  public void requireNotReplaced() throws IOException {
    long cluster = member.cluster();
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
                  .formatted(member.directory().path(), new ClusterId(cluster)),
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
  public void requireOfTheBackups() throws IOException {
    long cluster = member.cluster();
    Optional<String> against = BackupLineage.of(context).findObjectionById(cluster);
    if (against.isEmpty()) {
      requireNone(Code.DATA_DIR_OUTDATED, findTooLow(cluster));
    } else if (BackupLineage.of(context).isRestoredElsewhere(cluster)) {
      throw new Finding(
              Code.DATA_DIR_OF_OTHER_CLUSTER,
              "%s belongs to cluster %s, which was restored from the other repository, and is unknown in this one"
                  .formatted(member.directory().path(), new ClusterId(cluster)),
              "run the command " + context.backups().other().switching())
          .refusal();
    }
    requireNone(Code.DATA_DIR_OF_OTHER_CLUSTER, against);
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
    Optional<Long> withLog = member.directory().findRevision();
    return withLog.isEmpty() ? Optional.empty() : lineage.findSavedBeyond(cluster, withLog.get());
  }

  public void requireNothingSpooled() throws IOException {
    requireNone(
        Code.DATA_DIR_OF_OTHER_CLUSTER, BackupLineage.of(context).findSpooled(member.cluster()));
  }

  private void requireNone(Code code, Optional<String> against) {
    if (against.isPresent()) {
      throw new Finding(
              code,
              "%s belongs to cluster %s, and does not continue the backups: %s"
                  .formatted(
                      member.directory().path(), new ClusterId(member.cluster()), against.get()),
              Advice.of("if the cluster of the backups runs: ")
                  .run("fireweed node join")
                  .and(". If it is lost, on each machine: ")
                  .runAnywhere("fireweed node recover")
                  .and(". To start this one all the same, and give up what only the backups have: ")
                  .run("fireweed node start --accept-other-history"))
          .refusal();
    }
  }
}
