package io.fireweed.recovery.node;

import io.fireweed.api.rpc.mvcc.KeyValue;
import io.fireweed.format.datadir.MemberDir;
import io.fireweed.format.peers.NewCluster;
import io.fireweed.format.peers.NewMember;
import io.fireweed.format.schema.ClusterId;
import io.fireweed.format.wal.WalMetadata;
import io.fireweed.recovery.plan.Plan;
import io.fireweed.recovery.plan.Report;
import io.fireweed.recovery.plan.Verdict;
import io.fireweed.recovery.salvage.UncommittedTail;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/// The work on dbs and logs that the decisions of a recovery ask for.
interface Workshop {
  /// A member that is built, and not in its place yet.
  ///
  /// @param content the hash of the point
  /// @param hash its HashKV when it starts
  record Staged(MemberDir place, long content, long hash) {}

  /// How a directory ends.
  ///
  /// @param puts its last ones, as clients read them
  /// @param deletes its last ones, each with its key and revision
  /// @param authRevision counts the changes of users and roles
  record Ending(long revision, List<KeyValue> puts, List<KeyValue> deletes, long authRevision) {}

  /// Refuses disks on which a new member does not fit beside the old one.
  void requireRoom(long dbBytes) throws IOException;

  /// Copies into the store what this machine's agent has spooled.
  default void uploadSpool() throws IOException {}

  /// Salvages a stopped member's directory, and stores what it has beyond the repository.
  ///
  /// @param stopped the old voter that this machine had
  Report report(Plan plan, Optional<MemberDir> place, Optional<String> stopped) throws IOException;

  /// {@return how far a directory is; nothing if that cannot be read}
  Optional<Ending> findEnding(MemberDir place, UncommittedTail tail) throws IOException;

  default Optional<Long> findRevision(MemberDir place, UncommittedTail tail) throws IOException {
    return findEnding(place, tail).map(Ending::revision);
  }

  /// {@return whether a directory has committed writes in place of which the fixed point has
  /// others, or more changes of users}
  default boolean hasOtherWrites(MemberDir place, Plan plan, Verdict verdict) throws IOException {
    return false;
  }

  /// Builds the fixed point. {@return the size of its db}
  long prepare(Plan plan, Verdict verdict) throws IOException;

  /// {@return the directories as the cluster's first members have them, for any member}
  Staged stage(Plan plan, Verdict verdict, NewCluster cluster, NewMember member) throws IOException;

  /// {@return directories with nothing but a member's ids}
  MemberDir stageEmpty(WalMetadata identity) throws IOException;

  /// Looks at the restored point as this machine's clients will, and refuses if they cannot work.
  ///
  /// @param late an old directory with writes beyond the point
  default Aftermath review(Plan plan, Verdict verdict, Optional<MemberDir> late)
      throws IOException {
    return Aftermath.NONE;
  }

  /// Records the new cluster once, so that its backups continue this history.
  void recordRestore(Plan plan, Verdict verdict, ClusterId made) throws IOException;
}
