package io.fireweed.restore.cluster;

import io.fireweed.host.verify.Examination.Keyspace;
import java.util.List;

/// What a restore has done.
///
/// @param snapshotRevision the newest revision in the snapshot, 0 if it has none
/// @param revision where the restored store stands; higher after a bump
/// @param dbBytes length of the db of one member
/// @param remarks what the db holds that the cluster may stumble over, or what was changed to fit
/// @param keyspace whose keys they are
public record RestoreReport(
    RestorePlan plan,
    long snapshotRevision,
    long revision,
    long dbBytes,
    List<Remark> remarks,
    Keyspace keyspace) {
  public RestoreReport {
    remarks = List.copyOf(remarks);
  }
}
