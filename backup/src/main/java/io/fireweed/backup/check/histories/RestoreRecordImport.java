package io.fireweed.backup.check.histories;

import io.fireweed.archive.catalog.Catalog;
import io.fireweed.archive.catalog.Folder;
import io.fireweed.archive.catalog.Moment;
import io.fireweed.archive.object.Head;
import io.fireweed.archive.object.ObjectKind;
import io.fireweed.archive.object.ObjectName;
import io.fireweed.archive.object.Position;
import io.fireweed.archive.object.RestoreRecord;
import io.fireweed.backup.check.continuity.HistoryEnds;
import io.fireweed.backup.fetch.snapshot.OpenedSnapshot;
import io.fireweed.backup.job.RecoveryRecords;
import io.fireweed.backup.state.run.RunState;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Copies the record of a restore from the other repository. Without it, the restored cluster would
/// count as an unrelated one here.
///
/// If several clusters have had the old id, and no rows show which was restored, nothing is copied.
/// The new history then contradicts the old ones until the operator accepts it.
public final class RestoreRecordImport {
  private RestoreRecordImport() {}

  /// {@return the catalog, with the record of the restore that made a cluster if either place has
  /// it}
  public static Catalog adopt(RunState run, Catalog own, long clusterId, OpenedSnapshot taken)
      throws IOException {
    Collection<RestoreRecord> recorded = own.restores().values();
    List<RestoreRecord> known =
        recorded.stream().filter(record -> record.clusterId() == clusterId).toList();
    // Restores with one token give one id, and only their bumps tell them apart.
    if (own.folders().isEmpty() || known.stream().anyMatch(taken::hasBumpOf)) {
      return own;
    }
    List<RecoveryRecords.Restored> candidates =
        run.job().recoveryRecords().restores(clusterId).stream()
            .filter(
                one ->
                    !one.record().isExtract()
                        || recorded.stream().noneMatch(one.record()::isSameCall))
            .toList();
    Optional<RecoveryRecords.Restored> made =
        candidates.stream()
            .filter(
                one ->
                    taken.hasBumpOf(one.record()) || (known.isEmpty() && !one.record().isExtract()))
            .findFirst()
            .or(
                () ->
                    candidates.stream()
                        .flatMap(
                            one ->
                                taken
                                    .findBumpedAgain(one.record(), clusterId, run.keys())
                                    .map(one::withRecord)
                                    .stream())
                        .findFirst());
    if (made.isEmpty()) {
      return own;
    }
    RestoreRecord restore = made.get().record();
    // Histories have other ids here. Those that began after the restore could not be chosen,
    // nor could a later cluster that only this repository has.
    Catalog dated = own.reaching(new Moment.AtTime(restore.time()));
    List<Folder> seen =
        dated.folders().stream()
            .filter(
                folder ->
                    folder
                        .record()
                        .filter(record -> record.time().isBefore(restore.time()))
                        .filter(
                            record ->
                                made.get().seenIds().contains(record.clusterId())
                                    || folder.lastRevision() <= restore.revision())
                        .isPresent())
            .toList();
    Optional<Folder> origin =
        findOrigin(new HistoryEnds(dated, run.workspace()), seen, made.get(), taken);
    if (origin.isEmpty()) {
      return own;
    }
    RestoreRecord copy =
        new RestoreRecord(
            origin.get().history(),
            restore.revision(),
            restore.startRevision(),
            clusterId,
            restore.time(),
            seen.stream().map(Folder::id).toList(),
            ends(restore, seen, dated.kin(origin.get())),
            restore.reached(),
            restore.revision() < restore.reached() ? Long.MAX_VALUE : restore.reachedAuth(),
            restore.sawAccounts(),
            restore.last(),
            restore.peerUrls(),
            restore.droppedLocks(),
            restore.exported());
    ObjectName _ = own.repository().put(origin.get().path(), copy.label(own.nextRestoreSerial()));
    run.note("the restore that made this cluster is known from the other repository");
    return run.readCatalog();
  }

  /// Where the id does not tell which history was restored, rows must.
  private static Optional<Folder> findOrigin(
      HistoryEnds ends, List<Folder> seen, RecoveryRecords.Restored made, OpenedSnapshot taken)
      throws IOException {
    boolean isDisputed = made.isDisputed() || ends.catalog().hasSeveralClusters(made.originId());
    List<Folder> fitting = new ArrayList<>();
    for (Folder folder : seen) {
      if (folder.findClusterId().equals(Optional.of(made.originId()))
          && (hasRowsOf(made.record(), ends, folder).orElse(!isDisputed)
              || endsBefore(made.record(), ends, folder, taken))) {
        fitting.add(folder);
      }
    }
    // Both sides have a point from before they parted.
    return fitting.stream()
        .min(
            Comparator.comparingLong(
                folder -> Math.abs(made.record().reached() - folder.lastRevision())));
  }

  /// {@return whether a folder has the restored revision; nothing if it cannot tell}
  private static Optional<Boolean> hasRowsOf(RestoreRecord restore, HistoryEnds ends, Folder folder)
      throws IOException {
    Position last = restore.last();
    Optional<Head> head = ends.findHead(folder);
    if (head.filter(one -> one.revision() == last.revision()).isPresent()) {
      return head.orElseThrow().position().hasRowsOf(last);
    }
    Optional<Boolean> byRows =
        ends.catalog().findPosition(folder, last.revision()).flatMap(last::hasRowsOf);
    return byRows.isPresent() || last.tip().isEmpty()
        ? byRows
        : head.flatMap(one -> one.tips().find(last.revision())).map(last.tip()::startsWith);
  }

  /// {@return whether it ends before the restored revision, with rows that the cluster has}
  private static boolean endsBefore(
      RestoreRecord restore, HistoryEnds ends, Folder folder, OpenedSnapshot taken)
      throws IOException {
    return folder.savedRevision() > 1
        && folder.savedRevision() < restore.revision()
        && switch (ends.compare(folder, taken)) {
          case HAS_END, HAS_LAST_OBJECT -> true;
          case DIFFERS, UNSHOWN -> false;
        };
  }

  /// Two repositories seldom end at one revision. The operator gives up what either had by then,
  /// except of the restored cluster, if its newest point was meant.
  private static Map<String, Long> ends(
      RestoreRecord restore, List<Folder> seen, List<Folder> origins) {
    return seen.stream()
        .filter(folder -> restore.revision() < restore.reached() || !origins.contains(folder))
        .collect(
            Collectors.toMap(Folder::id, folder -> revisionBy(folder, restore.time()), Math::max));
  }

  private static long revisionBy(Folder folder, Instant time) {
    List<ObjectName> dated =
        Stream.concat(folder.data().stream(), folder.all(ObjectKind.TICK).stream())
            .filter(name -> name.time().isPresent())
            .toList();
    return dated.stream().noneMatch(name -> name.isAfter(time))
        ? folder.lastRevision()
        : dated.stream()
            .filter(name -> !name.isAfter(time))
            .mapToLong(ObjectName::to)
            .max()
            .orElse(0);
  }
}
