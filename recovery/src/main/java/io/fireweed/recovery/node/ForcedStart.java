package io.fireweed.recovery.node;

import io.fireweed.format.fault.RefusedException;

/// Notices a member that was started beside a quorum, and has come up as a cluster of one. Its
/// settings may still have the flag of an earlier outage, and nothing shows that before the start.
final class ForcedStart {
  private ForcedStart() {}

  /// @param agreement of the member that was started
  static void requireNone(RollCall call, Agreement agreement) {
    if (agreement.names().size() == 1
        && call.findServing(id -> id == agreement.cluster().value())
            .filter(voice -> voice.members().size() == 1)
            .isPresent()) {
      throw new RefusedException(
          "expected %s among the members that had a quorum before its start, found a cluster of one, as after --force-new-cluster; it lacks their last writes, and they may have stopped"
              .formatted(agreement.names().getFirst()),
          "take that flag out of etcd's settings, then: fireweed node stop. Start the others again, and here: fireweed node join --directory ignore. If they do not start, on each machine: fireweed node recover");
    }
  }
}
