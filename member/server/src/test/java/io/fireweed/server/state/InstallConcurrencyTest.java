package io.fireweed.server.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.fixtures.SeededRandom;
import io.fireweed.format.bbolt.DbOptions.Durability;
import io.fireweed.format.disk.LocalDisk;
import io.fireweed.format.raftlog.Entry;
import io.fireweed.format.wire.Bytes;
import io.fireweed.storage.mvcc.KeyRange;
import io.fireweed.storage.watch.Change;
import io.fireweed.storage.watch.Event;
import io.fireweed.storage.watch.Notice;
import io.fireweed.storage.watch.Receiver;
import io.fireweed.storage.watch.WatchHub;
import io.fireweed.storage.watch.WatchSpec;
import io.fireweed.storage.watch.WatcherGroup;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A follower gets snapshots at random moments, while clients read, watch and hash, and compactions
/// and a rewrite of the db are under way.
@Tag("server")
@Tag("release")
class InstallConcurrencyTest {
  private static final int ENTRIES = 3_000;

  @TempDir Path work;

  private final RevisionModel model = new RevisionModel();
  private final AtomicBoolean done = new AtomicBoolean();

  @Test
  void whoReadsAndWatchesSeesOneHistoryWhateverIsInstalled() {
    SeededRandom.check(1, this::run);
  }

  private void run(Random random) throws Exception {
    done.set(false);
    RevisionModel seen = new RevisionModel();
    List<Entry> entries = RandomRequests.ofMember(random, 40, ENTRIES);
    Path own = Files.createTempDirectory(work, "follower").resolve("db");
    Path other = Files.createTempDirectory(work, "leader").resolve("db");
    try (LiveState leader = open(other);
        LiveState follower = open(own);
        ExecutorService threads = Executors.newFixedThreadPool(6)) {
      leader.listen(seen);
      Watching watching = new Watching(follower, seen);
      follower.listen(watching.hub);
      List<Future<Integer>> readers = new ArrayList<>();
      readers.add(threads.submit(() -> repeat(1, its -> seen.range(follower, its))));
      readers.add(threads.submit(() -> repeat(2, its -> seen.txn(follower, its))));
      readers.add(threads.submit(() -> repeat(3, its -> seen.history(follower, its))));
      readers.add(threads.submit(() -> repeat(4, its -> upkeep(follower, its))));
      readers.add(threads.submit(() -> repeat(5, _ -> watching.catchUp())));
      int installs = follow(random, entries, leader, follower, own, readers);
      done.set(true);
      for (Future<Integer> reader : readers) {
        assertThat(reader.get()).isPositive();
      }
      assertThat(installs).isGreaterThan(3);
      watching.requireAll(leader.revision());
      for (LiveState state : List.of(leader, follower)) {
        state.compacted(state.compactRevision()).join();
        state.flush();
      }
      assertThat(follower.hashKv(0)).isEqualTo(leader.hashKv(0));
      assertThat(follower.openReadCount()).as("readers that were forgotten").isEqualTo(1);
    }
    assertThat(DbContent.of(own)).isEqualTo(DbContent.of(other));
    try (var files = Files.list(own.getParent())) {
      assertThat(files).containsExactly(own);
    }
  }

  private static int follow(
      Random random,
      List<Entry> entries,
      LiveState leader,
      LiveState follower,
      Path own,
      List<Future<Integer>> readers)
      throws IOException {
    int installs = 0;
    int at = 0;
    while (at < entries.size() && readers.stream().noneMatch(Future::isDone)) {
      int next = Math.min(entries.size(), at + 1 + random.nextInt(60));
      leader.apply(entries.subList(at, next));
      at = next;
      if (random.nextInt(12) == 0) {
        follower.install(ReceivedFile.send(leader, new LocalDisk(), own));
        installs++;
      } else if (random.nextInt(4) > 0 || at == entries.size()) {
        follower.apply(entries.subList((int) follower.appliedIndex(), at));
      }
    }
    return installs;
  }

  private interface Look {
    void once(Random random) throws IOException;
  }

  private int repeat(long seed, Look look) throws IOException {
    Random random = new Random(seed);
    int count = 0;
    do {
      look.once(random);
      count++;
    } while (!done.get());
    return count;
  }

  private static void upkeep(LiveState state, Random random) throws IOException {
    switch (random.nextInt(4)) {
      case 0 -> state.defragment();
      case 1 -> assertThat(state.hash()).isNotZero();
      case 2 -> state.compacted(state.compactRevision()).join();
      default -> assertThat(state.hashKv(0).currentRevision()).isPositive();
    }
  }

  private LiveState open(Path path) throws IOException {
    StateOptions options =
        new StateOptions(Duration.ofMillis(3), 200, 20, Duration.ofMillis(1), Durability.AT_CLOSE);
    return LiveState.open(
        new LocalDisk(), path, DbContent.RULES, _ -> Bytes.ofUtf8("hash"), options);
  }

  /// A watcher of everything, which begins anew where history is gone.
  private static final class Watching implements Receiver {
    private final LiveState state;
    private final RevisionModel model;
    private final WatchHub hub;
    private final WatcherGroup group;

    /// Guarded by the hub's lock, under which notices come, until the end.
    private long told;

    private volatile long restartAt;

    Watching(LiveState state, RevisionModel model) {
      this.state = state;
      this.model = model;
      this.hub = new WatchHub(state.revision(), state.compactRevision());
      this.group = hub.open(this);
      this.told = state.revision();
      watch(told + 1);
    }

    private void watch(long from) {
      group.watch(new WatchSpec(KeyRange.all(), from, Set.of()), 0);
    }

    void catchUp() {
      long from = restartAt;
      if (from > 0) {
        restartAt = 0;
        watch(from);
      }
      boolean _ = hub.catchUp(state);
    }

    void requireAll(long revision) {
      while (restartAt > 0 || hub.behindCount() > 0) {
        catchUp();
      }
      assertThat(told).isEqualTo(revision);
    }

    @Override
    public boolean hasRoom() {
      return true;
    }

    @Override
    public void take(Notice notice) {
      switch (notice) {
        case Notice.Events events -> take(events.batch().events());
        case Notice.Compacted(_, long compactRevision) -> {
          assertThat(compactRevision).isGreaterThan(told + 1);
          told = compactRevision;
          restartAt = compactRevision + 1;
        }
        case Notice.Created _ -> {}
        case Notice.Refused _, Notice.Canceled _, Notice.Forbidden _, Notice.Progress _ ->
            throw new AssertionError("told " + notice);
      }
    }

    private void take(List<Event> events) {
      List<Change> changes = events.stream().map(Event::change).toList();
      int at = 0;
      while (at < changes.size()) {
        long revision = changes.get(at).main();
        assertThat(revision).isEqualTo(told + 1);
        List<Change> expected = model.changes(revision);
        assertThat(changes.subList(at, Math.min(changes.size(), at + expected.size())))
            .isEqualTo(expected);
        at += expected.size();
        told = revision;
      }
    }
  }
}
