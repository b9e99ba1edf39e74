package io.fireweed.recovery.check;

import io.fireweed.archive.object.Head;
import io.fireweed.kubernetes.kubeadm.KubeadmFolder;
import io.fireweed.recovery.context.CommandContext;
import io.fireweed.recovery.kubeadm.Certificates;
import io.fireweed.recovery.machine.LastSeenMember;
import io.fireweed.recovery.saved.FormerAddresses;
import io.fireweed.restore.plan.Address;
import io.fireweed.restore.plan.Peer;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/// Refuses kubeadm's files if they were made for the address that a member had before it moved to
/// this machine.
public record MovedCertificates(CommandContext context) {
  /// @param own the member with the peer URLs under which it is to join
  public void requireCertificatesFor(Peer own) throws IOException {
    requireCertificates(formerUrls(), own);
  }

  /// {@return whether the backups have last seen this machine's member on another host}
  public boolean hasMovedTo(List<String> peerUrls) {
    return !formerUrls().isEmpty() && !findHost(formerUrls()).equals(findHost(peerUrls));
  }

  private List<String> formerUrls() {
    return FormerAddresses.heads(context.backups().catalog())
        .sorted(Comparator.comparing(Head::reached).reversed())
        .flatMap(head -> LastSeenMember.find(head).stream())
        .filter(seen -> seen.name().equals(context.machine().name()))
        .map(LastSeenMember::peerUrls)
        .findFirst()
        .orElse(List.of());
  }

  void requireCertificates(List<String> formerUrls, Peer own) throws IOException {
    Optional<KubeadmFolder> folder = context.machine().findKubeadm();
    Optional<String> old = findHost(formerUrls);
    Optional<String> fresh = findHost(own.peerUrls());
    if (folder.isPresent()
        && old.isPresent()
        && fresh.isPresent()
        && !old.equals(fresh)
        && context.network().isLocal(own)) {
      new Certificates(folder.get()).requireFor(old.get(), fresh.get());
    }
  }

  private static Optional<String> findHost(List<String> urls) {
    return Address.all(urls).stream().map(Address::host).findFirst();
  }
}
