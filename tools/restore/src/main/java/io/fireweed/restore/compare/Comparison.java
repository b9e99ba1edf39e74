package io.fireweed.restore.compare;

import io.fireweed.archive.catalog.Catalog;
import io.fireweed.archive.catalog.ClusterGeneration;
import io.fireweed.archive.catalog.Folder;
import io.fireweed.archive.compare.Agreement;
import io.fireweed.archive.object.Head;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/// Compares a restore point with states that were saved elsewhere.
///
/// It reads no storage and no clock, and knows no command or source. Counters can show a loss, but
/// only rows can show that there is none: an old copy passes the revisions of writes that it never
/// had. Rows are expensive, so the caller fetches them only if [#needsRows] says so.
///
/// @param catalog all backups under the point's `cluster.name`
/// @param generation the backups that lead to the point
public record Comparison(Catalog catalog, ClusterGeneration generation, long revision) {
  public boolean needsRows(SavedState state) {
    return relationTo(state, Agreement.DIFFERENT) == Relation.DIVERGED;
  }

  public Relation relationTo(SavedState state, Agreement rows) {
    if (!isOfCluster(state.clusterId())) {
      return isReplacedBy(state.clusterId(), state.time())
          ? Relation.REPLACED
          : Relation.LEFT_BEHIND;
    }
    List<Folder> rivals = rivalsOf(state);
    if (state.revision() > revision && rivals.stream().noneMatch(rival -> mayHold(rival, state))) {
      return Relation.BEHIND;
    }
    if (!rivals.isEmpty()) {
      return Relation.LEFT_BEHIND;
    }
    if (rows == Agreement.DIFFERENT && !hasReplaced(state.history())) {
      return Relation.DIVERGED;
    }
    if (state.revision() >= generation.knownRevision()
        && state.head().filter(this::lacksUsersOf).isPresent()) {
      return Relation.LACKS_USERS;
    }
    if (hasReplaced(state.history())) {
      return Relation.LEFT_BEHIND;
    }
    boolean knowsUsers = state.head().isPresent() && findNewestHead().isPresent();
    return rows == Agreement.SAME && knowsUsers ? Relation.CONTAINS : Relation.UNKNOWN;
  }

  public boolean isOfCluster(long clusterId) {
    return generation.folders().stream().anyMatch(folder -> isOf(folder, clusterId));
  }

  public boolean isOfHistory(String history) {
    return generation.folders().stream().anyMatch(folder -> folder.history().equals(history));
  }

  /// {@return whether a cluster that existed at this time may run in place of the point's cluster}
  public boolean isReplacedBy(long clusterId, Instant time) {
    return !catalog.hasBackupsOf(clusterId) && time.isAfter(generation.reached());
  }

  public boolean lacksUsersOf(Head head) {
    return findNewestHead().filter(head::hasLaterUsersThan).isPresent();
  }

  private Optional<Head> findNewestHead() {
    return generation.folders().stream()
        .flatMap(folder -> folder.head().stream())
        .max(Comparator.comparingLong(Head::appliedIndex));
  }

  /// {@return the folders outside the generation that may have saved the same cluster as the state}
  private List<Folder> rivalsOf(SavedState state) {
    return isOfHistory(state.history())
        ? List.of()
        : catalog.folders().stream()
            .filter(folder -> !isOfHistory(folder.history()) && isOf(folder, state.clusterId()))
            .toList();
  }

  /// Histories have other ids in a second repository, so there only the revision is a clue.
  private static boolean mayHold(Folder rival, SavedState state) {
    return rival.history().equals(state.history()) || rival.lastRevision() >= state.revision();
  }

  private boolean hasReplaced(String history) {
    return generation.folders().stream()
        .flatMap(folder -> folder.record().stream())
        .anyMatch(record -> record.replaces().containsKey(history));
  }

  private static boolean isOf(Folder folder, long clusterId) {
    return folder.findClusterId().equals(Optional.of(clusterId));
  }
}
