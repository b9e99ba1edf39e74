package io.fireweed.recovery.diagnosis;

import java.util.Locale;

/// What has happened to a cluster. Scripts rely on the words, so none is ever renamed.
public enum Situation {
  MEMBER_STOPPED,
  /// The cluster has a quorum, and a member hangs or its machine is silent.
  MEMBER_SILENT,
  /// A voter was added, and has never started. That may have cost the quorum.
  MEMBER_UNSTARTED,
  DISK_LOST,
  /// Starting members would bring the quorum back, unless disks are lost that nobody has seen.
  QUORUM_DOWN,
  /// A majority runs, and shows no quorum.
  NO_LEADER,
  QUORUM_LOST,
  /// The machines that answer cannot make a quorum, and another may only be cut off.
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

  /// {@return whether it may well be intended, so that nothing needs to be done}
  public boolean isNote() {
    return this == KEYS_DELETED;
  }
}
