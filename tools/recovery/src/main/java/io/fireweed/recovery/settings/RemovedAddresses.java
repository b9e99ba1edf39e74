package io.fireweed.recovery.settings;

import io.fireweed.archive.compare.GracePeriods;
import io.fireweed.archive.object.Head;
import io.fireweed.backup.connect.MemberListing;
import io.fireweed.format.datadir.MemberDir;
import io.fireweed.recovery.probe.ClientProbe;
import io.fireweed.recovery.probe.KnownEndpoint;
import io.fireweed.restore.plan.Address;
import io.fireweed.restore.plan.Peer;
import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BinaryOperator;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// The client addresses of members that were removed normally, as by `etcdctl member remove`. No
/// recovery waits for them.
///
/// `--force-new-cluster` removes members too, but those members may still run and have a quorum.
/// That flag leaves only one of the earlier voters, so a removal is normal if at least two remain.
/// If only one remains, the log of this machine's member must show that the removal was requested.
///
/// The address of a normally removed member in `cluster.endpoints` raises no alarm.
public record RemovedAddresses(Set<Address> addresses) {

  /// {@return the addresses whose removal some head has recorded, and that no later member list
  /// has}
  public static RemovedAddresses of(List<Head> heads) {
    Map<Address, Instant> removed = new HashMap<>();
    for (Head head : heads) {
      noted(head)
          .forEach((address, time) ->
              removed.merge(address, time, BinaryOperator.maxBy(Comparator.naturalOrder())));
    }
    for (Head head : heads) {
      head.addresses()
          .forEach((url, listed) ->
              Address.find(url)
                  .filter(address ->
                      removed
                          .getOrDefault(address, Instant.MAX)
                          .isBefore(listed.minus(GracePeriods.CLOCK_SKEW)))
                  .ifPresent(removed::remove));
    }
    return new RemovedAddresses(Set.copyOf(removed.keySet()));
  }

  /// {@return the head of the run before, with the removals that this run sees}
  ///
  /// @param place the directories of this machine's member, if it has one
  static Head note(Head before, MemberListing seen, Optional<MemberDir> place) {
    List<Peer> members = seen.members().stream().map(ClientProbe::peerOf).toList();
    List<KnownEndpoint> endpoints = KnownEndpoint.all(before);
    List<Address> configured = Address.all(endpoints.stream().map(KnownEndpoint::url).toList());
    Map<Address, Instant> removed = noted(before);
    removed
        .entrySet()
        .removeIf(one ->
            !configured.contains(one.getKey())
                && one.getValue().plus(GracePeriods.FORMER_ADDRESS).isBefore(before.reached()));
    if (isOrdinaryRemoval(
        before,
        members,
        () ->
            place
                .map(own -> LoggedRemovals.of(own, seen.clusterId()).requested())
                .orElse(Set.of()))) {
      List<String> names = Peer.names(members);
      Stream.concat(
              before.listedAddresses().stream(),
              endpoints.stream()
                  .filter(one -> one.member().filter(name -> !names.contains(name)).isPresent())
                  .map(KnownEndpoint::url))
          .flatMap(url -> Address.find(url).stream())
          .forEach(address -> removed.put(address, before.reached()));
    }
    members.forEach(member -> Address.all(member.clientUrls()).forEach(removed::remove));
    seen.answers().stream()
        .filter(answer -> members.stream().anyMatch(member -> member.id() == answer.member()))
        .forEach(answer -> Address.find(answer.endpoint()).ifPresent(removed::remove));
    return before.withNotes(
        Head.REMOVED_ADDRESS,
        removed.entrySet().stream()
            .map(one -> one.getValue().toEpochMilli() + " " + one.getKey())
            .sorted()
            .toList());
  }

  /// A member that had split from the cluster keeps running when it is removed, so its removal does
  /// not count as normal.
  private static boolean isOrdinaryRemoval(
      Head before, List<Peer> members, Supplier<Set<Long>> requested) {
    Set<Long> earlier = SettingsCheck.checkedMembers(before);
    Set<Long> gone = new HashSet<>(earlier);
    members.forEach(member -> gone.remove(member.id()));
    return !gone.isEmpty()
        && Collections.disjoint(gone, before.apart())
        && (members.stream()
                    .filter(member ->
                        earlier.contains(member.id())
                            && before.notes(Head.VOTER).contains(member.name()))
                    .count()
                >= 2
            || requested.get().containsAll(gone));
  }

  private static Map<Address, Instant> noted(Head head) {
    Map<Address, Instant> noted = new HashMap<>();
    for (String line : head.notes(Head.REMOVED_ADDRESS)) {
      String[] parts = line.split(" ", 2);
      if (parts.length == 2 && parts[0].matches("\\d{1,18}")) {
        Address.find(parts[1])
            .ifPresent(
                address -> noted.put(address, Instant.ofEpochMilli(Long.parseLong(parts[0]))));
      }
    }
    return noted;
  }

  public boolean has(String url) {
    return Address.find(url).filter(addresses::contains).isPresent();
  }

  /// {@return the endpoints that a recovery would wait for}
  public List<KnownEndpoint> leaveOut(List<KnownEndpoint> endpoints) {
    return endpoints.stream().filter(one -> one.member().isPresent() || !has(one.url())).toList();
  }
}
