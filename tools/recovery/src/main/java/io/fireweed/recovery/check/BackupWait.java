package io.fireweed.recovery.check;

import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.Finding;
import io.fireweed.format.wire.Bytes;
import io.fireweed.recovery.fence.OtherClusters;
import io.fireweed.recovery.probe.ClientProbe;
import io.fireweed.recovery.probe.HashAgreement.Result.Pending;
import java.io.IOException;
import java.util.Optional;

/// Keeps clients waiting while the running cluster is not the cluster that the repository
/// describes.
public record BackupWait(WaitContext context, ClusterCheck check) {
  public void warnIfNoBackups() {
    if (!hasBackups(check)) {
      context
          .waiter()
          .warn(
              Code.BACKUPS_NOT_FOUND,
              "%s has no backups of %s, so only what this machine remembers tells the right cluster from one that started empty; check repository and cluster.name"
                  .formatted(
                      check.plans().repository().store().location(),
                      context.machine().cluster().name()));
    }
  }

  public Optional<Pending> findRenamedPlan() throws IOException {
    return check.findRenamed().map(WaitReasons::of);
  }

  /// Objects to an empty cluster at addresses that were backed up under another `cluster.name`.
  public Optional<Pending> findFormerName(ClientProbe.Responder serving) throws IOException {
    Optional<String> former =
        hasBackups(check) || serving.status().getHeader().getRevision() > 1
            ? Optional.empty()
            : check
                .names()
                .findFormer(
                    context.machine(), check.lineage().catalog(), context.waiter()::warnSkipped);
    if (former.isPresent()) {
      return Optional.of(
          WaitReasons.forTheBackups(
              new Finding(
                  Code.WRONG_SETTING,
                  "the running cluster has never taken a write, but %s was backed up at its addresses"
                      .formatted(Bytes.ofUtf8(former.get())),
                  "correct cluster.name")));
    }
    return Optional.empty();
  }

  /// Runs the [ClusterCheck].
  public Optional<Pending> findObjection(
      ClientProbe probe,
      ClientProbe.Responder serving,
      Optional<WrongClusterReaction> toWrongCluster)
      throws IOException {
    return switch (check.check(probe, serving)) {
      case ClusterCheck.Unknown _ -> Optional.of(WaitReasons.FOR_QUORUM);
      case ClusterCheck.Counts(Optional<Finding> doubt) -> {
        doubt.ifPresent(found -> context.waiter().warn(found.code(), found.message()));
        yield Optional.empty();
      }
      case ClusterCheck.Objection objection -> {
        if (toWrongCluster.isPresent()
            && objection.kind() == ClusterCheck.Kind.NOT_SAVED
            && check.refutes(serving)) {
          toWrongCluster.get().to(serving.clusterId(), objection.finding());
        }
        if (toWrongCluster.isPresent() && objection.kind() == ClusterCheck.Kind.OUTVOTED) {
          toWrongCluster
              .get()
              .to(
                  serving.clusterId(),
                  objection.finding().withHint(OtherClusters.FOR_THOSE_WRITES));
        }
        yield Optional.of(WaitReasons.of(objection));
      }
    };
  }

  static boolean hasBackups(ClusterCheck check) {
    return !check.lineage().catalog().folders().isEmpty();
  }
}
