package io.fireweed.recovery.doctor;

import io.fireweed.archive.point.replay.Scratch;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.Finding;
import io.fireweed.recovery.certificates.CertificateUse;
import io.fireweed.recovery.certificates.PeerHandshakes;
import io.fireweed.recovery.certificates.SavedCertificates;
import io.fireweed.recovery.certificates.UsedCertificates;
import io.fireweed.recovery.check.MachinePreflight;
import io.fireweed.recovery.control.MemberProcess;
import io.fireweed.recovery.doctor.Readiness.Item;
import io.fireweed.recovery.doctor.Readiness.Part;
import io.fireweed.recovery.machine.Machine;
import io.fireweed.recovery.machine.Waiter;
import io.fireweed.restore.plan.Peer;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Runs the [MachinePreflight] of a recovery for `doctor`.
///
/// @param voters empty if the cluster did not answer
record StartReadiness(Machine machine, List<Peer> voters) {
  List<Item> examine(Optional<SavedCertificates> saved, Scratch scratch, Instant now)
      throws IOException {
    List<Item> items = new ArrayList<>();
    Waiter waiter = Waiter.collecting(one -> items.add(Item.warning(Part.SETTINGS, one)));
    MemberProcess process = MemberProcess.toInspect(machine, scratch, waiter);
    MachinePreflight preflight =
        MachinePreflight.run(
            machine,
            process,
            UsedCertificates.besideMember(machine.cluster(), machine.member().kubeadm()),
            saved,
            now);
    for (MachinePreflight.Flaw flaw : preflight.flaws()) {
      boolean hasFailed =
          switch (flaw.effect()) {
            case STOPS_RECOVERY, HARMS_CLIENTS -> true;
            case STOPS_RECOVERY_WITH_PEERS -> voters.size() != 1;
            case NONE_YET -> false;
          };
      items.add(
          hasFailed
              ? Item.failure(Part.SETTINGS, flaw.finding())
              : Item.warning(Part.SETTINGS, flaw.finding()));
    }
    if (voters.isEmpty()) {
      // A line that says "ok" would hide that the other settings were not checked.
      return items;
    }
    Optional<String> summary = preflight.certificates().findSummary();
    if (summary.isPresent()) {
      items.add(
          new PeerHandshakes(machine, process, waiter, peerUrlsOfOthers())
              .findFailure()
              .map(StartReadiness::ofHandshake)
              .orElse(Item.ok(Part.SETTINGS, summary.get())));
    }
    if (!preflight.certificates().covers(CertificateUse.Role.ETCD_TO_PEERS) && hasPeerTls()) {
      items.add(
          Item.ok(
              Part.SETTINGS,
              "the peer certificate was not checked: no flag of etcd that can be read here names one"));
    }
    return items;
  }

  private List<String> peerUrlsOfOthers() {
    return voters.stream()
        .filter(voter -> !voter.name().equals(machine.name()))
        .flatMap(voter -> voter.peerUrls().stream())
        .toList();
  }

  /// A failed handshake is only a warning, because etcd may check a certificate against another
  /// name than the host in the URL, as with discovery by DNS.
  private static Item ofHandshake(String failure) {
    return Item.warning(
        Part.SETTINGS,
        new Finding(
            Code.CERTIFICATE_UNUSABLE,
            "a new TLS handshake between members fails, so they may not find each other after a restart or a recovery: "
                + failure,
            "correct that certificate before you restart any member"));
  }

  private boolean hasPeerTls() {
    return voters.stream()
        .flatMap(voter -> voter.peerUrls().stream())
        .anyMatch(url -> url.startsWith("https:"));
  }
}
