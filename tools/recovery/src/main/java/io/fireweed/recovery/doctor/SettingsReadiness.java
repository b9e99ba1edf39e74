package io.fireweed.recovery.doctor;

import io.fireweed.archive.catalog.Catalog;
import io.fireweed.archive.object.Head;
import io.fireweed.archive.object.Repository;
import io.fireweed.backup.connect.MemberListing;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.Finding;
import io.fireweed.recovery.doctor.Readiness.Part;
import io.fireweed.recovery.doctor.Readiness.State;
import io.fireweed.recovery.machine.Machine;
import io.fireweed.recovery.probe.KnownEndpoint;
import io.fireweed.recovery.probe.Network;
import io.fireweed.recovery.saved.FormerAddresses;
import io.fireweed.recovery.saved.OtherRepository;
import io.fireweed.recovery.saved.SavedPlans;
import io.fireweed.recovery.settings.ForcedOutMembers;
import io.fireweed.recovery.settings.LeftOutMembers;
import io.fireweed.recovery.settings.MemberCheck;
import io.fireweed.recovery.settings.MissingMembers;
import io.fireweed.recovery.settings.PeerUrlCheck;
import io.fireweed.recovery.settings.RemovedAddresses;
import io.fireweed.recovery.settings.SettingsCheck;
import io.fireweed.restore.plan.Peer;
import io.fireweed.restore.plan.Plan;
import io.fireweed.restore.plan.Plans;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/// Compares the configuration with the members that the cluster lists.
record SettingsReadiness(
    Machine machine,
    Repository repository,
    OtherRepository other,
    Network network,
    Instant now,
    Checklist checks) {
  void examine(MemberListing seen, Optional<Catalog> catalog) throws IOException {
    List<Head> heads = catalog.stream().flatMap(FormerAddresses::heads).toList();
    List<KnownEndpoint> before =
        heads.stream().flatMap(head -> KnownEndpoint.all(head).stream()).toList();
    List<Plan> all =
        SavedPlans.inOrder(
            List.of(
                catalog.isPresent()
                    ? new Plans(catalog.get().repository(), machine.cluster().name()).all()
                    : List.of(),
                other.plans()));
    LeftOutMembers.Source plans = () -> LeftOutMembers.unjoined(all);
    List<KnownEndpoint> awaited =
        RemovedAddresses.of(heads)
            .leaveOut(
                new SettingsCheck(machine.cluster(), Optional.of(machine), repository, plans)
                    .endpoints(before, seen));
    LeftOutMembers leftOut =
        LeftOutMembers.among(awaited, seen, Optional.empty(), plans, network)
            .expecting(
                Peer.names(MissingMembers.expectedIn(all, seen.clusterId(), now)),
                machine,
                awaited,
                seen);
    MemberCheck.Result result = new MemberCheck(machine, network, leftOut).of(seen, awaited);
    for (Finding flaw : result.flaws()) {
      if (flaw.code() == Code.MEMBER_LEFT_OUT) {
        // A member that was left out hinders a recovery no more than a member that is down.
        checks.add(Part.CLUSTER, State.WARNING, flaw);
      } else {
        checks.add(Part.SETTINGS, State.FAILED, flaw);
      }
    }
    result.unchecked().ifPresent(flaw -> checks.add(Part.SETTINGS, State.WARNING, flaw));
    for (Finding flaw :
        new PeerUrlCheck(network, machine.cluster().client(), seen).findOfAll(machine.name())) {
      checks.addUnlessListed(Readiness.Item.failure(Part.SETTINGS, flaw));
    }
    ForcedOutMembers.find(heads, seen, machine.place(), now)
        .ifPresent(forced ->
            checks.add(
                Part.CLUSTER,
                forced.isSettled(now) ? State.WARNING : State.FAILED,
                forced.finding(seen)));
    if (!checks.has(Part.SETTINGS)) {
      checks.ok(
          Part.SETTINGS,
          machine.name()
              + " has "
              + machine.place().dataDir()
              + (machine.findKubeadm().isPresent()
                  ? ", as its manifest says"
                  : machine.isPod() ? "" : "; start and stop were read, not run"));
    }
  }
}
