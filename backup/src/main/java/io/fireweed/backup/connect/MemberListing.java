package io.fireweed.backup.connect;

import io.fireweed.api.rpc.Member;
import io.fireweed.client.Endpoint;
import java.util.List;
import java.util.stream.Stream;

/// The members of a running cluster and the addresses that answered, at one moment.
///
/// @param answers one for each address that answered, so a member may have several
public record MemberListing(long clusterId, List<Member> members, List<Answer> answers) {
  public MemberListing {
    members = List.copyOf(members);
    answers = List.copyOf(answers);
  }

  /// {@return each peer and client URL after the hexadecimal id of its member, sorted}
  public List<String> urls() {
    return members.stream()
        .flatMap(
            member ->
                Stream.concat(
                        member.getPeerURLsList().stream(), member.getClientURLsList().stream())
                    .map(url -> Long.toHexString(member.getID()) + " " + url))
        .sorted()
        .toList();
  }

  /// Who answered at an address.
  public record Answer(Endpoint endpoint, long member, String version) {}
}
