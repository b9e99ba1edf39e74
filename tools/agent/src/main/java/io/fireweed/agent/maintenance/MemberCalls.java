package io.fireweed.agent.maintenance;

import java.io.IOException;

/// The calls to the cluster that a defragmentation needs. Members are named by their ids in the
/// last [ClusterState].
interface MemberCalls {
  /// {@return the cluster's present state, in which a member that is defragmenting counts as
  /// unhealthy}
  ClusterState lookClosely() throws IOException;

  void handOver(long leader, long successor);

  /// If this throws, the member may nevertheless be defragmenting.
  void defragment(long member);
}
