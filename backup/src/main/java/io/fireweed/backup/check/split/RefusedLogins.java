package io.fireweed.backup.check.split;

import io.fireweed.api.error.EtcdError;
import io.fireweed.api.rpc.RangeResponse;
import io.fireweed.archive.object.SeenMembers;
import io.fireweed.backup.connect.AnsweringMember;
import io.fireweed.backup.connect.AuthState;
import io.fireweed.backup.connect.LiveCluster;
import io.fireweed.client.CallWords;
import io.fireweed.client.Endpoint;
import io.fireweed.client.MemberMetrics;
import io.fireweed.client.Rpc;
import io.fireweed.format.fault.Fault;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/// Finds members that cannot be compared, because they refuse what the saved member accepts.
///
/// Users and roles are replicated. So a login that one member takes while another refuses it shows
/// two clusters, and the one that refuses may be the one that counts.
///
/// @param own the member that was saved
/// @param seen the members of this run and of earlier ones
/// @param addresses where those were
record RefusedLogins(
    LiveCluster cluster, AnsweringMember own, SeenMembers seen, Set<String> addresses) {
  /// @param member its id, if it tells one that the runs know
  record Refusal(Endpoint endpoint, Optional<Long> member, String words) {}

  /// @param denying those that have told their status, and then refused a read
  List<Refusal> all(Set<Endpoint> denying) {
    List<Refusal> all = new ArrayList<>();
    for (Endpoint endpoint : cluster.asked()) {
      Optional<Fault> failure = cluster.findFailure(endpoint);
      if (denying.contains(endpoint) || failure.filter(CallWords::isDenied).isPresent()) {
        findOfLogin(endpoint).ifPresent(all::add);
      } else if (failure.filter(CallWords::isDistrusted).isPresent() && wasLeftOut(endpoint)) {
        all.add(new Refusal(endpoint, Optional.empty(), "TLS"));
      }
    }
    all.sort(Comparator.comparing(one -> one.endpoint().toString()));
    return all;
  }

  private Optional<Refusal> findOfLogin(Endpoint endpoint) {
    Optional<Long> member =
        new MemberMetrics(endpoint, cluster.options().tls()).findFollower().filter(seen::knows);
    // Anybody may have the address of a removed member by now.
    if (member.isEmpty() && !isConfigured(endpoint) && cluster.advertiserCount(endpoint) != 1) {
      return Optional.empty();
    }
    boolean isListed =
        member
            .map(id -> cluster.listOf(own).stream().anyMatch(one -> one.getID() == id))
            .orElse(true);
    // Asked between two refusals, the saved member rules out a change of users during this run.
    return (findReadFailure(own.endpoint()).isPresent()
            ? Optional.<Fault>empty()
            : findReadFailure(endpoint))
        .filter(CallWords::isDenied)
        .filter(denial -> !isListed || !mayBeUnheard(denial))
        .map(_ -> new Refusal(endpoint, member.filter(id -> id != own.id()), "login"));
  }

  /// No password goes to a plain port beside TLS, and a certificate names a user only to members
  /// with `--client-cert-auth`.
  private boolean mayBeUnheard(Fault denial) {
    return CallWords.isAbout(denial, EtcdError.USER_EMPTY)
        && AuthState.isEnabled(cluster.options(), own);
  }

  private Optional<Fault> findReadFailure(Endpoint endpoint) {
    try {
      RangeResponse _ =
          cluster
              .dial(endpoint)
              .askOnce(
                  endpoint, Rpc.RANGE, AnsweringMember.SMALLEST_READ, AnsweringMember.CALL_LIMIT);
      return Optional.empty();
    } catch (Fault failure) {
      return Optional.of(failure);
    }
  }

  /// Certificates may differ within a cluster. But a member that was removed ends, unless the
  /// removal was forced.
  private boolean wasLeftOut(Endpoint endpoint) {
    return isConfigured(endpoint)
        && !seen.removed().isEmpty()
        && LiveCluster.endpoints(addresses).anyMatch(endpoint::equals)
        && cluster.listOf(own).stream()
            .allMatch(
                member -> cluster.answering().stream().anyMatch(one -> one.id() == member.getID()))
        && cluster.answering().stream()
            .map(AnsweringMember::endpoint)
            .noneMatch(one -> one.host().equals(endpoint.host()) && one.port() == endpoint.port());
  }

  private boolean isConfigured(Endpoint endpoint) {
    return cluster.options().endpoints().contains(endpoint);
  }
}
