package io.fireweed.recovery.check;

import io.fireweed.recovery.context.CommandContext;
import io.fireweed.recovery.fence.DownSteps;
import io.fireweed.recovery.fence.PossibleMembers;
import io.fireweed.recovery.fence.QuorumLossWait;
import java.io.IOException;

/// Repeats the checks of [QuorumLossWait] until the old cluster cannot have a quorum, or until
/// another machine has fixed the restore point. If a quorum is running, the recovery is refused.
public final class FenceWait {
  private final CurrentPlan current;
  private final DownSteps down;
  private final QuorumLossWait quorumLoss;

  public FenceWait(CommandContext context, CurrentPlan current, PossibleMembers possibleMembers) {
    this.current = current;
    this.down = new DownSteps(context, current.plan());
    this.quorumLoss =
        new QuorumLossWait(
            context, current.plan(), possibleMembers, down, new ServingCluster(context));
  }

  /// Waits while this machine may be a member that was added after the last backup, and that the
  /// plan does not name yet.
  public void awaitOwnName() throws IOException {
    boolean isUnnamed = true;
    while (isUnnamed && !current.isPointChosen()) {
      isUnnamed = quorumLoss.awaitsOwnName();
    }
  }

  /// Waits until this machine may stop its member.
  ///
  /// @return false if the point was fixed meanwhile
  public boolean awaitNoQuorum() throws IOException {
    while (!current.isPointChosen()) {
      down.renew(current.role());
      if (quorumLoss.mayStop(current.role().name())) {
        return true;
      }
    }
    return false;
  }

  /// Checks once whether the members that have reported leave the old cluster without a quorum. If
  /// they do not, it may pause before it returns false.
  public boolean mayChoosePoint() throws IOException {
    return quorumLoss.mayChoosePoint(current.role().name());
  }
}
