package io.fireweed.recovery.diagnosis;

import io.fireweed.format.datadir.MemberDir;
import io.fireweed.format.disk.LocalDisk;
import io.fireweed.format.wal.WalMetadata;
import io.fireweed.recovery.directory.Directories;
import io.fireweed.recovery.directory.DiskDirectories;
import io.fireweed.recovery.machine.DiskNote;
import io.fireweed.recovery.settings.MemberCheck;
import io.fireweed.restore.plan.Peer;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/// The disk of this machine's member.
///
/// @param cluster the cluster id in the member's WAL
/// @param voters the voters in the member's db; empty if the db cannot be read
record OwnDisk(Facts.DiskState state, Optional<Long> cluster, List<Peer> voters) {
  static final OwnDisk UNKNOWN = new OwnDisk(Facts.DiskState.UNKNOWN, Optional.empty(), List.of());

  /// Takes a quick look at the directory. It takes no locks, so that the member can start at any
  /// moment, and it does not find damage inside the files.
  static OwnDisk glance(MemberDir place) throws IOException {
    if (!MemberCheck.isOpen(place.dataDir())) {
      return UNKNOWN;
    }
    Directories directories = new DiskDirectories(new LocalDisk(), place);
    Optional<Long> cluster = directories.findWholeIdentity().map(WalMetadata::clusterId);
    Facts.DiskState state =
        DiskNote.examine(place)
            .map(OwnDisk::stateOf)
            .orElse(cluster.isEmpty() ? Facts.DiskState.DAMAGED : Facts.DiskState.UNKNOWN);
    return new OwnDisk(state, cluster, directories.findVoters(place));
  }

  static Facts.DiskState stateOf(DiskNote note) {
    return switch (note) {
      case EMPTY -> Facts.DiskState.EMPTY;
      case FULL -> Facts.DiskState.FULL;
    };
  }
}
