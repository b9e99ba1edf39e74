package io.fireweed.archive.point;

import io.fireweed.archive.catalog.Catalog;
import io.fireweed.archive.catalog.Folder;
import io.fireweed.archive.catalog.Line;
import io.fireweed.archive.catalog.Lines;
import io.fireweed.archive.catalog.Route;
import io.fireweed.archive.catalog.Survivors;
import io.fireweed.archive.object.Head;
import io.fireweed.archive.object.HistoryRecord;
import io.fireweed.archive.object.ObjectKind;
import io.fireweed.archive.object.ObjectName;
import io.fireweed.archive.object.Witness;
import io.fireweed.archive.rows.RowLedger;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Holds replayed rows against the witnesses of their route, and the hashes of the other machines.
record Scrutiny(Catalog catalog, Lines lines, PointRequest request, Scratch scratch) {
  /// {@return whether nothing at all speaks against the rows}
  boolean isContent(Line line, Replay replay) throws IOException {
    if (replay.testimony().findDissent(replay.route().revision()).isPresent()) {
      return false;
    }
    if (request.history().isEmpty()) {
      requireDescent(line, replay);
    }
    return findStranger(line, replay).isEmpty();
  }

  /// {@return a dissent that the request accepts}
  ///
  /// @throws Unusable for the first object after the last agreement, if it does not
  Optional<String> judge(Replay replay) {
    Route route = replay.route();
    Optional<Map.Entry<Long, String>> dissent = replay.testimony().findDissent(route.revision());
    if (dissent.isEmpty() || request.dissent() == PointRequest.Dissent.ACCEPTED) {
      return dissent.map(Map.Entry::getValue);
    }
    long agreed = replay.testimony().agreedUpTo(dissent.get().getKey() - 1);
    throw Unusable.disputed(
        route.needed().stream().filter(name -> name.to() > agreed).findFirst().orElse(route.base()),
        dissent.get().getValue());
  }

  /// Under an old token any cluster has the id of the restored one. Only that has its rows.
  void requireDescent(Line line, Replay replay) throws IOException {
    Optional<HistoryRecord> record = line.findContinuation();
    for (Folder parent : catalog.folders()) {
      if (record.flatMap(HistoryRecord::continues).equals(Optional.of(parent.id()))
          && sawOtherKeys(
              parent,
              Math.min(
                  replay.route().revision(),
                  record.flatMap(HistoryRecord::restore).orElseThrow().from()),
              replay.ledger())) {
        throw lines.contradiction(List.of(lines.lineOf(List.of(parent)), line));
      }
    }
  }

  /// Two clusters can have one row in common. The hashes that other machines took cover all keys.
  Optional<Folder> findStranger(Line line, Replay replay) throws IOException {
    Route route = replay.route();
    for (Folder other : line.folders()) {
      if (!other.path().equals(route.folder().path())
          && sawOtherKeys(other, replay.revision(), replay.ledger())) {
        return Optional.of(other);
      }
    }
    // A machine without the identity could not look into these when it began.
    for (Folder other : lines.unlinkedBefore(line, route.folder())) {
      if (!new Survivors(catalog, scratch.disk(), scratch.fresh("earlier.db"))
          .areOf(other, replay.ledger())
          .orElse(true)) {
        return Optional.of(other);
      }
    }
    return Optional.empty();
  }

  private boolean sawOtherKeys(Folder folder, long upTo, RowLedger ledger) throws IOException {
    List<ObjectName> witnesses = folder.all(ObjectKind.WITNESS);
    if (witnesses.stream().anyMatch(name -> name.has(Witness.Verdict.DIFFERS))) {
      return false;
    }
    Optional<ObjectName> last =
        witnesses.reversed().stream()
            .filter(name -> name.to() <= upTo && !name.has(Witness.Verdict.OPEN))
            .findFirst();
    boolean agrees =
        last.isEmpty()
            || catalog
                .findLabel(folder, last.get())
                .map(Witness::of)
                .flatMap(ledger::agreesWith)
                .orElse(true);
    return !agrees
        || folder
            .head()
            .filter(head -> head.revision() <= upTo && hasOtherKeys(catalog, head, ledger))
            .isPresent();
  }

  static boolean hasOtherKeys(Catalog catalog, Head head, RowLedger ledger) {
    return head.findFingerprint()
        .filter(
            print ->
                ledger.hash(head.revision(), print.compactRevision()).stream()
                    .anyMatch(
                        hash ->
                            print.contradicts(
                                Head.Fingerprint.of(
                                    catalog.repository().keys(), print.compactRevision(), hash))))
        .isPresent();
  }
}
