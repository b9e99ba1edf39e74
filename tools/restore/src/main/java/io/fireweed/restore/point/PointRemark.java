package io.fireweed.restore.point;

import io.fireweed.archive.catalog.Moment;
import io.fireweed.archive.point.AutoBump;
import io.fireweed.archive.point.write.BuiltPoint;
import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.Finding;
import io.fireweed.restore.cluster.Bump;
import io.fireweed.restore.directory.RevisionCeiling;
import io.fireweed.restore.folder.TakenFile;
import io.fireweed.restore.later.UsersChoice;
import io.fireweed.restore.packed.Packing;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/// Something that an operator should know about a point or its restore, and that stops neither of
/// them.
public sealed interface PointRemark {
  /// A packed snapshot is being unpacked into a folder, where it needs that much room.
  record Unpacking(Path file, Packing packing, Path folder, long sizeBytes)
      implements PointRemark {}

  /// What the db shows may be wrong, or one commit back.
  record DbInDoubt(String text) implements PointRemark {}

  /// The db of a directory is one that its member had received from a leader.
  record DbReceived(String text) implements PointRemark {}

  /// The log beside the db has, or may have, writes that are not shown.
  record LogNotShown(Advice text) implements PointRemark {}

  /// A moment of a repository has become a db.
  ///
  /// @param isReplaced whether all machines have moved on to a cluster that was restored later
  record Built(Moment asked, BuiltPoint point, boolean isReplaced) implements PointRemark {}

  /// A file of a folder of snapshots stands for the point.
  record Taken(TakenFile file) implements PointRemark {}

  /// Files of that folder are left out or waited for.
  record OfFolder(String text) implements PointRemark {}

  /// The cluster has or may have later writes than its backups, for an ordinary reason.
  record OfLag(String text) implements PointRemark {}

  /// The repository lacks something that its next backup may bring, which is waited for.
  record AwaitingRun() implements PointRemark {}

  /// The db of a standby was used, or passed over.
  record OfStandby(String text) implements PointRemark {}

  /// The repository is encrypted, and without its link key forged objects would pass.
  record NoLinkKey() implements PointRemark {}

  /// Something of the repository was damaged or had to be guessed; no revision is lost by it.
  record BackupInDoubt(String text) implements PointRemark {}

  /// The point is known to lack something that was asked for.
  record Missing(Advice text) implements PointRemark {}

  /// The point would give locks back to their former holders, or could not be checked for that.
  record LocksKept(Finding warning) implements PointRemark {}

  /// How this restore relates to an earlier one of the same point and members.
  record Repeated(String text) implements PointRemark {}

  /// The stale locks of the point are left out.
  record LocksDropped(String text) implements PointRemark {}

  /// Users or roles have changed since the point.
  ///
  /// @param choice nothing if the operator has yet to choose
  record UsersDiffer(List<String> changes, Optional<UsersChoice> choice) implements PointRemark {}

  /// These Jobs of Kubernetes have run since the point.
  record JobsRunAgain(List<String> jobs) implements PointRemark {}

  /// The directory that is restored is one member of several, and may have been behind.
  record OneOfSeveral(Path directory) implements PointRemark {}

  /// The log beside the db has, or may have, writes that are not restored.
  record LogNotRestored(Advice text) implements PointRemark {}

  /// A directory among the evidence is empty, and is passed over.
  record EmptyEvidence(Path directory) implements PointRemark {}

  /// A directory among the evidence leads to no state, so later writes in it would not show.
  record UncomparedEvidence(Path directory, String cause) implements PointRemark {}

  /// The running member of this machine has later writes than the point.
  record LaterOnDisk(Advice text) implements PointRemark {}

  /// The bump goes beyond what the remains of the lost cluster prove.
  record BumpBeyondEvidence(RevisionCeiling ceiling) implements PointRemark {}

  /// Some of the evidence has later writes than what is restored.
  record LaterEvidence(Path evidence) implements PointRemark {}

  /// The bump goes beyond all that the repository knows.
  record BumpBeyondBackups(AutoBump bump) implements PointRemark {}

  /// The usual bump of a file would end below a revision that this machine knows.
  record BumpBeyondKnown(Bump.By bump, KnownRevision known) implements PointRemark {}

  /// The token was given, so another restore may bump differently under the same one.
  record TokenIgnoresBump() implements PointRemark {}

  /// The restored db leaves its members little or no room to write.
  record NearQuota(Finding finding) implements PointRemark {}

  /// No saved key decrypts some of Kubernetes' values.
  record KeyMissing(Finding finding) implements PointRemark {}

  /// Whether some of Kubernetes' values can be decrypted is not known.
  record SecretsUnchecked(String text) implements PointRemark {}

  /// The members are built, but the restore is not recorded in the repository. Their backups will
  /// count as another history.
  record NotRecorded(Exception cause) implements PointRemark {}
}
