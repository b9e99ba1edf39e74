package io.fireweed.restore.cluster;

import io.fireweed.format.datadir.MemberDir;
import io.fireweed.format.disk.Disk;
import io.fireweed.format.peers.NewMember;
import io.fireweed.format.raftlog.RaftSnapshot;
import io.fireweed.format.schema.EtcdRelease;
import io.fireweed.format.schema.Membership;
import io.fireweed.format.snap.SnapFile;
import io.fireweed.format.wal.RestoreRelease;
import io.fireweed.format.wal.RestoreWal;
import java.io.IOException;
import java.util.List;

/// The WAL and the raft snapshot with which a restored member starts.
final class MemberLog {
  private static final long TERM = 1;

  private MemberLog() {}

  /// Writes both into directories that are empty.
  static void write(Disk disk, MemberDir build, RestorePlan plan, NewMember self)
      throws IOException {
    RestoreRelease release = releaseOf(plan.release());
    List<NewMember> members = plan.cluster().members();
    RestoreWal.Recipe recipe =
        new RestoreWal.Recipe(
            self.id().value(),
            plan.cluster().id().value(),
            members.stream()
                .map(m -> new RestoreWal.Member(m.id().value(), m.row().value()))
                .toList(),
            release);
    RestoreWal.write(disk, build.walDir(), recipe);
    RaftSnapshot snapshot =
        new RaftSnapshot(
            Membership.founded(members.stream().map(NewMember::row).toList()).encodeWithPast(),
            recipe.confState(),
            members.size(),
            TERM);
    SnapFile.write(disk, build.snapDir(), snapshot, release.dialect());
  }

  /// A newer etcd reads the log of the release before it, or no member could be upgraded.
  private static RestoreRelease releaseOf(EtcdRelease release) {
    return switch (release.nearestKnown().minor()) {
      case 4 -> RestoreRelease.V3_4;
      case 5 -> RestoreRelease.V3_5;
      case 6 -> RestoreRelease.V3_6;
      default -> RestoreRelease.V3_7;
    };
  }
}
