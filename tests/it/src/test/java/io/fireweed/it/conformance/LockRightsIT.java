package io.fireweed.it.conformance;

import static io.fireweed.it.conformance.Accounts.addRole;
import static io.fireweed.it.conformance.Accounts.allow;
import static io.fireweed.it.conformance.Accounts.changePassword;
import static io.fireweed.it.conformance.Accounts.revoke;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.protobuf.ByteString;
import io.fireweed.api.error.EtcdError;
import io.fireweed.api.rpc.auth.Permission;
import io.fireweed.api.rpc.election.CampaignRequest;
import io.fireweed.api.rpc.election.CampaignResponse;
import io.fireweed.api.rpc.election.ElectionGrpc;
import io.fireweed.api.rpc.election.LeaderRequest;
import io.fireweed.api.rpc.election.LeaderResponse;
import io.fireweed.api.rpc.lock.LockGrpc;
import io.fireweed.api.rpc.lock.LockRequest;
import io.fireweed.api.rpc.lock.LockResponse;
import io.fireweed.fixtures.Eventually;
import io.fireweed.it.served.Ask;
import io.fireweed.it.served.Client;
import io.fireweed.it.served.Subject;
import java.time.Duration;
import java.util.Iterator;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Locks and elections while rights change, and what a call that fails leaves behind.
@Tag("server")
@Tag("release")
@EverySubject
class LockRightsIT extends GuardedServer {
  private static final Duration PATIENCE = Duration.ofMinutes(1);

  private final boolean isOurs;
  private Client root;

  LockRightsIT(Subject subject) {
    super(subject);
    this.isOurs = subject.isOurs();
  }

  @BeforeEach
  void begin() {
    root = guard();
    root.grant(lease(1), 1000);
    root.grant(lease(2), 1000);
  }

  @Test
  void aWaiterGetsTheLockAfterAnUnrelatedRoleWasAdded() {
    CompletableFuture<LockResponse> waiter = waitBehindRoot();
    addRole("unrelated").by(root);
    root.revoke(lease(1));
    assertThat(waiter.join().getKey()).isEqualTo(place(key("n"), 2));
  }

  @Test
  void aCandidateIsElectedAndObservedAfterAnUnrelatedRoleWasAdded() {
    campaign(1, "one").by(root);
    LeaderRequest election = LeaderRequest.newBuilder().setName(Ask.bytes(key("n"))).build();
    Iterator<LeaderResponse> seen = user().stream(ElectionGrpc.getObserveMethod(), election);
    assertThat(seen.next().getKv().getValue()).isEqualTo(Ask.bytes("one"));
    CompletableFuture<CampaignResponse> second = begun(campaign(2, "two"));
    addRole("unrelated").by(root);
    root.revoke(lease(1));
    assertThat(second.join().getLeader().getLease()).isEqualTo(lease(2));
    assertThat(seen.next().getKv().getValue()).isEqualTo(Ask.bytes("two"));
  }

  @Test
  void anObserverThatHasLostItsRightHearsNoMore() {
    assumeTrue(isOurs, "upstream's watches outlast their rights");
    CampaignResponse elected = campaign(1, "one").by(root);
    LeaderRequest election = LeaderRequest.newBuilder().setName(Ask.bytes(key("n"))).build();
    Iterator<LeaderResponse> seen = user().stream(ElectionGrpc.getObserveMethod(), election);
    assertThat(seen.next().getKv().getValue()).isEqualTo(Ask.bytes("one"));
    String leader = elected.getLeader().getKey().toStringUtf8();
    root.put(leader, "two");
    assertThat(seen.next().getKv().getValue()).isEqualTo(Ask.bytes("two"));
    revoke("u", "r").by(root);
    root.put(leader, "three");
    assertThatThrownBy(seen::next).hasMessageContaining(EtcdError.PERMISSION_DENIED.text());
  }

  @Test
  void aLockWithoutTheRightToReadTheQueueLeavesNoKey() {
    allow("r", Permission.Type.READWRITE, place("elsewhere", 2).toStringUtf8()).by(root);
    assertThat(lock("elsewhere", 2).refusal(user()).text())
        .isEqualTo(EtcdError.PERMISSION_DENIED.text());
    assertThat(root.range(Ask.prefix("elsewhere")).getCount()).isZero();
  }

  @Test
  void aRefusedLockLeavesTheKeyOfTheHolderWhoseLeaseItNames() {
    lock("theirs", 1).by(root);
    assertThat(lock("theirs", 1).refusal(user()).text())
        .isEqualTo(EtcdError.PERMISSION_DENIED.text());
    assertThat(root.range(Ask.prefix("theirs")).getCount()).isOne();
    root.revoke(lease(1));
  }

  @Test
  void aWaiterThatHasLostItsRightLeavesTheQueue() {
    assumeTrue(isOurs, "upstream's member has no right to delete the key either, and leaves it");
    CompletableFuture<LockResponse> waiter = waitBehindRoot();
    revoke("u", "r").by(root);
    root.revoke(lease(1));
    assertThatThrownBy(waiter::join).hasMessageContaining(EtcdError.PERMISSION_DENIED.text());
    awaitQueue(0);
  }

  @Test
  void aWaiterWhosePasswordWasChangedLeavesTheQueue() {
    assumeTrue(isOurs, "upstream's member has no right to delete the key either, and leaves it");
    CompletableFuture<LockResponse> waiter = waitBehindRoot();
    changePassword("u", "other").by(root);
    root.revoke(lease(1));
    assertThatThrownBy(waiter::join).hasMessageContaining(EtcdError.INVALID_AUTH_TOKEN.text());
    awaitQueue(0);
  }

  @Test
  void aCallThatIsGivenUpLeavesTheKeyOfItsRepetition() {
    assumeTrue(isOurs, "upstream's member deletes the key that both calls share");
    lock(key("n"), 1).by(root);
    Call<LockRequest, LockResponse> call = lock(key("n"), 2);
    Future<LockResponse> first = LockGrpc.newFutureStub(user().channel()).lock(call.request());
    awaitQueue(2);
    long written = root.revision();
    CompletableFuture<LockResponse> second = begun(call);
    Eventually.within(PATIENCE, () -> "the key is written again", () -> root.revision() > written);
    long applied = root.status().getRaftAppliedIndex();
    first.cancel(true);
    Eventually.within(
        PATIENCE,
        () -> "the first call has left",
        () -> root.status().getRaftAppliedIndex() > applied);
    root.revoke(lease(1));
    assertThat(second.join().getKey()).isEqualTo(place(key("n"), 2));
  }

  private CompletableFuture<LockResponse> waitBehindRoot() {
    lock(key("n"), 1).by(root);
    return begun(lock(key("n"), 2));
  }

  /// {@return the user's call, once it stands second in the queue}
  private <A> CompletableFuture<A> begun(Call<?, A> call) {
    Client user = user().patientFor(PATIENCE);
    CompletableFuture<A> answer =
        CompletableFuture.supplyAsync(() -> call.by(user), Thread::startVirtualThread);
    awaitQueue(2);
    return answer;
  }

  private void awaitQueue(int length) {
    Eventually.within(
        PATIENCE,
        () -> length + " keys in the queue",
        () -> root.range(Ask.prefix(key("n"))).getCount() == length);
  }

  private ByteString place(String name, int lease) {
    return Ask.bytes(name + "/" + Long.toHexString(lease(lease)));
  }

  private Call<LockRequest, LockResponse> lock(String name, int lease) {
    return new Call<>(
        LockGrpc.getLockMethod(),
        LockRequest.newBuilder().setName(Ask.bytes(name)).setLease(lease(lease)).build());
  }

  private Call<CampaignRequest, CampaignResponse> campaign(int lease, String value) {
    return new Call<>(
        ElectionGrpc.getCampaignMethod(),
        CampaignRequest.newBuilder()
            .setName(Ask.bytes(key("n")))
            .setLease(lease(lease))
            .setValue(Ask.bytes(value))
            .build());
  }
}
