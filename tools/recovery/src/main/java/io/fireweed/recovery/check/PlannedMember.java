package io.fireweed.recovery.check;

import io.fireweed.format.peers.NewCluster;
import io.fireweed.restore.plan.Plan;
import io.fireweed.restore.plan.RecoveryPoint;
import java.util.List;

/// The member that a recovery plan with a fixed restore point gives to this machine.
///
/// @param nameInPlan the name under which the plan knows this machine
public record PlannedMember(
    Plan plan,
    RecoveryPoint recoveryPoint,
    String nameInPlan,
    NewCluster cluster,
    List<String> peerUrls) {
  public long clusterId() {
    return cluster.id().value();
  }
}
