package io.fireweed.agent.maintenance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fireweed.agent.maintenance.ClusterState.MemberState;
import io.fireweed.agent.maintenance.ClusterState.Role;
import io.fireweed.archive.object.EtcdAlarm;
import io.fireweed.client.defrag.DbSizes;
import io.fireweed.format.fault.UnavailableException;
import io.fireweed.format.wire.Bytes;
import io.fireweed.settings.MaintenanceSettings;
import io.fireweed.settings.TimeWindow;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("backup")
class DefragmenterTest implements MemberCalls, Defragmenter.OwnMachine {
  private final TurnStore store = new TurnStore();
  private final List<String> done = new ArrayList<>();
  private Instant now = Instant.parse("2027-01-01T12:00:00Z");
  private DefragTurns turns = newTurns();
  private int size = 3;
  private long leader = 1;
  private long own;
  private long compacted;
  private String version = "3.5.6";
  private String window = "";
  private DbSizes sizes = new DbSizes(950, 100, 1000);
  private List<String> unhealthy = List.of();
  private Set<EtcdAlarm.Type> alarms = Set.of();
  private boolean timesOut;
  private boolean isQuotaKnown = true;
  private Duration rest = Duration.ZERO;

  @Test
  void theLeaderComesLastAfterItHasHandedOverAndThenAllRest() throws IOException {
    refuses(1, "m2 is next");
    refuses(3, "m2 is next");
    assertThat(run(2)).isTrue();
    refuses(1, "m3 is next");
    assertThat(run(3)).isTrue();
    assertThat(run(1)).isTrue();
    assertThat(done).containsExactly("m2", "m3", "m1 to m2", "m1");
    now = now.plusSeconds(3599);
    assertThat(run(1)).isFalse();
    now = now.plusSeconds(1);
    assertThat(run(1)).isTrue();
    assertThat(store.list("")).hasSize(3);
  }

  @ParameterizedTest
  @ValueSource(strings = {"3.5.0", "3.5.5", "3.5.4-k3s1"})
  void earlyReleasesOf35AreLeftAloneEvenWhenFull(String release) {
    version = release;
    alarms = Set.of(EtcdAlarm.Type.NOSPACE);
    refuses(2, "inconsistent");
  }

  @Test
  void anUnhealthyVoterOrCorruptionStopsIt() {
    unhealthy = List.of("m3");
    refuses(2, "healthy: m3");
    unhealthy = List.of();
    alarms = Set.of(EtcdAlarm.Type.CORRUPT);
    refuses(2, "CORRUPT");
  }

  @Test
  void onlyAFullClusterOfSeveralIgnoresTheWindow() throws IOException {
    window = "02:00-04:00";
    assertThat(run(2)).isFalse();
    alarms = Set.of(EtcdAlarm.Type.NOSPACE);
    assertThat(run(2)).isTrue();
    size = 1;
    refuses(1, "window");
    window = "";
    refuses(1, "window");
    window = "11:00-13:00";
    assertThat(run(1)).isTrue();
  }

  @Test
  void aFullDbThatShowsNoFreePagesIsTriedOnceForEachCompaction() throws IOException {
    sizes = new DbSizes(1000, 1000, 1000);
    assertThat(run(2)).isFalse();
    alarms = Set.of(EtcdAlarm.Type.NOSPACE);
    assertThat(run(2)).isTrue();
    refuses(2, "m3 is next");
    compacted = 7;
    assertThat(run(2)).isTrue();
  }

  @Test
  void aCallThatTimedOutKeepsTheTurnUntilItIsAbandoned() throws IOException {
    alarms = Set.of(EtcdAlarm.Type.NOSPACE);
    timesOut = true;
    refuses(2, "timed out");
    timesOut = false;
    now = now.plus(DefragTurns.ABANDONED).minusSeconds(1);
    refuses(3, "may still begin");
    now = now.plusSeconds(1);
    assertThat(run(3)).isTrue();
  }

  @Test
  void theFilesKeepTheirNames() throws IOException {
    store.put("prod/turns/defragged-2-1798804800000-0-done", Bytes.EMPTY);
    assertThat(run(3)).isTrue();
    assertThat(store.exists("prod/turns/defragged-3-1798804800000-0-done")).isTrue();
    store.put("prod/turns/defrag-8e9e05c52164694d-0123456789abcdef", Bytes.EMPTY);
    refuses(1, "under way");
  }

  @Test
  void aClaimThatWasLeftBehindIsDeletedThoughNothingIsDue() throws IOException {
    sizes = new DbSizes(100, 100, 1000);
    store.put("prod/turns/defrag-1-0123456789abcdef", Bytes.EMPTY);
    assertThat(run(1)).isFalse();
    assertThat(store.list("")).hasSize(1);
    now = now.plus(DefragTurns.ABANDONED);
    assertThat(run(1)).isFalse();
    assertThat(store.list("")).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(longs = {-300, 0, 300})
  void theNextMemberRestsForThirtySecondsWhateverTheOtherClockSays(long aheadSeconds)
      throws IOException {
    rest = MaintenanceSettings.Defragment.USUAL.rest();
    store.put(
        "prod/turns/defragged-2-" + now.plusSeconds(aheadSeconds).toEpochMilli() + "-0-done",
        Bytes.EMPTY);
    refuses(3, "after a rest");
    now = now.plusSeconds(29);
    refuses(3, "after a rest");
    now = now.plusSeconds(1);
    assertThat(run(3)).isTrue();
    refuses(1, "after a rest");
  }

  @Test
  void anAttemptOfLongAgoCostsNoRest() throws IOException {
    rest = Duration.ofSeconds(30);
    store.put(
        "prod/turns/defragged-3-" + now.minusSeconds(7200).toEpochMilli() + "-0-done", Bytes.EMPTY);
    assertThat(run(2)).isTrue();
  }

  @Test
  void withoutAQuotaEachMemberIsDefragmentedOnceForAnAlarm() throws IOException {
    isQuotaKnown = false;
    window = "02:00-04:00";
    for (int alarm = 0; alarm < 2; alarm++) {
      alarms = Set.of(EtcdAlarm.Type.NOSPACE);
      for (long member : List.of(2L, 3L, 1L)) {
        leader = 1;
        compacted++;
        turns = newTurns();
        assertThat(run(member)).isTrue();
      }
      assertThat(store.exists("prod/turns/nospace-2")).isTrue();
      now = now.plusSeconds(alarm * 7200);
      assertThat(List.of(run(1), run(2), run(3))).containsOnly(false);
      alarms = Set.of();
      assertThat(run(1)).isFalse();
      assertThat(store.list("")).hasSize(3);
    }
  }

  private DefragTurns newTurns() {
    return new DefragTurns(store, "prod", () -> now.toEpochMilli() * 1_000_000);
  }

  private boolean run(long member) throws IOException {
    own = member;
    MaintenanceSettings.Defragment settings =
        new MaintenanceSettings.Defragment(
            "dbQuotaUsage > 0.8", TimeWindow.parse(window), Duration.ofHours(1), rest);
    return new Defragmenter(settings, this, turns, this, () -> now, _ -> {}).run(lookClosely());
  }

  private void refuses(long member, String words) {
    int before = done.size();
    assertThatThrownBy(() -> run(member)).hasMessageContaining(words);
    assertThat(done).hasSize(before);
  }

  @Override
  public ClusterState lookClosely() {
    return new ClusterState(
        1,
        LongStream.rangeClosed(1, size)
            .mapToObj(id ->
                new MemberState(
                    id,
                    "m" + id,
                    id == leader ? Role.LEADER : Role.FOLLOWER,
                    version,
                    sizes,
                    isQuotaKnown))
            .toList(),
        unhealthy,
        List.of(),
        alarms,
        100,
        compacted);
  }

  @Override
  public void handOver(long from, long successor) {
    done.add("m" + from + " to m" + successor);
    leader = successor;
  }

  @Override
  public void defragment(long member) {
    if (timesOut) {
      throw new UnavailableException("timed out");
    }
    done.add("m" + member);
  }

  @Override
  public boolean runs(ClusterState cluster, MemberState member) {
    return member.id() == own;
  }

  @Override
  public void requireReady(ClusterState cluster, MemberState member) {}
}
