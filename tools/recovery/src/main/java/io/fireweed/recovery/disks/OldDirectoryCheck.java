package io.fireweed.recovery.disks;

import io.fireweed.archive.object.RestoreRecord;
import io.fireweed.backup.job.RecoveryRecords;
import io.fireweed.format.datadir.MemberDir;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.format.schema.ClusterId;
import io.fireweed.recovery.context.CommandContext;
import io.fireweed.recovery.evidence.RestartedMembers;
import io.fireweed.restore.plan.Plan;
import java.io.IOException;
import java.time.temporal.ChronoUnit;
import java.util.Optional;

/// Refuses to recover from a data directory whose cluster may not be the one that counts.
public record OldDirectoryCheck(CommandContext context, OldDirectory old) {

  public OldDirectoryCheck(OldDirectory old) {
    this(old.context(), old);
  }

  /// Unless `--at` or `--directory` is given, refuses the directory of a recovered cluster without
  /// backups, if the replaced cluster was backed up after that recovery. The recovered cluster has
  /// the higher revisions, but may not have the later writes.
  public void requireNotOutlived() throws IOException {
    Optional<Plan> maker = context.findUnsaved();
    if (maker.isEmpty() || !old.mustAskOperator()) {
      return;
    }
    if (!old.findCluster().equals(maker.get().findClusterId())) {
      return;
    }
    if (new RestartedMembers(context, maker.get()).findBackedUp().isEmpty()) {
      return;
    }
    throw new RefusedException(
        Code.DATA_DIR_OF_OTHER_CLUSTER,
        "%s belongs to the cluster of plan %s, but there is a later backup of the cluster that it replaced; both may have taken writes"
            .formatted(context.machine().place().dataDir(), maker.get().id()),
        "for the cluster of the backups, run the command again with --directory ignore, which leaves this directory's writes out; for this directory's, with --directory use, which loses the other's");
  }

  /// Refuses to recover from the directory of a cluster that the operator has abandoned, unless
  /// `--at` or `--directory` is given.
  public void requireNotGivenUp() throws IOException {
    Optional<Plan> maker = old.findGivenUp(old.findCluster());
    if (maker.isPresent() && old.mustAskOperator()) {
      throw new RefusedException(
          Code.DATA_DIR_OF_OTHER_CLUSTER,
          context.machine().place().dataDir()
              + " belongs to the cluster that was given up with plan "
              + maker.get().id()
              + context
                  .directories()
                  .findMovedAside(maker.get().id())
                  .map(kept -> "; the one before it is kept as " + kept.dataDir())
                  .orElse(""),
          "move this directory to another disk, and put the old one back, if there is one. Or run the command again with --directory ignore, which leaves the writes of both out; or with --directory use, to have the given-up writes after all");
    }
  }

  /// Refuses the recovery if the directory is ahead of the backups and belongs to a cluster that
  /// the plan does not replace, unless `--at` or `--directory` is given.
  public void requireNoUnknownClusterAhead(Optional<MemberDir> place, long savedRevision)
      throws IOException {
    if (place.isEmpty() || !old.mustAskOperator()) {
      return;
    }
    SeenDirectory directory = old.disks().at(place.get());
    Optional<Long> unknown = directory.findCluster().filter(id -> !old.isOldCluster(id));
    long revision = unknown.isEmpty() ? 0 : directory.findRevision().orElse(0L);
    if (unknown.isPresent() && revision > savedRevision) {
      Optional<RestoreRecord> restore =
          RecoveryRecords.Restored.find(context.backups().catalog(), unknown.get())
              .map(RecoveryRecords.Restored::record);
      throw new RefusedException(
          Code.DATA_DIR_OF_OTHER_CLUSTER,
          "these backups reach revision %d, but %s belongs to another cluster, %s at revision %d"
                  .formatted(
                      savedRevision, directory.path(), new ClusterId(unknown.get()), revision)
              + restore
                  .map(one ->
                      ", which was restored from revision %d at %s, and has no backups"
                          .formatted(one.revision(), one.time().truncatedTo(ChronoUnit.SECONDS)))
                  .orElse(""),
          (restore.isPresent()
                  ? "if that is the cluster that counts"
                  : "correct repository: if it names an old copy. If that cluster was restored from this data")
              + ", run the command again with --directory use, which loses what only the backups have; else with --directory ignore, which leaves its writes out");
    }
  }
}
