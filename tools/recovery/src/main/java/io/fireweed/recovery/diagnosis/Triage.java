package io.fireweed.recovery.diagnosis;

import java.util.List;
import java.util.Optional;

/// Names the one situation that an operator must deal with first.
///
/// A recovery replaces the cluster, so it is advised only when the facts rule out every milder
/// remedy. A disk that was not examined is assumed to be sound, and a silent machine is assumed to
/// be able to return.
final class Triage {
  private Triage() {}

  /// {@return the situation; nothing if the cluster is healthy, or if only the full checks can say
  /// what is wrong}
  static Optional<Situation> decide(Facts facts) {
    if (!facts.awaited().isEmpty()) {
      return Optional.of(
          facts.any(Facts.Voter::needsNewerEtcd)
              ? Situation.ETCD_TOO_OLD
              : Situation.RECOVERY_WAITING);
    }
    return switch (facts.service()) {
      case DISPUTED -> Optional.empty();
      case CONTRADICTS_BACKUPS -> Optional.of(Situation.WRONG_DATA);
      case SERVES, NO_SPACE -> withQuorum(facts);
      case REFUSES_ACCESS, NO_QUORUM -> withoutQuorum(facts);
    };
  }

  /// {@return whether the decision holds even if the members that run were merely slow to answer}
  static boolean isSure(Facts facts) {
    return switch (facts.service()) {
      case NO_QUORUM -> !facts.most(Facts.Voter::runs);
      case SERVES, NO_SPACE -> !facts.any(voter -> voter.reach() == Facts.Reach.LISTENS);
      case DISPUTED, CONTRADICTS_BACKUPS, REFUSES_ACCESS -> true;
    };
  }

  /// Problems with members come before a full db, because the defragmentation that frees space
  /// needs all members.
  private static Optional<Situation> withQuorum(Facts facts) {
    if (facts.any(Facts.Voter::needsNewerEtcd)) {
      return Optional.of(Situation.ETCD_TOO_OLD);
    } else if (facts.any(Facts.Voter::hasFullDisk)) {
      return Optional.of(Situation.DISK_FULL);
    } else if (mayTakeLeftOutMembers(facts)) {
      return Optional.of(Situation.RECOVERY_MISSED);
    } else if (facts.any(Facts.Voter::hasLostDisk)) {
      return Optional.of(Situation.DISK_LOST);
    } else if (facts.any(Facts.Voter::mayStart)) {
      return Optional.of(Situation.MEMBER_STOPPED);
    } else if (facts.any(Facts.Voter::isUnstarted)) {
      return Optional.of(Situation.MEMBER_UNSTARTED);
    } else if (facts.any(voter -> voter.reach() != Facts.Reach.ANSWERS)) {
      return Optional.of(Situation.MEMBER_SILENT);
    } else if (facts.service() == Facts.Service.NO_SPACE) {
      return Optional.of(Situation.DB_FULL);
    }
    return Optional.of(Situation.KEYS_DELETED).filter(_ -> facts.hasMassDeletion());
  }

  /// etcd accepts no new member while a voter is down. A full db harms clients, and so comes first
  /// too.
  private static boolean mayTakeLeftOutMembers(Facts facts) {
    List<String> down = facts.names(voter -> voter.reach() != Facts.Reach.ANSWERS);
    return !facts.leftOut().isEmpty()
        && facts.leftOut().containsAll(down)
        && (facts.service() == Facts.Service.SERVES || !down.isEmpty());
  }

  private static Optional<Situation> withoutQuorum(Facts facts) {
    if (facts.service() == Facts.Service.REFUSES_ACCESS
        && (facts.voters().isEmpty() || facts.most(Facts.Voter::runs))) {
      return Optional.of(Situation.ACCESS_REFUSED);
    } else if (facts.voters().isEmpty()) {
      return Optional.empty();
    } else if (facts.any(Facts.Voter::hasFullDisk)) {
      return Optional.of(Situation.DISK_FULL);
    } else if (facts.any(Facts.Voter::needsNewerEtcd)) {
      return Optional.of(Situation.ETCD_TOO_OLD);
    } else if (facts.most(Facts.Voter::runs)) {
      return Optional.of(Situation.NO_LEADER);
    } else if (facts.most(voter -> voter.runs() || voter.mayStart())) {
      return Optional.of(Situation.QUORUM_DOWN);
    } else if (facts.most(voter -> voter.runs() || voter.mayStart() || voter.isUnstarted())) {
      return Optional.of(Situation.MEMBER_UNSTARTED);
    }
    return Optional.of(
        facts.any(Facts.Voter::isSilent) ? Situation.MACHINE_SILENT : Situation.QUORUM_LOST);
  }
}
