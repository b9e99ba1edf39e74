package io.fireweed.recovery.pod;

import io.fireweed.recovery.probe.Network;

/// Distinguishes an etcd that keeps exiting from an etcd that is slow to start. Kubernetes shows no
/// restarts, because the script `run-etcd` restarts etcd inside its container.
///
/// etcd opens its peer port before it reads its data. So if that port is closed in most rounds,
/// etcd must be exiting again and again.
final class CrashLoop {
  private static final int ENOUGH_ROUNDS = 3;

  private int closedRounds;

  void observe(PodFacts facts, Network.Port ownPort) {
    boolean isStarting =
        facts.permit() == PodFacts.Permit.STANDING && facts.quorum() != PodFacts.Quorum.HERE;
    int change = ownPort == Network.Port.CLOSED ? 1 : -1;
    closedRounds = isStarting ? Math.clamp((long) closedRounds + change, 0, 2 * ENOUGH_ROUNDS) : 0;
  }

  boolean isLikely() {
    return closedRounds >= ENOUGH_ROUNDS;
  }
}
