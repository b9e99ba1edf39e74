package io.fireweed.server.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.fixtures.SeededRandom;
import io.fireweed.fixtures.TestTier;
import io.fireweed.format.bbolt.DbOptions.Durability;
import io.fireweed.format.raftlog.Entry;
import io.fireweed.format.wire.Bytes;
import io.fireweed.server.log.CrashDisk;
import io.fireweed.server.state.Upkeep.KeyspaceHash;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A state without a thread, driven in virtual time.
@Tag("server")
class SteppedStateTest {
  private static final Path DB = Path.of("/data/db");
  private static final long MILLI = 1_000_000;

  @TempDir Path work;

  private long now;
  private int notedHashes;

  @Test
  void aCommitIsDueWhenTheIntervalIsOverAndNotBefore() throws IOException {
    List<Entry> entries = RandomRequests.ofMember(new Random(1), 5, 3);
    try (LiveState state = open(CrashDisk.around(DB), StateOptions.DEFAULT)) {
      assertThat(state.step()).isEqualTo(Long.MAX_VALUE);
      now = 5 * MILLI;
      state.apply(entries);
      assertThat(state.step()).isEqualTo(100 * MILLI);
      now += 99 * MILLI;
      assertThat(state.step()).isEqualTo(MILLI);
      assertThat(state.durableIndex()).isZero();
      now += MILLI;
      assertThat(state.step()).isEqualTo(Long.MAX_VALUE);
      assertThat(state.durableIndex()).isEqualTo(3);
    }
  }

  @Test
  void whoWaitsDoesTheWork() throws IOException {
    List<Entry> entries = RandomRequests.ofMember(new Random(2), 5, 200);
    try (LiveState state = open(CrashDisk.around(DB), StateOptions.DEFAULT)) {
      state.apply(entries);
      assertThat(state.flush()).isEqualTo(200);
      assertThat(state.hashKv(0).currentRevision()).isEqualTo(state.revision());
      state.defragment();
    }
  }

  @Test
  void theSameCallsAtTheSameTimesWriteTheSame() {
    SeededRandom.check(
        TestTier.rounds(2, 4),
        random -> {
          long seed = random.nextLong();
          CrashDisk one = CrashDisk.around(DB);
          CrashDisk other = CrashDisk.around(DB);
          assertThat(drive(one, new Random(seed))).isEqualTo(drive(other, new Random(seed)));
          assertThat(one.eventCount()).isEqualTo(other.eventCount());
          assertThat(DbContent.of(one, DB)).isEqualTo(DbContent.of(other, DB));
        });
  }

  /// {@return what was durable at each step}
  private List<Long> drive(CrashDisk disk, Random random) throws IOException {
    List<Entry> entries = RandomRequests.ofMember(random, 8, 300);
    List<Long> durable = new ArrayList<>();
    now = 0;
    try (LiveState state = open(disk, few(random))) {
      int at = 0;
      while (at < entries.size()) {
        int next = Math.min(entries.size(), at + random.nextInt(9));
        state.apply(entries.subList(at, next));
        at = next;
        now += random.nextInt(20) * MILLI;
        durable.add(state.step());
        durable.add(state.durableIndex());
      }
    }
    return durable;
  }

  /// What two members say of the same revision under the same compaction is equal, whenever each of
  /// them commits and however far its compactions are.
  @Test
  void membersThatApplyTheSameGiveTheSameHashes() {
    SeededRandom.check(TestTier.rounds(2, 6), this::compareHashes);
    assertThat(notedHashes).isPositive();
  }

  private void compareHashes(Random random) throws IOException {
    List<Entry> entries = RandomRequests.ofMember(random, 8, 400);
    now = 0;
    int compared = 0;
    Map<List<Long>, Integer> noted = new HashMap<>();
    try (LiveState one = open(CrashDisk.around(DB), few(random));
        LiveState other = open(CrashDisk.around(DB), few(random))) {
      for (int at = 0; at < entries.size(); at += 10) {
        for (LiveState state : List.of(one, other)) {
          state.apply(entries.subList(at, at + 10));
          for (int steps = random.nextInt(6); steps > 0; steps--) {
            now += MILLI;
            long _ = state.step();
          }
          for (KeyspaceHash hash : state.compactionHashes()) {
            List<Long> place = List.of(hash.hashRevision(), hash.compactRevision());
            assertThat(noted.merge(place, hash.hash(), (a, b) -> a)).isEqualTo(hash.hash());
          }
        }
        long lowest = Math.max(1, one.compactRevision());
        long revision = lowest + random.nextLong(one.revision() - lowest + 1);
        KeyspaceHash first = one.hashKv(revision);
        KeyspaceHash second = other.hashKv(revision);
        assertThat(first.currentRevision()).isEqualTo(one.revision());
        if (first.compactRevision() == second.compactRevision()) {
          assertThat(second).isEqualTo(first);
          compared++;
        } else {
          assertThat(revision).as("only there one may have noted more").isEqualTo(lowest);
        }
      }
      assertThat(one.compactionHashes()).hasSizeLessThanOrEqualTo(10);
    }
    assertThat(compared).isGreaterThan(20);
    notedHashes += noted.size();
  }

  private static StateOptions few(Random random) {
    return new StateOptions(
        Duration.ofMillis(random.nextInt(30)),
        1 + random.nextInt(50),
        1 + random.nextInt(8),
        Duration.ofMillis(random.nextInt(3)),
        Durability.EACH_COMMIT);
  }

  private LiveState open(CrashDisk disk, StateOptions options) throws IOException {
    return LiveState.openStepped(
        disk, DB, DbContent.RULES, _ -> Bytes.ofUtf8("hash"), options, () -> now);
  }
}
