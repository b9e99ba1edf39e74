package io.fireweed.server.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.fixtures.SeededRandom;
import io.fireweed.format.bbolt.DbOptions.Durability;
import io.fireweed.format.raftlog.Entry;
import io.fireweed.format.raftlog.RaftSnapshot;
import io.fireweed.format.wire.Bytes;
import io.fireweed.server.log.CrashDisk;
import io.fireweed.server.log.CrashDisk.Crash;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The power fails, or the disk does, at every event while a leader's snapshot takes the place of a
/// member's state. Its log begins after the snapshot then, so there is no way back.
@Tag("server")
@Tag("gate")
class InstallCrashPropertyTest {
  private static final int ROUNDS = 1;
  private static final int ENTRIES = 90;
  private static final int BEHIND = 30;
  private static final int SNAPSHOT = 60;
  private static final Path DB = Path.of("/data/db");
  private static final StateOptions OPTIONS =
      new StateOptions(Duration.ofHours(1), 1_000_000, 3, Duration.ZERO, Durability.EACH_COMMIT);

  @TempDir Path work;

  @Test
  void afterAPowerCutAtAnyEventTheMemberStartsAndHasItAll() {
    SeededRandom.check(
        ROUNDS,
        random -> {
          Scenario scenario = new Scenario(random);
          for (int cut = 0; cut <= scenario.events; cut++) {
            for (Crash crash : Crash.values()) {
              CrashDisk disk = scenario.prepared();
              disk.stopBefore(cut);
              boolean _ = scenario.install(disk);
              scenario.requireNextStart(disk.after(crash, random), "cut " + cut + ", " + crash);
            }
          }
        });
  }

  @Test
  @Tag("release")
  void afterAFailureOfAnyEventTheNextStartHasItAll() {
    SeededRandom.check(
        ROUNDS,
        random -> {
          Scenario scenario = new Scenario(random);
          for (int failed = 0; failed < scenario.events; failed++) {
            CrashDisk disk = scenario.prepared();
            disk.failAt(failed);
            boolean _ = scenario.install(disk);
            scenario.requireNextStart(
                disk.after(Crash.OF_THE_MACHINE_LOSING_ALL, random), "failure " + failed);
          }
        });
  }

  /// A member that is behind, and the db of a leader's snapshot beside its own, both durable.
  private final class Scenario {
    private final Random random;
    private final List<Entry> entries;
    private final DbContent expected;
    private final CrashDisk prepared = CrashDisk.around(DB);
    private final RaftSnapshot snapshot;
    private final int events;

    Scenario(Random random) throws IOException {
      this.random = random;
      this.entries = RandomRequests.ofMember(random, 6, ENTRIES);
      this.expected = DbContent.replayed(work.resolve("replayed"), entries);
      try (LiveState member = open(prepared)) {
        member.apply(entries.subList(0, BEHIND));
        member.flush();
      }
      try (LiveState leader = open(CrashDisk.around(DB))) {
        leader.apply(entries.subList(0, SNAPSHOT));
        this.snapshot = ReceivedFile.send(leader, prepared, DB);
      }
      CrashDisk whole = prepared();
      assertThat(install(whole)).isTrue();
      this.events = whole.eventCount();
      requireNextStart(whole, "nothing happened");
    }

    CrashDisk prepared() {
      return prepared.after(Crash.OF_THE_PROGRAM, random);
    }

    /// {@return whether the disk held out}
    boolean install(CrashDisk disk) {
      try (LiveState member = open(disk)) {
        member.install(snapshot);
        assertThat(member.appliedIndex()).isEqualTo(SNAPSHOT);
        return member.flush() == SNAPSHOT;
      } catch (IOException | RuntimeException failed) {
        return false;
      }
    }

    /// Starts with a log that begins after the snapshot, and applies the rest.
    void requireNextStart(CrashDisk disk, String after) throws IOException {
      assertThat(ReceivedDb.settle(disk, DB, Optional.of(snapshot)).index()).isEqualTo(SNAPSHOT);
      try (LiveState member = open(disk)) {
        assertThat(member.appliedIndex()).as(after).isEqualTo(SNAPSHOT);
        member.apply(entries.subList(SNAPSHOT, ENTRIES));
        while (member.step() == 0) {
          // Compactions go on until nothing is due.
        }
        assertThat(member.flush()).isEqualTo(ENTRIES);
      }
      assertThat(DbContent.of(disk, DB)).as(after).isEqualTo(expected);
      assertThat(disk.list(DB.getParent())).as(after).containsExactly(DB);
    }
  }

  private static LiveState open(CrashDisk disk) throws IOException {
    return LiveState.openStepped(
        disk, DB, DbContent.RULES, _ -> Bytes.ofUtf8("hash"), OPTIONS, () -> 0);
  }
}
