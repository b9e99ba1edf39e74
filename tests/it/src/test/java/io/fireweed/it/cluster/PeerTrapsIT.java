package io.fireweed.it.cluster;

import static io.fireweed.it.cluster.Kind.GO_3_4;
import static io.fireweed.it.cluster.Kind.GO_3_5;
import static io.fireweed.it.cluster.Kind.OURS;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.CodedInputStream;
import io.fireweed.api.rpc.KVGrpc;
import io.fireweed.fixtures.Eventually;
import io.fireweed.fixtures.FreePorts;
import io.fireweed.fixtures.ReleaseCases;
import io.fireweed.it.history.History;
import io.fireweed.it.history.Verdict;
import io.fireweed.it.served.Ask;
import io.fireweed.it.served.Client;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The traps of etcd's peer protocol, with real members of 3.4 and 3.5. A member must not:
///
/// 1. answer 403 or 410 to a member that was not removed (`aNewIdAtAnOldAddressEndsNobody`);
/// 2. answer a stream without a valid `X-Server-Version` (`streamsOutlastSilenceLossAndCuts`);
/// 3. leave a stream silent for 5 s (`streamsOutlastSilenceLossAndCuts`);
/// 4. pad ids to 16 digits (every test on a `TappedCluster`, which has short ids);
/// 5. use request ids that another member uses (`busyMembersGetTheirOwnAnswersAndLookSound`);
/// 6. write entries that the oldest member cannot read (`oursWritesWhatTheOldestReads`);
/// 7. leave members out of a snapshot, or believe stale rows in one (`oneSlowSnapshotIsEnough`,
///    `rowsThatARestoreLeftBehindAreNoMembers`);
/// 8. send a db that is behind its snapshot's index (`oneSlowSnapshotIsEnough`);
/// 9. forget a failed snapshot, or drop the entries after a slow one (`oneSlowSnapshotIsEnough`);
/// 10. lose step in the stream of appends after a cut or a new term
///     (`streamsOutlastSilenceLossAndCuts`);
/// 11. offer HTTP/2 (`PeerTlsIT`, `PeerCertificatesIT`);
/// 12. look corrupt while it is busy (`busyMembersGetTheirOwnAnswersAndLookSound`);
/// 13. round member ids in JSON (`goJoinsThroughOursAndAllAgreeOnALearner`);
/// 14. answer `/version` so that nobody can join (`goJoinsThroughOursAndAllAgreeOnALearner`);
/// 15. stay silent when its certificate is refused (`PeerCertificatesIT`);
/// 16. send a proposal again after a timeout (`streamsOutlastSilenceLossAndCuts`);
/// 17. disagree about a learner that it has updated (`goJoinsThroughOursAndAllAgreeOnALearner`);
/// 18. hold back the cluster's version (`oursWritesWhatTheOldestReads`);
/// 19. trust a stream that nobody reads (`streamsOutlastSilenceLossAndCuts`);
/// 20. cause an election when a snapshot is installed (`oneSlowSnapshotIsEnough`).
@Tag("cluster")
@Tag("soak")
class PeerTrapsIT {
  private static final List<Kind> MIXED = List.of(OURS, GO_3_5, GO_3_4);

  /// Makes 3.4 vote and log as the others do.
  private static final String[] FLAGS = {
    "--pre-vote=true", "--logger=zap", "--snapshot-count=500", "--strict-reconfig-check=false"
  };

  /// More than the 5000 entries that are kept for members that are behind.
  private static final int ENTRIES = 6000;

  private static final String SNAPSHOT = "POST /raft/snapshot";

  @TempDir Path temporary;

  @Test
  void streamsOutlastSilenceLossAndCuts() throws IOException {
    try (TappedCluster net = new TappedCluster(temporary, "http", MIXED, FLAGS)) {
      List<Member> all = net.startAll().members();
      idleStreamsStay(net, all.get(0), all.get(1), all.get(2));
      deadStreamsAreGivenUp(net, all.get(0), all.get(1));
      aProposalIsSentOnce(net, all.get(0), all.get(1));
      appendsStayInStep(net);
    }
  }

  /// Traps 2 and 3. Probes are the clock: four come in 4 s, and 3.4 gives up a stream after 5 s.
  private static void idleStreamsStay(TappedCluster net, Member ours, Member leader, Member old) {
    PeerTap tap = net.tap(ours);
    await(
        ours,
        () ->
            tap.count("GET /raft/stream/msgapp/") >= 2
                && tap.count("GET /raft/stream/message/") >= 2);
    net.inOneTerm(
        leader,
        () -> {
          long dialled = tap.count("GET /raft/stream/");
          long lost = logged(old, "lost TCP streaming connection");
          long posts = tap.count("POST /raft ");
          long probes = tap.count("GET /raft/probing");
          await(ours, () -> tap.count("GET /raft/probing") >= probes + 12);
          ours.catchUp();
          return tap.count("GET /raft/stream/") == dialled
              && tap.count("POST /raft ") == posts
              && logged(old, "lost TCP streaming connection") == lost;
        });
    String from = "\"remote-peer-id\":\"" + net.cluster().idOf(ours) + "\"";
    for (Member go : List.of(leader, old)) {
      assertThat(
              go.running()
                  .logText()
                  .lines()
                  .filter(line -> line.contains("established TCP") && line.contains(from)))
          .anyMatch(line -> line.contains("reader-type\":\"stream MsgApp v2"))
          .anyMatch(line -> line.contains("reader-type\":\"stream Message"));
    }
  }

  /// Trap 19.
  private static void deadStreamsAreGivenUp(TappedCluster net, Member ours, Member reader) {
    net.inOneTerm(
        ours,
        () -> {
          net.tap(ours).lose(net.streamsTo(reader));
          net.cluster().fill("dead/", 10);
          long revision = ours.catchUp();
          assertThat(reader.catchUp()).isGreaterThanOrEqualTo(revision);
          net.cutAll();
          return true;
        });
  }

  /// Trap 16: the leader gets the proposal, and the follower does not learn that.
  private static void aProposalIsSentOnce(TappedCluster net, Member ours, Member leader) {
    net.inOneTerm(
        leader,
        () -> {
          try (Client client = ours.connect()) {
            String key = "once/" + client.put("attempt", "");
            net.deafen(ours);
            try {
              var _ = client.refusal(KVGrpc.getPutMethod(), Ask.put(key, "").build());
            } finally {
              net.cutAll();
            }
            await(ours, () -> client.put("later", "") > 0);
            var found = client.range(Ask.range(key)).getKvsList();
            assertThat(found).allMatch(kv -> kv.getVersion() == 1);
            return !found.isEmpty();
          }
        });
  }

  /// Trap 10.
  private static void appendsStayInStep(TappedCluster net) {
    Cluster cluster = net.cluster();
    History history = new History();
    try (Load load = Load.start(cluster, history, "cut", 1)) {
      for (Member leader : cluster.members()) {
        cluster.makeLeader(leader);
        load.awaitWrites(50);
        net.tap(leader).cut();
        load.awaitWrites(50);
      }
    }
    cluster.agree();
    Verdict.pass(cluster.members().getFirst().server(), history);
  }

  /// Traps 5 and 12.
  @Test
  void busyMembersGetTheirOwnAnswersAndLookSound() throws IOException {
    try (Cluster cluster =
        Cluster.found(
            temporary, List.of(GO_3_5, OURS, OURS), "--experimental-corrupt-check-time=200ms")) {
      History history = new History();
      try (Load load = Load.start(cluster, history, "busy", 1)) {
        for (Member leader : cluster.members().subList(0, 2)) {
          String checkedAll = "\"number-of-peers-checked\":2";
          long before = logged(leader, checkedAll);
          await(
              leader,
              () -> {
                cluster.makeLeader(leader);
                load.awaitWrites(300);
                return logged(leader, checkedAll) >= before + 10;
              });
        }
      }
      cluster.agree();
      assertThat(cluster.insist("alarm", "list").out()).isBlank();
      Verdict.pass(cluster.members().getFirst().server(), history);
      for (Member member : cluster.members()) {
        String value = "proposed by " + member.name();
        await(member, () -> member.running().etcdctl("put", "id", value).exitCode() == 0);
        long id = Long.parseUnsignedLong(cluster.idOf(member), 16);
        assertThat(requestId(cluster.members().getFirst(), value) >>> 48).isEqualTo(id & 0xffff);
      }
    }
  }

  /// {@return the id of a put in a member's log} The header, field 100, follows the value.
  private static long requestId(Member member, String value) throws IOException {
    Path wal = member.directory().resolve("member/wal/%016x-%016x.wal".formatted(0, 0));
    String before = value + (char) 0xa2 + (char) 0x06;
    await(member, () -> Files.readString(wal, StandardCharsets.ISO_8859_1).contains(value));
    int at = Files.readString(wal, StandardCharsets.ISO_8859_1).indexOf(before);
    assertThat(at).as("offset of the header").isPositive();
    try (var in = Files.newInputStream(wal)) {
      in.skipNBytes(at + before.length() + 2L); // The header's length, and the tag of its id.
      return CodedInputStream.newInstance(in).readUInt64();
    }
  }

  /// Traps 6 and 18. While one founder is missing the version is 3.0, and ours raises it.
  @Test
  void oursWritesWhatTheOldestReads() throws IOException {
    try (TappedCluster net = new TappedCluster(temporary, "http", MIXED, FLAGS)) {
      Cluster cluster = net.cluster();
      Member ours = cluster.members().getFirst();
      Member old = cluster.members().getLast();
      List.of(ours, old).forEach(net::start);
      List.of(ours, old).forEach(Member::awaitReady);
      cluster.makeLeader(ours);
      net.start(cluster.members().get(1));
      awaitVersion(cluster, "3.4.0");

      cluster.members().forEach(Member::kill);
      net.startAll().makeLeader(ours);
      assertThat(awaitOneList(cluster))
          .contains(
              cluster.members().stream().map(member -> "\"name\":\"" + member.name()).toList());

      old.stop();
      old.become(GO_3_5);
      net.start(old);
      awaitVersion(cluster, "3.5.0");
      cluster.agree();
    }
  }

  /// Traps 13, 14 and 17.
  @Test
  void goJoinsThroughOursAndAllAgreeOnALearner() throws IOException {
    try (TappedCluster net =
        new TappedCluster(
            temporary,
            "http",
            List.of(OURS, OURS),
            "--fireweed-cluster-version=3.5",
            "--strict-reconfig-check=false")) {
      Cluster cluster = net.startAll();
      Member ours = cluster.members().getFirst();
      awaitVersion(cluster, "3.5.0");
      Member learner = cluster.place(GO_3_5);
      String urls = "--peer-urls=" + learner.place().peerUrl();
      cluster.insist("member", "add", learner.name(), "--learner", urls);
      String id = cluster.idOf(learner);
      cluster.startAdded(learner);
      await(learner, () -> learner.status().getIsLearner());

      String second = "http://127.0.0.1:" + FreePorts.one();
      await(
          ours,
          () ->
              ours.running().etcdctl("member", "update", id, urls + "," + second).exitCode() == 0);
      assertThat(awaitOneList(cluster)).contains("\"isLearner\":true", second);
      cluster.insist("member", "promote", id);
      cluster.makeLeader(learner);
      assertThat(awaitOneList(cluster)).doesNotContain("isLearner");
    }
  }

  /// Trap 1: a member of Go's that has missed the change still calls the old id at that address.
  @Test
  void aNewIdAtAnOldAddressEndsNobody() throws IOException {
    try (TappedCluster net =
        new TappedCluster(temporary, "http", List.of(GO_3_5, GO_3_5, GO_3_5, OURS), FLAGS)) {
      Cluster cluster = net.startAll();
      Member stale = cluster.members().get(2);
      Member ours = cluster.members().getLast();
      awaitVersion(cluster, "3.5.0");
      stale.stop();
      cluster.insist("member", "remove", cluster.idOf(ours));
      cluster.awaitEnd(ours);
      Files.move(ours.directory(), temporary.resolve("removed"));
      cluster.insist("member", "add", ours.name(), "--peer-urls=" + ours.place().peerUrl());
      cluster
          .members()
          .subList(0, 2)
          .forEach(member ->
              await(
                  member, () -> get(member, "/members").contains(ours.place().peerUrl() + "\"]}")));
      net.start(ours, "--initial-cluster-state=existing");
      ours.awaitReady();

      PeerTap tap = net.tap(ours);
      net.deafen(stale);
      tap.lose(PeerTap.NONE);
      long streams = tap.count("HTTP/1.1 412");
      long posts = tap.count("HTTP/1.1 500");
      net.start(stale);
      await(stale, () -> tap.count("HTTP/1.1 412") > streams && tap.count("HTTP/1.1 500") > posts);
      net.cutAll();
      cluster.agree();
      assertThat(tap.count("HTTP/1.1 403") + tap.count("HTTP/1.1 410")).isZero();
    }
  }

  /// Traps 7, 8, 9 and 20.
  @ParameterizedTest
  @CsvSource({"OURS,GO_3_5", "OURS,GO_3_4", "GO_3_5,OURS"})
  @ReleaseCases(1)
  void oneSlowSnapshotIsEnough(Kind sender, Kind receiver) throws IOException {
    try (TappedCluster net =
        new TappedCluster(temporary, "http", List.of(sender, GO_3_5, receiver), FLAGS)) {
      Cluster cluster = net.startAll();
      Member leader = cluster.members().getFirst();
      Member behind = cluster.members().getLast();
      PeerTap tap = net.tap(behind);
      net.inOneTerm(
          leader,
          () -> {
            behind.kill();
            cluster.fill("before/", ENTRIES);
            tap.slow(request -> request.startsWith(SNAPSHOT));
            long before = tap.count(SNAPSHOT);
            boolean isSent = startUntilSent(net, behind);
            if (isSent) {
              behind.kill();
              before = tap.count(SNAPSHOT);
              isSent = startUntilSent(net, behind);
              cluster.members().remove(behind); // It does not answer yet.
              try {
                cluster.fill("meanwhile/", ENTRIES);
              } finally {
                cluster.members().add(behind);
              }
            }
            tap.slow(PeerTap.NONE);
            cluster.agree();
            return isSent && tap.count(SNAPSHOT) == before + 1;
          });
      String listed = awaitOneList(cluster);
      behind.kill();
      net.start(behind, "--experimental-initial-corrupt-check");
      cluster.agree();
      assertThat(awaitOneList(cluster)).isEqualTo(listed);
      assertThat(logged(behind, "Removing zombie member")).isZero();
    }
  }

  /// {@return whether it needs a snapshot: after an earlier one, leaders keep their log a while}
  private static boolean startUntilSent(TappedCluster net, Member behind) {
    String serves = "published local member";
    long sent = net.tap(behind).count(SNAPSHOT);
    long served = logged(behind, serves);
    net.start(behind);
    await(behind, () -> net.tap(behind).count(SNAPSHOT) > sent || logged(behind, serves) > served);
    return net.tap(behind).count(SNAPSHOT) > sent;
  }

  /// Trap 7, as the receiver: a restore of 3.4 leaves the rows of the old members in the db.
  @Test
  void rowsThatARestoreLeftBehindAreNoMembers() {
    try (Cluster cluster = Cluster.found(temporary, List.of(GO_3_4), FLAGS)) {
      String file = temporary.resolve("backup").toString();
      Member gone = cluster.members().getFirst();
      cluster.insist("snapshot", "save", file);
      cluster.forget(gone);
      Member restored = cluster.place(GO_3_4);
      GO_3_4
          .programs()
          .offlineTool(
              List.of(
                  "snapshot",
                  "restore",
                  file,
                  "--name=" + restored.name(),
                  "--data-dir=" + restored.directory(),
                  "--initial-cluster=" + cluster.present().initialCluster(),
                  "--initial-advertise-peer-urls=" + restored.place().peerUrl()))
          .requireSuccess();
      restored.restart();
      awaitVersion(cluster, "3.4.0");
      Member ours = cluster.place(OURS);
      cluster.insist(
          "member", "add", ours.name(), "--learner", "--peer-urls=" + ours.place().peerUrl());
      String id = cluster.idOf(ours);
      cluster.startAdded(ours);
      cluster.insist("member", "promote", id);
      cluster.agree();
      assertThat(logged(ours, "received and saved database snapshot")).isPositive();
      assertThat(awaitOneList(cluster)).doesNotContain(gone.place().peerUrl());
      ours.kill();
      ours.restart();
      assertThat(awaitOneList(cluster)).doesNotContain(gone.place().peerUrl());
    }
  }

  private static void awaitVersion(Cluster cluster, String version) {
    for (Member member : cluster.members()) {
      await(member, () -> get(member, "/version").contains("\"etcdcluster\":\"" + version + "\""));
    }
  }

  /// {@return the members, once all list them alike to the byte}
  private static String awaitOneList(Cluster cluster) {
    List<String> lists = new ArrayList<>();
    Eventually.within(
        Member.PATIENCE,
        () -> "one list of members: " + lists,
        () -> {
          lists.clear();
          for (Member member : cluster.members()) {
            lists.add(get(member, "/members"));
          }
          return Set.copyOf(lists).size() == 1;
        });
    return lists.getFirst();
  }

  private static String get(Member member, String path) throws IOException {
    var connection = URI.create(member.place().peerUrl() + path).toURL().openConnection();
    connection.setReadTimeout((int) Member.PATIENCE.toMillis());
    try (var body = connection.getInputStream()) {
      return new String(body.readAllBytes(), StandardCharsets.UTF_8);
    }
  }

  private static long logged(Member member, String words) {
    return member.running().logText().lines().filter(line -> line.contains(words)).count();
  }

  private static void await(Member member, Eventually.Condition condition) {
    Eventually.within(Member.PATIENCE, member::lastWords, condition);
  }
}
