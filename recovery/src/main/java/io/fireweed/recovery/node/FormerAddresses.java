package io.fireweed.recovery.node;

import io.fireweed.archive.capture.Elsewhere;
import io.fireweed.archive.catalog.Catalog;
import io.fireweed.archive.object.Head;
import io.fireweed.client.ClientOptions;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.format.schema.ClusterId;
import io.fireweed.recovery.plan.Plans;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// Where the backups have seen members of a cluster. The other side of a split may serve there,
/// when no member and no configuration lists it any more.
record FormerAddresses(Network network, ClientOptions client, Catalog catalog) {
  static final String STOP_OTHER =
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

  /// {@return another cluster with a quorum, beside one that was restored by hand and has no
  /// backups} One that has started empty is behind the restored point, and does not count.
  Optional<String> findBeside(long cluster, Plans plans) throws IOException {
    Optional<Elsewhere.Restored> restored = Elsewhere.Restored.find(catalog, cluster);
    if (restored.isEmpty()
        || catalog.hasBackupsOf(cluster)
        || plans.findMaker(cluster).isPresent()) {
      return Optional.empty();
    }
    long point = restored.get().record().revision();
    List<String> urls =
        heads(catalog).flatMap(head -> head.addresses().keySet().stream()).distinct().toList();
    try (RollCall call = new RollCall(network, client, urls, RollCall.Haste.QUICK)) {
      return call.voices().stream()
          .filter(voice -> voice.clusterId() != cluster)
          .filter(voice -> voice.findRevision().filter(found -> found >= point).isPresent())
          .findFirst()
          .map(
              voice ->
                  "cluster %s at %s, where the backups saw a member, and which still takes writes"
                      .formatted(new ClusterId(voice.clusterId()), voice.endpoint()));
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
