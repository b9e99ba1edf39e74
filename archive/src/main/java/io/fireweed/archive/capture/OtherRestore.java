package io.fireweed.archive.capture;

import io.fireweed.archive.catalog.Catalog;
import io.fireweed.archive.catalog.Folder;
import io.fireweed.archive.object.ObjectKind;
import io.fireweed.archive.object.ObjectName;
import io.fireweed.archive.object.RestoreRecord;
import java.io.IOException;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Brings the record of a restore from the other repository into this one. Without it, the restored
/// cluster would count as a stranger here.
final class OtherRestore {
  private OtherRestore() {}

  /// {@return the catalog, with the record of the restore that made a cluster if either place has
  /// it}
  static Catalog adopt(Run run, Catalog own, long clusterId) throws IOException {
    if (own.folders().isEmpty()
        || own.restores().values().stream().anyMatch(record -> record.clusterId() == clusterId)) {
      return own;
    }
    Optional<Elsewhere.Restored> made = run.job().elsewhere().findRestore(clusterId);
    if (made.isEmpty()) {
      return own;
    }
    RestoreRecord restore = made.get().record();
    // Histories have other ids here. Those that began after the restore could not be chosen,
    // nor could a later cluster that only this repository has.
    List<Folder> seen =
        own.folders().stream()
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
        seen.stream()
            .filter(folder -> folder.findClusterId().equals(Optional.of(made.get().originId())))
            .max(Comparator.comparingLong(Folder::lastRevision));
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
            ends(restore, seen),
            restore.reached(),
            restore.revision() < restore.reached() ? Long.MAX_VALUE : restore.reachedAuth(),
            restore.last());
    ObjectName _ = own.repository().put(origin.get().path(), copy.label(own.nextRestoreSerial()));
    run.note("the restore that made this cluster is known from the other repository");
    return run.readCatalog();
  }

  /// Two repositories seldom end at one revision. Whoever goes back on purpose gives up what either
  /// had by then.
  private static Map<String, Long> ends(RestoreRecord restore, List<Folder> seen) {
    return seen.stream()
        .filter(_ -> restore.revision() < restore.reached())
        .collect(
            Collectors.toMap(Folder::id, folder -> revisionBy(folder, restore.time()), Math::max));
  }

  private static long revisionBy(Folder folder, Instant time) {
    return Stream.concat(folder.data().stream(), folder.all(ObjectKind.TICK).stream())
        .filter(name -> name.timeMillis() != 0 && !name.time().isAfter(time))
        .mapToLong(ObjectName::to)
        .max()
        .orElse(0);
  }
}
