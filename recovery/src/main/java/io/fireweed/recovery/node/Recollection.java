package io.fireweed.recovery.node;

import io.fireweed.archive.capture.KeptHead;
import io.fireweed.archive.object.Head;
import io.fireweed.format.disk.LocalDisk;
import io.fireweed.format.schema.ClusterId;
import java.util.Optional;
import java.util.Set;

/// What the work directory tells of the cluster, where the store or its backups are not found.
///
/// @param saved the last head that this machine wrote of its member's cluster
/// @param replaced the clusters that a plan is known to have replaced
record Recollection(Optional<KeptHead> saved, Set<Long> replaced) {

  Recollection {
    replaced = Set.copyOf(replaced);
  }

  static Recollection of(Machine machine) {
    return new Recollection(
        new WorkFiles.OnDisk(new LocalDisk(), machine).findLastHead(),
        new Guard(machine).replaced());
  }

  /// {@return what speaks against a cluster that answers} A restored one is beyond the old
  /// revisions.
  Optional<String> findObjection(RollCall.Voice serving) {
    long revision = serving.findRevision().orElse(serving.status().getHeader().getRevision());
    Optional<String> why =
        replaced.contains(serving.clusterId())
            ? Optional.of("a recovery has replaced it")
            : saved.flatMap(kept -> findObjection(kept, serving.clusterId(), revision));
    return why.map(
        text ->
            "cluster %s at %s, at revision %d, although %s"
                .formatted(new ClusterId(serving.clusterId()), serving.endpoint(), revision, text));
  }

  private static Optional<String> findObjection(KeptHead kept, long cluster, long revision) {
    Head head = kept.head();
    long seen = Math.max(head.seenRevision(), kept.revision());
    if (revision < seen) {
      return Optional.of("this machine has seen revision " + seen);
    }
    return Optional.of("its last backup contradicted the histories " + head.rivals())
        .filter(_ -> head.clusterId() == cluster && !head.rivals().isEmpty());
  }
}
