package io.fireweed.recovery.saved;

import io.fireweed.archive.catalog.Catalog;
import io.fireweed.archive.compare.GracePeriods;
import io.fireweed.archive.object.Head;
import io.fireweed.client.ClientOptions;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.format.schema.MemberId;
import io.fireweed.recovery.machine.LastSeenMember;
import io.fireweed.recovery.probe.ClientProbe;
import io.fireweed.recovery.probe.Network;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.LongPredicate;
import java.util.stream.Stream;

/// The addresses at which the backups have seen members of a cluster. The other side of a split may
/// still serve there, even if no member and no configuration lists those addresses any more.
///
/// @param seen the heads of all clusters, from every source
public record FormerAddresses(Network network, ClientOptions client, List<Head> seen) {
  /// A query that is sent to whatever servers answer at some addresses.
  public interface Question<T> {
    T to(List<String> urls) throws IOException;
  }

  /// {@return the result of a search at the cluster's former addresses; nothing if `probe` has
  /// already asked at all of them}
  public <T> Optional<T> findWider(
      ClientProbe probe, long cluster, Function<ClientProbe, Optional<T>> look) throws IOException {
    List<Head> heads = seen.stream().filter(head -> head.clusterId() == cluster).toList();
    if (probe.hasAsked(urls(heads.stream(), cluster))) {
      return Optional.empty();
    }
    return ask(
        heads,
        urls -> {
          try (ClientProbe wider = probe(urls)) {
            return look.apply(wider);
          }
        });
  }

  /// {@return the peer URLs of the members on the machines that have recently backed up some
  /// clusters}
  public List<String> peerUrls(LongPredicate clusters) {
    List<Head> heads = seen.stream().filter(head -> clusters.test(head.clusterId())).toList();
    Instant since =
        heads.stream()
            .map(Head::reached)
            .max(Comparator.naturalOrder())
            .map(last -> last.minus(GracePeriods.FORMER_ADDRESS))
            .orElse(Instant.MAX);
    return heads.stream()
        .filter(head -> head.reached().isAfter(since))
        .flatMap(head -> LastSeenMember.find(head).stream())
        .flatMap(member -> member.peerUrls().stream())
        .toList();
  }

  public <T> T askAll(Question<T> question) throws IOException {
    return ask(seen, question);
  }

  /// Asks at the addresses that some heads list. An unrelated server that has such an address now,
  /// and refuses the login, is left out.
  ///
  /// @throws RefusedException if a member that the heads know refuses the login
  public <T> T ask(List<Head> heads, Question<T> question) throws IOException {
    List<String> urls =
        heads.stream().flatMap(head -> head.addresses().keySet().stream()).distinct().toList();
    try {
      return question.to(urls);
    } catch (RefusedException somewhere) {
      logIn(List.of());
      List<String> open = new ArrayList<>();
      for (String url : urls) {
        try {
          logIn(List.of(url));
          open.add(url);
        } catch (RefusedException refusal) {
          requireNotFormerMember(url, heads);
        }
      }
      return question.to(open);
    }
  }

  private void logIn(List<String> urls) throws IOException {
    try (ClientProbe probe = new ClientProbe(network, client, urls, ClientProbe.Wait.FOR_ALL)) {
      probe.answers().forEach(ClientProbe.Responder::findRevision);
    }
  }

  private void requireNotFormerMember(String url, List<Head> heads) {
    Optional<Long> known =
        network
            .findFollower(url, client)
            .filter(id -> heads.stream().anyMatch(head -> head.members().knows(id)));
    if (known.isPresent()) {
      throw new RefusedException(
          Code.TWO_CLUSTERS,
          "a second cluster may be running: member %s of the backups still has a leader at %s, and refuses this login"
              .formatted(new MemberId(known.get()), url),
          "if that cluster counts, correct cluster.user and cluster.endpoints. If not, stop it, and keep its data directories");
    }
  }

  public ClientProbe probe(List<String> urls) throws IOException {
    return new ClientProbe(network, client, urls, ClientProbe.Wait.BRIEFLY);
  }

  public static Stream<Head> heads(Catalog catalog) {
    return catalog.folders().stream().flatMap(folder -> folder.head().stream());
  }

  public static List<String> urls(Stream<Head> heads, long cluster) {
    return heads
        .filter(head -> head.clusterId() == cluster)
        .flatMap(head -> head.addresses().keySet().stream())
        .distinct()
        .toList();
  }
}
