package io.fireweed.server.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.api.rpc.CompactionRequest;
import io.fireweed.api.rpc.InternalRaftRequest;
import io.fireweed.api.rpc.PutRequest;
import io.fireweed.format.bbolt.DbFile;
import io.fireweed.format.bbolt.DbOptions.Durability;
import io.fireweed.format.bbolt.ReadTx;
import io.fireweed.format.disk.LocalDisk;
import io.fireweed.format.raftlog.Entry;
import io.fireweed.format.schema.hash.HashKv;
import io.fireweed.format.wire.Bytes;
import io.fireweed.server.state.Upkeep.DbImage;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// One thread applies; others read, scan, hash, copy and rewrite the db at the same time.
@Tag("server")
class LiveStateConcurrencyTest {
  private static final int ENTRIES = 6_000;

  @TempDir Path work;

  private final RevisionModel model = new RevisionModel();
  private final AtomicBoolean done = new AtomicBoolean();

  @Test
  void readersSeeEveryRevisionWholeWhileItIsAppliedCommittedCompactedAndRewritten()
      throws Exception {
    List<Entry> entries = new RandomRequests(new Random(11), 40).next(ENTRIES);
    StateOptions options =
        new StateOptions(Duration.ofMillis(3), 200, 50, Duration.ofMillis(1), Durability.AT_CLOSE);
    Path path = work.resolve("db");
    try (LiveState state =
            LiveState.open(
                new LocalDisk(), path, DbContent.RULES, _ -> Bytes.ofUtf8("hash"), options);
        ExecutorService threads = Executors.newFixedThreadPool(6)) {
      state.listen(model);
      List<Future<Integer>> readers = new ArrayList<>();
      readers.add(
          threads.submit(() -> repeat(new Random(1), random -> model.range(state, random))));
      readers.add(
          threads.submit(() -> repeat(new Random(2), random -> model.range(state, random))));
      readers.add(
          threads.submit(() -> repeat(new Random(3), random -> model.history(state, random))));
      readers.add(threads.submit(() -> repeat(new Random(6), random -> model.txn(state, random))));
      readers.add(threads.submit(() -> repeat(new Random(4), _ -> copy(state))));
      readers.add(threads.submit(() -> repeat(new Random(5), _ -> rewrite(state))));
      for (int at = 0; at < ENTRIES && readers.stream().noneMatch(Future::isDone); at += 20) {
        state.apply(entries.subList(at, at + 20));
      }
      done.set(true);
      for (Future<Integer> reader : readers) {
        assertThat(reader.get()).isPositive();
      }
      state.compacted(state.compactRevision()).join();
      state.flush();
      assertThat(state.openReadCount()).as("readers that were forgotten").isEqualTo(1);
    }
    assertThat(DbContent.of(path)).isEqualTo(DbContent.replayed(work.resolve("replayed"), entries));
  }

  @Test
  @Tag("release")
  void hashOfTheNewestRevisionIsNotRefusedWhenACompactionOvertakesIt() throws Exception {
    StateOptions options =
        new StateOptions(Duration.ofMillis(3), 200, 1, Duration.ofMillis(1), Durability.AT_CLOSE);
    Path path = work.resolve("db");
    try (LiveState state =
            LiveState.open(
                new LocalDisk(), path, DbContent.RULES, _ -> Bytes.ofUtf8("hash"), options);
        ExecutorService thread = Executors.newSingleThreadExecutor()) {
      Future<Integer> hashes =
          thread.submit(() ->
              repeat(new Random(1), _ -> assertThat(state.hashKv(0).hashRevision()).isPositive()));
      for (long index = 1; index < ENTRIES && !hashes.isDone(); index += 2) {
        state.apply(putAndCompaction(index, state.revision() + 1));
      }
      done.set(true);

      assertThat(hashes.get()).isPositive();
    }
  }

  private static List<Entry> putAndCompaction(long index, long revision) {
    PutRequest.Builder put = PutRequest.newBuilder().setKey(RandomRequests.key(1));
    CompactionRequest.Builder compaction = CompactionRequest.newBuilder().setRevision(revision);
    return List.of(
        RandomRequests.entry(index, InternalRaftRequest.newBuilder().setPut(put).build()),
        RandomRequests.entry(
            index + 1, InternalRaftRequest.newBuilder().setCompaction(compaction).build()));
  }

  private interface Look {
    void once(Random random) throws IOException;
  }

  private int repeat(Random random, Look look) throws Exception {
    int count = 0;
    do {
      look.once(random);
      count++;
    } while (!done.get());
    return count;
  }

  private void copy(LiveState state) throws IOException {
    long atLeast = state.revision();
    Path copy = work.resolve("copy");
    Files.deleteIfExists(copy);
    try (DbImage image = state.image();
        FileChannel file =
            FileChannel.open(copy, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)) {
      image.copyTo(bytes -> {
        int _ = file.write(bytes.asByteBuffer());
      });
      assertThat(file.size()).isEqualTo(image.sizeBytes());
    }
    try (DbFile db = DbFile.open(new LocalDisk(), copy);
        ReadTx tx = db.read()) {
      assertThat(HashKv.currentRevision(tx)).isGreaterThanOrEqualTo(atLeast);
    }
  }

  private static void rewrite(LiveState state) throws IOException {
    long _ = state.hashKv(0).hash();
    state.defragment();
  }
}
