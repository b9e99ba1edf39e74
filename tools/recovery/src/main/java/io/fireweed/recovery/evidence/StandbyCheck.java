package io.fireweed.recovery.evidence;

import com.google.protobuf.ByteString;
import io.fireweed.api.error.EtcdError;
import io.fireweed.api.rpc.RangeRequest;
import io.fireweed.archive.catalog.Catalog;
import io.fireweed.archive.catalog.ClusterGenerations;
import io.fireweed.archive.catalog.Folder;
import io.fireweed.archive.compare.Agreement;
import io.fireweed.archive.compare.Budget;
import io.fireweed.archive.object.Keys;
import io.fireweed.archive.object.RestoreRecord;
import io.fireweed.archive.standby.StandbyFolder;
import io.fireweed.archive.standby.StandbyPoint;
import io.fireweed.client.CallWords;
import io.fireweed.client.Rpc;
import io.fireweed.format.fault.Advice;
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

/// Compares a running cluster with this machine's standby db. If the members and the repository
/// were rolled back together, only the standby reveals the rollback.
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
            Advice.of(
                    "stop the agent. To go on, and lose them, delete %s. For those writes, stop etcd on every machine, and run: "
                        .formatted(folder.path()))
                .and(point.get().howToRestore())));
  }

  private boolean lacks(ClientProbe.Responder serving, StandbyFolder folder, StandbyPoint point)
      throws IOException {
    long cluster = serving.clusterId();
    if (lineage.restoresByHand(cluster).stream().anyMatch(restore -> hasMissed(restore, point))) {
      return true;
    }
    if (!isOfCluster(point, cluster)) {
      return false;
    }
    // The cluster's revision is read after the standby's, because the standby may still be
    // advancing.
    Optional<Long> revision = serving.findRevision();
    if (revision.isPresent() && revision.get() < point.revision()) {
      return true;
    }
    Keys keys = lineage.catalog().repository().keys();
    if (serving.connection().compareRows(point.end(), keys) == Agreement.DIFFERENT) {
      return true;
    }
    return folder.newestRows(Budget.SAMPLED_KEYS_OF_DB, unchecked).stream()
        .anyMatch(row -> lacksRow(serving, row));
  }

  private boolean hasMissed(RestoreRecord restore, StandbyPoint point) {
    boolean isBeforeBump = point.revision() < restore.startRevision();
    return restore.lacks(point.revision()) && isBeforeBump && isAhead(point, restore);
  }

  private boolean isOfCluster(StandbyPoint point, long cluster) throws IOException {
    Catalog catalog = lineage.catalog();
    if (!point.hasHistoryIn(catalog)) {
      return point.isAheadOf(catalog);
    }
    return new ClusterGenerations(catalog)
        .current().stream()
            .anyMatch(generation -> point.isOf(generation) && BackupView.isOf(generation, cluster));
  }

  /// Returns whether the cluster lacks a value that the standby has. A value at a revision that the
  /// cluster has compacted cannot be checked, and does not count as missing.
  private boolean lacksRow(ClientProbe.Responder serving, KeyValue row) {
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

  /// Returns whether the standby is ahead of the backups from which a cluster was restored. If it
  /// is not, the backups have the standby's writes too, and [BackupLineage] checks for them.
  private boolean isAhead(StandbyPoint point, RestoreRecord restore) {
    List<Folder> origins = lineage.catalog().origins(restore);
    return origins.stream().anyMatch(folder -> folder.id().equals(point.history()))
        && origins.stream().allMatch(folder -> folder.lastRevision() < point.revision());
  }
}
