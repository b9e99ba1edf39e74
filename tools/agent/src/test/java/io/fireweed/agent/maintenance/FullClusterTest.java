package io.fireweed.agent.maintenance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.fireweed.agent.maintenance.ClusterState.MemberState;
import io.fireweed.agent.maintenance.ClusterState.Role;
import io.fireweed.agent.maintenance.KubernetesRelief.Stage;
import io.fireweed.archive.object.DbUsage;
import io.fireweed.archive.object.EtcdAlarm;
import io.fireweed.archive.object.Head;
import io.fireweed.archive.object.Learner;
import io.fireweed.client.defrag.DbSizes;
import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.RefusedException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The decisions during a NOSPACE alarm, other than those about defragmentation.
@Tag("backup")
class FullClusterTest {
  private static final Instant NOW = Instant.parse("2027-01-01T12:00:00Z");

  private long second;
  private final KubernetesRelief relief =
      new KubernetesRelief(Duration.ofSeconds(30), () -> TimeUnit.SECONDS.toNanos(second));
  private List<MemberState> members = List.of(member(1, Role.LEADER, 1000, true));
  private List<Learner> silent = List.of();
  private Set<EtcdAlarm.Type> alarms = Set.of(EtcdAlarm.Type.NOSPACE);
  private long compacted = 5;

  @Test
  void kubernetesIsCompactedAfterTwoRunsOfEachAlarmAndThenAfterTen() {
    assertThat(List.of(at(0), at(59), at(60)))
        .containsExactly(Stage.BEFORE_FIRST, Stage.BEFORE_FIRST, Stage.DUE);
    compacted = 50;
    assertThat(List.of(at(70), at(369), at(370)))
        .containsExactly(Stage.BETWEEN, Stage.BETWEEN, Stage.DUE);
    alarms = Set.of();
    assertThat(List.of(at(400), at(1000))).containsOnly(Stage.NOT_NEEDED);
    alarms = Set.of(EtcdAlarm.Type.NOSPACE);
    compacted = 60;
    assertThat(List.of(at(1010), at(1070))).containsExactly(Stage.BEFORE_FIRST, Stage.DUE);
  }

  @Test
  void anotherClusterOrOneWhoseVotersHaveRoomIsNotCompacted() {
    assertThat(List.of(at(0), at(60))).endsWith(Stage.DUE);
    assertThat(relief.after(cluster(), () -> false)).isEqualTo(Stage.NOT_NEEDED);
    members = List.of(member(1, Role.LEADER, 100, true), member(2, Role.LEARNER, 1000, true));
    assertThat(at(90)).isEqualTo(Stage.NOT_NEEDED);
  }

  @Test
  void aLearnerThatIsFullOrSilentIsNamedBeforeAFullVoter() {
    members = List.of(members.getFirst(), member(0xab, Role.LEARNER, 900, true));
    assertThat(refusal()).hasMessageContaining("the learner m171 (ab) is not below");
    assertThat(refusal().hint().orElseThrow().text()).endsWith("etcdctl member remove ab");
    members = List.of(member(1, Role.LEADER, 899, true));
    assertThatCode(() -> cluster().requireRoom(Advice.NONE)).doesNotThrowAnyException();
    silent = List.of(new Learner(0xcd, ""));
    assertThat(refusal()).hasMessageContaining("the learner cd does not report the size");
    assertThat(refusal().hint().orElseThrow().text()).endsWith("etcdctl member remove cd");
  }

  @Test
  void anUnknownQuotaNamesItsSetting() {
    members = List.of(member(1, Role.LEADER, 1, false));
    assertThat(refusal()).hasMessageContaining("cluster.quota");
  }

  @Test
  void theSmallestCurrentQuotaThatAMachineHasNotedCounts() {
    NotedQuotas noted =
        new NotedQuotas(
            List.of(
                head(1, 0, 0),
                head(1, 800, 10),
                head(1, 900, 0),
                head(1, 100, 16),
                head(2, 200, 0)),
            NOW);
    assertThat(noted.findBytes(1, 7)).contains(800L);
    assertThat(noted.findBytes(1, 8)).isEmpty();
  }

  private static Head head(long clusterId, long quotaBytes, long ageMinutes) {
    return DbUsage.into(
        Head.begin("0123456789abcdef", clusterId).reaching(NOW, NOW, Duration.ofSeconds(30)),
        List.of(new DbUsage(7, 1, 1, quotaBytes, NOW.minus(Duration.ofMinutes(ageMinutes)))));
  }

  private Stage at(long time) {
    second = time;
    return relief.after(cluster(), () -> true);
  }

  private RefusedException refusal() {
    return catchThrowableOfType(RefusedException.class, () -> cluster().requireRoom(Advice.NONE));
  }

  private ClusterState cluster() {
    return new ClusterState(1, members, List.of(), silent, alarms, 100, compacted);
  }

  private static MemberState member(long id, Role role, long sizeBytes, boolean isQuotaKnown) {
    return new MemberState(
        id, "m" + id, role, "3.6.14", new DbSizes(sizeBytes, sizeBytes, 1000), isQuotaKnown);
  }
}
