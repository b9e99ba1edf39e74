package io.fireweed.recovery.evidence;

import com.google.protobuf.ByteString;
import io.fireweed.api.error.EtcdError;
import io.fireweed.api.rpc.RangeRequest;
import io.fireweed.archive.catalog.Catalog;
import io.fireweed.archive.catalog.ClusterGenerations;
import io.fireweed.archive.catalog.Folder;
import io.fireweed.archive.compare.Budget;
import io.fireweed.archive.object.RestoreRecord;
import io.fireweed.archive.standby.StandbyFolder;
import io.fireweed.archive.standby.StandbyPoint;
import io.fireweed.client.CallWords;
import io.fireweed.client.Rpc;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.FailureText;
import io.fireweed.format.fault.Fault;
import io.fireweed.format.fault.Finding;
import io.fireweed.format.schema.ClusterId;
import io.fireweed.format.schema.KeyValue;
import io.fireweed.recovery.machine.Machine;
import io.fireweed.recovery.probe.ClientProbe;
import io.fireweed.recovery.saved.BackupView;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/// Compares a running cluster with this machine's standby. If the members and the repository were
/// rolled back together, only the standby shows it.
public record StandbyCheck(Machine machine, BackupLineage lineage, Consumer<String> unchecked) {

  public Optional<Finding> findLack(ClientProbe.Responder serving) throws IOException {
    if (machine.standby().isEmpty()) {
      return Optional.empty();
    }
    StandbyFolder folder = new StandbyFolder(machine.standby().get(), machine.cluster().name());
    Optional<StandbyPoint> point =
        folder.lookUpPoint(lineage.catalog().repository().keys()).orReport(unchecked);
    if (point.isEmpty() || !lacks(serving, folder, point.get())) {
      return Optional.empty();
    }
    return Optional.of(
        new Finding(
            Code.CLUSTER_CONTRADICTS_BACKUPS,
            "cluster %s at %s lacks writes that the standby of this machine has up to revision %d"
                .formatted(
                    new ClusterId(serving.clusterId()), serving.endpoint(), point.get().revision()),
            "stop the agent. To go on, and lose them, delete %s. For those writes, stop etcd on every machine, and run: %s"
                .formatted(folder.path(), point.get().howToRestore())));
  }

  private boolean lacks(ClientProbe.Responder serving, StandbyFolder folder, StandbyPoint point)
      throws IOException {
    Catalog catalog = lineage.catalog();
    long cluster = serving.clusterId();
    if (lineage.restoresByHand(cluster).stream()
        .anyMatch(
            restore ->
                restore.lacks(point.revision())
                    && point.revision() < restore.startRevision()
                    && isAhead(point, restore))) {
      return true;
    }
    boolean isOfCluster =
        point.hasHistoryIn(catalog)
            ? new ClusterGenerations(catalog)
                .current().stream()
                    .anyMatch(
                        generation ->
                            point.isOf(generation) && BackupView.isOf(generation, cluster))
            : point.isAheadOf(catalog);
    // The cluster is asked last, because the standby may still be following it.
    return isOfCluster
        && (serving.findRevision().filter(revision -> revision < point.revision()).isPresent()
            || !serving
                .connection()
                .hasRowsOf(point.end(), catalog.repository().keys())
                .orElse(true)
            || folder.newestRows(Budget.SAMPLED_KEYS_OF_DB, unchecked).stream()
                .anyMatch(row -> lacks(serving, row)));
  }

  /// A revision that is compacted shows nothing.
  private boolean lacks(ClientProbe.Responder serving, KeyValue row) {
    RangeRequest then =
        RangeRequest.newBuilder()
            .setKey(ByteString.copyFrom(row.key().toArray()))
            .setRevision(row.modRevision())
            .build();
    ByteString value = ByteString.copyFrom(row.value().toArray());
    try {
      return serving.ask(Rpc.RANGE, then).getKvsList().stream()
          .noneMatch(own -> own.getValue().equals(value));
    } catch (Fault failure) {
      ClientProbe.requireLoginAccepted(failure);
      if (!CallWords.isAbout(failure, EtcdError.COMPACTED)) {
        unchecked.accept(
            "the cluster was not compared with the standby: " + FailureText.of(failure));
      }
      return false;
    }
  }

  /// Writes that the repository has as well are left to [BackupLineage].
  private boolean isAhead(StandbyPoint point, RestoreRecord restore) {
    List<Folder> origins = lineage.catalog().origins(restore);
    return origins.stream().anyMatch(folder -> folder.id().equals(point.history()))
        && origins.stream().allMatch(folder -> folder.lastRevision() < point.revision());
  }
}
