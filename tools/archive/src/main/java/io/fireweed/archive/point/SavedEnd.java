package io.fireweed.archive.point;

import io.fireweed.archive.catalog.Catalog;
import io.fireweed.archive.catalog.ClusterGeneration;
import io.fireweed.archive.catalog.Folder;
import io.fireweed.archive.compare.Agreement;
import io.fireweed.archive.compare.Budget;
import io.fireweed.archive.object.Label;
import io.fireweed.archive.object.ObjectKind;
import io.fireweed.archive.object.ObjectName;
import io.fireweed.archive.object.Position;
import io.fireweed.archive.rows.Chain;
import io.fireweed.archive.rows.DbRows;
import io.fireweed.archive.rows.RowSource;
import io.fireweed.format.bbolt.ReadTx;
import io.fireweed.format.fault.Fault;
import io.fireweed.format.fault.UnavailableException;
import io.fireweed.format.schema.MetaRows;
import io.fireweed.format.schema.hash.HashKv;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.Optional;

/// Compares the last revisions of a db with the backups. The backups may still have those revisions
/// when every later db has compacted them.
public record SavedEnd(ReadTx db, Catalog catalog) {

  /// {@return the result for the furthest folder of a generation that can be compared with the db}
  public Agreement compareWith(ClusterGeneration generation) throws IOException {
    for (Folder folder :
        generation.folders().stream()
            .sorted(Comparator.comparingLong(Folder::savedRevision).reversed())
            .toList()) {
      Agreement found = compareWith(folder);
      if (found != Agreement.UNKNOWN) {
        return found;
      }
    }
    return Agreement.UNKNOWN;
  }

  public Agreement compareWith(Folder listed) throws IOException {
    long revision = HashKv.currentRevision(db);
    Folder folder = catalog.listedAt(listed, revision);
    Position own =
        Chain.tip(catalog.repository().keys(), new DbRows(db), revision, this::compactRevision);
    Agreement lastRows =
        catalog.findPosition(folder, revision).map(own::compareRows).orElse(Agreement.UNKNOWN);
    try {
      return lastRows == Agreement.SAME && hasOtherLink(folder, revision)
          ? Agreement.DIFFERENT
          : lastRows;
    } catch (UnavailableException ofStore) {
      throw ofStore;
    } catch (Fault unread) {
      return lastRows;
    }
  }

  private boolean hasOtherLink(Folder folder, long revision) throws IOException {
    Deque<ObjectName> run = segmentsUpTo(folder, revision);
    if (run.isEmpty()) {
      return false;
    }
    Optional<Label> first = catalog.findLabel(folder, run.getFirst());
    Optional<Position> saved =
        catalog.findPosition(folder.without(name -> !name.equals(run.getLast())), revision);
    if (first.isEmpty() || saved.isEmpty()) {
      return false;
    }
    Chain chain =
        new Chain(
            catalog.repository().keys(), run.getFirst().from(), first.get().bytes("link-before"));
    for (RowSource rows = new DbRows(db); chain.revision() < revision; ) {
      if (!chain.extend(rows, _ -> {})) {
        return false;
      }
    }
    return !chain.link().equals(saved.get().link());
  }

  /// {@return the linked segments up to a revision for which the db still has all rows}
  ///
  /// Segments before the last base are ignored, because a base also follows rows that came from a
  /// damaged member.
  private Deque<ObjectName> segmentsUpTo(Folder folder, long revision) {
    long earliest =
        folder.all(ObjectKind.BASE).stream()
            .mapToLong(ObjectName::to)
            .filter(base -> base <= revision)
            .reduce(Math.max(compactRevision(), revision - Budget.LINKED_REVISIONS), Math::max);
    Deque<ObjectName> run = new ArrayDeque<>();
    for (ObjectName name : folder.all(ObjectKind.SEGMENT).reversed()) {
      if (name.from() >= earliest
          && (run.isEmpty()
              ? name.from() < revision && revision <= name.to()
              : name.end().equals(run.getFirst().start()))) {
        run.addFirst(name);
      }
    }
    return run;
  }

  private long compactRevision() {
    return Math.max(0, MetaRows.of(db).compactMain());
  }
}
