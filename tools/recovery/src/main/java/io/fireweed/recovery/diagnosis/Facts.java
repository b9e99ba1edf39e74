package io.fireweed.recovery.diagnosis;

import java.util.List;
import java.util.function.Predicate;

/// All that [Triage] decides by.
///
/// @param voters none if nothing tells who they are
/// @param awaited the machines that a recovery under way waits for
/// @param leftOut the machines that have missed a recovery, and have not joined since
/// @param hasMassDeletion whether an agent has just seen many keys deleted
record Facts(
    Service service,
    List<Voter> voters,
    List<String> awaited,
    List<String> leftOut,
    boolean hasMassDeletion) {

  /// What the cluster does for a client.
  enum Service {
    SERVES,
    /// It has a quorum, and etcd's alarm NOSPACE is raised.
    NO_SPACE,
    CONTRADICTS_BACKUPS,
    /// Something serves, but only the full checks can say what it is worth: two clusters, one that
    /// a recovery has replaced, or one with etcd's alarm CORRUPT.
    DISPUTED,
    /// No member has shown a quorum, and one refuses this machine's login or certificate.
    REFUSES_ACCESS,
    NO_QUORUM
  }

  enum Reach {
    /// It answers, or it runs and this machine cannot reach its client port.
    ANSWERS,
    /// It accepts clients, and does not answer. Upstream's etcd also does that from its start until
    /// it has had a quorum.
    LISTENS,
    /// Its machine refuses connections.
    STOPPED,
    SILENT
  }

  enum DiskState {
    SOUND,
    UNKNOWN,
    FULL,
    EMPTY,
    DAMAGED,
    /// It holds a cluster that a recovery has replaced.
    OUTDATED,
    /// The member was added, and has never started.
    NEW
  }

  record Voter(String name, Reach reach, DiskState disk) {
    boolean runs() {
      return reach == Reach.ANSWERS || reach == Reach.LISTENS;
    }

    boolean isSilent() {
      return reach == Reach.SILENT && !isUnstarted();
    }

    boolean isUnstarted() {
      return disk == DiskState.NEW && !runs();
    }

    /// {@return whether it is stopped, and cannot start on what its disk holds}
    boolean hasLostDisk() {
      return reach == Reach.STOPPED
          && (disk == DiskState.EMPTY || disk == DiskState.DAMAGED || disk == DiskState.OUTDATED);
    }

    /// {@return whether it is stopped, and nothing is known that speaks against starting it}
    boolean mayStart() {
      return reach == Reach.STOPPED && !hasLostDisk() && !isUnstarted();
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
