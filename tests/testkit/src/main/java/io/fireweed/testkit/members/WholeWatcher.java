package io.fireweed.testkit.members;

import io.fireweed.format.wire.Bytes;
import io.fireweed.storage.mvcc.KeyRange;
import io.fireweed.storage.watch.Change;
import io.fireweed.storage.watch.Event;
import io.fireweed.storage.watch.Notice;
import io.fireweed.storage.watch.Receiver;
import io.fireweed.storage.watch.WatchSpec;
import io.fireweed.storage.watch.WatcherGroup;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/// A client that watches all keys, is slow at times, and goes on at another member where it was.
///
/// It must be told every row once and in order, but for those that it is told are compacted.
final class WholeWatcher implements Receiver {
  private static final long TURN_NANOS = 400_000_000;
  private static final KeyRange ALL = KeyRange.of(Bytes.of((byte) 0), Bytes.of((byte) 0));

  private record Told(long revision, Bytes row) {}

  private final WholeCluster cluster;
  private final List<Told> told = new ArrayList<>();
  private final BitSet compacted = new BitSet();
  private Optional<WatcherGroup> stream = Optional.empty();
  private long next = 1;
  private boolean hasRoom;

  WholeWatcher(WholeCluster cluster) {
    this.cluster = cluster;
  }

  /// Takes this turn and plans the next.
  void turn() {
    cluster.time().after(1 + cluster.random().nextLong(TURN_NANOS), this::turn);
    hasRoom = cluster.random().nextInt(4) > 0;
    if (cluster.random().nextInt(4) == 0) {
      stream.ifPresent(WatcherGroup::close);
      stream = cluster.any().life().map(life -> life.watches().open(this));
      stream.ifPresent(opened -> opened.watch(new WatchSpec(ALL, next, Set.of()), 0));
    } else {
      stream.ifPresent(WatcherGroup::tellProgress);
    }
  }

  @Override
  public boolean hasRoom() {
    return hasRoom;
  }

  @Override
  public void take(Notice notice) {
    switch (notice) {
      case Notice.Events events ->
          events.batch().events().stream().map(Event::change).forEach(this::take);
      case Notice.Progress(_, long revision) -> next = Math.max(next, revision + 1);
      case Notice.Compacted(_, long revision) -> {
        cluster.count("watches compacted");
        // Its client would read the keys at that revision, and watch from the next.
        compacted.set(Math.toIntExact(next), Math.toIntExact(revision + 1));
        next = revision + 1;
        stream = Optional.empty();
      }
      case Notice.Created _ -> {}
      case Notice.Refused _, Notice.Canceled _, Notice.Forbidden _ ->
          cluster.found(new AssertionError(notice));
    }
  }

  private void take(Change change) {
    cluster.count("events told");
    told.add(new Told(change.main(), change.row()));
    next = change.main() + 1;
  }

  boolean hasSeen(long revision) {
    return next > revision;
  }

  /// @param model of everything that was committed
  void requireEventsOf(KeyModel model) {
    List<Told> owed =
        model.rows().entrySet().stream()
            .map(row -> new Told(row.getKey().revision().main(), row.getValue().content().encode()))
            .filter(
                row -> hasSeen(row.revision()) && !compacted.get(Math.toIntExact(row.revision())))
            .toList();
    for (int i = 0; i < Math.max(owed.size(), told.size()); i++) {
      if (i == owed.size() || i == told.size() || !owed.get(i).equals(told.get(i))) {
        throw new AssertionError(
            "event %d of a watch expected %s, found %s"
                .formatted(
                    i, owed.stream().skip(i).findFirst(), told.stream().skip(i).findFirst()));
      }
    }
  }
}
