package io.fireweed.recovery.check;

import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.recovery.context.CommandContext;
import io.fireweed.recovery.probe.ClientProbe;
import io.fireweed.restore.plan.Plan;
import java.io.IOException;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;

/// Detects that the old cluster has come back in the hours since a plan's restore point was chosen.
public record ReturnedCluster(CommandContext context, Plan plan) {
  /// {@return the answers of the old voters and of the configured endpoints}
  public ClientProbe probe() throws IOException {
    return context.probeClients(
        plan.definition().oldVoters().stream()
            .flatMap(voter -> voter.clientUrls().stream())
            .toList(),
        ClientProbe.Wait.BRIEFLY);
  }

  public void requireNotServing(ClientProbe probe) throws IOException {
    // The cluster of an imported snapshot is known only by the ids of its members.
    Set<Long> old = new HashSet<>(plan.definition().oldClusters());
    plan.definition().oldVoters().stream()
        .flatMap(voter -> probe.find(voter.id()).stream())
        .forEach(member -> old.add(member.clusterId()));
    Optional<ClientProbe.Responder> serving = probe.findServing(old::contains);
    if (serving.isPresent()) {
      throw new RefusedException(
          Code.REPLACED_CLUSTER_RUNNING,
          "cannot continue the recovery: the old cluster answers again at "
              + serving.get().endpoint(),
          Advice.of("stop its members, and run the command again; or, ")
              .and(
                  plan.hasReplaced()
                      ? plan.howToAbandon()
                      : Advice.of("to keep it: ").run("fireweed recover cancel REPO")));
    }
  }
}
