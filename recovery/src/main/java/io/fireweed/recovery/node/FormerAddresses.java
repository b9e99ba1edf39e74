package io.fireweed.recovery.node;

import io.fireweed.archive.capture.Elsewhere;
import io.fireweed.archive.catalog.Catalog;
import io.fireweed.archive.object.Head;
import io.fireweed.client.ClientOptions;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.format.schema.ClusterId;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// Where the backups have seen members of a cluster. The other side of a split may serve there,
/// when no member and no configuration lists it any more.
record FormerAddresses(Network network, ClientOptions client, Catalog catalog) {
  static final String STOP_ORIGIN =
      "if that one counts, stop this one and join that. If not, stop it, and keep its data directories. For a rehearsal beside it, which loses what the other is given, add --accept-other-history";

  /// {@return as [RollCall#findSplit], with the addresses that a call has not asked}
  Optional<String> findSplit(RollCall call, long cluster) throws IOException {
    List<String> urls = urls(heads(catalog), cluster);
    if (call.hasAsked(urls)) {
      return Optional.empty();
    }
    try (RollCall wider = new RollCall(network, client, urls, RollCall.Haste.QUICK)) {
      return wider.findSplit(cluster);
    } catch (RefusedException stranger) {
      // Another cluster, with other users, has such an address now.
      return Optional.empty();
    }
  }

  /// {@return the cluster that one without backups was restored from, if that still has a quorum}
  Optional<String> findOrigin(long cluster) throws IOException {
    Optional<Elsewhere.Restored> restored =
        Elsewhere.Restored.find(catalog, cluster)
            .filter(one -> one.originId() != cluster && !catalog.hasBackupsOf(cluster));
    if (restored.isEmpty()) {
      return Optional.empty();
    }
    long origin = restored.get().originId();
    try (RollCall call =
        new RollCall(network, client, urls(heads(catalog), origin), RollCall.Haste.QUICK)) {
      return call.findServing(id -> id == origin)
          .filter(
              voice ->
                  voice.status().getHeader().getRevision() >= restored.get().record().revision())
          .map(
              voice ->
                  "cluster %s at %s, from whose backups this one was restored, and which still takes writes"
                      .formatted(new ClusterId(origin), voice.endpoint()));
    } catch (RefusedException stranger) {
      return Optional.empty();
    }
  }

  static Stream<Head> heads(Catalog catalog) {
    return catalog.folders().stream().flatMap(folder -> folder.head().stream());
  }

  static List<String> urls(Stream<Head> heads, long cluster) {
    return heads
        .filter(head -> head.clusterId() == cluster)
        .flatMap(head -> head.addresses().keySet().stream())
        .distinct()
        .toList();
  }
}
