package io.fireweed.recovery.pod;

import io.fireweed.recovery.probe.Network;

/// Tells an etcd that keeps exiting from one that is slow to start. Kubernetes shows neither,
/// because the script restarts etcd inside its container.
///
/// etcd opens its peer port before it reads its data, so that port is mostly closed only in a crash
/// loop.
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
