package io.fireweed.format.schema;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fireweed.fixtures.Fixtures;
import io.fireweed.fixtures.Fixtures.Fixture;
import io.fireweed.fixtures.SeededRandom;
import io.fireweed.format.fault.CorruptException;
import io.fireweed.format.raftlog.RaftSnapshot;
import io.fireweed.format.snap.SnapFile;
import io.fireweed.format.wire.Bytes;
import io.fireweed.format.wire.Origin;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("formats")
class MembershipTest {
  private static final Origin WHERE = new Origin("snapshot", 0);

  static Stream<String> snapFiles() {
    return Fixtures.all().stream().map(Fixture::name).filter(name -> name.endsWith(".snap"));
  }

  @ParameterizedTest
  @MethodSource("snapFiles")
  void everySnapshotOfEtcdNamesThoseWhomRaftKnows(String fixture) {
    RaftSnapshot snapshot =
        SnapFile.decode(MemorySegment.ofArray(Fixtures.bytes(fixture)), fixture);
    Membership told = Membership.decode(snapshot.data().segment(), WHERE);
    assertThat(told.members())
        .extracting(member -> member.id().value())
        .containsExactlyElementsOf(snapshot.confState().voters());
    assertThat(told.members()).allMatch(member -> member.peerUrls().size() == 1);
    if (fixture.startsWith("v34-segments")) {
      assertThat(told.version()).contains(EtcdRelease.V3_4.version());
      assertThat(told.members()).allMatch(member -> !member.clientUrls().isEmpty());
    }
  }

  @Test
  void whatIsWrittenReadsTheSame() {
    SeededRandom.check(
        200,
        random -> {
          Membership all = random(random);
          assertThat(Membership.decode(all.encode().segment(), WHERE)).isEqualTo(all);
          assertThat(Membership.decode(all.encodeWithPast().segment(), WHERE)).isEqualTo(all);
        });
  }

  private static Membership random(Random random) {
    List<MemberRow> members = new ArrayList<>();
    Set<MemberId> removed = new HashSet<>();
    for (int i = random.nextInt(6); i > 0; i--) {
      MemberId id = new MemberId(random.nextLong() >>> random.nextInt(60));
      if (removed.add(id) && random.nextInt(3) > 0) {
        removed.remove(id);
        MemberAttributes said =
            random.nextBoolean()
                ? MemberAttributes.NONE
                : new MemberAttributes("m\"<" + i, List.of("http://c" + i, "http://d" + i));
        MemberRow.Role role =
            random.nextInt(3) == 0 ? MemberRow.Role.LEARNER : MemberRow.Role.VOTER;
        members.removeIf(other -> other.id().equals(id));
        members.add(new MemberRow(id, List.of("http://p" + i), role, said));
      }
    }
    return new Membership(
        members,
        removed,
        random.nextBoolean() ? Optional.empty() : Optional.of(EtcdRelease.V3_5.version()));
  }

  @Test
  void theTextIsAsEtcdReadsIt() {
    MemberRow learner =
        new MemberRow(
            new MemberId(0x1a83),
            List.of("http://127.0.0.1:2380"),
            MemberRow.Role.LEARNER,
            new MemberAttributes("a", List.of("http://127.0.0.1:2379")));
    String json =
        new Membership(
                List.of(learner), Set.of(new MemberId(7)), Optional.of(EtcdRelease.V3_5.version()))
            .encode()
            .toUtf8();
    assertThat(json)
        .contains(
            "\"Path\":\"/0/members/1a83/raftAttributes\"",
            "\"Value\":\"{\\\"peerURLs\\\":[\\\"http://127.0.0.1:2380\\\"],\\\"isLearner\\\":true}\"",
            "\"Value\":\"{\\\"name\\\":\\\"a\\\",\\\"clientURLs\\\":[\\\"http://127.0.0.1:2379\\\"]}\"",
            "\"Path\":\"/0/removed_members/7\"",
            "\"Path\":\"/0/version\"",
            "\"Value\":\"3.5.0\"",
            "\"Path\":\"/1\"")
        .doesNotContain("WatcherHub");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "not json",
        "[]",
        "{\"Root\":7}",
        "{\"Root\":{\"Children\":{\"0\":{\"Children\":{\"members\":{\"Children\":{\"zz\":"
            + "{\"Children\":{\"raftAttributes\":{\"Value\":\"{}\"}}}}}}}}}}",
        "{\"Root\":{\"Children\":{\"0\":{\"Children\":{\"members\":{\"Children\":{\"1\":"
            + "{\"Children\":{\"attributes\":{\"Value\":\"{}\"}}}}}}}}}}",
        "{\"Root\":{\"Children\":{\"0\":{\"Children\":{\"members\":{\"Children\":{\"1\":"
            + "{\"Children\":{\"more\":{\"Value\":\"{}\"}}}}}}}}}}",
        "{\"Root\":{\"Children\":{\"0\":{\"Children\":{\"version\":{\"Value\":\"new\"}}}}}}"
      })
  void whatIsNoMembershipIsRefused(String json) {
    assertThatThrownBy(() -> Membership.decode(Bytes.ofUtf8(json).segment(), WHERE))
        .isInstanceOf(CorruptException.class)
        .hasMessageStartingWith("snapshot");
  }

  @Test
  void aTreeThatIsTooDeepIsRefused() {
    String json =
        "{\"Root\":" + "{\"Children\":{\"0\":".repeat(400) + "{}" + "}}".repeat(400) + "}";
    assertThatThrownBy(() -> Membership.decode(Bytes.ofUtf8(json).segment(), WHERE))
        .isInstanceOf(CorruptException.class);
  }
}
