package io.fireweed.recovery.check;

import io.fireweed.recovery.context.NodeOptions;
import java.util.Optional;

/// What `fireweed node wait` or `node start` waits for.
///
/// @param history the history that the operator has chosen, if the backups have several
public record WaitGoal(
    Scope scope, NodeOptions.ClusterChoice clusterChoice, Optional<String> history) {
  /// Which members must have caught up.
  public enum Scope {
    THIS_MEMBER,
    /// This member may also be a learner, because some members are never meant to vote.
    THIS_VOTER_OR_LEARNER,
    ALL
  }
}
