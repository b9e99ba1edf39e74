package io.fireweed.recovery.node;

import io.fireweed.archive.capture.KeptHead;
import io.fireweed.archive.catalog.Folder;
import io.fireweed.archive.point.StandbyPoint;
import io.fireweed.recovery.plan.Plan;
import io.fireweed.recovery.point.LaterWrites;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/// What this machine has backed up of a plan's cluster, and the plan's repository lacks: that may
/// be an old copy, or its disk not mounted, or the writes lie in a spool or a standby.
record Unsaved(Node node, Plan plan) {
  /// @param revision that this machine has backed up
  record Found(long revision, String text) {}

  Optional<Found> findBeyond(long revision) throws IOException {
    if (plan.opening().at().isPresent()) {
      return Optional.empty();
    }
    Optional<Found> kept = findKept(revision);
    Optional<StandbyPoint> standby = node.backups().findStandby();
    return kept.isPresent()
            || standby.isEmpty()
            || !DiskSalvage.isOfOneLife(revision, standby.get().revision())
        ? kept
        : LaterWrites.findInStandby(
                standby.get(), node.backups().catalog(), node.lineOf(plan), revision)
            .map(text -> new Found(standby.get().revision(), text));
  }

  private Optional<Found> findKept(long revision) throws IOException {
    List<String> line = node.lineOf(plan).folders().stream().map(Folder::history).toList();
    List<String> known = node.backups().catalog().folders().stream().map(Folder::history).toList();
    Optional<Long> made = plan.findClusterId();
    return node.files().keptHeads().stream()
        .filter(kept -> !made.equals(Optional.of(kept.head().clusterId())))
        .max(KeptHead.ORDER)
        .filter(kept -> kept.revision() > revision && kept.head().rivals().isEmpty())
        .filter(
            kept -> line.contains(kept.head().history()) || !known.contains(kept.head().history()))
        .map(
            kept ->
                new Found(
                    kept.revision(),
                    "this machine has backed up revision %d, and the repository ends at %d"
                        .formatted(kept.revision(), revision)));
  }
}
