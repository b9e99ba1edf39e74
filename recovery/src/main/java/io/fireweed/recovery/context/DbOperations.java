package io.fireweed.recovery.context;

import io.fireweed.archive.catalog.ClusterGeneration;
import io.fireweed.archive.object.ObjectName;
import io.fireweed.archive.rows.Ancestry;
import io.fireweed.archive.rows.Users;
import io.fireweed.format.datadir.MemberDir;
import io.fireweed.format.peers.NewCluster;
import io.fireweed.format.peers.NewMember;
import io.fireweed.format.schema.ClusterId;
import io.fireweed.format.wal.WalMetadata;
import io.fireweed.recovery.directory.Revisions;
import io.fireweed.recovery.probe.ClientProbe;
import io.fireweed.restore.plan.Plan;
import io.fireweed.restore.plan.Report;
import io.fireweed.restore.plan.Verdict;
import io.fireweed.restore.salvage.UncommittedTail;
import java.io.Closeable;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/// The work on dbs and logs that the decisions of a recovery ask for.
public interface DbOperations {
  /// A member that is built, and not in its place yet.
  ///
  /// @param content the hash of the point
  /// @param hash its HashKV when it starts
  /// @param usersAndLeases the checksum of what HashKV does not cover
  record Staged(MemberDir place, long content, long hash, long usersAndLeases) {}

  /// A state that is to have all writes of this machine's directories.
  interface Later extends Closeable {
    /// {@return nothing if the directory cannot be read}
    Optional<Ancestry> of(MemberDir place, UncommittedTail tail) throws IOException;

    @Override
    default void close() throws IOException {}
  }

  /// Refuses disks on which a new member does not fit beside the old one.
  void requireRoom(long dbBytes) throws IOException;

  /// Copies into the store what this machine's agent has spooled.
  default void uploadSpool(Plan plan) throws IOException {}

  /// Warns of the locks that a plan for an earlier point would give back to former holders.
  default void warnOfStaleLocks(Plan plan) throws IOException {}

  /// Salvages a stopped member's directory, and stores what it has beyond the repository.
  ///
  /// @param stopped the old voter that this machine had
  Report report(Plan plan, Optional<MemberDir> place, Optional<String> stopped) throws IOException;

  /// {@return how far a directory is; nothing if that cannot be read}
  Optional<Long> findRevision(MemberDir place, UncommittedTail tail) throws IOException;

  /// {@return whether a directory has a sound db and all of its log}
  default boolean isWhole(MemberDir place) throws IOException {
    return true;
  }

  /// {@return the ids that vote at the end of a directory's log; none unless that is whole}
  default List<Long> findVoting(MemberDir place) throws IOException {
    return List.of();
  }

  /// Why etcd must not start on a directory.
  sealed interface Misfit {
    /// Its log has not led to its db.
    record OtherDb(String reason) implements Misfit {}

    record DamagedLog(String reason) implements Misfit {}
  }

  default Optional<Misfit> findMisfit(MemberDir place) throws IOException {
    return Optional.empty();
  }

  /// {@return the fixed point}
  Later later(Plan plan, Verdict verdict);

  /// {@return what is left of the fixed point in the cluster that was built from it}
  Later later(Plan plan, Verdict verdict, ClientProbe.Responder serving);

  /// {@return the cluster of a member that serves}
  ///
  /// @param saved the backups that it goes on from, which may spare it a snapshot
  /// @param isSuspect whether it may lack users where it has the keys
  Later later(ClientProbe.Responder serving, Optional<ClusterGeneration> saved, boolean isSuspect);

  /// Stores for a plan what a disk has added to an earlier one.
  default void carryOver(Plan earlier, Plan plan, ObjectName tail) throws IOException {}

  /// Builds the fixed point. {@return the size of its db}
  long prepare(Plan plan, Verdict verdict) throws IOException;

  /// {@return the directories as the cluster's first members have them, for any member}
  Staged stage(Plan plan, Verdict verdict, NewCluster cluster, NewMember member) throws IOException;

  /// Checks the pages, keys, users and leases of a member that was built, and has not run yet.
  ///
  /// @param usersAndLeases nothing if 0.3.0 or an earlier release has built the member
  default void requireUnchanged(Verdict verdict, long hash, OptionalLong usersAndLeases)
      throws IOException {}

  /// {@return directories with nothing but a member's ids}
  MemberDir stageEmpty(WalMetadata identity) throws IOException;

  /// Looks at the restored point as this machine's clients will, and refuses if they cannot work.
  ///
  /// @param late an old directory with writes beyond the point
  default ClientNotes review(Plan plan, Verdict verdict, Optional<MemberDir> late)
      throws IOException {
    return ClientNotes.NONE;
  }

  /// Records the new cluster once, so that its backups continue this history.
  void recordRestore(Plan plan, Verdict verdict, ClusterId made) throws IOException;

  /// {@return whether a directory that a plan has built has changed users or roles since}
  default boolean hasLaterUsers(MemberDir built, Plan plan, Verdict verdict) throws IOException {
    return false;
  }

  /// {@return how what one directory has committed stands to all that another has}
  default Ancestry compare(MemberDir earlier, MemberDir later) throws IOException {
    return Ancestry.UNSHOWN;
  }

  /// {@return as [#findRevision], with the changes of users}
  default Optional<Revisions> findExtent(MemberDir place, UncommittedTail tail) throws IOException {
    return findRevision(place, tail).map(revision -> new Revisions(revision, 1));
  }

  /// {@return the users and roles of a plan's point}
  Users users(Plan plan, Verdict verdict) throws IOException;
}
