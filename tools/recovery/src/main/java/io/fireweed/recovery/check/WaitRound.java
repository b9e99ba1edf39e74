package io.fireweed.recovery.check;

import io.fireweed.format.fault.Advice;
import io.fireweed.recovery.probe.ClientProbe;
import io.fireweed.recovery.saved.OtherRepository;
import io.fireweed.restore.plan.Plan;
import io.fireweed.restore.plan.Plans;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongPredicate;

/// What one round of a wait for the members has found at `cluster.endpoints`.
///
/// @param plans empty if the storage does not answer
/// @param replaced the plans by the ids of the clusters that they have replaced
/// @param allowed tests whether the plans allow a cluster id
/// @param isChecked whether any member answers, and its cluster must continue the backups
/// @param backups present if `isChecked`, and the storage answers
/// @param serving a member of an allowed cluster that has a quorum
public record WaitRound(
    ClientProbe probe,
    Optional<Plans> plans,
    OtherRepository second,
    Map<Long, Plan> replaced,
    LongPredicate allowed,
    boolean isChecked,
    Optional<BackupWait> backups,
    Optional<ClientProbe.Responder> serving) {
  public boolean hasBackups() {
    return backups.filter(BackupWait::hasBackups).isPresent();
  }

  /// Objects while a replaced cluster still serves, because clients that know the same endpoints
  /// would write to both clusters.
  public Optional<WaitReason> findReplaced() {
    return probe
        .findServing(replaced::containsKey)
        .map(responder -> replaced.get(responder.clusterId()))
        .map(plan ->
            Advice.of(
                    "the cluster that plan %s has replaced answers, and does not count: stop it; or, "
                        .formatted(plan.id()))
                .and(plan.howToAbandon()))
        .map(WaitReason::forTheNewClusterAlone);
  }
}
