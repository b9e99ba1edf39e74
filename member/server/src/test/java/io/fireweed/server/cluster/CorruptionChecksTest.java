package io.fireweed.server.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.fireweed.api.rpc.AlarmRequest;
import io.fireweed.api.rpc.AlarmType;
import io.fireweed.api.rpc.InternalRaftRequest;
import io.fireweed.api.rpc.PutRequest;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.format.schema.MemberRow;
import io.fireweed.server.cluster.MajorityCheck.Verdict;
import io.fireweed.server.state.Upkeep.KeyspaceHash;
import io.fireweed.storage.auth.AuthStore.Caller;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("server")
class CorruptionChecksTest {
  private static final String PATH = "/members/hashkv";

  @TempDir Path temporary;
  private final MadeAnswers others = new MadeAnswers();
  private MadeMember member;
  private KeyspaceHash own;

  @BeforeEach
  void start() throws IOException {
    member = new MadeMember(temporary).ledBy(MadeMember.ID);
    for (long id = 1; id <= 3; id++) {
      member.with(id, MemberRow.Role.VOTER);
    }
    for (int i = 0; i < 3; i++) {
      var _ =
          member.propose(
              InternalRaftRequest.newBuilder()
                  .setPut(PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("k" + i))),
              Caller.NOBODY);
    }
    own = member.state().hashKv(0);
  }

  @AfterEach
  void stop() throws IOException {
    member.close();
  }

  private void answers(long id, int hash, long revision, long compacted) {
    others.at(
        MadeMember.url(id),
        PATH,
        200,
        Map.of("x-etcd-cluster-id", "c1"),
        "{\"header\":{\"revision\":%d},\"hash\":%d,\"compact_revision\":%d}"
            .formatted(revision, Integer.toUnsignedLong(hash), compacted));
  }

  private void agrees(long id) {
    answers(id, own.hash(), own.currentRevision(), own.compactRevision());
  }

  private CorruptionChecks checks(KeyspaceHash... compactions) {
    return new CorruptionChecks(
        member,
        member.state(),
        () -> List.of(compactions),
        new PeerQuestions(others),
        Duration.ofSeconds(5),
        Runnable::run);
  }

  private List<Long> accused() {
    return member.proposed().stream()
        .filter(InternalRaftRequest::hasAlarm)
        .map(InternalRaftRequest::getAlarm)
        .filter(alarm -> alarm.getAlarm() == AlarmType.CORRUPT)
        .filter(alarm -> alarm.getAction() == AlarmRequest.AlarmAction.ACTIVATE)
        .map(AlarmRequest::getMemberID)
        .toList();
  }

  @Test
  void equalMembersRaiseNoAlarm() throws IOException {
    agrees(2);
    agrees(3);
    checks().compare();
    assertThat(accused()).isEmpty();
  }

  @Test
  void whoHoldsSomethingElseIsNamed() throws IOException {
    agrees(2);
    answers(3, own.hash() + 1, own.currentRevision(), own.compactRevision());
    checks().compare();
    assertThat(accused()).containsExactly(3L);
  }

  @Test
  void whoIsAheadOfTheLeaderIsNamed() throws IOException {
    answers(2, own.hash(), own.currentRevision() + 1, own.compactRevision());
    agrees(3);
    checks().compare();
    assertThat(accused()).containsExactly(2L);
  }

  @Test
  void aLeaderThatIsOutvotedNamesItself() throws IOException {
    answers(2, own.hash() + 1, own.currentRevision(), own.compactRevision());
    answers(3, own.hash() + 1, own.currentRevision(), own.compactRevision());
    checks().compare();
    assertThat(accused()).containsExactly(MadeMember.ID);
  }

  @Test
  void aLeaderThatHasLostRevisionsNamesItselfOnceMostSaySo() throws IOException {
    answers(2, own.hash(), own.currentRevision() + 1, own.compactRevision());
    checks().compare();
    answers(3, own.hash(), own.currentRevision() + 1, own.compactRevision());
    checks().compare();
    assertThat(accused()).containsExactly(0L, MadeMember.ID);
  }

  @Test
  void aLateAnswerAboutACompactionDecidesWhoIsNamed() throws IOException {
    CorruptionChecks checks = checks(new KeyspaceHash(7, 3, 2, 9));
    answers(2, 8, 9, 2);
    checks.compareCompactions();
    answers(3, 7, 9, 2);
    checks.compareCompactions();
    assertThat(accused()).containsExactly(0L, 2L);
  }

  @Test
  void whoCompactedLessOrIsSilentProvesNothing() throws IOException {
    answers(2, own.hash() + 1, own.currentRevision(), own.compactRevision() - 1);
    checks().compare();
    assertThat(accused()).isEmpty();
  }

  @Test
  void aFollowerComparesNothing() throws IOException {
    answers(2, own.hash() + 1, own.currentRevision(), own.compactRevision());
    member.ledBy(2);
    checks().compare();
    checks(own).compareCompactions();
    assertThat(accused()).isEmpty();
    assertThat(others.asked()).isEmpty();
  }

  @Test
  void theOutvotedOfACompactionAreNamed() throws IOException {
    KeyspaceHash hash = new KeyspaceHash(7, 3, 2, 9);
    answers(2, 8, 9, 2);
    answers(3, 8, 9, 2);
    checks(hash).compareCompactions();
    assertThat(accused()).containsExactly(MadeMember.ID);
  }

  @Test
  void nobodyIsNamedWhereNobodyHasAMajority() throws IOException {
    answers(2, 8, 9, 2);
    answers(3, 9, 9, 2);
    checks(new KeyspaceHash(7, 3, 2, 9)).compareCompactions();
    assertThat(accused()).containsExactly(0L);
  }

  @Test
  void aCompactionThatAllHaveAlikeIsNotAskedAgain() throws IOException {
    answers(2, 7, 9, 2);
    answers(3, 7, 9, 2);
    CorruptionChecks checks = checks(new KeyspaceHash(7, 3, 2, 9));
    checks.compareCompactions();
    checks.compareCompactions();
    assertThat(others.asked()).hasSize(2);
    assertThat(accused()).isEmpty();
  }

  private MajorityCheck byMajority() {
    return new MajorityCheck(member, member.state(), new PeerQuestions(others), Runnable::run);
  }

  private void differs(long id, int by) {
    answers(id, own.hash() + by, own.currentRevision(), own.compactRevision());
  }

  @Test
  void byDefaultOnlyAMajorityWithOneHashRefusesAMember() throws InterruptedException {
    assertThat(byMajority().compare()).isEqualTo(Verdict.UNANSWERED);
    differs(2, 1);
    assertThat(byMajority().compare()).isEqualTo(Verdict.UNDECIDED);
    answers(3, own.hash() + 1, own.currentRevision(), own.compactRevision() + 1);
    assertThat(byMajority().compare()).isEqualTo(Verdict.UNDECIDED);
    agrees(3);
    assertThat(byMajority().compare()).isEqualTo(Verdict.PASSED);
    differs(3, 2);
    assertThat(byMajority().compare()).isEqualTo(Verdict.PASSED);
    differs(3, 1);
    try (MajorityCheck check = byMajority()) {
      assertThatThrownBy(() -> check.run(_ -> {}))
          .isInstanceOf(RefusedException.class)
          .hasMessageContaining("1 found data inconsistency with peers");
    }
  }

  @Test
  void twoOfFiveAreNoMajorityAndLearnersDoNotCount() throws InterruptedException {
    member.with(4, MemberRow.Role.VOTER);
    member.with(5, MemberRow.Role.VOTER);
    member.with(6, MemberRow.Role.LEARNER);
    List.of(2, 3, 6).forEach(id -> differs(id, 1));
    assertThat(byMajority().compare()).isEqualTo(Verdict.UNDECIDED);
    differs(4, 1);
    assertThatThrownBy(() -> byMajority().compare()).isInstanceOf(RefusedException.class);
  }

  @Test
  void oneOtherMemberCannotOutvoteThisOne(@TempDir Path folder) throws IOException {
    assertThat(byMajority().canBeOutvoted()).isTrue();
    member.close();
    member = new MadeMember(folder);
    member.with(2, MemberRow.Role.VOTER);
    member.with(MadeMember.ID, MemberRow.Role.LEARNER);
    assertThat(byMajority().canBeOutvoted()).isFalse();
  }

  @Test
  void aSilentMemberIsNotWaitedForOnceAnotherAgrees() throws InterruptedException {
    agrees(3);
    // The question to member 2 is never answered.
    Iterator<Executor> threads = List.<Executor>of(_ -> {}, Runnable::run).iterator();
    MajorityCheck check =
        new MajorityCheck(
            member, member.state(), new PeerQuestions(others), ask -> threads.next().execute(ask));
    assertThat(check.compare()).isEqualTo(Verdict.PASSED);
  }

  @Test
  void aMemberThatStartedBeforeTheOthersIsStoppedWhenTheyOutvoteIt() throws IOException {
    CompletableFuture<RefusedException> stopped = new CompletableFuture<>();
    try (MajorityCheck check = byMajority()) {
      check.run(stopped::complete);
      differs(2, 1);
      differs(3, 1);
      assertThat(stopped.orTimeout(2, TimeUnit.MINUTES).join())
          .hasMessageContaining("1 found data inconsistency with peers");
    }
  }

  @Test
  void aMemberThatDiffersDoesNotStart() throws IOException {
    agrees(2);
    assertThatCode(() -> checks().requireEqual()).doesNotThrowAnyException();
    answers(3, own.hash() + 1, own.currentRevision(), own.compactRevision());
    assertThatThrownBy(() -> checks().requireEqual())
        .isInstanceOf(RefusedException.class)
        .hasMessageContaining("1 found data inconsistency with peers");
  }
}
