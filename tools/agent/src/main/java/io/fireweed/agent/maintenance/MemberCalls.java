package io.fireweed.agent.maintenance;

import java.io.IOException;

/// What a defragmentation asks of a cluster. A member is named by its id in the last look.
interface MemberCalls {
  /// {@return a fresh look, in which a member that is defragmenting is unhealthy}
  ClusterState lookClosely() throws IOException;

  void handOver(long leader, long successor);

  /// After a failure, the member may be defragmenting all the same.
  void defragment(long member);
}
