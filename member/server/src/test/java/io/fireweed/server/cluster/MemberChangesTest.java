package io.fireweed.server.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fireweed.api.error.EtcdError;
import io.fireweed.format.raftlog.ConfChange;
import io.fireweed.format.raftlog.ConfChangeType;
import io.fireweed.format.schema.MemberAttributes;
import io.fireweed.format.schema.MemberId;
import io.fireweed.format.schema.MemberRow;
import io.fireweed.format.schema.MemberRow.Role;
import io.fireweed.server.cluster.MemberChanges.QuorumCheck;
import io.fireweed.server.peer.PeerClient.Question;
import io.fireweed.server.state.RefusedCall;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Changes of members, and their refusals, beside others that answer as told.
@Tag("server")
class MemberChangesTest {
  private static final Duration LIMIT = Duration.ofSeconds(7);
  private static final Duration LONG = Duration.ofMinutes(1);
  private static final MemberId LEARNER = new MemberId(0xfedcba9876543210L);
  private static final String PATH = "/members/promote/18364758544493064720";

  @TempDir Path work;

  private final MadeAnswers peers = new MadeAnswers();
  private final MadeTime time = new MadeTime();
  private MadeMember member;

  @BeforeEach
  void open() throws Exception {
    member = new MadeMember(work).with(1, Role.VOTER).ledBy(1);
  }

  @AfterEach
  void close() throws Exception {
    member.close();
  }

  private MemberChanges changes(QuorumCheck check) {
    return new MemberChanges(
        member,
        peers,
        new MemberChanges.Rules(check, 1),
        LIMIT,
        time,
        () -> Instant.ofEpochSecond(7),
        Runnable::run);
  }

  private static void assertRefused(EtcdError error, CompletableFuture<?> change) {
    assertThatThrownBy(change::join)
        .isInstanceOf(CompletionException.class)
        .cause()
        .isInstanceOfSatisfying(
            RefusedCall.class, refused -> assertThat(refused.error()).isEqualTo(error));
  }

  @Test
  void aVoterIsAddedToTheOnlyMemberAndAThirdOnlyWhenThatHasStarted() {
    MemberChanges changes = changes(QuorumCheck.STRICT);
    MemberRow added = changes.add(List.of("http://b:2380"), Role.VOTER).join();
    assertThat(added.id()).isEqualTo(MemberId.atRuntime(List.of("http://b:2380"), 7));
    assertThat(changes.members()).contains(added).hasSize(2);
    assertThat(member.changes())
        .containsExactly(
            new ConfChange(0, ConfChangeType.ADD_NODE, added.id().value(), added.value()));
    assertRefused(
        EtcdError.MEMBER_NOT_ENOUGH_STARTED, changes.add(List.of("http://c:2380"), Role.VOTER));
    MemberChanges unguarded = changes(QuorumCheck.OFF);
    assertThat(unguarded.add(List.of("http://c:2380"), Role.VOTER).join()).isNotNull();
  }

  @Test
  void whatIsDecidedWhenItIsAppliedIsToldTheClient() {
    MemberChanges changes = changes(QuorumCheck.STRICT);
    assertRefused(EtcdError.PEER_URL_EXISTS, changes.add(List.of(MadeMember.url(1)), Role.VOTER));
    assertRefused(EtcdError.MEMBER_NOT_FOUND, changes.remove(new MemberId(5)));
    assertRefused(
        EtcdError.MEMBER_NOT_FOUND, changes.update(new MemberId(5), List.of("http://b:1")));
  }

  @Test
  void theLastVoterIsNeverRemoved() {
    assertRefused(
        EtcdError.MEMBER_NOT_ENOUGH_STARTED,
        changes(QuorumCheck.OFF).remove(new MemberId(MadeMember.ID)));
    assertThat(member.changes()).isEmpty();
  }

  @Test
  void anUpdateSaysAgainThatTheMemberIsALearner() {
    member.with(LEARNER.value(), Role.LEARNER);
    Collection<MemberRow> members =
        changes(QuorumCheck.STRICT).update(LEARNER, List.of("http://new:2380")).join();
    assertThat(member.changes().getFirst().context().toUtf8())
        .isEqualTo(
            "{\"id\":18364758544493064720,\"peerURLs\":[\"http://new:2380\"],"
                + "\"isLearner\":true}");
    assertThat(members)
        .filteredOn(row -> row.id().equals(LEARNER))
        .singleElement()
        .satisfies(row -> assertThat(row.role()).isEqualTo(Role.LEARNER));
  }

  @Test
  void aLearnerVotesOnceItHasNineTenthsOfTheLog() {
    member.with(LEARNER.value(), Role.LEARNER).matching(1, 1000).matching(LEARNER.value(), 899);
    MemberChanges changes = changes(QuorumCheck.STRICT);
    assertRefused(EtcdError.LEARNER_NOT_READY, changes.promote(LEARNER, Optional.empty()));
    var _ = member.matching(LEARNER.value(), 900);
    assertThat(changes.promote(LEARNER, Optional.empty()).join())
        .allMatch(row -> row.role() == Role.VOTER);
    assertRefused(EtcdError.MEMBER_NOT_LEARNER, changes.promote(LEARNER, Optional.empty()));
    assertRefused(EtcdError.MEMBER_NOT_FOUND, changes.promote(new MemberId(5), Optional.empty()));
    assertThat(peers.asked()).isEmpty();
  }

  @Test
  void aLearnerGetsNoVoteWhileVotersHaveNotStarted() {
    member
        .with(2, Role.VOTER, MemberAttributes.NONE)
        .with(3, Role.VOTER, MemberAttributes.NONE)
        .with(LEARNER.value(), Role.LEARNER)
        .matching(1, 10)
        .matching(LEARNER.value(), 10);
    assertRefused(
        EtcdError.MEMBER_NOT_ENOUGH_STARTED,
        changes(QuorumCheck.STRICT).promote(LEARNER, Optional.empty()));
    assertThat(changes(QuorumCheck.OFF).promote(LEARNER, Optional.empty()).join()).hasSize(4);
  }

  private MemberChanges following() {
    var _ =
        member.with(2, Role.VOTER).with(LEARNER.value(), Role.LEARNER).reaching(2, LONG).ledBy(2);
    return changes(QuorumCheck.STRICT);
  }

  @Test
  void anotherLeaderIsAskedInTheNameOfTheUser() {
    MemberChanges changes = following();
    peers.at(
        MadeMember.url(2),
        PATH,
        200,
        Map.of(),
        "[{\"id\":18364758544493064720,\"peerURLs\":[\"http://l:2380\"],\"name\":\"l\"}]\n");
    assertThat(changes.promote(LEARNER, Optional.of("abc.7")).join())
        .singleElement()
        .satisfies(row -> assertThat(row.role()).isEqualTo(Role.VOTER));
    Question question = peers.asked().getFirst();
    assertThat(question.method()).isEqualTo("POST");
    assertThat(question.headers()).isEqualTo(Map.of("Authorization", "abc.7"));
    assertThat(question.body()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "404, membership: ID not found, MEMBER_NOT_FOUND",
    "412, membership: can only promote a learner member, MEMBER_NOT_LEARNER",
    "412, etcdserver: can only promote a learner member which is in sync with leader,"
        + " LEARNER_NOT_READY"
  })
  void whatTheLeaderRefusesIsFinal(int status, String text, EtcdError error) {
    MemberChanges changes = following();
    peers.at(MadeMember.url(2), PATH, status, Map.of(), text + "\n");
    assertRefused(error, changes.promote(LEARNER, Optional.empty()));
    assertThat(peers.asked()).hasSize(1);
  }

  @Test
  void aLeaderThatFailsIsAskedAgainForSevenSecondsInAll() {
    MemberChanges changes = following();
    peers.at(MadeMember.url(2), PATH, 500, Map.of(), "{\"message\":\"Internal Server Error\"}");
    assertRefused(EtcdError.TIMEOUT, changes.promote(LEARNER, Optional.empty()));
    assertThat(time.passed()).isBetween(LIMIT, LIMIT.plusMillis(50));
    assertThat(peers.asked()).hasSizeBetween(100, 141);
  }

  @Test
  void aPromotionWhoseAnswerWasLostHasSucceeded() {
    MemberChanges changes = following();
    peers.at(
        MadeMember.url(2),
        PATH,
        _ ->
            peers.asked().size() == 1
                ? MadeAnswers.answer(500, Map.of(), "")
                : MadeAnswers.answer(412, Map.of(), MemberChanges.NOT_LEARNER + "\n"));
    assertThat(changes.promote(LEARNER, Optional.empty()).join()).hasSize(3);
  }

  @Test
  void withoutALeaderAPromotionWaitsForOneAndThenSaysSo() {
    MemberChanges changes = following();
    var _ = member.ledBy(0);
    assertRefused(EtcdError.NO_LEADER, changes.promote(LEARNER, Optional.empty()));
    assertThat(time.passed()).isBetween(LIMIT, LIMIT.plusMillis(50));
    assertThat(peers.asked()).isEmpty();
  }
}
