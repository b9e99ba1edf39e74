package io.fireweed.server.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.fixtures.ClusterPlan;
import io.fireweed.fixtures.EtcdPrograms;
import io.fireweed.fixtures.Eventually;
import io.fireweed.fixtures.FreePorts;
import io.fireweed.fixtures.RealEtcd;
import io.fireweed.format.raftlog.ConfState;
import io.fireweed.format.raftlog.Entry;
import io.fireweed.format.raftlog.EntryType;
import io.fireweed.format.raftlog.RaftSnapshot;
import io.fireweed.format.schema.ClusterId;
import io.fireweed.format.schema.MemberId;
import io.fireweed.format.wire.Bytes;
import io.fireweed.format.wire.ProtoWriter;
import io.fireweed.net.http.HttpAnswer;
import io.fireweed.net.http.HttpBody;
import io.fireweed.net.http.HttpRoutes;
import io.fireweed.raft.SnapshotOutcome;
import io.fireweed.raft.message.LogMessage.Append;
import io.fireweed.raft.message.LogMessage.AppendAccepted;
import io.fireweed.raft.message.LogMessage.AppendRejected;
import io.fireweed.raft.message.LogMessage.Heartbeat;
import io.fireweed.raft.message.LogMessage.HeartbeatReply;
import io.fireweed.raft.message.LogMessage.InstallSnapshot;
import io.fireweed.raft.message.LogMessage.Propose;
import io.fireweed.raft.message.PeerMessage;
import io.fireweed.server.peer.Inbox;
import io.fireweed.server.peer.PeerClient.Question;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Members of etcd itself that follow, and are followed by, a script behind our transport: no
/// consensus, every message chosen.
@Tag("server")
@Tag("release")
class RealMembersIT {
  private static final Duration SOON = Duration.ofMinutes(2);
  private static final long TERM = 3;
  private static final long SNAPSHOT_INDEX = 20;

  @TempDir Path work;

  /// The real member is told its cluster, follows, gets a whole state and then entries, and shows
  /// what they did.
  @ParameterizedTest
  @ValueSource(strings = {"3.4", "3.5"})
  void aRealMemberFollowsOurTransport(String release) throws Exception {
    EtcdPrograms programs = EtcdPrograms.assume(release);
    ClusterPlan plan = ClusterPlan.of(2);
    ClusterPlan.Member a = plan.members().get(0);
    ClusterPlan.Member b = plan.members().get(1);
    long leader = MemberId.atBootstrap(List.of(a.peerUrl()), plan.token()).value();
    long follower = MemberId.atBootstrap(List.of(b.peerUrl()), plan.token()).value();
    ClusterId cluster = ClusterId.of(List.of(new MemberId(leader), new MemberId(follower)));
    MadeDb made = MadeDb.make(work.resolve("db"), SNAPSHOT_INDEX, 0, SNAPSHOT_INDEX);
    ConfState voters = ConfState.ofVoters(List.of(leader, follower).stream().sorted().toList());
    MadeDb db = new MadeDb(made.file(), SNAPSHOT_INDEX, voters, store(leader, a, follower, b));
    int port = Integer.parseInt(a.peerUrl().substring(a.peerUrl().lastIndexOf(':') + 1));
    try (Speaker ours = Speaker.at(port, leader, cluster, work)) {
      ours.begin(ours.inbox, db::open, cluster(cluster, leader, a, follower, b));
      ours.transport.put(follower, List.of(b.peerUrl()));
      // Without pre-vote, a second without heartbeats takes 3.4 to a term beyond the script's.
      List<String> flags = List.of("--initial-cluster-state=existing", "--pre-vote=true");
      try (RealEtcd real = RealEtcd.launch(programs, plan, b, work.resolve("b"), flags)) {
        Eventually.within(
            SOON,
            () -> "it follows: " + ours.inbox.messages + real.logText(),
            () -> {
              ours.transport.send(List.of(new Heartbeat(follower, leader, TERM, 0, Bytes.EMPTY)));
              return ours.inbox.messages.stream().anyMatch(HeartbeatReply.class::isInstance);
            });
        ours.transport.send(
            List.of(
                new InstallSnapshot(
                    follower,
                    leader,
                    TERM,
                    new RaftSnapshot(Bytes.EMPTY, voters, SNAPSHOT_INDEX, 2))));
        AppendAccepted installed = new AppendAccepted(leader, follower, TERM, SNAPSHOT_INDEX);
        Eventually.within(
            SOON, () -> "it has the snapshot", () -> ours.inbox.messages.contains(installed));
        Eventually.within(SOON, () -> "an outcome", () -> !ours.inbox.outcomes.isEmpty());
        assertThat(ours.inbox.outcomes).containsExactly(SnapshotOutcome.ARRIVED);
        appendTo(ours, leader, follower, renaming(leader, a));
        Eventually.within(
            SOON,
            () -> "the entry has its effect",
            () -> {
              ours.transport.send(
                  List.of(new Heartbeat(follower, leader, TERM, SNAPSHOT_INDEX + 2, Bytes.EMPTY)));
              return members(b).contains("\"name\":\"renamed\"");
            });
        assertThat(members(b)).contains(Long.toUnsignedString(follower));
        Eventually.within(
            SOON,
            () -> "a proposal and a stream: " + real.logText(),
            () -> {
              ours.transport.send(List.of(new Heartbeat(follower, leader, TERM, 0, Bytes.EMPTY)));
              return ours.inbox.messages.stream().anyMatch(Propose.class::isInstance)
                  && real.logText().contains("established");
            });
        assertThat(real.logText()).doesNotContain("panic");
      }
    }
  }

  /// Two appends that go as short frames, behind a whole one.
  private static void appendTo(Speaker ours, long leader, long follower, Entry renaming) {
    Entry first = new Entry(TERM, SNAPSHOT_INDEX + 1, EntryType.NORMAL, Bytes.EMPTY);
    AppendAccepted both = new AppendAccepted(leader, follower, TERM, SNAPSHOT_INDEX + 2);
    Eventually.within(
        SOON,
        () -> "both entries are taken",
        () -> {
          ours.transport.send(
              List.of(
                  new Append(follower, leader, TERM, 2, SNAPSHOT_INDEX, List.of(first), 0),
                  new Append(
                      follower, leader, TERM, TERM, SNAPSHOT_INDEX + 1, List.of(renaming), 0),
                  new Heartbeat(follower, leader, TERM, 0, Bytes.EMPTY)));
          return ours.inbox.messages.contains(both);
        });
  }

  /// {@return an entry as members up to 3.5 write it when they publish their names}
  private static Entry renaming(long leader, ClusterPlan.Member a) {
    String value = "{\"name\":\"renamed\",\"clientURLs\":[\"%s\"]}".formatted(a.clientUrl());
    ProtoWriter v2 =
        new ProtoWriter()
            .varint(1, leader << 48 >>> 1 | 77)
            .utf8(2, "PUT")
            .utf8(3, "/0/members/" + new MemberId(leader) + "/attributes")
            .utf8(4, value);
    return new Entry(TERM, SNAPSHOT_INDEX + 2, EntryType.NORMAL, v2.toBytes());
  }

  private static String members(ClusterPlan.Member member) throws IOException {
    byte[] body =
        new DialledClient(PeerSettings.plain())
            .ask(Question.get(member.peerUrl(), "/members"), SOON)
            .body();
    return new String(body, StandardCharsets.UTF_8);
  }

  private static HttpRoutes cluster(
      ClusterId cluster, long first, ClusterPlan.Member a, long second, ClusterPlan.Member b) {
    String one =
        "{\"id\":%s,\"peerURLs\":[\"%s\"],\"name\":\"%s\",\"clientURLs\":[\"%s\"]}"
            .formatted(Long.toUnsignedString(first), a.peerUrl(), a.name(), a.clientUrl());
    String other =
        "{\"id\":%s,\"peerURLs\":[\"%s\"]}".formatted(Long.toUnsignedString(second), b.peerUrl());
    return (head, reply) -> {
      String text =
          switch (head.path()) {
            case "/members" -> "[" + one + "," + other + "]\n";
            case "/version" -> "{\"etcdserver\":\"3.4.0\",\"etcdcluster\":\"3.4.0\"}";
            case "/downgrade/enabled" -> "false";
            case "/raft/probing" -> "{\"OK\":true,\"Now\":\"" + Instant.now() + "\"}\n";
            default -> "";
          };
      reply.send(
          text.isEmpty()
              ? HttpAnswer.notFound()
              : HttpAnswer.of(200, HttpAnswer.JSON, text)
                  .with("X-Etcd-Cluster-ID", cluster.toString()));
      return HttpBody.ignored();
    };
  }

  /// {@return the members as the JSON that releases up to 3.5 read them from}
  private static String store(long first, ClusterPlan.Member a, long second, ClusterPlan.Member b) {
    return """
    {"Root":{"Path":"/","Children":{"0":{"Path":"/0","Children":{
      "members":{"Path":"/0/members","Children":{%s,%s}},
      "version":{"Path":"/0/version","Value":"3.4.0"}}},
      "1":{"Path":"/1","Children":{}}}}}\
    """
        .formatted(stored(first, a), stored(second, b));
  }

  private static String stored(long id, ClusterPlan.Member member) {
    String path = "/0/members/" + new MemberId(id);
    return """
    "%s":{"Path":"%s","Children":{
      "raftAttributes":{"Path":"%s/raftAttributes","Value":"{\\"peerURLs\\":[\\"%s\\"]}"}}}\
    """
        .formatted(new MemberId(id), path, path, member.peerUrl());
  }

  /// Says what a follower says that keeps whatever it gets.
  private static final class Follower implements Inbox {
    private final RecordedInbox kept = new RecordedInbox();
    private volatile long last;
    private final PeerTransport transport;

    Follower(PeerTransport transport) {
      this.transport = transport;
    }

    @Override
    public void receive(PeerMessage message) {
      kept.receive(message);
      Optional<PeerMessage> answer =
          switch (message) {
            case Append append when append.prevIndex() > last ->
                Optional.of(
                    new AppendRejected(
                        append.from(), append.to(), append.term(), append.prevIndex(), last, 0));
            case Append append -> {
              last = Math.max(last, append.prevIndex() + append.entries().size());
              yield Optional.of(
                  new AppendAccepted(append.from(), append.to(), append.term(), last));
            }
            case Heartbeat beat ->
                Optional.of(
                    new HeartbeatReply(beat.from(), beat.to(), beat.term(), beat.context()));
            default -> Optional.empty();
          };
      answer.ifPresent(told -> transport.send(List.of(told)));
    }

    @Override
    public void receive(InstallSnapshot message) {
      kept.receive(message);
      last = message.snapshot().index();
      transport.send(
          List.of(new AppendAccepted(message.from(), message.to(), message.term(), last)));
    }

    @Override
    public void unreachable(long member) {
      kept.unreachable(member);
    }

    @Override
    public void snapshotEnded(InstallSnapshot message, SnapshotOutcome outcome) {
      kept.snapshotEnded(message, outcome);
    }

    @Override
    public void claimedBy(ClusterId cluster) {}

    @Override
    public void removed(long teller) {
      kept.removed(teller);
    }
  }

  /// A real leader that does not have its first entries any more brings us up to date, sends us
  /// what follows, and in the end removes us.
  @ParameterizedTest
  @ValueSource(strings = {"3.4", "3.5"})
  void aRealLeaderIsFollowedByOurTransport(String release) throws Exception {
    EtcdPrograms programs = EtcdPrograms.assume(release);
    try (RealEtcd real = RealEtcd.start(programs, work.resolve("a"), "--snapshot-count=20")) {
      for (int i = 0; i < 50; i++) {
        var _ = real.etcdctl("put", "key" + i, "value").requireSuccess();
      }
      real.stop();
      real.restart();
      int port = FreePorts.one();
      String url = "http://127.0.0.1:" + port;
      String added =
          real.etcdctl("member", "add", "ours", "--learner", "--peer-urls=" + url)
              .requireSuccess()
              .out();
      Matcher ids =
          Pattern.compile("Member\\s+([0-9a-f]+) added to cluster\\s+([0-9a-f]+)").matcher(added);
      assertThat(ids.find()).as(added).isTrue();
      long id = Long.parseUnsignedLong(ids.group(1), 16);
      ClusterId cluster = new ClusterId(Long.parseUnsignedLong(ids.group(2), 16));
      try (Speaker ours = Speaker.at(port, id, cluster, work)) {
        Follower follower = new Follower(ours.transport);
        ours.begin(
            follower,
            () -> {
              throw new IOException("a follower sends no state");
            },
            (head, reply) -> {
              reply.send(HttpAnswer.notFound());
              return HttpBody.ignored();
            });
        // Answers go through the pipeline until this member knows the leader.
        Eventually.within(
            SOON,
            () -> "a snapshot: " + follower.kept.messages + real.logText(),
            () -> !follower.kept.snapshots.isEmpty());
        InstallSnapshot snapshot = follower.kept.snapshots.getFirst();
        ours.transport.put(snapshot.from(), List.of(real.member().peerUrl()));
        assertThat(snapshot.snapshot().confState().learners()).containsExactly(id);
        var _ = real.etcdctl("put", "last", "of all").requireSuccess();
        Eventually.within(
            SOON,
            () -> "the put: " + follower.kept.messages,
            () -> follower.kept.messages.stream().anyMatch(RealMembersIT::holdsLast));
        Eventually.within(
            SOON,
            () -> "streams in both directions",
            () -> ours.transport.peer(snapshot.from()).orElseThrow().hasStreams());
        var _ = real.etcdctl("member", "remove", ids.group(1)).requireSuccess();
        Eventually.within(
            SOON, () -> "told of the removal", () -> follower.kept.removals.get() > 0);
        assertThat(real.logText()).doesNotContain("panic");
      }
    }
  }

  private static boolean holdsLast(PeerMessage message) {
    return message instanceof Append append
        && append.entries().stream().anyMatch(entry -> entry.data().toUtf8().contains("of all"));
  }
}
