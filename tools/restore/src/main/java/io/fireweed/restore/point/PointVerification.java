package io.fireweed.restore.point;

import io.fireweed.archive.point.write.BuiltPoint;
import io.fireweed.host.verify.VerifyReport;
import io.fireweed.restore.folder.TakenFile;
import java.util.Optional;

/// The result of verifying a point.
///
/// @param report of its db, with the HashKV of the revision that was named
/// @param built how far it is proven and what it lacks, if it is of a repository
/// @param taken which file it is, if it is of a folder of snapshots
public record PointVerification(
    VerifyReport report, Optional<BuiltPoint> built, Optional<TakenFile> taken) {
  /// {@return whether nothing is damaged, and nothing is known to be missing}
  public boolean isSound() {
    return report.isSound()
        && built.map(BuiltPoint::isComplete).orElse(true)
        && taken.map(TakenFile::isComplete).orElse(true);
  }
}
