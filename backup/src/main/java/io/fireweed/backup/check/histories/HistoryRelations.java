package io.fireweed.backup.check.histories;

import io.fireweed.archive.catalog.Catalog;
import io.fireweed.archive.catalog.ClusterGenerations;
import io.fireweed.archive.catalog.Folder;
import io.fireweed.archive.catalog.Predecessor;
import io.fireweed.archive.catalog.SurvivingRowCheck;
import io.fireweed.archive.object.Head;
import io.fireweed.archive.object.HistoryRecord;
import io.fireweed.archive.object.ObjectName;
import io.fireweed.archive.object.RestoreRecord;
import io.fireweed.backup.check.continuity.Continuity;
import io.fireweed.backup.check.continuity.HistoryEnds;
import io.fireweed.backup.check.continuity.LastTick;
import io.fireweed.backup.connect.LinearizableRead;
import io.fireweed.backup.fetch.snapshot.OpenedSnapshot;
import io.fireweed.backup.job.BackupHints;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.Finding;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/// Works out which histories of all machines a new history continues, replaces or contradicts.
///
/// That needs the running cluster, so the result is stored in a record for later readers.
///
/// A restore record explains the cluster if it has the cluster's id, and the cluster has the row of
/// its bump, or without a bump its last rows.
///
/// The restored history, or one that an earlier restore has made, may have grown between the
/// restore and this first backup. It is then replaced only by one of its own machines, with the
/// work directory that saved its last revision. That run exits with 3, once, and monitoring reports
/// those writes for a day. Any other history that has saved writes since the restore is also
/// replaced only by one of its own machines, but without that alarm.
///
/// If this machine's own history was removed, the next one inherits its rivals, unless the cluster
/// contradicts the removed head or has the last rows of a rival.
public final class HistoryRelations {
  private final Catalog catalog;
  private final HistoryEnds ends;
  private final Continuity continuity;
  private final OpenedSnapshot taken;
  private final Users users;
  private final boolean isParentAdopted;
  private final List<Finding> problems = new ArrayList<>();
  private final List<String> agrees = new ArrayList<>();
  private final List<Folder> uncompared = new ArrayList<>();
  private final Map<String, Long> contradicts = new HashMap<>();

  /// The histories whose newest rows the cluster has. That proves no agreement, since a restored
  /// cluster has them too.
  private final Set<String> alike = new HashSet<>();

  /// What shows whether the cluster has the changes of users that another machine has saved.
  ///
  /// @param appliedIndex read before the first base, which so has all changes up to there
  public record Users(LostUsers lost, long appliedIndex) {}

  /// @param continuity with a reading that was taken after the catalog
  /// @param taken the first base
  /// @param isParentAdopted whether a clone of this machine may have written its head
  public HistoryRelations(
      HistoryEnds ends,
      Continuity continuity,
      OpenedSnapshot taken,
      Users users,
      boolean isParentAdopted) {
    this.users = users;
    this.isParentAdopted = isParentAdopted;
    this.taken = taken;
    this.ends = ends;
    this.catalog = ends.catalog();
    this.continuity = continuity;
  }

  /// @param parent this machine's head
  /// @param continuesParent false if the cluster has contradicted that
  /// @param removed this machine's last head, if its history is gone from the repository
  public HistoryRecord record(
      Optional<Head> parent,
      boolean continuesParent,
      Optional<Head> removed,
      String cause,
      Instant time)
      throws IOException {
    long revision = taken.revision();
    if (parent.isPresent()
        && (!continuesParent || taken.contradictsWhatPassed(continuity.keys(), parent.get()))) {
      contradicts.put(parent.get().history(), parent.get().seenRevision());
    }
    for (Folder folder : catalog.folders()) {
      if (folder.head().isPresent() || folder.findNewest().isPresent()) {
        classify(folder);
      }
    }
    if (removed.isPresent()) {
      classifyRemoved(removed.get());
    }
    inheritContradictions();
    long clusterId = continuity.now().member().clusterId();
    Optional<Map.Entry<ObjectName, RestoreRecord>> restore = findRestore(clusterId, parent);
    return new HistoryRecord(
        HistoryRecord.newId(),
        clusterId,
        revision,
        time,
        restore
            .filter(one -> !contradictsClusterOf(one.getKey()))
            .map(
                one ->
                    "it was restored from revision "
                        + one.getValue().revision()
                        + " of history "
                        + one.getValue().history())
            .orElse(cause),
        parent.map(Head::history),
        agrees,
        contradicts,
        restore.isPresent() ? replacedBy(restore.get().getValue(), parent) : Map.of(),
        restore.map(one -> one.getValue().history()),
        restore.map(Map.Entry::getKey),
        restore.stream()
            .flatMap(one -> Predecessor.of(catalog, one.getValue()).stream())
            .filter(Predecessor::hasLaterUsers)
            .map(old -> old.restore().history())
            .toList());
  }

  /// {@return whether it is an old copy, or a second start, of what a restore has made}
  private boolean contradictsClusterOf(ObjectName restore) {
    return catalog.folders().stream()
        .flatMap(folder -> folder.record().stream())
        .anyMatch(
            record ->
                contradicts.containsKey(record.id())
                    && record.restore().equals(Optional.of(restore)));
  }

  /// A cluster that has started empty with the flags of a restored one has its id too.
  private Optional<Map.Entry<ObjectName, RestoreRecord>> findRestore(
      long clusterId, Optional<Head> parent) throws IOException {
    for (Map.Entry<ObjectName, RestoreRecord> one : catalog.restores().reversed().entrySet()) {
      RestoreRecord restore = one.getValue();
      if (restore.clusterId() == clusterId
          && restore.startRevision() <= taken.revision()
          && contradicts.containsKey(restore.history())
          && (restore.startRevision() > restore.revision()
              ? taken.wasBumpedTo(restore.startRevision())
              : hasRowsOf(restore, parent))) {
        return Optional.of(one);
      }
    }
    return Optional.empty();
  }

  /// Compares the restored revision, or after a compaction this machine's ledger if it ends there.
  private boolean hasRowsOf(RestoreRecord restore, Optional<Head> parent) throws IOException {
    Optional<Boolean> hasTip =
        taken.tip(continuity.keys(), restore.revision()).hasRowsOf(restore.last());
    Optional<Head> saved =
        parent.filter(
            head ->
                head.position().hasRowsOf(restore.last()).orElse(false)
                    && head.revision() == restore.revision());
    return hasTip.isPresent()
        ? hasTip.get()
        : saved.isEmpty() || taken.goesOnFrom(ends.workspace(), saved.get());
  }

  private void classify(Folder folder) throws IOException {
    LinearizableRead now = continuity.now();
    Optional<LastTick> tick = LastTick.find(folder);
    boolean isOther =
        contradicts.containsKey(folder.id())
            || folder.lastRevision() > now.revision()
            || lacksUsersOf(folder)
            || folder.findClusterId().filter(id -> id != now.member().clusterId()).isPresent()
            || (tick.isPresent() && tick.get().isContradictedBy(now, continuity.keys(), taken))
            || ends.lacksLastWrites(folder, taken)
            || (HistoryEnds.hasCompactedTicks(folder, taken)
                && ends.compare(folder, taken) == SurvivingRowCheck.Finding.DIFFERS);
    Optional<Head> head = ends.findHead(folder).filter(last -> last.findPassedBy().isEmpty());
    Optional<Boolean> isSame =
        isOther
            ? Optional.of(false)
            : head.isPresent() ? continuity.continues(head.get(), taken) : Optional.empty();
    if (isSame.orElse(false)) {
      agrees.add(folder.id());
    } else if (isSame.isEmpty()) {
      isSame =
          switch (ends.compare(folder, taken)) {
            case DIFFERS -> Optional.of(false);
            case UNSHOWN -> Optional.empty();
            case HAS_LAST_OBJECT, HAS_END -> Optional.of(true);
          };
    }
    if (isSame.orElse(false)) {
      alike.add(folder.id());
    } else if (isSame.isPresent()) {
      contradict(folder);
    } else {
      uncompared.add(folder);
    }
  }

  private boolean lacksUsersOf(Folder folder) throws IOException {
    return users.lost().areIn(folder)
        || ends.findHead(folder)
            .flatMap(Head::findBaseUsers)
            .filter(saved -> saved.appliedIndex() <= users.appliedIndex())
            .filter(saved -> saved.areBeyond(taken.authRevision()))
            .isPresent();
  }

  private void contradict(Folder folder) {
    contradicts.merge(folder.id(), folder.knownRevision(), Math::max);
  }

  /// If the repository has lost all histories, only this machine's last head can reveal a wiped
  /// cluster.
  private void classifyRemoved(Head removed) throws IOException {
    if (continuity.continues(removed, taken).orElse(true)) {
      carryOver(removed.rivals());
    } else if (alike.isEmpty() && uncompared.isEmpty() && contradicts.isEmpty()) {
      problems.add(
          new Finding(
              Code.WRITES_MISSING,
              "this machine saved up to revision %d in history %s, but the running cluster, at revision %d, does not continue it; that history is gone from the repository"
                  .formatted(removed.revision(), removed.history(), taken.revision()),
              "this is reported only once. If the cluster was not replaced on purpose, it was wiped or put back from old copies: look for another copy of the repository, and for the old disks"));
    }
  }

  /// Removing the backups of a cluster does not make it the one that it contradicted.
  private void carryOver(List<String> rivals) {
    if (rivals.stream().noneMatch(alike::contains)) {
      catalog.folders().stream()
          .filter(folder -> rivals.contains(folder.id()))
          .forEach(this::contradict);
    }
  }

  /// An ended history has no head to compare, so the record of the machine that saw it end is used.
  private void inheritContradictions() {
    // Any cluster seems to go on from an empty one, but not one that the empty one contradicted.
    catalog.folders().stream()
        .filter(folder -> folder.head().filter(Continuity::isOfEmptyCluster).isPresent())
        .filter(
            folder ->
                folder.record().stream()
                    .anyMatch(
                        record -> agrees.stream().anyMatch(record.contradicts()::containsKey)))
        .forEach(this::contradict);
    List<HistoryRecord> told =
        catalog.folders().stream()
            .filter(folder -> folder.head().isPresent() && !contradicts.containsKey(folder.id()))
            .flatMap(folder -> folder.record().stream())
            .toList();
    told.forEach(record -> record.contradicts().forEach(contradicts::putIfAbsent));
    agrees.forEach(contradicts::remove);
  }

  /// {@return the histories that a restore replaces} Those exclude restores that the operator could
  /// not know of, and other starts of this restore.
  private Map<String, Long> replacedBy(RestoreRecord restore, Optional<Head> parent)
      throws IOException {
    Map<String, Long> replaced = new HashMap<>();
    for (Folder folder : catalog.folders()) {
      boolean isStranger =
          folder
              .record()
              .filter(
                  record -> record.restore().isEmpty() && record.clusterId() != restore.clusterId())
              .isPresent();
      if (restore.saw().contains(folder.id())
          || (isStranger && contradicts.containsKey(folder.id()))) {
        replaced.put(folder.id(), folder.lastRevision());
      }
    }
    agrees.forEach(replaced::remove);
    // A cluster that went on after the restore was given up only if its own machines go over.
    // Else this may be a rehearsal, which must not take its place on the day that it is down.
    ClusterGenerations generations = new ClusterGenerations(catalog);
    List<Predecessor> predecessors = Predecessor.of(catalog, restore);
    for (Folder folder : catalog.folders()) {
      if (predecessors.stream().noneMatch(old -> old.has(folder.id()))
          && hasWrittenSince(restore, folder)
          && !generations.isReplaced(folder)
          && !hasSwitchedFrom(parent, folder)) {
        replaced.remove(folder.id());
      }
    }
    for (Predecessor old : predecessors) {
      if (old.findGrown().filter(folder -> !generations.isReplaced(folder)).isPresent()
          && !hasSwitchedFrom(parent, old.furthest())) {
        old.folders().forEach(folder -> replaced.remove(folder.id()));
      } else {
        reportLaterWrites(old);
      }
    }
    return replaced;
  }

  /// An empty cluster stands at revision 1. The record of an earlier release may have no ends.
  private static boolean hasWrittenSince(RestoreRecord restore, Folder folder) {
    long untold = restore.saw().contains(folder.id()) ? Long.MAX_VALUE : 1;
    return folder.knownRevision() > restore.ends().getOrDefault(folder.id(), untold);
  }

  private boolean hasSwitchedFrom(Optional<Head> parent, Folder old) {
    return !isParentAdopted
        && parent.isPresent()
        && catalog.kin(old).stream().anyMatch(folder -> folder.id().equals(parent.get().history()));
  }

  /// Only the first history that finds such writes reports them. A run that was killed before it
  /// wrote its head does not count.
  private void reportLaterWrites(Predecessor old) {
    Folder furthest = old.furthest();
    boolean isTold =
        catalog.folders().stream()
            .filter(folder -> folder.head().isPresent() || catalog.isContradicted(folder))
            .flatMap(folder -> folder.record().stream())
            .anyMatch(
                record ->
                    record.replaces().getOrDefault(furthest.id(), 0L) >= furthest.lastRevision());
    old.findLaterWrites()
        .filter(_ -> !isTold)
        .ifPresent(
            text ->
                problems.add(
                    new Finding(
                        Code.CLUSTER_CONTRADICTS_BACKUPS,
                        text,
                        "this is reported only once. Those writes are still in the backups; see their keys with: fireweed ls REPO%1$s\nhint: read keys, users and roles with etcdctl from: fireweed serve REPO%1$s\nhint: %2$s"
                            .formatted(old.point(), BackupHints.ACCEPT))));
  }

  /// {@return a note if the cluster could not be compared with any earlier backup}
  public Optional<String> findDoubt() {
    // A history that ends at revision 1 has no key that the cluster could lack.
    List<String> open =
        uncompared.stream()
            .filter(folder -> folder.lastRevision() > 1)
            .map(Folder::id)
            .filter(id -> !contradicts.containsKey(id))
            .toList();
    return open.isEmpty() || !alike.isEmpty()
        ? Optional.empty()
        : Optional.of(
            "this cluster could not be compared with history "
                + String.join(", ", open)
                + ", whose last revision it has compacted, or which another machine is just beginning; to compare them, with the identity if they are encrypted: fireweed verify REPO@latest");
  }

  /// {@return the problems that the last [#record] found}
  public List<Finding> problems() {
    return List.copyOf(problems);
  }
}
