package io.fireweed.recovery.check;

import io.fireweed.archive.catalog.Catalog;
import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.Finding;
import io.fireweed.format.wire.Bytes;
import io.fireweed.recovery.fence.LoneVoter;
import io.fireweed.recovery.fence.Rivals;
import io.fireweed.recovery.probe.ClientProbe;
import io.fireweed.recovery.saved.BackupReads;
import java.io.IOException;
import java.util.Optional;

/// Keeps clients waiting while the running cluster is not the cluster that the repository
/// describes.
public record BackupWait(WaitContext context, ClusterCheck check) {
  public void warnIfNoBackups() {
    if (!hasBackups()) {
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

  public Optional<WaitReason> findRenamedPlan() throws IOException {
    return check.findRenamed().map(found -> WaitReason.forTheBackups(found.finding()));
  }

  /// Objects to an empty cluster at addresses that were backed up under another `cluster.name`.
  public Optional<WaitReason> findFormerName(ClientProbe.Responder serving) throws IOException {
    if (hasBackups() || serving.status().getHeader().getRevision() > 1) {
      return Optional.empty();
    }
    return check
        .names()
        .findFormer(context.machine(), catalog(), check.unchecked())
        .map(former ->
            new Finding(
                Code.WRONG_SETTING,
                "the running cluster has never taken a write, but %s was backed up at its addresses"
                    .formatted(Bytes.ofUtf8(former)),
                "correct cluster.name"))
        .map(WaitReason::forTheBackups);
  }

  /// Runs the [ClusterCheck], and decides what each of its results means for a wait.
  public Optional<WaitReason> findObjection(ClientProbe probe, ClientProbe.Responder serving)
      throws IOException {
    return switch (check.check(probe, serving)) {
      case ClusterCheck.Unknown _ -> Optional.of(WaitReason.FOR_QUORUM);
      case ClusterCheck.Counts(Optional<Finding> doubt) -> {
        doubt.ifPresent(found -> context.waiter().warn(found.code(), found.message()));
        yield Optional.empty();
      }
      case ClusterCheck.Objection(ClusterCheck.Kind kind, Finding finding) ->
          Optional.of(
              switch (kind) {
                case NOT_SAVED ->
                    WaitReason.forTheBackups(finding)
                        .withFlaw(
                            () -> check.refutes(serving) ? Optional.of(finding) : Optional.empty());
                case OUTVOTED ->
                    WaitReason.forOne(finding)
                        .withFlaw(() -> Optional.of(finding.withHint(Rivals.FOR_THOSE_WRITES)));
                case RIVAL, LEFT_BEHIND -> WaitReason.forOne(finding);
              });
    };
  }

  /// Objects to a cluster of one that is known to have had other voters.
  public Optional<WaitReason> findLoneVoter(ClientProbe.Responder serving) throws IOException {
    if (check.plans().findOpen(check.now()).isPresent()) {
      return Optional.empty();
    }
    return LoneVoter.find(
            serving.clusterId(),
            serving.voters(),
            check.plans().all(),
            catalog(),
            check.unchecked())
        .map(WaitReason::forTheBackups);
  }

  /// Objects while backups of a replaced cluster keep arriving, which shows that it still runs.
  public Optional<WaitReason> findStillBackedUp() throws IOException {
    return check
        .lineage()
        .other()
        .findRunning(catalog(), check.plans().all(), head -> BackupReads.isFresh(head, check.now()))
        .map(apart -> Advice.of(apart.text() + ". This ends two runs after you ").and(apart.hint()))
        .map(WaitReason::forTheNewClusterAlone);
  }

  public boolean hasBackups() {
    return !catalog().folders().isEmpty();
  }

  private Catalog catalog() {
    return check.lineage().catalog();
  }
}
