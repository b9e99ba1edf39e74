package io.fireweed.testkit.members;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.format.raftlog.ConfChange;
import io.fireweed.format.raftlog.ConfChangeType;
import io.fireweed.format.schema.MemberAttributes;
import io.fireweed.format.schema.MemberId;
import io.fireweed.format.schema.MemberRow;
import io.fireweed.format.wire.Bytes;
import io.fireweed.server.member.LiveMember;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Of two voters one is removed. Until the other durably knows that, it needs the vote of the one
/// that has gone.
@Tag("server")
@Tag("gate")
class LastVoterTest {
  private static final long MILLI = 1_000_000;
  private static final long LEARNER = 9;

  @ParameterizedTest
  @CsvSource({"true, false", "false, false", "true, true"})
  void itLeadsWheneverItCrashes(boolean doesLeaderGo, boolean hasLearner) {
    for (int millis = 0; millis < 16; millis++) {
      WholeCluster cluster = WholeCluster.of(millis, 2, VirtualDisk.Honesty.HONEST);
      cluster.calm();
      pass(cluster, 8_000);
      long leader = running(cluster.any()).cluster().leader();
      WholeMember gone = cluster.find(doesLeaderGo ? leader : 3 - leader).orElseThrow();
      WholeMember last = cluster.find(3 - gone.id()).orElseThrow();
      if (hasLearner) {
        MemberRow row =
            new MemberRow(
                new MemberId(LEARNER),
                List.of(WholeCluster.urlOf(LEARNER)),
                MemberRow.Role.LEARNER,
                MemberAttributes.NONE);
        running(gone)
            .proposeChange(
                new ConfChange(0, ConfChangeType.ADD_LEARNER_NODE, LEARNER, row.value()));
        cluster.join(LEARNER);
        pass(cluster, 1_000);
      }

      cluster.count(ClusterChanges.REMOVED);
      running(gone)
          .proposeChange(new ConfChange(0, ConfChangeType.REMOVE_NODE, gone.id(), Bytes.EMPTY));
      pass(cluster, millis);
      last.end();
      pass(cluster, 5_000);
      last.start();
      pass(cluster, 10_000);

      assertThat(running(last).cluster().hasLeader()).as("crashed after %d ms", millis).isTrue();
      cluster.end();
    }
  }

  private static LiveMember running(WholeMember member) {
    return member.life().orElseThrow().member();
  }

  private static void pass(WholeCluster cluster, long millis) {
    cluster.time().after(millis * MILLI, () -> {});
    cluster.runUntil(cluster.time().nowNanos() + millis * MILLI);
  }
}
