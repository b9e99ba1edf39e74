package io.fireweed.backup.check.split;

import io.fireweed.api.error.EtcdError;
import io.fireweed.api.rpc.RangeResponse;
import io.fireweed.archive.object.SeenMembers;
import io.fireweed.backup.connect.AnsweringMember;
import io.fireweed.backup.connect.AuthState;
import io.fireweed.backup.connect.LiveCluster;
import io.fireweed.client.CallWords;
import io.fireweed.client.Endpoint;
import io.fireweed.client.EtcdClient;
import io.fireweed.client.MemberMetrics;
import io.fireweed.client.Rpc;
import io.fireweed.format.fault.Fault;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/// Finds members that refuse the login or TLS connection which the backed-up member accepts.
///
/// Users and roles are replicated. So a login that one member accepts and another refuses reveals
/// two clusters, and the refusing cluster may be the real one.
///
/// @param own the member that was backed up
/// @param seen the members that this run and earlier runs have seen
/// @param addresses the client URLs of these members
record RefusedLogins(
    LiveCluster cluster, AnsweringMember own, SeenMembers seen, Set<String> addresses) {
  /// An endpoint that refuses the backup's login or TLS connection.
  ///
  /// @param member the id in the endpoint's metrics, if the backups know a member with that id
  record Refusal(Endpoint endpoint, Optional<Long> member, String words) {}

  /// {@return the endpoints whose refusal of the login or of TLS indicates a split}
  ///
  /// @param denying the endpoints that gave their status, and then refused a read
  List<Refusal> all(Set<Endpoint> denying) {
    List<Refusal> all = new ArrayList<>();
    for (Endpoint endpoint : cluster.asked()) {
      Optional<Fault> failure = cluster.findFailure(endpoint);
      if (denying.contains(endpoint) || failure.filter(CallWords::isDenied).isPresent()) {
        findOfLogin(endpoint).ifPresent(all::add);
      } else if (failure.filter(CallWords::isDistrusted).isPresent()
          && isOfRemovedMember(endpoint)) {
        all.add(new Refusal(endpoint, Optional.empty(), "TLS"));
      }
    }
    all.sort(Comparator.comparing(one -> one.endpoint().toString()));
    return all;
  }

  private Optional<Refusal> findOfLogin(Endpoint endpoint) {
    Optional<Long> member =
        new MemberMetrics(endpoint, cluster.options().tls()).findFollower().filter(seen::knows);
    // A refusal from an unknown server at a former member's address is ignored, because the address
    // may belong to somebody else by now.
    if (member.isEmpty() && !isConfigured(endpoint) && cluster.advertiserCount(endpoint) != 1) {
      return Optional.empty();
    }
    boolean isListed =
        member
            .map(id -> cluster.listOf(own).stream().anyMatch(one -> one.getID() == id))
            .orElse(true);
    // The backed-up member must accept the login between two refusals of the other endpoint. This
    // rules out that users were changed during this run.
    if (findReadFailure(own.endpoint()).isPresent()) {
      return Optional.empty();
    }
    Optional<Fault> denial = findReadFailure(endpoint).filter(CallWords::isDenied);
    if (denial.isEmpty() || (isListed && mayHaveReceivedNoLogin(denial.get()))) {
      return Optional.empty();
    }
    return Optional.of(new Refusal(endpoint, member.filter(id -> id != own.id()), "login"));
  }

  /// {@return whether a member may have refused only because no user name reached it} No password
  /// is sent to a plain port when other endpoints use TLS, and a certificate names a user only to
  /// members with `--client-cert-auth`.
  private boolean mayHaveReceivedNoLogin(Fault denial) {
    return CallWords.isAbout(denial, EtcdError.USER_EMPTY)
        && AuthState.isEnabled(cluster.options(), own);
  }

  private Optional<Fault> findReadFailure(Endpoint endpoint) {
    try {
      RangeResponse _ =
          cluster
              .dial(endpoint)
              .askOnce(endpoint, Rpc.RANGE, EtcdClient.SMALLEST_READ, AnsweringMember.CALL_LIMIT);
      return Optional.empty();
    } catch (Fault failure) {
      return Optional.of(failure);
    }
  }

  /// {@return whether an endpoint with a TLS failure seems to be a removed member that still runs}
  /// A TLS failure alone proves nothing, since certificates may differ within a cluster. But a
  /// removed member shuts down, unless `--force-new-cluster` removed it.
  private boolean isOfRemovedMember(Endpoint endpoint) {
    return isConfigured(endpoint)
        && !seen.removed().isEmpty()
        && LiveCluster.endpoints(addresses).anyMatch(endpoint::equals)
        && haveAllListedMembersAnswered()
        && !hasAnsweredAtPortOf(endpoint);
  }

  private boolean haveAllListedMembersAnswered() {
    return cluster.listOf(own).stream()
        .allMatch(
            member -> cluster.answering().stream().anyMatch(one -> one.id() == member.getID()));
  }

  private boolean hasAnsweredAtPortOf(Endpoint endpoint) {
    return cluster.answering().stream()
        .map(AnsweringMember::endpoint)
        .anyMatch(one -> one.host().equals(endpoint.host()) && one.port() == endpoint.port());
  }

  private boolean isConfigured(Endpoint endpoint) {
    return cluster.options().endpoints().contains(endpoint);
  }
}
