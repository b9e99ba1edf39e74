package io.fireweed.recovery.diagnosis;

import java.util.List;
import java.util.function.Predicate;

/// The facts on which [Triage] bases its decision.
///
/// @param voters empty if the voters are unknown
/// @param awaited the machines that an ongoing recovery waits for
/// @param leftOut the machines that have missed a recovery, and have not joined since
/// @param hasMassDeletion whether an agent has just seen many keys deleted
record Facts(
    Service service,
    List<Voter> voters,
    List<String> awaited,
    List<String> leftOut,
    boolean hasMassDeletion) {

  /// How the cluster behaves towards a client.
  enum Service {
    SERVES,
    /// The cluster has a quorum, but etcd's alarm NOSPACE is raised.
    NO_SPACE,
    CONTRADICTS_BACKUPS,
    /// A cluster serves, but only the full checks can say whether its data is right. For example,
    /// two clusters answer, a recovery has replaced this cluster, or etcd's alarm CORRUPT is
    /// raised.
    DISPUTED,
    /// No member has shown a quorum, and at least one member refuses this machine's login or
    /// certificate.
    REFUSES_ACCESS,
    NO_QUORUM
  }

  enum Reach {
    /// The member answers, or its peer port is open and this machine cannot reach its client port.
    ANSWERS,
    /// The member accepts connections from clients, but does not answer. Upstream etcd also behaves
    /// like this from its start until it first has a quorum.
    LISTENS,
    /// The member's machine refuses connections.
    STOPPED,
    SILENT
  }

  enum DiskState {
    SOUND,
    UNKNOWN,
    FULL,
    EMPTY,
    DAMAGED,
    /// The disk holds a member of a cluster that a recovery has replaced.
    OUTDATED,
    /// The member was added, and has never started.
    NEW,
    /// The disk is sound, but this machine's etcd is too old for it.
    TOO_NEW,
    /// This machine has no data, and is to take the member's place at another address.
    MOVED
  }

  record Voter(String name, Reach reach, DiskState disk) {
    boolean runs() {
      return reach == Reach.ANSWERS || reach == Reach.LISTENS;
    }

    boolean isSilent() {
      return reach == Reach.SILENT && !isUnstarted();
    }

    boolean isUnstarted() {
      return disk == DiskState.NEW && reach != Reach.ANSWERS;
    }

    /// {@return whether the member is stopped, and cannot start from its disk}
    boolean hasLostDisk() {
      return reach == Reach.STOPPED
          && (disk == DiskState.EMPTY || disk == DiskState.DAMAGED || disk == DiskState.OUTDATED);
    }

    /// {@return whether the member is stopped, and there is no known reason not to start it}
    boolean mayStart() {
      return reach == Reach.STOPPED && !hasLostDisk() && !isUnstarted() && !needsNewerEtcd();
    }

    boolean needsNewerEtcd() {
      return disk == DiskState.TOO_NEW;
    }

    boolean isReplacedHere() {
      return disk == DiskState.MOVED && !runs();
    }

    boolean hasFullDisk() {
      return disk == DiskState.FULL;
    }
  }

  Facts {
    voters = List.copyOf(voters);
    awaited = List.copyOf(awaited);
    leftOut = List.copyOf(leftOut);
  }

  List<String> names(Predicate<Voter> wanted) {
    return voters.stream().filter(wanted).map(Voter::name).toList();
  }

  boolean any(Predicate<Voter> wanted) {
    return voters.stream().anyMatch(wanted);
  }

  boolean most(Predicate<Voter> wanted) {
    return names(wanted).size() > voters.size() / 2;
  }
}
