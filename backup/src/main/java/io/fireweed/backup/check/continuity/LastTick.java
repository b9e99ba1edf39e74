package io.fireweed.backup.check.continuity;

import io.fireweed.archive.catalog.ChainIndex;
import io.fireweed.archive.catalog.Folder;
import io.fireweed.archive.catalog.TickRun;
import io.fireweed.archive.compare.Budget;
import io.fireweed.archive.object.Head;
import io.fireweed.archive.object.Keys;
import io.fireweed.archive.object.ObjectKind;
import io.fireweed.archive.object.ObjectName;
import io.fireweed.archive.object.Position;
import io.fireweed.archive.rows.Chain;
import io.fireweed.archive.rows.RowSource;
import io.fireweed.backup.connect.LinearizableRead;
import io.fireweed.backup.fetch.snapshot.OpenedSnapshot;
import io.fireweed.backup.fetch.watch.SnapshotNeeded;
import io.fireweed.backup.fetch.watch.WatchRows;
import io.fireweed.format.wire.Bytes;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;

/// The tick with which a history ends. Its name tells a cluster from a copy that was made after the
/// last segment, and has written something else since.
///
/// The cluster's rows since the head must give the link in that name. If a compaction has taken
/// some of them, only the tip is compared.
///
/// @param from the head, if the tick's link goes on from there and so stands for all rows between
public record LastTick(ObjectName name, Optional<Position> from) {
  /// {@return the last tick of a folder, unless its head or a base is as far}
  public static Optional<LastTick> find(Folder folder) {
    return folder.all(ObjectKind.TICK).reversed().stream()
        .findFirst()
        .filter(tick -> tick.to() > folder.savedRevision())
        .map(
            tick ->
                new LastTick(
                    tick,
                    folder.head().filter(head -> leadsTo(tick, head, folder)).map(Head::position)))
        .or(() -> findWithoutHead(folder));
  }

  /// A run that died between a segment and its head has left that segment like a tick.
  private static Optional<LastTick> findWithoutHead(Folder folder) {
    Optional<Head> head = folder.head().filter(one -> one.revision() < folder.savedRevision());
    return head.flatMap(_ -> new ChainIndex(folder).findFurthest())
        .filter(
            route ->
                route.revision() == folder.savedRevision()
                    && route.needed().contains(head.orElseThrow().newest()))
        .map(route -> new LastTick(route.needed().getLast(), head.map(Head::position)));
  }

  /// A base after a hole begins another chain than the ticks before it have.
  private static boolean leadsTo(ObjectName tick, Head head, Folder folder) {
    return head.revision() == folder.savedRevision()
        && TickRun.findAfter(List.of(folder), head.revision())
            .filter(run -> run.last().equals(tick) && run.from() >= head.base().to())
            .filter(
                run ->
                    run.from() < head.revision()
                        || run.ticks().getFirst().start().equals(head.newest().end()))
            .isPresent();
  }

  /// {@return whether a member has other rows; false if they are compacted or too far back}
  public boolean isContradictedBy(LinearizableRead now, Keys keys) throws IOException {
    long oldest = Math.max(now.compactRevision(), now.revision() - Budget.WATCHED_REVISIONS);
    if (name.to() <= oldest || name.to() > now.revision()) {
      return false;
    }
    Position start = start(oldest);
    try (WatchRows rows = new WatchRows(now, start)) {
      return differs(start, rows, keys, now::compactRevisionNow);
    } catch (SnapshotNeeded unknown) {
      return false;
    }
  }

  /// @param taken spares the member a watch, if it has that revision
  public boolean isContradictedBy(LinearizableRead now, Keys keys, OpenedSnapshot taken)
      throws IOException {
    return name.to() > taken.revision()
        ? isContradictedBy(now, keys)
        : differs(start(taken.compactRevision()), taken.rows(), keys, taken::compactRevision);
  }

  /// {@return the head; without a link the revision before the last, which leaves only its tip}
  private Position start(long oldest) {
    return from.filter(head -> head.revision() >= oldest)
        .orElse(new Position(name.to() - 1, Bytes.EMPTY, Bytes.EMPTY, Bytes.EMPTY));
  }

  private boolean differs(Position start, RowSource rows, Keys keys, LongSupplier compactRevision)
      throws IOException {
    Chain chain = new Chain(keys, start.revision(), start.link());
    while (chain.revision() < name.to()) {
      if (!chain.extend(rows, _ -> {})) {
        return false;
      }
    }
    return compactRevision.getAsLong() <= start.revision()
        && (name.contradicts(chain.position().tip())
            || !(start.link().isEmpty() || chain.link().toHex().startsWith(name.end().link())));
  }
}
