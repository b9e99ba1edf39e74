package io.fireweed.recovery.evidence;

import io.fireweed.archive.catalog.Catalog;
import io.fireweed.archive.catalog.ClusterGeneration;
import io.fireweed.archive.catalog.Folder;
import io.fireweed.archive.catalog.Predecessor;
import io.fireweed.archive.catalog.SurvivingRowCheck;
import io.fireweed.archive.object.Head;
import io.fireweed.archive.object.Keys;
import io.fireweed.archive.object.ObjectName;
import io.fireweed.archive.object.RestoreRecord;
import io.fireweed.backup.check.continuity.CompactedEnd;
import io.fireweed.backup.check.continuity.LastTick;
import io.fireweed.backup.check.continuity.SavedUsers;
import io.fireweed.backup.workdir.KeptHead;
import io.fireweed.recovery.probe.ClientProbe;
import io.fireweed.recovery.saved.BackupView;
import io.fireweed.restore.compare.RestoreGraph;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/// Decides whether a running cluster has the last writes that the backups have saved.
///
/// @param revision the current revision of the running cluster
/// @param candidates the generations of backups that the cluster may have to continue
record BackupEndCheck(
    BackupLineage lineage,
    ClientProbe.Responder serving,
    long revision,
    List<ClusterGeneration> candidates) {
  static final String OTHER_ID = "they belong to another cluster id";
  static final String OTHER_SURVIVORS = "the keys that its compaction has left read differently";
  private static final String LIKELY_CAUSE = "; it has started empty, or from old copies";

  Optional<String> findObjection() throws IOException {
    if (candidates.isEmpty()) {
      return Optional.empty();
    }
    ClusterGeneration generation = lineage.choice().toCompare(serving.clusterId(), candidates);
    if (!BackupView.isOf(generation, serving.clusterId())) {
      return Optional.of(
          OTHER_ID + LIKELY_CAUSE + "; or repository names an old copy, or another cluster's");
    }
    return findMismatch(generation).map(why -> why + LIKELY_CAUSE);
  }

  private Optional<String> findMismatch(ClusterGeneration generation) throws IOException {
    if (revision < generation.lastRevision()) {
      return Optional.of("they reach revision " + generation.lastRevision());
    }
    Optional<String> remembered =
        lineage.outside().findRememberedBeyond(serving.clusterId(), revision);
    if (remembered.isPresent()) {
      return remembered;
    }
    if (isBumpedFrom(generation)) {
      return Optional.empty();
    }
    Optional<Head> head =
        GenerationChoice.headsOf(generation)
            .max(Comparator.comparingLong(Head::revision).thenComparingLong(Head::appliedIndex));
    if (head.isPresent()) {
      return findMismatchAt(head.get(), generation);
    }
    // The backups have no status file to compare, because each of their machines has begun another
    // history. If there are other backups to choose from, the cluster is refused.
    if (candidates.size() > 1) {
      return Optional.of("they went on with another history than " + generation.id());
    }
    return Optional.empty();
  }

  private Optional<String> findMismatchAt(Head head, ClusterGeneration generation)
      throws IOException {
    Optional<String> contradiction = findContradiction(generation, head);
    if (contradiction.isPresent() || !serving.hasCompacted(head.revision())) {
      return contradiction;
    }
    Optional<String> rival = findRival(generation);
    return rival.isEmpty() && compareSurvivingRows(generation) == SurvivingRowCheck.Finding.DIFFERS
        ? Optional.of(OTHER_SURVIVORS)
        : rival;
  }

  /// Returns whether the last restore created the running cluster from a generation of backups,
  /// with the same cluster id and a revision bump, and missed no writes.
  private boolean isBumpedFrom(ClusterGeneration generation) throws IOException {
    List<RestoreRecord> restores = RestoreGraph.of(lineage.catalog()).all();
    if (restores.isEmpty()) {
      return false;
    }
    RestoreRecord last = restores.getLast();
    if (last.clusterId() != serving.clusterId() || revision < last.startRevision()) {
      return false;
    }
    if (!GenerationChoice.hasFolder(generation, last.history())) {
      return false;
    }
    if (!RestoreGraph.isBumpBetween(generation.lastRevision(), last.startRevision())) {
      return false;
    }
    if (hasSourceWrittenSince(last)) {
      return false;
    }
    // A revision bump compacts the db at exactly the start revision that the restore has recorded.
    return serving.hasCompacted(last.startRevision() - 1) && serving.canRead(last.startRevision());
  }

  private boolean hasSourceWrittenSince(RestoreRecord restore) {
    return Predecessor.of(lineage.catalog(), restore).stream()
        .anyMatch(source -> source.findLaterWrites().isPresent());
  }

  /// Objects if the running cluster matches the backups of another cluster generation than the
  /// chosen one. This is the fallback when the cluster has compacted the chosen backups' last
  /// revision.
  private Optional<String> findRival(ClusterGeneration chosen) throws IOException {
    for (ClusterGeneration other : candidates) {
      boolean isSeparate =
          other.folders().stream()
              .noneMatch(folder -> GenerationChoice.hasFolder(chosen, folder.id()));
      if (isSeparate && matches(other)) {
        return Optional.of("it has compacted their last revision, and fits history " + other.id());
      }
    }
    return Optional.empty();
  }

  private boolean matches(ClusterGeneration generation) throws IOException {
    Optional<Head> head =
        GenerationChoice.headsOf(generation).max(Comparator.comparingLong(Head::revision));
    if (head.isEmpty() || head.get().clusterId() != serving.clusterId()) {
      return false;
    }
    // Backups that contain no write would match any cluster, so they prove nothing.
    return head.get().revision() > 1 && findContradiction(generation, head.get()).isEmpty();
  }

  private Optional<String> findContradiction(ClusterGeneration generation, Head head)
      throws IOException {
    Catalog catalog = lineage.catalog();
    Keys keys = catalog.repository().keys();
    Optional<SavedUsers.Stored> stored =
        generation.folders().stream()
            .filter(folder -> folder.history().equals(head.history()))
            .findFirst()
            .map(folder -> new SavedUsers.Stored(catalog.repository(), folder.path()));
    SavedUsers users = new SavedUsers(stored, lineage.remembered().map(KeptHead::folder));
    Optional<String> contradiction = serving.connection().findContradiction(head, users, keys);
    // A disk copy from after the last incremental backup matches the backup's status file. Only the
    // later temporary increments reveal that the cluster runs on such a copy.
    Optional<LastTick> tick =
        generation.folders().stream()
            .flatMap(folder -> LastTick.find(folder).stream())
            .max(Comparator.comparing(LastTick::name, ObjectName.ORDER))
            .filter(last -> last.name().to() > head.revision());
    if (contradiction.isPresent()) {
      return contradiction;
    }
    if (tick.isPresent() && serving.connection().contradicts(tick.get(), keys)) {
      return Optional.of(
          "it reads differently than what the agents stored last, up to revision "
              + tick.get().name().to());
    }
    return Optional.empty();
  }

  /// Objects if the cluster has shrunk to one voter since the last backup, and has compacted the
  /// last backed-up revision. A member started with `--force-new-cluster` may have lacked the last
  /// backed-up writes, and only the compacted revisions could show whether it had them.
  Optional<String> findForcedAndCompacted() {
    Optional<Head> last =
        candidates.stream()
            .flatMap(GenerationChoice::headsOf)
            .filter(head -> head.clusterId() == serving.clusterId())
            .max(Comparator.comparingLong(Head::revision));
    if (last.isEmpty()) {
      return Optional.empty();
    }
    Head head = last.get();
    boolean hasShrunkToOne = head.notes(Head.VOTER).size() > 1 && serving.voters().size() == 1;
    if (hasShrunkToOne && serving.hasCompacted(head.revision())) {
      return Optional.of(
          "it has one of their voters left, as after --force-new-cluster, and has compacted revision %d, which would show that it has their last writes"
              .formatted(head.revision()));
    }
    return Optional.empty();
  }

  /// Returns a warning if the cluster has compacted the last backed-up revision, and its remaining
  /// keys do not prove that it continues the backups.
  Optional<String> findCompactedEnd() throws IOException {
    Optional<ClusterGeneration> furthest =
        candidates.stream()
            .filter(generation -> BackupView.isOf(generation, serving.clusterId()))
            .max(Comparator.comparingLong(ClusterGeneration::knownRevision));
    if (furthest.isEmpty() || !serving.hasCompacted(furthest.get().knownRevision())) {
      return Optional.empty();
    }
    if (compareSurvivingRows(furthest.get()) == SurvivingRowCheck.Finding.HAS_END) {
      return Optional.empty();
    }
    return Optional.of(
        "the cluster has compacted revision "
            + furthest.get().knownRevision()
            + ", where the backups end, so nothing shows that it is the one that they saved; look at its keys");
  }

  private SurvivingRowCheck.Finding compareSurvivingRows(ClusterGeneration generation)
      throws IOException {
    if (generation.lastRevision() <= lineage.comparedRevision()) {
      return SurvivingRowCheck.Finding.UNSHOWN;
    }
    Optional<CompactedEnd.Stored> stored =
        generation.folders().stream()
            .max(Comparator.comparingLong(Folder::lastRevision))
            .map(folder -> new CompactedEnd.Stored(lineage.catalog(), folder));
    Optional<KeptHead> local =
        lineage.remembered().filter(kept -> belongsTo(kept.head(), generation));
    return serving.connection().survivorsOf(new CompactedEnd(stored, local));
  }

  private boolean belongsTo(Head head, ClusterGeneration generation) {
    return head.clusterId() == serving.clusterId()
        && GenerationChoice.hasFolder(generation, head.history());
  }

  /// Returns a warning if `--history` makes the command ignore backups that are ahead of the
  /// running cluster and may belong to it.
  Optional<String> findIgnoredHistory() {
    if (lineage.history().isEmpty() || candidates.size() != 1) {
      return Optional.empty();
    }
    ClusterGeneration generation = candidates.getFirst();
    if (!GenerationChoice.goesBeyond(generation, serving.clusterId(), revision)) {
      return Optional.empty();
    }
    return Optional.of(
        "another history goes up to revision %d, and may be of this cluster, which is at %d; unless that is a clone's, this is an old copy"
            .formatted(generation.lastRevision(), revision));
  }
}
