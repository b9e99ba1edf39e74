package io.fireweed.recovery.pod;

import io.fireweed.api.rpc.AuthStatusRequest;
import io.fireweed.client.Rpc;
import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.Finding;
import io.fireweed.format.text.ListText;
import io.fireweed.recovery.machine.Machine;
import io.fireweed.recovery.probe.ClientProbe;
import io.fireweed.recovery.probe.Network;
import io.fireweed.restore.plan.Peer;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Finds problems that need an operator although the cluster serves.
final class ClusterFlaws {
  private static final Duration BETWEEN_CHECKS = Duration.ofSeconds(15);

  private final Network network;
  private final Runnable reconnect;
  private long dueNanos = System.nanoTime();
  private Optional<Finding> last = Optional.empty();
  private boolean hasSeenAuthentication;

  /// @param reconnect is called if a member runs, but the probe has no connection to it
  ClusterFlaws(Network network, Runnable reconnect) {
    this.network = network;
    this.reconnect = reconnect;
  }

  /// {@return the worst problem} While there is none, the check is repeated only at intervals.
  Optional<Finding> find(Machine machine, ClientProbe probe, ClientProbe.Responder own)
      throws IOException {
    if (last.isPresent() || System.nanoTime() - dueNanos >= 0) {
      // Only members that do not answer on an open connection are probed, because etcd 3.5 logs a
      // warning for each probe of its peer port.
      Map<Peer, Network.Port> ports =
          network.probePeers(
              own.voters().stream()
                  .filter(voter -> probe.find(voter.id()).filter(ClusterFlaws::answers).isEmpty())
                  .toList());
      last =
          findMemberWithoutPod(Peer.names(machine.pods()), ports)
              .or(() -> findDisabledAuthentication(machine, own));
      dueNanos = System.nanoTime() + BETWEEN_CHECKS.toNanos();
      if (ports.containsValue(Network.Port.OPEN)) {
        reconnect.run();
      }
    }
    return last;
  }

  private static boolean answers(ClientProbe.Responder member) {
    return !member.members().isEmpty();
  }

  /// A pod whose peer port refuses connections is not reported here, because that pod runs and
  /// raises its own alarm.
  static Optional<Finding> findMemberWithoutPod(List<String> pods, Map<Peer, Network.Port> ports) {
    List<String> silent = new ArrayList<>();
    for (Peer voter : ports.keySet().stream().sorted(Comparator.comparing(Peer::name)).toList()) {
      // A new pod may join before this pod's configuration lists it, so a member that runs is not
      // reported.
      if (!pods.contains(voter.name()) && ports.get(voter) != Network.Port.OPEN) {
        return Optional.of(
            new Finding(
                Code.WRONG_MEMBERS,
                voter.name() + " has no pod any more, but still counts for the quorum",
                Advice.of("remove it: ")
                    .run("etcdctl member remove " + Long.toHexString(voter.id()))));
      }
      if (ports.get(voter) == Network.Port.SILENT) {
        silent.add(voter.name());
      }
    }
    return silent.isEmpty()
        ? Optional.empty()
        : Optional.of(
            new Finding(
                Code.MEMBER_NOT_READY,
                "the cluster still has a quorum, but there is no answer from "
                    + ListText.of(silent),
                "check whether that pod is pending, or on a dead node; see \"Replace a dead node\" in docs/helm/operate.md"));
  }

  /// Fireweed enables authentication only when it founds a cluster, because doing so later could
  /// lock clients out. The AuthStatus call goes through the raft log, so it is not repeated once
  /// authentication was found to be on.
  private Optional<Finding> findDisabledAuthentication(Machine machine, ClientProbe.Responder own) {
    if (hasSeenAuthentication || machine.cluster().client().login().isEmpty()) {
      return Optional.empty();
    }
    Authentication authentication = authenticationOf(own);
    hasSeenAuthentication = authentication == Authentication.ENABLED;
    if (authentication != Authentication.DISABLED) {
      return Optional.empty();
    }
    return Optional.of(
        new Finding(
            Code.WRONG_SETTING,
            "a password is configured, but etcd's authentication is off, so clients need none",
            Advice.of(
                    "create the user root with that password if it is missing, give your clients their logins, and run: ")
                .run("etcdctl auth enable")));
  }

  private enum Authentication {
    ENABLED,
    DISABLED,
    UNKNOWN
  }

  private static Authentication authenticationOf(ClientProbe.Responder member) {
    return ClientProbe.tryCall(
            () -> member.ask(Rpc.AUTH_STATUS, AuthStatusRequest.getDefaultInstance()))
        .map(status -> status.getEnabled() ? Authentication.ENABLED : Authentication.DISABLED)
        .orElse(Authentication.UNKNOWN);
  }
}
