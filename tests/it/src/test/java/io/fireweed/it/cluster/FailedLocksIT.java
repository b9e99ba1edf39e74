package io.fireweed.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fireweed.api.rpc.election.CampaignRequest;
import io.fireweed.api.rpc.election.CampaignResponse;
import io.fireweed.api.rpc.election.ElectionGrpc;
import io.fireweed.api.rpc.election.ResignRequest;
import io.fireweed.fixtures.Eventually;
import io.fireweed.it.served.Ask;
import io.fireweed.it.served.Client;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A Campaign fails at a follower while its key is being written, or while it waits. Its key must
/// neither block the others nor let two lead. A Lock runs the same code.
///
/// Upstream's member is not tried: it may leave the key of a failed call until the lease ends.
@Tag("cluster")
@Tag("release")
class FailedLocksIT {
  /// How long a client waits that will get no answer.
  private static final Duration HASTE = Duration.ofMillis(700);

  private static final long FIRST = 1;
  private static final long SECOND = 2;
  private static final long THIRD = 3;

  @TempDir Path temporary;

  private TappedCluster tapped;
  private Member leader;
  private Member follower;
  private Client atLeader;
  private Client atFollower;

  @Test
  void theKeyOfAFailedCallNeitherBlocksNorLetsTwoLead() throws IOException {
    List<Kind> kinds = List.of(Kind.OURS, Kind.OURS, Kind.OURS);
    try (TappedCluster started =
        new TappedCluster(temporary, "http", kinds, "--election-timeout=5000")) {
      tapped = started;
      leader = tapped.startAll().awaitLeader();
      follower =
          tapped.cluster().members().stream().filter(m -> m != leader).findFirst().orElseThrow();
      try (Client first = leader.connect();
          Client second = follower.connect()) {
        atLeader = first.patientFor(Member.PATIENCE);
        atFollower = second.patientFor(Member.PATIENCE);
        List.of(FIRST, SECOND, THIRD).forEach(lease -> atLeader.grant(lease, 3600));
        SoftAssertions.assertSoftly(softly -> {
          softly.check(this::aLateEntryTakesTheKeyOfItsRepetition);
          softly.check(this::twoCallsFailOneAfterTheOther);
          softly.check(this::theMemberStopsWhileACallWaits);
        });
      }
    }
  }

  private void aLateEntryTakesTheKeyOfItsRepetition() {
    CampaignResponse holder = campaign(atLeader, "late", FIRST);
    follower.catchUp();
    tapped.muffle(follower, leader);
    giveUp("late", SECOND);
    CompletableFuture<CampaignResponse> repetition = begun(atLeader, "late", SECOND, 2);
    CompletableFuture<CampaignResponse> next = begun(atLeader, "late", THIRD, 3);
    tapped.release();
    awaitQueue("late", 2);

    atLeader.call(
        ElectionGrpc.getResignMethod(),
        ResignRequest.newBuilder().setLeader(holder.getLeader()).build());

    assertThat(next.join().getLeader().getLease()).isEqualTo(THIRD);
    assertThatThrownBy(repetition::join).hasMessageContaining("session is expired");
  }

  private void twoCallsFailOneAfterTheOther() {
    follower.catchUp();
    long before = atLeader.revision();
    tapped.holdBack(follower);
    giveUp("twice", FIRST);
    giveUp("twice", FIRST);
    Eventually.within(
        Member.PATIENCE, () -> "both keys are written", () -> atLeader.revision() == before + 2);
    tapped.release();
    awaitQueue("twice", 0);
  }

  private void theMemberStopsWhileACallWaits() {
    campaign(atLeader, "stop", FIRST);
    CompletableFuture<CampaignResponse> waiter = begun(atFollower, "stop", SECOND, 2);
    follower.stop();
    assertThatThrownBy(waiter::join).hasCauseInstanceOf(StatusRuntimeException.class);
    awaitQueue("stop", 1);
  }

  private void giveUp(String name, long lease) {
    assertThatThrownBy(() -> campaign(atFollower.patientFor(HASTE), name, lease))
        .isInstanceOf(StatusRuntimeException.class);
  }

  /// {@return a call, once the queue has that length}
  private CompletableFuture<CampaignResponse> begun(
      Client client, String name, long lease, int length) {
    CompletableFuture<CampaignResponse> answer =
        CompletableFuture.supplyAsync(
            () -> campaign(client, name, lease), Thread::startVirtualThread);
    awaitQueue(name, length);
    return answer;
  }

  private void awaitQueue(String name, int length) {
    Eventually.within(
        Member.PATIENCE,
        () -> length + " keys in the queue " + name,
        () -> atLeader.range(Ask.prefix(name + "/")).getCount() == length);
  }

  private static CampaignResponse campaign(Client client, String name, long lease) {
    return client.call(
        ElectionGrpc.getCampaignMethod(),
        CampaignRequest.newBuilder().setName(Ask.bytes(name)).setLease(lease).build());
  }
}
