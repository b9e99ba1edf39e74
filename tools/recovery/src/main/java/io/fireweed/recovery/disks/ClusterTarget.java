package io.fireweed.recovery.disks;

import io.fireweed.archive.catalog.ClusterGeneration;
import io.fireweed.archive.catalog.ClusterGenerations;
import io.fireweed.archive.object.RestoreRecord;
import io.fireweed.backup.workdir.KeptHead;
import io.fireweed.recovery.context.CommandContext;
import io.fireweed.recovery.context.DbOperations;
import io.fireweed.recovery.context.NodeOptions;
import io.fireweed.recovery.directory.Revisions;
import io.fireweed.recovery.evidence.BackupLineage;
import io.fireweed.recovery.probe.ClientProbe;
import io.fireweed.restore.compare.RestoreGraph;
import io.fireweed.restore.plan.Plan;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// A running cluster, with which directories and spools are compared.
///
/// @param serving a member of the cluster
record ClusterTarget(CommandContext context, Disks disks, ClientProbe.Responder serving) {

  long id() {
    return serving.clusterId();
  }

  long revision() {
    return serving.status().getHeader().getRevision();
  }

  /// {@return whether the cluster must continue the backups, so that they may speak for it}
  boolean isOfTheBackups() {
    return context.options().clusterChoice() == NodeOptions.ClusterChoice.OF_THE_BACKUPS;
  }

  boolean listsMemberOf(SeenDirectory directory) throws IOException {
    return directory.findIdentity().filter(ids -> lists(ids.nodeId())).isPresent();
  }

  boolean listsVoterOf(SeenDirectory directory) throws IOException {
    return directory.voters().stream().anyMatch(voter -> lists(voter.id()));
  }

  private boolean lists(long member) {
    return serving.members().stream().anyMatch(one -> one.getID() == member);
  }

  /// Finds the `fireweed restore` that created the running cluster from the backups of the given
  /// cluster.
  Optional<RestoreRecord> findRestoreFrom(long cluster) throws IOException {
    return context.plans().replaced().containsKey(cluster)
        ? Optional.empty()
        : context.restores().between(cluster, id()).stream().findFirst();
  }

  /// Returns whether the cluster should have a directory's writes. A directory of another cluster
  /// id counts only if the running cluster was restored from that cluster's newest backup, because
  /// a restore of an earlier point drops later writes on purpose.
  boolean descendsFrom(SeenDirectory directory) throws IOException {
    Optional<Long> cluster = directory.findCluster();
    if (cluster.isEmpty()) {
      return listsVoterOf(directory);
    }
    return cluster.get() == id()
        || findRestoreFrom(cluster.get()).filter(RestoreRecord::isOfNewestPoint).isPresent();
  }

  /// Returns whether a directory's writes were given up on purpose, by a restore that went back in
  /// time and kept the cluster id.
  boolean hasUndone(SeenDirectory directory) throws IOException {
    Optional<RestoreRecord> back = findRestoreFrom(id()).filter(one -> !one.isOfNewestPoint());
    return back.isPresent()
        && directory.findRevision().filter(there -> separates(back.get(), there)).isPresent();
  }

  /// Returns whether a restore's revision bump lies between a directory and the running cluster. If
  /// the restore kept the cluster id, nothing else shows that the directory dates from before it.
  private boolean separates(RestoreRecord restore, long directoryRevision) {
    return directoryRevision < restore.startRevision() && restore.startRevision() <= revision();
  }

  /// Finds writes of a directory that the cluster lacks. The cluster may stem from
  /// `--force-new-cluster` on a member that was behind. Its members may also have started empty or
  /// from old copies, and raft would then overwrite this member's log.
  Optional<DiskLoss> findLoss(SeenDirectory directory) throws IOException {
    long cluster = directory.findCluster().orElse(id());
    Optional<RestoreRecord> restore = findRestoreFrom(cluster);
    Optional<DiskLoss> loss = Optional.empty();
    if (restore.isPresent()) {
      long there = findExtent(directory).map(Revisions::revision).orElse(0L);
      restore = restore.filter(one -> cluster != id() || separates(one, there));
      loss = WriteComparison.byRevision(there, restore.map(Gap::after).stream().toList());
    }
    // A restore with `etcdutl` keeps the cluster id and leaves no record, so only the backups show
    // that several clusters have used the id.
    if (loss.isEmpty()
        && isOfTheBackups()
        && context.backups().catalog().hasSeveralClusters(cluster)) {
      loss = findLossBeforeRestore(directory);
    }
    if (loss.isPresent()) {
      return loss;
    }
    boolean mayBeForced =
        restore.isEmpty()
            && !isCopyOfListed(directory)
            && directory.mayBeForcedInto(serving.voters());
    return compareRows(directory, mayBeForced, restore.isPresent());
  }

  /// Finds only writes that are provably missing, whatever has happened to the cluster's members.
  Optional<DiskLoss> findProvenLoss(SeenDirectory directory) throws IOException {
    return compareRows(directory, false, false);
  }

  /// Finds a loss in a directory from before a restore, whose revision or auth revision is higher
  /// than the restore knew of. Keys cannot be compared, because the restore has compacted all
  /// earlier revisions.
  Optional<DiskLoss> findLossBeforeRestore(SeenDirectory directory) throws IOException {
    Revisions there = findExtent(directory).orElse(Revisions.EMPTY);
    if (RestoreGraph.isBumpBetween(there.revision(), revision())
        && preRestore().hasUnknownUsers(there)) {
      return Optional.of(DiskLoss.Kind.USERS);
    }
    return isBeyondAll(there.revision())
        ? Optional.of(new DiskLoss.BeyondAll(there.revision()))
        : Optional.empty();
  }

  /// Finds evidence that the cluster was restored without the last writes in a spool.
  Optional<String> findLack(KeptHead kept) throws IOException {
    Optional<RestoreRecord> restore = findRestoreFrom(kept.head().clusterId());
    if (restore.isPresent()) {
      return restore
          .filter(one -> one.lacks(kept.revision()))
          .map(one -> "it was restored from revision " + one.revision());
    }
    // A machine that has missed only the last recovery plan is not refused here. Its missing writes
    // are reported after the join.
    Plan replacing = context.plans().replaced().get(kept.head().clusterId());
    boolean isToldLater = replacing != null && replacing.findClusterId().equals(Optional.of(id()));
    if (isToldLater || !isOfTheBackups() || !isBeyondAll(kept.revision())) {
      return Optional.empty();
    }
    return Optional.of("it was restored, no backup or plan has those writes");
  }

  Optional<Revisions> findExtent(SeenDirectory directory) throws IOException {
    return directory.findExtent(context.options().decisions().uncommitted());
  }

  /// Returns whether a revision dates from before the running cluster was restored, and is higher
  /// than any backup or recovery plan had reached.
  private boolean isBeyondAll(long earlier) throws IOException {
    return earlier > 1
        && RestoreGraph.isBumpBetween(earlier, revision())
        && preRestore().isBeyondAll(earlier);
  }

  private PreRestoreDirectory preRestore() {
    return new PreRestoreDirectory(context.backups().catalog(), context.plans().all());
  }

  /// Returns whether a directory is a copy of this machine's member, and the cluster still lists
  /// that member. If so, no other member has been started with `--force-new-cluster` since the
  /// copy.
  private boolean isCopyOfListed(SeenDirectory other) throws IOException {
    return !other.isDataDirectory()
        && other.findIdentity().equals(disks.own().findIdentity())
        && listsMemberOf(other);
  }

  private Optional<DiskLoss> compareRows(
      SeenDirectory directory, boolean mayBeForced, boolean isRestored) throws IOException {
    Optional<ClusterGeneration> saved = findSaved(directory.findCluster().orElse(id()));
    try (DbOperations.Later cluster =
        context.dbOperations().later(serving, saved, mayBeForced || isRestored)) {
      return directory.findLossIn(
          cluster, mayBeForced, context.options().decisions().uncommitted());
    }
  }

  /// Finds the backups of a directory's cluster, if the running cluster is known to continue those
  /// backups.
  private Optional<ClusterGeneration> findSaved(long cluster) throws IOException {
    ClusterGenerations generations = new ClusterGenerations(context.backups().catalog());
    List<ClusterGeneration> own =
        Stream.concat(generations.current().stream(), generations.replaced().stream())
            .filter(generation ->
                generation.folders().stream()
                    .anyMatch(folder -> BackupLineage.isOf(folder, cluster)))
            .toList();
    return own.size() == 1 && isOfTheBackups() ? Optional.of(own.getFirst()) : Optional.empty();
  }
}
