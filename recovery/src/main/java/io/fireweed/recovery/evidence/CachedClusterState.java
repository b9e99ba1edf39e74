package io.fireweed.recovery.evidence;

import io.fireweed.archive.catalog.SurvivingRowCheck;
import io.fireweed.archive.object.Head;
import io.fireweed.archive.object.Keys;
import io.fireweed.backup.check.continuity.CompactedEnd;
import io.fireweed.backup.check.continuity.SavedUsers;
import io.fireweed.backup.workdir.KeptHead;
import io.fireweed.format.schema.ClusterId;
import io.fireweed.recovery.guard.Guard;
import io.fireweed.recovery.machine.Machine;
import io.fireweed.recovery.machine.WorkFiles;
import io.fireweed.recovery.probe.ClientProbe;
import io.fireweed.restore.compare.RestoreGraph;
import java.io.IOException;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/// What the work directory remembers of the cluster, for when its backups cannot be found.
///
/// @param saved the last head that this machine wrote for its member's cluster
/// @param replaced the clusters that a plan is known to have replaced
/// @param keys the keys of the configuration
public record CachedClusterState(Optional<KeptHead> saved, Set<Long> replaced, Keys keys) {

  public CachedClusterState {
    replaced = Set.copyOf(replaced);
  }

  public static CachedClusterState of(Machine machine, Keys keys, Consumer<String> skipped) {
    return new CachedClusterState(
        WorkFiles.OnDisk.forAnyUser(machine, skipped).findLastHead(),
        new Guard(machine).replaced(skipped),
        keys);
  }

  /// {@return why a running cluster is not the remembered one}
  public Optional<String> findObjection(ClientProbe.Responder serving) throws IOException {
    if (replaced.contains(serving.clusterId())) {
      return Optional.of("a recovery has replaced it");
    }
    return saved.isEmpty() ? Optional.empty() : findObjection(saved.get(), serving);
  }

  private Optional<String> findObjection(KeptHead kept, ClientProbe.Responder serving)
      throws IOException {
    Head head = kept.head();
    long revision = serving.findRevision().orElse(serving.status().getHeader().getRevision());
    long seen = Math.max(head.seenRevision(), kept.revision());
    if (revision < seen) {
      return Optional.of("this machine has seen revision " + seen);
    }
    if (head.clusterId() == serving.clusterId() && !head.rivals().isEmpty()) {
      return Optional.of(
          "its last backup contradicted the histories " + String.join(", ", head.rivals()));
    }
    // Only a restore gets so far beyond the old revisions.
    if (RestoreGraph.isBumpBetween(seen, revision)) {
      return Optional.empty();
    }
    if (head.clusterId() != serving.clusterId()) {
      return Optional.of("this machine has saved cluster " + new ClusterId(head.clusterId()));
    }
    if (serving.hasCompacted(head.revision())
        && serving.connection().survivorsOf(new CompactedEnd(Optional.empty(), Optional.of(kept)))
            == SurvivingRowCheck.Finding.DIFFERS) {
      return Optional.of(
          "this machine has saved another cluster: " + BackupLineage.OTHER_SURVIVORS);
    }
    boolean canCompare =
        kept.keyId().equals(keys.hasLinkKey() ? Optional.of(keys.id()) : Optional.empty());
    return canCompare
        ? serving
            .connection()
            .findContradiction(
                head, new SavedUsers(Optional.empty(), Optional.of(kept.folder())), keys)
            .map(why -> "this machine has saved another cluster: " + why)
        : Optional.empty();
  }
}
