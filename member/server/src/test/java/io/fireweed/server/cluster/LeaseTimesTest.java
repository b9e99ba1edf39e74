package io.fireweed.server.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.fireweed.api.error.EtcdError;
import io.fireweed.api.rpc.LeaseKeepAliveRequest;
import io.fireweed.api.rpc.LeaseKeepAliveResponse;
import io.fireweed.api.rpc.LeaseTimeToLiveRequest;
import io.fireweed.api.rpc.LeaseTimeToLiveResponse;
import io.fireweed.format.schema.MemberRow.Role;
import io.fireweed.server.lease.LeaseRules;
import io.fireweed.server.lease.Lessor;
import io.fireweed.server.lease.ProposedLeases;
import io.fireweed.server.lease.Renewal;
import io.fireweed.server.peer.PeerClient.Answer;
import io.fireweed.server.state.RefusedCall;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Leases for clients of a member that leads, follows, or lags behind.
@Tag("server")
class LeaseTimesTest {
  private static final Duration LIMIT = Duration.ofSeconds(7);
  private static final long LEASE = 0x1a83a285b583c503L;
  private static final String LEADER = MadeMember.url(2);

  @TempDir Path work;

  private final MadeAnswers peers = new MadeAnswers();
  private final MadeTime time = new MadeTime();
  private MadeMember member;
  private Lessor lessor;
  private LeaseTimes leases;

  @BeforeEach
  void open() throws Exception {
    member = new MadeMember(work).with(1, Role.VOTER).with(2, Role.VOTER);
    lessor =
        new Lessor(
            new LeaseRules(Duration.ofSeconds(1), LeaseRules.Checkpointing.OFF),
            new ProposedLeases(member),
            time::nanoTime,
            List.of());
    member.tell(lessor);
    leases = new LeaseTimes(member, lessor, peers, LIMIT, time, Runnable::run);
  }

  @AfterEach
  void close() throws Exception {
    member.close();
  }

  private void lead() {
    var _ = member.ledBy(1);
    lessor.leads();
  }

  private static Renewal outcome(Renewal renewal) {
    return renewal instanceof Renewal.Pending(CompletableFuture<Renewal> outcome)
        ? outcome.join()
        : renewal;
  }

  private static LeaseTimeToLiveRequest question() {
    return LeaseTimeToLiveRequest.newBuilder().setID(LEASE).setKeys(true).build();
  }

  @Test
  void theLeaderAnswersByItself() {
    lead();
    member.grant(LEASE, 60, "a", "b");
    assertThat(leases.renew(LEASE)).isEqualTo(new Renewal.Renewed(60));
    assertThat(leases.timeLeft(question()).join())
        .contains(
            new AnsweredLease(
                60, 60, List.of(ByteString.copyFromUtf8("a"), ByteString.copyFromUtf8("b"))));
    assertThat(leases.renew(5)).isEqualTo(new Renewal.Unknown());
    assertThat(peers.asked()).isEmpty();
  }

  @Test
  void aLeaderThatIsBehindLooksAfterItHasApplied() {
    lead();
    member.lagBy(3);
    time.meanwhile(() -> {
      if (time.passed().compareTo(Duration.ofMillis(500)) > 0) {
        member.lagBy(0);
        if (lessor.size() == 0) {
          member.grant(LEASE, 60, "a", "b");
        }
      }
    });
    assertThat(outcome(leases.renew(LEASE))).isEqualTo(new Renewal.Renewed(60));
  }

  @Test
  void aLeaderThatStaysBehindSaysSo() {
    lead();
    member.lagBy(3);
    Renewal.Pending pending = (Renewal.Pending) leases.renew(LEASE);
    assertRefused(EtcdError.TIMEOUT_WAIT_APPLIED_INDEX, pending.outcome());
    assertThat(time.passed()).isBetween(Duration.ofSeconds(1), Duration.ofMillis(1100));
  }

  private static void assertRefused(EtcdError error, CompletableFuture<?> answer) {
    assertThatThrownBy(answer::join)
        .isInstanceOf(CompletionException.class)
        .cause()
        .isInstanceOfSatisfying(
            RefusedCall.class, refused -> assertThat(refused.error()).isEqualTo(error));
  }

  @Test
  void aFollowerAsksTheLeader() throws Exception {
    var _ = member.ledBy(2);
    byte[] renewed =
        LeaseKeepAliveResponse.newBuilder().setID(LEASE).setTTL(9).build().toByteArray();
    peers.at(LEADER, "/leases", _ -> new Answer(200, Map.of(), renewed));
    assertThat(outcome(leases.renew(LEASE))).isEqualTo(new Renewal.Renewed(9));
    assertThat(LeaseKeepAliveRequest.parseFrom(peers.asked().getFirst().body()).getID())
        .isEqualTo(LEASE);
    byte[] left =
        LeaseMessages.wrap(
            LeaseTimeToLiveResponse.newBuilder()
                .setID(LEASE)
                .setTTL(8)
                .setGrantedTTL(9)
                .addKeys(ByteString.copyFromUtf8("a"))
                .build());
    peers.at(LEADER, "/leases/internal", _ -> new Answer(200, Map.of(), left));
    assertThat(leases.timeLeft(question()).join())
        .contains(new AnsweredLease(9, 8, List.of(ByteString.copyFromUtf8("a"))));
    assertThat(HexFormat.of().formatHex(peers.asked().getLast().body()))
        .as("field 1 around a client's question")
        .isEqualTo("0a0c08838a8facdbd0e8c11a1001");
  }

  @Test
  void thatThereIsNoSuchLeaseIsFinal() {
    var _ = member.ledBy(2);
    peers.at(LEADER, "/leases", 404, Map.of(), "lease not found\n");
    peers.at(LEADER, "/leases/internal", 404, Map.of(), "lease not found\n");
    assertThat(outcome(leases.renew(LEASE))).isEqualTo(new Renewal.Unknown());
    assertThat(leases.timeLeft(question()).join()).isEmpty();
    assertThat(peers.asked()).hasSize(2);
  }

  @ParameterizedTest
  @CsvSource({
    "400, not a primary lessor",
    "404, 404 page not found",
    "408, waiting for node to catch up its applied index has timed out",
    "500, not a primary lessor",
    "200, no message"
  })
  void anythingElseIsAskedAgainForSevenSecondsInAll(int status, String text) {
    var _ = member.ledBy(2);
    peers.at(LEADER, "/leases", status, Map.of(), text);
    Renewal.Pending pending = (Renewal.Pending) leases.renew(LEASE);
    assertRefused(EtcdError.TIMEOUT, pending.outcome());
    assertThat(time.passed()).isBetween(LIMIT, LIMIT.plusMillis(50));
    assertThat(peers.asked()).hasSizeBetween(100, 141);
  }

  @Test
  void anAnswerAboutAnotherLeaseIsNone() {
    var _ = member.ledBy(2);
    byte[] other = LeaseKeepAliveResponse.newBuilder().setID(5).setTTL(9).build().toByteArray();
    peers.at(LEADER, "/leases", _ -> new Answer(200, Map.of(), other));
    Renewal.Pending pending = (Renewal.Pending) leases.renew(LEASE);
    assertRefused(EtcdError.TIMEOUT, pending.outcome());
  }

  @Test
  void whoeverAsksDuringAnElectionHearsFromTheNewLeader() {
    byte[] renewed =
        LeaseKeepAliveResponse.newBuilder().setID(LEASE).setTTL(9).build().toByteArray();
    peers.at(LEADER, "/leases", _ -> new Answer(200, Map.of(), renewed));
    time.meanwhile(() -> {
      if (time.passed().compareTo(Duration.ofSeconds(2)) > 0) {
        var _ = member.ledBy(2);
      }
    });
    assertThat(outcome(leases.renew(LEASE))).isEqualTo(new Renewal.Renewed(9));
  }

  @Test
  void whoeverAsksAFollowerThatBecomesLeaderHearsFromIt() {
    var _ = member.ledBy(2);
    member.grant(LEASE, 60);
    time.meanwhile(() -> {
      if (!lessor.isPrimary() && time.passed().compareTo(Duration.ofSeconds(2)) > 0) {
        lead();
      }
    });
    assertThat(outcome(leases.renew(LEASE))).isEqualTo(new Renewal.Renewed(60));
  }

  @Test
  void withoutALeaderNobodyKnows() {
    assertRefused(EtcdError.NO_LEADER, leases.timeLeft(question()));
    assertThat(time.passed()).isBetween(LIMIT, LIMIT.plusMillis(50));
  }
}
