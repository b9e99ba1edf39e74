package io.fireweed.recovery.node;

import io.fireweed.archive.catalog.Catalog;
import io.fireweed.archive.object.Head;
import io.fireweed.client.ClientOptions;
import io.fireweed.format.fault.RefusedException;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// Where the backups have seen members of a cluster. The other side of a split may serve there,
/// when no member and no configuration lists it any more.
record FormerAddresses(Network network, ClientOptions client, Catalog catalog) {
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
