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

/// What this machine's work directory remembers about the cluster. A running cluster is compared
/// with this state when the backups cannot be found.
///
/// @param saved the last backup status that this machine wrote for its member's cluster
/// @param replaced the clusters that a plan is known to have replaced
/// @param keys the repository keys from the configuration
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

  /// Finds a reason why a running cluster is not the cluster that this machine remembers.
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
    // Only the revision bump of a restore takes a cluster so far beyond the remembered revision.
    if (RestoreGraph.isBumpBetween(seen, revision)) {
      return Optional.empty();
    }
    if (head.clusterId() != serving.clusterId()) {
      return Optional.of("this machine has saved cluster " + new ClusterId(head.clusterId()));
    }
    return findContradiction(kept, serving)
        .map(why -> "this machine has saved another cluster: " + why);
  }

  private Optional<String> findContradiction(KeptHead kept, ClientProbe.Responder serving)
      throws IOException {
    if (serving.hasCompacted(kept.head().revision()) && hasOtherSurvivingRows(kept, serving)) {
      return Optional.of(BackupEndCheck.OTHER_SURVIVORS);
    }
    boolean canCompare =
        kept.keyId().equals(keys.hasLinkKey() ? Optional.of(keys.id()) : Optional.empty());
    if (!canCompare) {
      return Optional.empty();
    }
    SavedUsers users = new SavedUsers(Optional.empty(), Optional.of(kept.folder()));
    return serving.connection().findContradiction(kept.head(), users, keys);
  }

  private static boolean hasOtherSurvivingRows(KeptHead kept, ClientProbe.Responder serving)
      throws IOException {
    CompactedEnd end = new CompactedEnd(Optional.empty(), Optional.of(kept));
    return serving.connection().survivorsOf(end) == SurvivingRowCheck.Finding.DIFFERS;
  }
}
