package io.fireweed.recovery.pod;

import io.fireweed.recovery.pod.PodFacts.Permit;
import io.fireweed.recovery.pod.PodFacts.Quorum;
import io.fireweed.recovery.pod.PodFacts.Recovery;
import io.fireweed.recovery.pod.PodFacts.Role;
import io.fireweed.recovery.pod.PodFacts.Stored;
import io.fireweed.recovery.pod.PodFacts.Volume;

/// What a pod does next. No action opens a plan or gives up data, and each command still runs all
/// its own checks.
///
/// The first of these rules that applies decides:
///
/// - The permit is revoked if the volume is blank, or its member was replaced or removed.
/// - The pod follows a plan that an operator has begun.
/// - After `node stop`, or a refusal that protects writes on its volume, the pod waits for an
///   operator.
/// - An intact member is started. After a recovery, the pod then waits for all members.
/// - If the cluster has a quorum and backups, the pod joins it.
/// - The first pod founds the cluster if its volume is blank, the repository is initialised and
///   empty, and no pod runs etcd.
/// - In any other case the pod waits, raises the alarm `member`, and prints the command.
public sealed interface PodAction {
  /// The pod acts.
  enum Work implements PodAction {
    /// Only watches the member, which serves.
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

  /// The pod changes nothing. Each constant names what it waits for.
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

  /// {@return the action of the first rule that applies}
  static PodAction choose(PodFacts facts) {
    if (hasOutdatedPermit(facts)) {
      return Work.STOP;
    }
    if (facts.recovery() == Recovery.BEGUN) {
      return facts.role() == Role.UNCONFIRMED ? Wait.OWN_ADDRESS : Work.FOLLOW_PLAN;
    }
    if (facts.permit() == Permit.WITHHELD) {
      return Wait.OPERATOR;
    }
    if (facts.volume().isStartable()
        && facts.quorum() != Quorum.REMOVED_MEMBER
        && facts.quorum() != Quorum.OTHER) {
      return withMember(facts);
    }
    return facts.role() == Role.UNCONFIRMED ? Wait.OWN_ADDRESS : withoutMember(facts);
  }

  private static boolean hasOutdatedPermit(PodFacts facts) {
    return (facts.permit() == Permit.STANDING || facts.permit() == Permit.LEFT_OVER)
        && (facts.volume() == Volume.BLANK
            || facts.volume() == Volume.REPLACED
            || facts.quorum() == Quorum.REMOVED_MEMBER);
  }

  /// None of these rules needs the repository, so an intact member starts even if the storage is
  /// down.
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

  /// No pod joins before the first backup. So a cluster with a second member always has backups,
  /// and they keep the first pod from founding another cluster if it loses its volume.
  private static PodAction withoutBackups(PodFacts facts) {
    if (facts.quorum() != Quorum.NONE) {
      return Wait.FIRST_BACKUP;
    }
    if (facts.volume() != Volume.BLANK) {
      return Wait.QUORUM;
    }
    return facts.role() == Role.POSSIBLE_FOUNDER ? Work.FOUND : Wait.FOUNDER;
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
