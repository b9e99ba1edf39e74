package io.fireweed.server.boot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fireweed.fixtures.ClusterPlan;
import io.fireweed.fixtures.EtcdPrograms;
import io.fireweed.fixtures.Eventually;
import io.fireweed.fixtures.RealEtcd;
import io.fireweed.format.datadir.MemberDir;
import io.fireweed.format.disk.LocalDisk;
import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.Fault;
import io.fireweed.format.raftlog.Entry;
import io.fireweed.format.schema.MemberRow;
import io.fireweed.format.wal.EntryCursor;
import io.fireweed.format.wal.LenientWal;
import io.fireweed.format.wal.SegmentReport;
import io.fireweed.server.cluster.MadeAnswers;
import io.fireweed.server.config.MemberConfig;
import io.fireweed.server.log.LogOptions;
import io.fireweed.server.log.StandingLog;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Members without data, beside others that answer what a test says. The refusals are etcd's, word
/// for word; those of 3.4.23 were compared with it.
@Tag("server")
class FirstStartTest {
  private static final LocalDisk DISK = new LocalDisk();
  private static final String A = "http://127.0.0.1:12381";
  private static final String B = "http://127.0.0.1:12382";
  private static final String C = "http://127.0.0.1:12383";
  private static final Map<String, String> CLUSTER = Map.of("x-etcd-cluster-id", "976f595b5f92714");

  /// Above 2^63, and with 15 digits.
  private static final String ID_A = "17561236810471414731";

  private static final String ID_B = "1109195162403721";

  @TempDir Path temporary;

  private final MadeAnswers others = new MadeAnswers();

  private List<MemberRow> start(String name, String url, String... flags) throws Exception {
    Stream<String> own =
        Stream.of(
            "--name=" + name,
            "--data-dir=" + temporary.resolve(name),
            "--initial-advertise-peer-urls=" + url);
    MemberConfig config =
        MemberConfig.of(Stream.concat(own, Stream.of(flags)).toArray(String[]::new));
    return new FirstStart(config, others, Optional::of)
        .makeLog(DISK, MemberDir.of(temporary.resolve(name)), LogOptions.DEFAULT);
  }

  private void refused(String message, String... flags) throws Exception {
    assertThatThrownBy(() -> start("b", B, flags)).hasMessage(message);
    assertThat(temporary.resolve("b")).doesNotExist();
  }

  private StandingLog log(String name) throws Exception {
    return StandingLog.find(DISK, MemberDir.of(temporary.resolve(name)), LogOptions.DEFAULT);
  }

  private static List<Entry> entries(StandingLog log) throws Exception {
    List<Entry> entries = new ArrayList<>();
    try (EntryCursor cursor = log.entries()) {
      while (cursor.next()) {
        entries.add(cursor.entry());
      }
    }
    return entries;
  }

  private static String member(String id, String url, String more) {
    return "{\"id\":%s,\"peerURLs\":[\"%s\"]%s}".formatted(id, url, more);
  }

  private static String speaking(String name) {
    return ",\"name\":\"%s\",\"clientURLs\":[\"http://127.0.0.1:12379\"]".formatted(name);
  }

  /// A cluster of a and b, of which b was added just now.
  private void existing(String... members) {
    others
        .at(A, "/members", 200, CLUSTER, "[" + String.join(",", members) + "]\n")
        .at(A, "/version", 200, Map.of(), "{\"etcdserver\":\"3.5.30\",\"etcdcluster\":\"3.5.0\"}")
        .at(A, "/downgrade/enabled", 200, Map.of(), "false");
  }

  @Test
  void allFoundersWriteTheSameEntriesWithoutTalking() throws Exception {
    String list = "--initial-cluster=c=%s,a=%s,b=%s".formatted(C, A, B);
    List<MemberRow> members = start("a", A, list);
    start("b", B, list);
    start("c", C, list);

    assertThat(members).extracting(MemberRow::name).containsExactlyInAnyOrder("a", "b", "c");
    List<Long> ids = members.stream().map(row -> row.id().value()).toList();
    assertThat(ids).isSortedAccordingTo(Long::compareUnsigned);
    try (StandingLog a = log("a");
        StandingLog b = log("b");
        StandingLog c = log("c")) {
      assertThat(entries(a)).hasSize(3).isEqualTo(entries(b)).isEqualTo(entries(c));
      assertThat(a.storage().hardState()).hasToString("HardState[term=1, vote=0, commit=3]");
      assertThat(List.of(a.metadata().nodeId(), b.metadata().nodeId(), c.metadata().nodeId()))
          .containsExactlyInAnyOrderElementsOf(ids);
      assertThat(a.metadata().clusterId()).isEqualTo(c.metadata().clusterId());
    }
  }

  @Test
  void aFounderWritesTheBytesOfGo() throws Exception {
    EtcdPrograms programs = EtcdPrograms.assume("3.4");
    ClusterPlan plan = ClusterPlan.of(3);
    ClusterPlan.Member m2 = plan.members().get(1);
    start("m2", m2.peerUrl(), "--initial-cluster=" + plan.initialCluster());
    SegmentReport ours =
        LenientWal.scan(DISK, temporary.resolve("m2/member/wal")).segments().getLast();
    byte[] expected = Arrays.copyOf(Files.readAllBytes(ours.file()), (int) ours.endOffset());

    try (RealEtcd _ = RealEtcd.launch(programs, plan, m2, temporary.resolve("go"), List.of())) {
      Path segment = temporary.resolve("go/member/wal").resolve(ours.file().getFileName());
      Eventually.within(
          Duration.ofSeconds(90),
          () -> segment + " with the bytes of " + ours.file(),
          () ->
              Files.exists(segment)
                  && Arrays.equals(
                      expected, Arrays.copyOf(Files.readAllBytes(segment), expected.length)));
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "a=http://127.0.0.1:12381 |"
            + " couldn't find local name \"b\" in the initial cluster configuration",
        "a=http://127.0.0.1:12382,b=http://127.0.0.1:12382 | initial cluster"
            + " a=http://127.0.0.1:12382,b=http://127.0.0.1:12382 has duplicate url",
      })
  void listsThatCannotBe(String list, String message) throws Exception {
    refused(message, "--initial-cluster=" + list);
    refused(message, "--initial-cluster=" + list, "--initial-cluster-state=existing");
  }

  @Test
  void aFounderThatHasSpokenBeforeIsRefusedWhoeverKnows() throws Exception {
    String list = "--initial-cluster=a=%s,b=%s,c=%s".formatted(A, B, C);
    String self = Long.toUnsignedString(idOf("b", start("a", A, list)));
    others
        .at(A, "/members", 200, CLUSTER, "[" + member(self, B, ",\"name\":\"b\"") + "]")
        .at(C, "/members", 200, CLUSTER, "[" + member(self, B, speaking("b")) + "]");

    assertThatThrownBy(() -> start("b", B, list))
        .hasMessage(
            "member %s has already been bootstrapped"
                .formatted(Long.toHexString(Long.parseUnsignedLong(self))))
        .isInstanceOfSatisfying(
            Fault.class,
            fault ->
                assertThat(fault.hint().orElse(Advice.NONE).text())
                    .contains("etcdctl member remove", "etcdctl member add b --peer-urls=" + B));
    assertThat(temporary.resolve("b")).doesNotExist();
  }

  private static long idOf(String name, List<MemberRow> members) {
    return members.stream()
        .filter(row -> row.name().equals(name))
        .findFirst()
        .orElseThrow()
        .id()
        .value();
  }

  @Test
  void aMemberThatWasAddedBeginsWithoutMembersUnderTheIdsOfTheCluster() throws Exception {
    existing(member(ID_B, B, ",\"isLearner\":true"), member(ID_A, A, speaking("other")));

    List<MemberRow> members =
        start(
            "b",
            B,
            "--initial-cluster=a=%s,b=%s".formatted(A, B),
            "--initial-cluster-state=existing");

    assertThat(members).hasSize(2);
    try (StandingLog log = log("b")) {
      assertThat(log.metadata().nodeId()).isEqualTo(Long.parseUnsignedLong(ID_B));
      assertThat(log.metadata().clusterId()).isEqualTo(0x976f595b5f92714L);
      assertThat(entries(log)).isEmpty();
      assertThat(log.storage().confState().voters()).isEmpty();
    }
  }

  @Test
  void joiningIsRefusedInTheWordsOfEtcd() throws Exception {
    String existing = "--initial-cluster-state=existing";
    String list = "--initial-cluster=a=%s,b=%s".formatted(A, B);
    String begin = "cannot fetch cluster info from peer urls: ";
    refused(begin + "could not retrieve cluster information from the given URLs", list, existing);
    others.at(A, "/members", 200, CLUSTER, "null\n");
    refused(begin + "failed to get raft cluster member(s) from the given URLs", list, existing);

    existing(member(ID_A, A, speaking("a")));
    String cluster =
        "error validating peerURLs {ClusterID:976f595b5f92714 Members:[&{ID:f3b60bd5f0a99bcb"
            + " RaftAttributes:{PeerURLs:[http://127.0.0.1:12381] IsLearner:false}"
            + " Attributes:{Name:a ClientURLs:[http://127.0.0.1:12379]}}] RemovedMemberIDs:[]}: ";
    refused(cluster + "member count is unequal", list, existing);

    existing(member(ID_A, A, speaking("a")), member(ID_B, C, ""));
    assertThatThrownBy(() -> start("b", B, list, existing))
        .hasMessageEndingWith(
            "PeerURLs: no match found for existing member (3f0ce9fa44389, [%s]), last resolver error"
                    .formatted(C)
                + " (resolved urls: \"%s\" != \"%s\")".formatted(C, B));

    existing(member(ID_A, A, speaking("a")), member(ID_B, B, speaking("b")));
    refused("member 3f0ce9fa44389 has already been bootstrapped", list, existing);

    existing(
        member(ID_A, A, speaking("a") + ",\"isLearner\":true"),
        member(ID_B, B, ",\"isLearner\":true"));
    refused("membership: too many learner members in cluster", list, existing);
  }

  @ParameterizedTest
  @CsvSource({"not_decided, false", "3.5, false", "2.3.0, false", "3.8.0, false", "3.7.0, true"})
  void clustersThatTheMemberCannotJoin(String version, String downgrading) throws Exception {
    existing(member(ID_A, A, speaking("a")), member(ID_B, B, ""));
    others
        .at(
            A,
            "/version",
            200,
            Map.of(),
            "{\"etcdserver\":\"3.5.30\",\"etcdcluster\":\"" + version + "\"}")
        .at(A, "/downgrade/enabled", 200, Map.of(), downgrading);
    refused(
        "incompatible with current running cluster",
        "--initial-cluster=a=%s,b=%s".formatted(A, B),
        "--initial-cluster-state=existing");
  }

  @Test
  void whatAMemberLeftWithoutItsLogIsRefusedBeforeAnybodyIsAsked() throws Exception {
    Path db = MemberDir.of(temporary.resolve("b")).db();
    Files.createDirectories(db.getParent());
    Files.write(db, new byte[1]);
    assertThatThrownBy(
            () -> start("b", B, "--initial-cluster=a=" + A, "--initial-cluster-state=existing"))
        .hasMessageContaining("stands without its log");
    assertThat(others.asked()).isEmpty();
  }
}
