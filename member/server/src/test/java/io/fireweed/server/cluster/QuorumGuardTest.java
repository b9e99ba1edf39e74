package io.fireweed.server.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.api.error.EtcdError;
import io.fireweed.format.schema.MemberAttributes;
import io.fireweed.format.schema.MemberId;
import io.fireweed.format.schema.MemberRow;
import io.fireweed.format.schema.MemberRow.Role;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Every limit of the strict check, at it and below.
@Tag("server")
class QuorumGuardTest {
  private static final Duration LONG = QuorumGuard.PATIENCE;
  private static final Duration SHORT = LONG.minusMillis(1);

  private final List<MemberRow> members = new ArrayList<>();
  private final Map<MemberId, Duration> reached = new HashMap<>();
  private final QuorumGuard guard = new QuorumGuard(1, id -> Optional.ofNullable(reached.get(id)));

  private QuorumGuardTest voter(long id, String name) {
    members.add(
        new MemberRow(
            new MemberId(id),
            List.of(MadeMember.url(id)),
            Role.VOTER,
            new MemberAttributes(name, List.of())));
    return this;
  }

  private QuorumGuardTest reached(long id, Duration length) {
    reached.put(new MemberId(id), length);
    return this;
  }

  @Test
  void theOnlyMemberMayAlwaysAddOne() {
    voter(1, "a");
    assertThat(guard.refuseAdd(members, Role.VOTER)).isEmpty();
    assertThat(guard.refuseAdd(members, Role.LEARNER)).isEmpty();
  }

  @Test
  void aSecondVoterThatHasNotStartedBlocksAThird() {
    voter(1, "a").voter(2, "");
    assertThat(guard.refuseAdd(members, Role.VOTER)).contains(EtcdError.MEMBER_NOT_ENOUGH_STARTED);
    assertThat(guard.refuseAdd(members, Role.LEARNER)).contains(EtcdError.UNHEALTHY);
  }

  @Test
  void threeMustAllBeReachedBeforeAFourthComes() {
    voter(1, "a").voter(2, "b").voter(3, "c").reached(2, LONG);
    assertThat(guard.refuseAdd(members, Role.VOTER)).contains(EtcdError.UNHEALTHY);
    reached(3, SHORT);
    assertThat(guard.refuseAdd(members, Role.VOTER)).contains(EtcdError.UNHEALTHY);
    reached(3, LONG);
    assertThat(guard.refuseAdd(members, Role.VOTER)).isEmpty();
  }

  @Test
  void ofFiveOneMayBeDownWhenASixthComes() {
    voter(1, "a").voter(2, "b").voter(3, "c").voter(4, "d").voter(5, "e");
    reached(2, LONG).reached(3, LONG);
    assertThat(guard.refuseAdd(members, Role.VOTER)).contains(EtcdError.UNHEALTHY);
    reached(4, LONG);
    assertThat(guard.refuseAdd(members, Role.VOTER)).isEmpty();
  }

  @Test
  void theLastVoterStays() {
    voter(1, "a");
    assertThat(guard.refuseRemove(members, new MemberId(1)))
        .contains(EtcdError.MEMBER_NOT_ENOUGH_STARTED);
  }

  @Test
  void aDeadMemberMayGoAndALivingOneOnlyIfTheRestIsAQuorum() {
    voter(1, "a").voter(2, "b").voter(3, "c").reached(2, LONG);
    assertThat(guard.refuseRemove(members, new MemberId(3))).as("dead").isEmpty();
    assertThat(guard.refuseRemove(members, new MemberId(2))).contains(EtcdError.UNHEALTHY);
    assertThat(guard.refuseRemove(members, new MemberId(1)))
        .as("itself")
        .contains(EtcdError.UNHEALTHY);
    reached(3, LONG);
    assertThat(guard.refuseRemove(members, new MemberId(2))).isEmpty();
    assertThat(guard.refuseRemove(members, new MemberId(1))).isEmpty();
  }

  @Test
  void aLearnerMayAlwaysGo() {
    voter(1, "a").voter(2, "");
    members.add(members.getLast().withRole(Role.LEARNER));
    members.remove(1);
    assertThat(guard.refuseRemove(members, new MemberId(2))).isEmpty();
  }

  @Test
  void aLearnerGetsNoVoteWhereTooFewHaveStarted() {
    voter(1, "a").voter(2, "");
    assertThat(guard.refusePromote(members)).as("2 of 3").isEmpty();
    voter(3, "");
    assertThat(guard.refusePromote(members)).contains(EtcdError.MEMBER_NOT_ENOUGH_STARTED);
  }
}
