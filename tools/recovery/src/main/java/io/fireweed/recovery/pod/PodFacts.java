package io.fireweed.recovery.pod;

/// The facts on which [PodAction#choose] bases its decision.
public record PodFacts(
    Volume volume, Permit permit, Quorum quorum, Stored stored, Recovery recovery, Role role) {
  /// What the data directory holds.
  public enum Volume {
    BLANK,
    /// Some files of a member, but not enough to start it.
    REMAINS,
    /// A member of a cluster that a plan has replaced or given up.
    REPLACED,
    /// A member whose join or recovery was interrupted.
    JOINING,
    /// The first member of a cluster that may still lack its root user or its first backup.
    FOUNDER,
    /// A member that a plan has built, and that has not been compared with all other members yet.
    RECOVERED,
    MEMBER;

    boolean isStartable() {
      return this == FOUNDER || this == RECOVERED || this == MEMBER;
    }
  }

  /// Whether the script `run-etcd` may run etcd.
  public enum Permit {
    NONE,
    /// The permit names the member on the volume.
    STANDING,
    /// A permit is left over from an interrupted command, or from another directory.
    LEFT_OVER,
    /// There is no permit, and only an operator may grant one.
    WITHHELD
  }

  /// Which members serve at the configured endpoints.
  public enum Quorum {
    NONE,
    /// The member on this volume serves.
    HERE,
    /// Other members serve, and list the member on this volume.
    LISTS_MEMBER,
    /// Other members of the same cluster serve, and have removed the member on this volume.
    REMOVED_MEMBER,
    /// A cluster serves, and this volume holds no member of it.
    OTHER
  }

  /// What the repository holds.
  public enum Stored {
    /// The repository does not answer, or was not listed because this pod's member serves.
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
    /// No operator has begun the plan since the cluster last had a quorum, or this pod has nothing
    /// left to do for it.
    DORMANT,
    /// The plan has begun, but this pod cannot confirm that its old member is stopped: the volume
    /// lacks that member, and `--lost` does not name it.
    NOT_CALLED_LOST,
    BEGUN
  }

  /// The role that this pod can take among the pods of its StatefulSet.
  public enum Role {
    /// The pod's DNS name does not resolve to this pod. The pod is very new, or another pod has
    /// replaced it.
    UNCONFIRMED,
    /// This is the first pod, its name resolves to it, and all pods are up without running etcd.
    POSSIBLE_FOUNDER,
    ORDINARY
  }
}
