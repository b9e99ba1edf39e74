package io.fireweed.agent;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("backup")
class RunTurnsTest {
  private static final Duration EVERY = Duration.ofSeconds(30);

  private final AtomicLong nanos = new AtomicLong(-5);
  private final RunTurns turns = new RunTurns(nanos::get);

  @Test
  void aWakeUpWithoutACauseRunsNothingBeforeItIsDue() {
    assertThat(turns.next(EVERY)).isEqualTo(RunTurns.Turn.RUN);
    turns.scheduleIn(EVERY);
    nanos.addAndGet(EVERY.toNanos() - 1);
    assertThat(turns.next(EVERY)).isEqualTo(RunTurns.Turn.WAIT);
    nanos.incrementAndGet();
    assertThat(turns.next(EVERY)).isEqualTo(RunTurns.Turn.RUN);
  }

  @Test
  void aRunThatIsAskedForIsNotHeldBackByARecentSnapshot() {
    turns.noteSnapshot(nanos.get());
    turns.scheduleIn(EVERY);
    turns.noteChangedUsers();
    turns.wantRun();
    assertThat(turns.next(EVERY)).isEqualTo(RunTurns.Turn.RUN);
    assertThat(turns.next(EVERY)).isEqualTo(RunTurns.Turn.WAIT);
  }

  @Test
  void usersThatChangeAllTheTimeAreRecordedAtOnceAndCostOneSnapshotForEachRegularRun() {
    turns.scheduleIn(EVERY);
    List<Integer> snapshotSeconds = new ArrayList<>();
    for (int second = 2; second <= 120; second += 2) {
      nanos.addAndGet(Duration.ofSeconds(2).toNanos());
      turns.noteChangedUsers();
      RunTurns.Turn turn = turns.next(EVERY);
      assertThat(turn).isNotEqualTo(RunTurns.Turn.WAIT);
      if (turn == RunTurns.Turn.RUN) {
        snapshotSeconds.add(second);
        turns.noteSnapshot(nanos.get());
        turns.scheduleIn(EVERY);
      }
    }
    assertThat(snapshotSeconds).containsExactly(2, 32, 62, 92);
  }
}
