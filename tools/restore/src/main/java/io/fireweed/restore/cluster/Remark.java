package io.fireweed.restore.cluster;

import io.fireweed.format.bbolt.ReadTx;
import io.fireweed.format.schema.EtcdBucket;
import io.fireweed.format.schema.EtcdRelease;
import io.fireweed.format.schema.check.SchemaFinding;
import io.fireweed.format.wire.Bytes;
import java.util.List;

/// Something in the db of the snapshot that the new cluster may stumble over.
///
/// @param text one sentence, without a full stop

public record Remark(Kind kind, String text) {
  /// What became of it.
  public enum Kind {
    /// The row was left unchanged.
    LEFT,
    /// The row is damaged, and was left unchanged because the operator has waived the check.
    DAMAGED,
    /// It was changed to fit.
    CHANGED,
    /// The db is of a release that this program does not know.
    NEWER_RELEASE
  }

  static Remark ofNewer(EtcdRelease release, ReadTx snapshot) {
    List<Bytes> unknown =
        snapshot.bucketNames().stream().filter(name -> EtcdBucket.find(name).isEmpty()).toList();
    return new Remark(
        Kind.NEWER_RELEASE,
        "the data was "
            + new SchemaFinding.NewerRelease(release).message()
            + (unknown.isEmpty()
                ? ""
                : "; the unknown buckets "
                    + unknown
                    + " are copied unchanged from the full snapshot"));
  }
}
