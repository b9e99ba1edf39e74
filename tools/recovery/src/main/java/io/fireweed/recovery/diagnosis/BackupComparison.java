package io.fireweed.recovery.diagnosis;

import io.fireweed.archive.catalog.ClusterGeneration;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.Finding;
import io.fireweed.recovery.evidence.BackupLineage;
import io.fireweed.recovery.probe.ClientProbe;
import io.fireweed.recovery.saved.OtherRepository;
import java.io.IOException;
import java.util.Optional;

/// How a cluster that has a quorum relates to its backups.
///
/// @param service `SERVES` if the cluster continues its backups
/// @param earlier the backups that the cluster contradicts, if it has since been backed up beside
///   them
record BackupComparison(
    Facts.Service service, Optional<Finding> cause, Optional<ClusterGeneration> earlier) {
  private static final BackupComparison DISPUTED =
      new BackupComparison(Facts.Service.DISPUTED, Optional.empty(), Optional.empty());

  /// {@return the comparison; nothing if the member has stopped answering}
  static Optional<BackupComparison> of(
      BackupLineage lineage, SavedFacts saved, ClientProbe.Responder serving) throws IOException {
    return switch (lineage.of(serving)) {
      case BackupLineage.Result.Unknown _ -> Optional.empty();
      case BackupLineage.Result.Continues _ ->
          Optional.of(
              new BackupComparison(Facts.Service.SERVES, Optional.empty(), Optional.empty()));
      case BackupLineage.Result.Breaks(Finding finding) ->
          Optional.of(ofBreak(lineage, saved, serving, finding));
    };
  }

  /// A contradiction that the other repository or an extract explains is classed as disputed. It
  /// needs another remedy, which the full checks of `doctor` name.
  private static BackupComparison ofBreak(
      BackupLineage lineage, SavedFacts saved, ClientProbe.Responder serving, Finding finding)
      throws IOException {
    if (finding.code() == Code.SEVERAL_HISTORIES) {
      Optional<ClusterGeneration> earlier = saved.findSuperseded();
      return earlier.isPresent() && breaksWith(earlier.get(), lineage, serving)
          ? new BackupComparison(Facts.Service.CONTRADICTS_BACKUPS, Optional.empty(), earlier)
          : DISPUTED;
    }
    return finding.code() == Code.CLUSTER_CONTRADICTS_BACKUPS
            && !lineage.isRestoredElsewhere(serving.clusterId())
            && !lineage.mayBeOfExtract(serving)
            && lineage.byCatalog(serving) instanceof BackupLineage.Result.Breaks
        ? new BackupComparison(
            Facts.Service.CONTRADICTS_BACKUPS, Optional.of(finding), Optional.empty())
        : DISPUTED;
  }

  private static boolean breaksWith(
      ClusterGeneration earlier, BackupLineage lineage, ClientProbe.Responder serving)
      throws IOException {
    return new BackupLineage(
                lineage.catalog(),
                lineage.plans(),
                Optional.of(earlier.id()),
                Optional.empty(),
                OtherRepository.NONE)
            .byCatalog(serving)
        instanceof BackupLineage.Result.Breaks;
  }
}
