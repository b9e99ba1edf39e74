package io.fireweed.testkit.members;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.fireweed.api.rpc.InternalRaftRequest;
import io.fireweed.api.rpc.PutRequest;
import io.fireweed.fixtures.TestTier;
import io.fireweed.format.raftlog.ConfChange;
import io.fireweed.format.raftlog.ConfChangeType;
import io.fireweed.format.schema.MemberId;
import io.fireweed.format.schema.MemberRow;
import io.fireweed.format.wire.Bytes;
import io.fireweed.server.member.LiveMember;
import io.fireweed.storage.auth.AuthStore.Caller;
import io.fireweed.testkit.members.VirtualDisk.Honesty;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("server")
@Tag("gate")
class WholeClusterTest {
  private static final long GATE_SEED = 20261222;
  private static final int RUNS = TestTier.rounds(4, 100);
  private static final int CONTROL_RUNS = 8;
  private static final long MICROS = 10_000_000;
  private static final long SECOND = 1_000_000_000;

  /// A seed of `-Dseed=N` runs alone.
  @Test
  void wholeMembersPassFixedSeeds() {
    Long given = Long.getLong("seed");
    long first = given == null ? GATE_SEED : given;
    int runs = given == null ? RUNS : 1;
    for (long seed = first; seed < first + runs; seed++) {
      try {
        assertThat(WholeCluster.run(seed, 3, MICROS).counts())
            .containsKeys(Agenda.COMPLETE, seed % 2 == 0 ? Agenda.SNAPSHOTS : Agenda.WRITES);
      } catch (AssertionError | RuntimeException failed) {
        throw new AssertionError(
            "repeat: ./dev sim --members 3 --seed %d --minutes %s".formatted(seed, MICROS / 60e6),
            failed);
      }
    }
  }

  @Test
  void theSameSeedGivesTheSameRun() {
    WholeCluster.Summary first = WholeCluster.run(GATE_SEED, 3, MICROS);
    assertThat(WholeCluster.run(GATE_SEED, 3, MICROS)).isEqualTo(first);
    assertThat(first.counts())
        .containsKeys("events told", "leases renewed", "leases expired")
        .containsKeys(
            RightsClients.CHANGES,
            RightsClients.LOGINS,
            RightsClients.ALLOWED,
            RightsClients.REFUSED);
    assertThat(WholeCluster.run(GATE_SEED + 1, 3, MICROS).digest()).isNotEqualTo(first.digest());
  }

  /// Its heartbeats alone would let it lead for ever, and every write would wait for it.
  @Test
  void aLeaderWhoseDbWaitsForItsDiskIsFollowedByAnother() {
    WholeCluster cluster = WholeCluster.of(GATE_SEED, 3, Honesty.HONEST);
    cluster.begin();
    cluster.calm();
    cluster.runUntil(5 * SECOND);
    WholeMember leader = leader(cluster).orElseThrow();
    leader.stall(0, 3600 * SECOND);
    cluster.runUntil(25 * SECOND);
    assertThat(leader(cluster)).isPresent().get().isNotEqualTo(leader);
    long told = cluster.clients().newest();
    cluster.runUntil(27 * SECOND);
    assertThat(cluster.clients().newest()).isGreaterThan(told);
    cluster.end();
  }

  /// Nobody else could renew a lease.
  @Test
  void aLeaderWhoseLogIsSlowHandsOver() {
    WholeCluster cluster = WholeCluster.of(GATE_SEED, 3, Honesty.HONEST);
    cluster.begin();
    cluster.calm();
    cluster.runUntil(5 * SECOND);
    WholeMember leader = leader(cluster).orElseThrow();

    leader.stall(3 * SECOND, 0);
    cluster.runUntil(7 * SECOND);

    assertThat(leader(cluster)).isPresent().get().isNotEqualTo(leader);
    cluster.end();
  }

  @Test
  void aChangeThatASnapshotHasOvertakenLeavesItsMembersAlone() {
    WholeCluster cluster = WholeCluster.of(GATE_SEED, 3, Honesty.HONEST);
    cluster.begin();
    cluster.calm();
    cluster.runUntil(5 * SECOND);
    LiveMember leader = leader(cluster).orElseThrow().life().orElseThrow().member();
    WholeMember slow = cluster.find(leader.id() % 3 + 1).orElseThrow();
    MemberRow guest = MemberRow.voter(new MemberId(9), List.of(WholeCluster.urlOf(9)), "m9");

    slow.stall(0, 9 * SECOND);
    leader.proposeChange(new ConfChange(0, ConfChangeType.ADD_NODE, 9, guest.value()));
    cluster.runUntil(7 * SECOND);
    leader.proposeChange(new ConfChange(0, ConfChangeType.REMOVE_NODE, 9, Bytes.EMPTY));
    cluster.runUntil(8 * SECOND);
    cluster.network().cut(leader.id(), slow.id());
    cluster.runUntil(13 * SECOND);
    cluster.network().heal();
    cluster.runUntil(15 * SECOND);
    var status = slow.life().orElseThrow().member().raft();
    cluster.runUntil(16 * SECOND);

    assertThat(cluster.counts()).containsKey(Agenda.SNAPSHOTS);
    assertThat(status.getNow(null).configuration().contains(9)).isFalse();
    cluster.end();
  }

  @Test
  void aProposalThatMeetsATransferIsAppliedOnce() {
    WholeCluster cluster = WholeCluster.of(GATE_SEED, 3, Honesty.HONEST);
    cluster.calm();
    cluster.runUntil(5 * SECOND);
    LiveMember leader = leader(cluster).orElseThrow().life().orElseThrow().member();
    WholeMember next = cluster.find(leader.id() % 3 + 1).orElseThrow();
    LiveMember third =
        cluster.find(next.id() % 3 + 1).flatMap(WholeMember::life).orElseThrow().member();
    PutRequest.Builder put = PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("k"));

    next.freeze(SECOND / 2);
    leader.moveLeader(next.id());
    var answer = third.propose(InternalRaftRequest.newBuilder().setPut(put), Caller.NOBODY);
    cluster.runUntil(9 * SECOND);

    assertThat(answer).isCompleted();
    assertThat(third.state().revision()).isEqualTo(2);
    cluster.end();
  }

  /// A lock whose key was not written in time must still take that key away.
  @Test
  void aProposalThatIsAppliedAfterItsTimeIsToldToItsFollower() {
    WholeCluster cluster = WholeCluster.of(GATE_SEED, 3, Honesty.HONEST);
    cluster.calm();
    cluster.runUntil(5 * SECOND);
    WholeMember slow = cluster.find(leader(cluster).orElseThrow().id() % 3 + 1).orElseThrow();
    PutRequest.Builder put = PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("k"));
    List<Long> told = new ArrayList<>();
    slow.stall(0, 9 * SECOND);
    var answer =
        slow.life()
            .orElseThrow()
            .member()
            .proposeAndFollow(
                InternalRaftRequest.newBuilder().setPut(put),
                Caller.NOBODY,
                applied -> told.add(applied.revision()));
    cluster.runUntil(13 * SECOND);
    assertThat(answer).isCompletedExceptionally();
    assertThat(told).isEmpty();
    cluster.runUntil(16 * SECOND);
    assertThat(told).containsExactly(2L);
    cluster.end();
  }

  /// {@return who leads by its own word and that of most}
  private static Optional<WholeMember> leader(WholeCluster cluster) {
    return cluster.members().stream()
        .filter(member ->
            cluster.members().stream()
                    .flatMap(other -> other.life().stream())
                    .filter(life -> life.member().cluster().leader() == member.id())
                    .count()
                > 1)
        .findFirst();
  }

  /// Else nobody would know whether it finds anything.
  @Test
  void disksThatForgetWhatTheySaidWasDurableAreFoundOut() {
    long found = 0;
    for (long seed = GATE_SEED; seed < GATE_SEED + CONTROL_RUNS; seed++) {
      try {
        WholeCluster.Summary _ = WholeCluster.run(seed, 3, MICROS, Honesty.LYING);
      } catch (AssertionError | RuntimeException expected) {
        found++;
      }
    }
    assertThat(found).isGreaterThan(CONTROL_RUNS / 4);
  }
}
