package io.fireweed.recovery.pod;

/// All that [PodAction#choose] decides by.
public record PodFacts(
    Volume volume,
    Permit permit,
    Quorum quorum,
    Stored stored,
    Recovery recovery,
    OwnAddress ownAddress) {
  /// What the data directory holds.
  public enum Volume {
    BLANK,
    /// Files of a member that cannot start.
    REMAINS,
    /// A member of a cluster that a plan has replaced or given up.
    REPLACED,
    /// A member whose join or recovery was interrupted.
    JOINING,
    /// The first member of a cluster that may still lack its root user or its first backup.
    FOUNDER,
    /// A member that a plan has built, and that was not compared with all others yet.
    RECOVERED,
    MEMBER;

    boolean isStartable() {
      return this == FOUNDER || this == RECOVERED || this == MEMBER;
    }
  }

  /// Whether the script may run etcd.
  public enum Permit {
    NONE,
    /// The permit names the member on the volume.
    STANDING,
    /// A permit is left over from an interrupted command, or from another directory.
    LEFT_OVER,
    /// There is no permit, and an operator must decide.
    WITHHELD
  }

  /// Who serves at the configured endpoints.
  public enum Quorum {
    NONE,
    /// The member on this volume serves.
    HERE,
    /// Others serve, and list the member on this volume.
    LISTS_MEMBER,
    /// Others of the same cluster serve, and have removed the member on this volume.
    REMOVED_MEMBER,
    /// A cluster serves of which this volume has no member.
    OTHER
  }

  /// What the repository holds.
  public enum Stored {
    /// It does not answer, or was not listed because a whole member serves.
    UNKNOWN,
    NOT_INITIALISED,
    /// No backup and no plan, of any cluster.
    NOTHING,
    /// A first backup that is not complete yet.
    FIRST_BACKUP_BEGUN,
    OWN_BACKUPS,
    /// An imported snapshot, or the backups of a cluster with another name or at other addresses.
    FOREIGN_BACKUPS
  }

  /// What an open plan means for this pod.
  public enum Recovery {
    NONE,
    /// No operator has begun it since the cluster last had a quorum, or this pod has no part left.
    DORMANT,
    /// It has begun. But this pod lacks the old member, and `--lost` does not name it.
    NOT_CALLED_LOST,
    BEGUN
  }

  /// This pod among the others.
  public enum OwnAddress {
    /// Its name does not lead to its address. It is very new, or another pod has replaced it.
    UNCONFIRMED,
    /// It is the first pod, and all others are up and run no etcd.
    FIRST_OF_IDLE_PODS,
    CONFIRMED
  }
}
