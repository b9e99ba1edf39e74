package io.fireweed.agent.maintenance;

import io.fireweed.archive.catalog.Catalog;
import io.fireweed.archive.catalog.Folder;
import io.fireweed.archive.health.Alarms;
import io.fireweed.archive.object.Head;
import io.fireweed.archive.object.Repository;
import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.RefusedException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;

/// Finds the machines that still back up a cluster, including those whose backup runs fail.
///
/// An old head does not prove that its machine has stopped, because every head is old after an
/// outage of the store. So this agent must also have watched the head stay unchanged, unless the
/// cluster is already compacted up to the head's revision.
final class SavingMachines {
  private final LongSupplier nanoTime;
  private final Map<String, Seen> heads = new HashMap<>();

  private record Seen(Instant written, long sinceNanos) {}

  SavingMachines(LongSupplier nanoTime) {
    this.nanoTime = nanoTime;
  }

  List<Compactor.Saved> in(Catalog catalog, ClusterState cluster, Instant now) {
    for (Catalog.Damage damage : catalog.damage()) {
      if (damage.path().endsWith("/" + Head.NAME)) {
        throw new RefusedException(
            "it is not known how far a machine has saved: " + damage.message(),
            Advice.of("see: ").run("fireweed points REPO"));
      }
    }
    Repository repository = catalog.repository();
    List<Compactor.Saved> saved = new ArrayList<>();
    for (Folder folder : catalog.folders()) {
      folder
          .head()
          .filter(head -> head.clusterId() == cluster.clusterId())
          .filter(head -> isStillSaving(repository.where(folder.headPath()), head, cluster, now))
          .ifPresent(head ->
              saved.add(
                  new Compactor.Saved(
                      folder.machineTitle(), repository.store().location(), head.revision())));
    }
    return saved;
  }

  /// Forgets how long the heads have been unchanged. It is called after a failure, during which the
  /// other machines may have been unable to save too.
  void forget() {
    heads.clear();
  }

  private boolean isStillSaving(String where, Head head, ClusterState cluster, Instant now) {
    Seen seen = heads.get(where);
    if (seen == null || !seen.written().equals(head.written())) {
      seen = new Seen(head.written(), nanoTime.getAsLong());
      heads.put(where, seen);
    }
    Duration silence = Alarms.silence(head.every());
    return head.written().plus(silence).isAfter(now)
        || (head.revision() > cluster.compactRevision()
            && nanoTime.getAsLong() - seen.sinceNanos() < silence.toNanos());
  }
}
