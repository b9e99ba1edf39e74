package io.fireweed.recovery.check;

import io.fireweed.format.fault.Code;
import io.fireweed.recovery.machine.Machine;
import io.fireweed.recovery.machine.Waiter;
import io.fireweed.recovery.probe.ClientProbe;

/// Warns if a second cluster answers at `cluster.endpoints`, where that is no reason to refuse.
public record OtherClusterWarning(Machine machine, Waiter waiter) {
  public void warn(ClientProbe probe, long cluster) {
    probe
        .findOther(cluster, machine.cluster().client().endpoints())
        .ifPresent(other -> waiter.warn(Code.TWO_CLUSTERS, other + ". " + ClientProbe.STOP_ONE));
  }
}
