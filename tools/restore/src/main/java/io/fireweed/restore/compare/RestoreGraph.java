package io.fireweed.restore.compare;

import io.fireweed.archive.catalog.Catalog;
import io.fireweed.archive.catalog.Folder;
import io.fireweed.archive.compare.GracePeriods;
import io.fireweed.archive.object.RestoreRecord;
import io.fireweed.restore.directory.RevisionCeiling;
import io.fireweed.restore.plan.Plan;
import java.io.IOException;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/// Which cluster was restored from which, according to one repository.
///
/// The nodes are cluster ids, and each [RestoreRecord] is an edge. It leaves its source at
/// `revision`, and enters the new cluster at `startRevision`. A restore under the old cluster token
/// is a loop. An extracted snapshot counts only once a cluster has claimed it, because most are
/// never started. Unless a method says otherwise, it lists the oldest restore first.
///
/// Only [#of] reads from the storage.
public final class RestoreGraph {
  /// How many restores are remembered by a plan, or probed for a running cluster.
  public static final int MAX_RECENT = 20;

  private final Catalog catalog;
  private final List<RestoreRecord> restores;

  private RestoreGraph(Catalog catalog, List<RestoreRecord> restores) {
    this.catalog = catalog;
    this.restores = restores;
  }

  public static RestoreGraph of(Catalog catalog) throws IOException {
    return new RestoreGraph(
        catalog, catalog.restores().values().stream().filter(one -> !one.isExtract()).toList());
  }

  /// {@return whether two revisions are so far apart that only the bump of a restore explains it}
  ///
  /// This is the fallback for restores without a record: `etcdutl` writes none, and a record may
  /// have expired or be out of reach. It does not recognise a bump of less than half the usual.
  public static boolean isBumpBetween(long earlier, long later) {
    return later - earlier >= RevisionCeiling.MARGIN / 2;
  }

  /// {@return whether one of the plans has recorded a restore} A plan does that with its own time,
  /// before any member is built.
  public static boolean isPlanned(RestoreRecord restore, List<Plan> plans) {
    return plans.stream()
        .anyMatch(plan -> plan.definition().time().toEpochMilli() == restore.time().toEpochMilli());
  }

  public List<RestoreRecord> all() {
    return restores;
  }

  /// {@return the restores that have created a cluster with this id}
  public List<RestoreRecord> into(long cluster) {
    return where(restore -> restore.clusterId() == cluster);
  }

  /// {@return the restores that can have created a cluster which is now at this revision}
  public List<RestoreRecord> into(long cluster, long revision) {
    return where(restore -> restore.clusterId() == cluster && restore.startRevision() <= revision);
  }

  /// {@return the restores from the backups of a cluster}
  public List<RestoreRecord> from(long cluster) {
    return where(restore ->
        catalog.origins(restore).stream()
            .anyMatch(folder -> folder.findClusterId().equals(Optional.of(cluster))));
  }

  /// {@return the restores that lead directly from one cluster to another}
  public List<RestoreRecord> between(long source, long created) {
    return from(source).stream().filter(restore -> restore.clusterId() == created).toList();
  }

  /// {@return the restores from a cluster whose bump a later state at this revision has passed}
  public List<RestoreRecord> bumpsFrom(long cluster, long revision) {
    return from(cluster).stream()
        .filter(one -> one.revision() < one.startRevision() && one.startRevision() <= revision)
        .toList();
  }

  public Set<Long> restoredClusters() {
    return restores.stream().map(RestoreRecord::clusterId).collect(Collectors.toSet());
  }

  /// {@return the restores that have created a cluster without any of these plans}
  public List<RestoreRecord> manual(List<Plan> plans) {
    return where(restore -> !isPlanned(restore, plans));
  }

  /// {@return whether a restore of an earlier point has deliberately given up this revision}
  public boolean hasUndone(long revision) {
    return restores.stream()
        .anyMatch(one -> one.revision() < revision && revision <= one.reached());
  }

  /// {@return the revision at which the backups of a restore's source end by now}
  public long endOfSource(RestoreRecord restore) {
    return catalog.origins(restore).stream().mapToLong(Folder::lastRevision).max().orElse(0);
  }

  /// {@return whether the source of a restore has accepted writes that nobody chose to give up}
  ///
  /// If the newest point was restored, any later write counts. An earlier point may be restored
  /// while its source still runs, but not for long.
  public boolean isOvertaken(RestoreRecord restore) {
    Instant late = restore.time().plus(GracePeriods.SWITCHOVER);
    return restore.lacks(endOfSource(restore))
        || catalog.origins(restore).stream()
            .flatMap(folder -> folder.data().stream())
            .anyMatch(name -> name.to() > restore.reached() && name.isAfter(late));
  }

  /// {@return the restores after which no write of their source was backed up} Their clusters may
  /// run in place of the source.
  public List<RestoreRecord> afterLastWrite() {
    Instant saved = lastBackup();
    // A backup's clock may be ahead, so only a later revision shows that it came afterwards.
    return where(one -> one.time().isAfter(saved) || (isAtEndOfSource(one) && !isOutlived(one)));
  }

  /// {@return the other manual restores from the last day of backups, the newest first}
  ///
  /// Most were rehearsals. But the directories for a move are built while the old cluster runs.
  public List<RestoreRecord> shortlyBeforeLastWrite(List<Plan> plans) {
    List<RestoreRecord> later = afterLastWrite();
    Instant since = lastBackup().minus(GracePeriods.SETTLED);
    return manual(plans).reversed().stream()
        .filter(restore -> restore.time().isAfter(since) && !later.contains(restore))
        .limit(MAX_RECENT)
        .toList();
  }

  /// {@return when any of the clusters was last backed up}
  public Instant lastBackup() {
    return catalog.folders().stream()
        .map(Folder::reached)
        .max(Comparator.naturalOrder())
        .orElse(Instant.EPOCH);
  }

  /// Ticks that no backup run has followed do not count as later writes.
  private boolean isAtEndOfSource(RestoreRecord restore) {
    List<Folder> source = catalog.origins(restore);
    return source.stream().allMatch(folder -> folder.knownRevision() <= restore.reached())
        && source.stream().anyMatch(folder -> folder.lastRevision() >= restore.reached());
  }

  /// A source that another restore has replaced never grows again. So a restore without backups
  /// counts as a rehearsal once the cluster of that other restore has gone on writing.
  private boolean isOutlived(RestoreRecord restore) {
    return !catalog.hasBackupsOf(restore.clusterId())
        && restores.stream().anyMatch(other -> hasWrittenSince(other, restore));
  }

  private boolean hasWrittenSince(RestoreRecord other, RestoreRecord restore) {
    List<Folder> folders =
        catalog.folders().stream()
            .filter(folder -> folder.findClusterId().equals(Optional.of(other.clusterId())))
            .toList();
    long seen =
        folders.stream()
            .mapToLong(folder -> restore.ends().getOrDefault(folder.id(), 0L))
            .reduce(other.startRevision(), Math::max);
    return folders.stream()
        .anyMatch(
            folder -> folder.knownRevision() > seen && folder.reached().isAfter(restore.time()));
  }

  private List<RestoreRecord> where(Predicate<RestoreRecord> wanted) {
    return restores.stream().filter(wanted).toList();
  }
}
