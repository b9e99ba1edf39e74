package io.fireweed.archive.point.write;

import io.fireweed.archive.point.replay.Scratch;
import io.fireweed.client.defrag.DbSizes;
import io.fireweed.client.defrag.DefragRule;
import io.fireweed.host.Defragmentation;
import java.io.IOException;
import java.nio.file.Path;

/// Decides whether a db that is changed in place may keep its free pages.
///
/// Any db may if it is tight by the rule of [Defragmentation]. The db of a new member may have more
/// free pages, as after a restore with `etcdutl`, if they can do the cluster no harm. Other dbs may
/// not: an extract must not carry deleted values in free pages.
///
/// Only the quota that the new member is known to have can show that. The quota of the old cluster
/// shows nothing, because a reinstalled machine may have lost the flag.
///
/// @param wasFull whether the cluster had a NOSPACE alarm at the point
/// @param defragmentedBytes the size of the db after etcd's defragmentation
record SizeRule(Scratch scratch, boolean wasFull, long defragmentedBytes) {
  /// {@return whether a db may stay as it is at some size}
  boolean accepts(Path db, long sizeBytes) throws IOException {
    return Defragmentation.isTight(sizeBytes, defragmentedBytes)
        || (!wasFull
            && scratch.hasRoomForMembersOf(db, sizeBytes)
            && scratch
                .findMemberQuotaBytes()
                .filter(quota -> isHarmless(sizeBytes, quota))
                .isPresent());
  }

  private boolean isHarmless(long sizeBytes, long quotaBytes) {
    return sizeBytes < quotaBytes / 2
        && !DefragRule.holds(
            DefragRule.USUAL, new DbSizes(sizeBytes, defragmentedBytes, quotaBytes).names());
  }
}
