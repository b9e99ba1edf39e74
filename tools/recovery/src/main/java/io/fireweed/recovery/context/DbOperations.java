package io.fireweed.recovery.context;

import io.fireweed.archive.catalog.ClusterGeneration;
import io.fireweed.archive.object.ObjectName;
import io.fireweed.archive.rows.Ancestry;
import io.fireweed.archive.rows.Users;
import io.fireweed.format.datadir.MemberDir;
import io.fireweed.format.fault.Finding;
import io.fireweed.format.peers.NewCluster;
import io.fireweed.format.peers.NewMember;
import io.fireweed.format.schema.ClusterId;
import io.fireweed.format.wal.WalMetadata;
import io.fireweed.recovery.directory.Revisions;
import io.fireweed.recovery.probe.ClientProbe;
import io.fireweed.restore.plan.Plan;
import io.fireweed.restore.plan.PlanDefinition;
import io.fireweed.restore.plan.RecoveryPoint;
import io.fireweed.restore.plan.Report;
import io.fireweed.restore.salvage.UncommittedTail;
import java.io.Closeable;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/// The work on dbs and logs that the decisions of a recovery ask for.
public interface DbOperations {
  /// A newly built member whose files have not been moved into the data directory yet.
  ///
  /// @param content the hash of the restore point
  /// @param hash the HashKV that the member has when it starts
  /// @param usersAndLeases a checksum of the users, roles and leases, which HashKV does not cover
  record Staged(MemberDir place, long content, long hash, long usersAndLeases) {}

  /// A restore point or running cluster that should have all writes of this machine's directories.
  interface Later extends Closeable {
    /// Checks whether the restore point or cluster has all writes of a directory. The result is
    /// empty if the directory cannot be read.
    Optional<Ancestry> of(MemberDir place, UncommittedTail tail) throws IOException;
  }

  /// Refuses if the disks have no room for a new member beside the old member.
  void requireRoom(long dbBytes) throws IOException;

  /// Uploads to the repository the backups that wait in this machine's spool.
  void uploadSpool(Plan plan) throws IOException;

  /// Refuses a plan for an earlier point if locks or users have changed since it was written.
  void requireCurrentRewind(Plan plan) throws IOException;

  /// Salvages a stopped member's directory, and uploads the writes that the backups lack.
  ///
  /// @param stopped the name of the old cluster's voter that ran on this machine
  Report report(Plan plan, Optional<MemberDir> place, Optional<String> stopped) throws IOException;

  /// Finds the revision that a directory reaches when its log is replayed. The result is empty if
  /// the directory cannot be read.
  default Optional<Long> findRevision(MemberDir place, UncommittedTail tail) throws IOException {
    return findExtent(place, tail).map(Revisions::revision);
  }

  /// {@return whether a directory has a sound db and all of its log}
  boolean isWhole(MemberDir place) throws IOException;

  /// Returns the ids of the voters at the end of a directory's log, or an empty list if the log is
  /// not intact.
  List<Long> findVoting(MemberDir place) throws IOException;

  /// Why etcd must not start on a directory.
  sealed interface Misfit {
    /// The directory's db is not the result of the directory's log.
    record OtherDb(String reason) implements Misfit {}

    record DamagedLog(String reason) implements Misfit {}
  }

  Optional<Misfit> findMisfit(MemberDir place) throws IOException;

  /// Prepares to compare directories with the restore point that a plan has chosen.
  ///
  /// @param standIn a member of the cluster that was built from the point. What is left of the
  ///   point in that cluster is then read instead.
  Later later(Plan plan, RecoveryPoint recoveryPoint, Optional<ClientProbe.Responder> standIn);

  /// Prepares to compare directories with a running cluster.
  ///
  /// @param saved the backups that the cluster continues, which may make a snapshot unnecessary
  /// @param isSuspect whether the cluster may lack changes of users even if its keys match
  Later later(ClientProbe.Responder serving, Optional<ClusterGeneration> saved, boolean isSuspect);

  /// Copies the writes that a machine uploaded for an earlier recovery plan to the current plan.
  void carryOver(Plan earlier, Plan plan, ObjectName tail) throws IOException;

  /// Builds the restore point that a plan has chosen, and returns the size of its db in bytes.
  long prepare(Plan plan, RecoveryPoint recoveryPoint) throws IOException;

  /// Builds a member's directories from the restore point, in a staging folder. Every member gets
  /// the state with which the new cluster's first members start.
  Staged stage(Plan plan, RecoveryPoint recoveryPoint, NewCluster cluster, NewMember member)
      throws IOException;

  /// Checks the pages, keys, users and leases of a member that was built, and has not run yet.
  ///
  /// @param usersAndLeases nothing if 0.3.0 or an earlier release has built the member
  void requireUnchanged(RecoveryPoint recoveryPoint, long hash, OptionalLong usersAndLeases)
      throws IOException;

  /// Builds directories that hold only a member id and a cluster id, in a staging folder.
  MemberDir stageEmpty(WalMetadata identity) throws IOException;

  /// Examines the restored point as this machine's clients will see it.
  ///
  /// @param late an old directory with writes beyond the point
  ClientNotes review(Plan plan, RecoveryPoint recoveryPoint, Optional<MemberDir> late)
      throws IOException;

  /// {@return why Kubernetes cannot decrypt the Secrets of a plan's point} Less serious findings
  /// are printed as warnings.
  ///
  /// @throws io.fireweed.format.fault.RefusedException if kubeadm's API server must first get a key
  ///   from the saved files
  Optional<Finding> checkSecrets(Plan plan, RecoveryPoint recoveryPoint) throws IOException;

  /// Records the recovered cluster in the repository, once, so that its backups continue the
  /// history from which it was restored.
  void recordRestore(Plan plan, RecoveryPoint recoveryPoint, ClusterId made) throws IOException;

  /// {@return whether users or roles have changed in a directory since a plan built it}
  boolean hasLaterUsers(MemberDir built, Plan plan, RecoveryPoint recoveryPoint) throws IOException;

  /// Checks whether the later directory, including its uncommitted log entries, has all committed
  /// writes of the earlier directory.
  Ancestry compare(MemberDir earlier, MemberDir later) throws IOException;

  /// Finds the revision and auth revision that a directory reaches when its log is replayed. The
  /// result is empty if the directory cannot be read.
  Optional<Revisions> findExtent(MemberDir place, UncommittedTail tail) throws IOException;

  /// {@return whether authentication is on in the point that the backups alone give for a plan}
  boolean hasAuthentication(PlanDefinition definition) throws IOException;

  /// {@return whether authentication is on at the end of a directory's log; false if the directory
  /// cannot be read}
  boolean hasAuthentication(MemberDir place) throws IOException;

  /// Returns the users and roles in a plan's restore point.
  Users users(Plan plan, RecoveryPoint recoveryPoint) throws IOException;
}
