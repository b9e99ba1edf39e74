package io.fireweed.archive.capture;

import io.fireweed.archive.catalog.Catalog;
import io.fireweed.archive.catalog.Folder;
import io.fireweed.archive.object.Head;
import io.fireweed.archive.object.HistoryRecord;
import io.fireweed.archive.object.ObjectName;
import io.fireweed.archive.object.RestoreRecord;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// How a new history stands to those that the repository has, of every machine.
///
/// Only a machine beside the living cluster can find that out, so it is written down for readers.
final class Lineage {
  private final Catalog catalog;
  private final Continuity continuity;
  private final TakenSnapshot taken;
  private final List<String> agrees = new ArrayList<>();
  private final Map<String, Long> contradicts = new HashMap<>();

  /// @param continuity with a reading that was taken after the catalog
  /// @param taken the first base
  Lineage(Catalog catalog, Continuity continuity, TakenSnapshot taken) {
    this.taken = taken;
    this.catalog = catalog;
    this.continuity = continuity;
  }

  /// @param parent the head that the cluster has contradicted
  HistoryRecord record(Optional<Head> parent, String cause, Instant time) throws IOException {
    long revision = taken.revision();
    parent.ifPresent(head -> contradicts.put(head.history(), head.seenRevision()));
    for (Folder folder : catalog.folders()) {
      if (folder.head().isPresent() || folder.findNewest().isPresent()) {
        judge(folder);
      }
    }
    inherit();
    long clusterId = continuity.now().member().clusterId();
    Optional<Map.Entry<ObjectName, RestoreRecord>> restore =
        catalog.restores().reversed().entrySet().stream()
            .filter(
                one ->
                    one.getValue().clusterId() == clusterId
                        && one.getValue().startRevision() <= revision
                        && contradicts.containsKey(one.getValue().history()))
            .findFirst();
    return new HistoryRecord(
        HistoryRecord.newId(),
        clusterId,
        revision,
        time,
        restore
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
        restore.map(one -> replacedBy(one.getValue())).orElse(Map.of()),
        restore.map(one -> one.getValue().history()),
        restore.map(Map.Entry::getKey));
  }

  private void judge(Folder folder) throws IOException {
    Reading now = continuity.now();
    boolean isOther =
        contradicts.containsKey(folder.id())
            || folder.knownRevision() > now.revision()
            || folder.findClusterId().filter(id -> id != now.member().clusterId()).isPresent();
    Optional<Boolean> isSame =
        isOther
            ? Optional.of(false)
            : folder.head().isPresent()
                ? continuity.continues(folder.head().get(), taken)
                : Optional.empty();
    if (isSame.orElse(false)) {
      agrees.add(folder.id());
    } else if (isSame.isPresent()) {
      contradicts.merge(folder.id(), folder.knownRevision(), Math::max);
    }
  }

  /// A history that has ended has no head to ask about; the machine that saw it end has told.
  private void inherit() {
    List<HistoryRecord> told =
        catalog.folders().stream()
            .filter(folder -> folder.head().isPresent() && !contradicts.containsKey(folder.id()))
            .flatMap(folder -> folder.record().stream())
            .toList();
    told.forEach(record -> record.contradicts().forEach(contradicts::putIfAbsent));
    agrees.forEach(contradicts::remove);
  }

  /// Not another restore that the operator could not know of, nor another start of this one.
  private Map<String, Long> replacedBy(RestoreRecord restore) {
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
        replaced.put(folder.id(), folder.knownRevision());
      }
    }
    agrees.forEach(replaced::remove);
    return replaced;
  }
}
