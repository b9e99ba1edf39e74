package io.fireweed.recovery.diagnosis;

import io.fireweed.archive.object.Head;
import io.fireweed.recovery.machine.LastSeenMember;
import io.fireweed.recovery.probe.KnownEndpoint;
import io.fireweed.recovery.probe.MemberRound;
import io.fireweed.restore.plan.Address;
import io.fireweed.restore.plan.Peer;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// Finds out who the voters are, also when no member answers.
final class KnownVoters {
  private KnownVoters() {}

  /// {@return the voters from the first source that lists any: a running member, the backups, this
  /// machine's disk, or the last recovery}
  ///
  /// @param answers the members' answers. Like `heads`, they must not include clusters that a
  ///   recovery has replaced.
  /// @param onDisk the voters in this machine's db; empty if a recovery has replaced that db's
  ///   cluster
  static List<Peer> of(
      List<MemberRound.Answer> answers, List<Head> heads, List<Peer> onDisk, List<Peer> recovered) {
    return Stream.of(
            answers.stream()
                .sorted(Comparator.comparing(answer -> !answer.serves()))
                .map(MemberRound.Answer::voters),
            Stream.of(inBackups(heads), onDisk, recovered))
        .flatMap(lists -> lists)
        .filter(voters -> !voters.isEmpty())
        .findFirst()
        .orElse(List.of())
        .stream()
        .sorted(Comparator.comparing(Peer::name))
        .toList();
  }

  static List<Peer> unheard(List<Peer> voters, List<MemberRound.Answer> answers) {
    return voters.stream()
        .filter(voter -> answers.stream().noneMatch(answer -> answer.isFrom(voter)))
        .toList();
  }

  /// {@return the voters in the newest backup; empty unless an address is known for each of them}
  private static List<Peer> inBackups(List<Head> heads) {
    List<Head> newestFirst =
        heads.stream().sorted(Comparator.comparing(Head::reached).reversed()).toList();
    List<Peer> voters =
        newestFirst.stream()
            .limit(1)
            .flatMap(newest ->
                newest.notes(Head.VOTER).stream()
                    .map(name ->
                        new Peer(name, 0, peerUrls(name, newestFirst), clientUrls(name, newest))))
            .toList();
    return voters.stream().allMatch(voter -> !addresses(voter).isEmpty()) ? voters : List.of();
  }

  private static List<String> peerUrls(String name, List<Head> newestFirst) {
    return newestFirst.stream()
        .flatMap(head -> LastSeenMember.find(head).stream())
        .filter(seen -> seen.name().equals(name))
        .map(LastSeenMember::peerUrls)
        .findFirst()
        .orElse(List.of());
  }

  private static List<String> clientUrls(String name, Head head) {
    return KnownEndpoint.all(head).stream()
        .filter(endpoint -> endpoint.member().equals(Optional.of(name)))
        .map(KnownEndpoint::url)
        .toList();
  }

  /// {@return the addresses to probe to see whether a voter runs} Peer addresses are preferred,
  /// because a firewall may close the client port to this machine.
  static List<Address> addresses(Peer voter) {
    return Address.all(voter.peerUrls().isEmpty() ? voter.clientUrls() : voter.peerUrls());
  }
}
