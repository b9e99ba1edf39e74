package io.fireweed.recovery.pod;

import io.fireweed.recovery.pod.PodFacts.OwnAddress;
import io.fireweed.recovery.pod.PodFacts.Permit;
import io.fireweed.recovery.pod.PodFacts.Quorum;
import io.fireweed.recovery.pod.PodFacts.Recovery;
import io.fireweed.recovery.pod.PodFacts.Stored;
import io.fireweed.recovery.pod.PodFacts.Volume;

/// What a pod does next. No action opens a plan or gives up data, and each command still makes all
/// its own checks.
///
/// The rows are tried in this order:
///
/// - A permit beside a blank, replaced or removed member is revoked.
/// - A plan that an operator has begun is followed.
/// - After `node stop`, or a refusal that protects writes on its volume, the pod waits for an
///   operator.
/// - A whole member is started, and after a recovery the pod waits for all members.
/// - If there are a quorum and backups, the pod joins.
/// - The first pod founds the cluster if its volume is blank, the repository is initialised and
///   empty, and no pod runs etcd.
/// - In any other case the pod waits, raises the alarm `member`, and prints the command.
public sealed interface PodAction {
  /// The pod acts.
  enum Work implements PodAction {
    /// Only watches its member, which serves.
    SERVE,
    /// Revokes the permit.
    STOP,
    /// `fireweed node start`.
    START,
    /// `fireweed node join`, without any plan.
    JOIN,
    /// `fireweed node join --plan ID`.
    FOLLOW_PLAN,
    /// `fireweed node wait --all`.
    COMPARE_MEMBERS,
    FOUND,
    /// Enables authentication, and becomes ready after the first backup.
    FINISH_FOUNDING
  }

  /// The pod changes nothing, and waits for this.
  enum Wait implements PodAction {
    OPERATOR,
    OWN_MEMBER,
    OWN_ADDRESS,
    QUORUM,
    STORAGE,
    INITIALISATION,
    FOUNDER,
    FIRST_BACKUP,
    OWN_REPOSITORY,
    END_OF_PLAN,
    BEING_CALLED_LOST
  }

  /// {@return the action of the first row that applies}
  static PodAction choose(PodFacts facts) {
    if (hasOutdatedPermit(facts)) {
      return Work.STOP;
    }
    if (facts.recovery() == Recovery.BEGUN) {
      return facts.ownAddress() == OwnAddress.UNCONFIRMED ? Wait.OWN_ADDRESS : Work.FOLLOW_PLAN;
    }
    if (facts.permit() == Permit.WITHHELD) {
      return Wait.OPERATOR;
    }
    if (facts.volume().isStartable()
        && facts.quorum() != Quorum.REMOVED_MEMBER
        && facts.quorum() != Quorum.OTHER) {
      return withMember(facts);
    }
    return facts.ownAddress() == OwnAddress.UNCONFIRMED ? Wait.OWN_ADDRESS : withoutMember(facts);
  }

  private static boolean hasOutdatedPermit(PodFacts facts) {
    return (facts.permit() == Permit.STANDING || facts.permit() == Permit.LEFT_OVER)
        && (facts.volume() == Volume.BLANK
            || facts.volume() == Volume.REPLACED
            || facts.quorum() == Quorum.REMOVED_MEMBER);
  }

  /// None of these rows needs the repository.
  private static PodAction withMember(PodFacts facts) {
    if (facts.permit() != Permit.STANDING) {
      return Work.START;
    }
    if (facts.quorum() != Quorum.HERE) {
      return facts.quorum() == Quorum.NONE ? Wait.QUORUM : Wait.OWN_MEMBER;
    }
    if (facts.volume() == Volume.FOUNDER) {
      return Work.FINISH_FOUNDING;
    }
    return facts.volume() == Volume.RECOVERED ? Work.COMPARE_MEMBERS : Work.SERVE;
  }

  private static PodAction withoutMember(PodFacts facts) {
    return switch (facts.stored()) {
      case UNKNOWN -> Wait.STORAGE;
      case NOT_INITIALISED -> Wait.INITIALISATION;
      case FIRST_BACKUP_BEGUN -> Wait.FIRST_BACKUP;
      case NOTHING -> withoutBackups(facts);
      case OWN_BACKUPS, FOREIGN_BACKUPS -> withBackups(facts);
    };
  }

  /// Nobody joins before the first backup. So once a cluster has a second member, the repository
  /// keeps a first pod that has lost its volume from founding again.
  private static PodAction withoutBackups(PodFacts facts) {
    if (facts.quorum() != Quorum.NONE) {
      return Wait.FIRST_BACKUP;
    }
    if (facts.volume() != Volume.BLANK) {
      return Wait.QUORUM;
    }
    return facts.ownAddress() == OwnAddress.FIRST_OF_IDLE_PODS ? Work.FOUND : Wait.FOUNDER;
  }

  private static PodAction withBackups(PodFacts facts) {
    if (facts.quorum() != Quorum.NONE) {
      return facts.recovery() == Recovery.NONE ? Work.JOIN : Wait.END_OF_PLAN;
    }
    if (facts.recovery() == Recovery.NOT_CALLED_LOST) {
      return Wait.BEING_CALLED_LOST;
    }
    return facts.stored() == Stored.FOREIGN_BACKUPS ? Wait.OWN_REPOSITORY : Wait.QUORUM;
  }
}
