/// Fencing: finds out who may still accept writes, so that a recovery never leaves two clusters.
///
/// [QuorumLossWait] waits until the old cluster cannot have a quorum. [PossibleMembers] lists the
/// members to ask, [DownSteps] reads which members their own machines report as down, and
/// [OldQuorum] counts the members that may still run. A member that does not answer counts as
/// running. [LostMembers] refuses a `--lost` that names a member which runs.
///
/// Outside a plan, [OtherClusters] and [SoleCluster] look for a second cluster, and [Rivals] judges
/// the members that answer. [LoneVoter] and [ForcedStart] look for a member that has become a
/// cluster by itself.
@NullMarked
package io.fireweed.recovery.fence;

import org.jspecify.annotations.NullMarked;
