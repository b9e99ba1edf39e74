package io.fireweed.recovery.evidence;

import io.fireweed.archive.catalog.Catalog;
import io.fireweed.archive.catalog.ClusterGeneration;
import io.fireweed.archive.catalog.Folder;
import io.fireweed.archive.compare.Agreement;
import io.fireweed.archive.object.Head;
import io.fireweed.archive.object.ObjectKind;
import io.fireweed.archive.object.ObjectName;
import io.fireweed.archive.object.Position;
import io.fireweed.archive.object.RestoreRecord;
import io.fireweed.backup.check.continuity.LastTick;
import io.fireweed.backup.workdir.KeptHead;
import io.fireweed.recovery.probe.ClientProbe;
import io.fireweed.restore.compare.RestoreGraph;
import io.fireweed.restore.plan.Plan;
import io.fireweed.restore.plan.UnusedReport;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/// Compares a cluster with writes that are recorded outside the repository's backups.
///
/// The cluster must have reached the revision that this machine has backed up to another
/// repository. The cluster must also have the last key changes in this machine's spool, and in the
/// disk reports of cancelled recovery plans. The key changes of an encrypted report are compared
/// only if the decryption key is available.
///
/// @param history the backup history that the operator has chosen with `--history`
/// @param remembered the last backup status that this machine wrote, to any repository or spool
record WritesOutsideBackups(
    Catalog catalog, List<Plan> plans, Optional<String> history, Optional<KeptHead> remembered) {
  /// Describes writes that a running cluster lacks, and that only a disk report or this machine's
  /// spool holds.
  Optional<String> findLack(
      ClientProbe.Responder serving, long revision, List<ClusterGeneration> generations)
      throws IOException {
    for (UnusedReport report : unusedReports(serving.clusterId())) {
      Optional<String> lack = findOnlyInReport(report, serving, revision, generations);
      if (lack.isPresent()) {
        return lack;
      }
    }
    return findOnlyInSpool(serving, revision);
  }

  private Optional<String> findOnlyInReport(
      UnusedReport report,
      ClientProbe.Responder serving,
      long revision,
      List<ClusterGeneration> generations)
      throws IOException {
    if (RestoreGraph.isBumpBetween(revision, report.revision())) {
      return Optional.empty();
    }
    Optional<Position> end = report.findEnd(catalog.repository());
    if (revision < report.revision()) {
      return Optional.of(report.told());
    }
    if (end.isPresent() && differsAt(serving, end.get())) {
      return Optional.of(report.told() + ", which reads differently there");
    }
    for (ClusterGeneration generation : generations) {
      if (report.wasLatelyPassed(catalog, generation)) {
        return Optional.of(report.toldPassed());
      }
    }
    return Optional.empty();
  }

  private Optional<String> findOnlyInSpool(ClientProbe.Responder serving, long revision)
      throws IOException {
    Optional<KeptHead> kept = findRemembered(serving.clusterId(), revision);
    if (kept.isEmpty() || kept.get().spooled().isEmpty()) {
      return Optional.empty();
    }
    ObjectName last = kept.get().spooled().orElseThrow();
    if (!differsFromSpool(serving, kept.get().head(), last)) {
      return Optional.empty();
    }
    return Optional.of(
        "it reads differently than this machine's spool, up to revision " + last.to());
  }

  private boolean differsFromSpool(ClientProbe.Responder serving, Head head, ObjectName last)
      throws IOException {
    if (last.kind() == ObjectKind.TICK) {
      return serving
          .connection()
          .contradicts(new LastTick(last, Optional.empty()), catalog.repository().keys());
    }
    return differsAt(serving, head.position());
  }

  private boolean differsAt(ClientProbe.Responder serving, Position position) throws IOException {
    return serving.connection().compareRows(position, catalog.repository().keys())
        == Agreement.DIFFERENT;
  }

  Optional<String> findMissedBy(RestoreRecord restore) {
    List<String> origins = catalog.origins(restore).stream().map(Folder::id).toList();
    if (remembered.isEmpty()) {
      return Optional.empty();
    }
    KeptHead kept = remembered.get();
    if (origins.contains(kept.head().history()) && restore.lacks(kept.revision())) {
      return Optional.of(
          "the cluster was restored from revision %d, and %s"
              .formatted(restore.revision(), describeKept(kept)));
    }
    return Optional.empty();
  }

  Optional<String> findRememberedBeyond(long cluster, long revision) throws IOException {
    Optional<KeptHead> kept = findRemembered(cluster, revision);
    if (kept.isPresent() && kept.get().revision() > revision) {
      return Optional.of(describeKept(kept.get()));
    }
    return Optional.empty();
  }

  /// Finds the last backup status that this machine wrote for a cluster. A status from before a
  /// restore is ignored, because a restore without a revision bump may reuse the cluster id.
  Optional<KeptHead> findRemembered(long cluster, long revision) throws IOException {
    List<RestoreRecord> restores = RestoreGraph.of(catalog).into(cluster, revision);
    if (remembered.isEmpty() || history.isPresent()) {
      return Optional.empty();
    }
    Head head = remembered.get().head();
    if (head.clusterId() != cluster || !head.rivals().isEmpty()) {
      return Optional.empty();
    }
    if (isGivenUp(remembered.get())) {
      return Optional.empty();
    }
    boolean isRestoredSince =
        restores.stream().anyMatch(restore -> restore.time().isAfter(head.reached()));
    return isRestoredSince ? Optional.empty() : remembered;
  }

  private boolean isGivenUp(KeptHead kept) {
    return catalog.folders().stream()
        .filter(Folder::isGivenUp)
        .filter(folder -> folder.history().equals(kept.head().history()))
        .anyMatch(folder -> kept.revision() <= folder.lastRevision());
  }

  List<UnusedReport> unusedReports(long cluster) throws IOException {
    if (history.isPresent()) {
      return List.of();
    }
    return UnusedReport.all(plans).stream()
        .filter(unused -> unused.report().trace().cluster() == cluster && !unused.isForced())
        .toList();
  }

  private static String describeKept(KeptHead kept) {
    return "this machine has saved revision %d, to its spool or another repository"
        .formatted(kept.revision());
  }
}
