package io.fireweed.recovery.node;

import io.fireweed.archive.object.RestoreRecord;
import io.fireweed.format.schema.ClusterId;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/// A cluster that has taken over, and has lost its quorum before its first backup. One member of it
/// is enough to tell, if that is at a higher revision.
///
/// @param known clusters that backups and plans have their own word on
record LaterCluster(Set<Long> known, List<RestoreRecord> restores) {
  static LaterCluster by(Descent descent) throws IOException {
    OtherRepository other = descent.other();
    return new LaterCluster(
        Set.copyOf(
            other.listAfter(
                descent.catalog(),
                descent.plans(),
                (listed, plans) -> List.copyOf(Successors.clustersOf(listed, plans)))),
        other.listAfter(
            descent.catalog(),
            descent.plans(),
            (listed, _) -> List.copyOf(listed.restores().values())));
  }

  /// {@return a member of one that has written beyond a revision}
  ///
  /// @param ahead members of other clusters that are beyond it
  Optional<Flaw> findAmong(List<PeerCall.Standing> ahead, RollCall call) {
    return ahead.stream()
        .filter(one -> !known.contains(one.clusterId()))
        .filter(one -> one.revision() > startOf(one.clusterId()))
        .filter(one -> call.findServing(id -> id == one.clusterId()).isEmpty())
        .findFirst()
        .map(
            one ->
                new Flaw(
                    "also cluster %s at %s, without a quorum and at the later revision %d; it may have writes that no backup has"
                        .formatted(new ClusterId(one.clusterId()), one.endpoint(), one.revision()),
                    OtherClusters.FOR_THOSE_WRITES));
  }

  private long startOf(long cluster) {
    return restores.stream()
        .filter(restore -> restore.clusterId() == cluster)
        .mapToLong(RestoreRecord::startRevision)
        .min()
        .orElse(1);
  }
}
