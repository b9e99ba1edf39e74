package io.fireweed.recovery.diagnosis;

import java.util.Locale;

/// What has happened to a cluster. Scripts rely on these names, so they must not change.
public enum Situation {
  MEMBER_STOPPED,
  /// The cluster has a quorum, and a member hangs or its machine is silent.
  MEMBER_SILENT,
  /// A voter was added, and has never started. That may have cost the quorum.
  MEMBER_UNSTARTED,
  DISK_LOST,
  /// This machine's etcd is of an older release than the member's data, and exits at each start.
  ETCD_TOO_OLD,
  /// Starting the stopped members would bring the quorum back, unless disks that were not examined
  /// are lost.
  QUORUM_DOWN,
  /// A majority of the members run, but they have no quorum.
  NO_LEADER,
  QUORUM_LOST,
  /// The machines that answer cannot form a quorum, and a silent machine may only be cut off by the
  /// network.
  MACHINE_SILENT,
  REINSTALLED,
  RECOVERY_WAITING,
  RECOVERY_MISSED,
  /// The cluster serves, but has started empty or from old data.
  WRONG_DATA,
  KEYS_DELETED,
  DB_FULL,
  DISK_FULL,
  ACCESS_REFUSED;

  /// {@return the name that users see, such as `quorum-lost`}
  public String word() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  /// {@return whether the situation may be intended, so that the operator may have nothing to do}
  public boolean isNote() {
    return this == KEYS_DELETED;
  }
}
