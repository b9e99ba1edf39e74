package io.fireweed.server.boot;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.fireweed.api.rpc.KVGrpc;
import io.fireweed.api.rpc.LeaseGrantRequest;
import io.fireweed.api.rpc.LeaseGrpc;
import io.fireweed.api.rpc.LeaseKeepAliveRequest;
import io.fireweed.api.rpc.LeaseTimeToLiveRequest;
import io.fireweed.api.rpc.PutRequest;
import io.fireweed.fixtures.EtcdPrograms;
import io.fireweed.fixtures.FreePorts;
import io.fireweed.fixtures.RealEtcd;
import io.fireweed.format.schema.ClusterId;
import io.fireweed.format.schema.ListedCluster;
import io.fireweed.format.schema.PeerHash;
import io.fireweed.server.cluster.PeerQuestions;
import io.fireweed.server.cluster.PeerVersion;
import io.fireweed.server.config.MemberConfig;
import io.fireweed.server.peer.PeerClient;
import io.fireweed.server.peer.PeerClient.Answer;
import io.fireweed.server.peer.PeerClient.Question;
import io.fireweed.server.transport.DialledClient;
import io.fireweed.server.transport.PeerTls;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Our member beside a real one: other members get the same answers of both on the peer port.
@Tag("server")
@Tag("gate")
class PeerAnswersIT {
  private static final Duration LIMIT = Duration.ofSeconds(60);
  private static final long LEASE = 0x1a83a285b583c503L;
  private static final long TTL_SECONDS = 5000;

  @TempDir Path work;

  /// Who is asked, and where clients find it.
  private record Side(String peerUrl, String clientAddress, long id) {}

  @ParameterizedTest
  @ValueSource(strings = {"3.4", "3.5"})
  void othersAreAnsweredAsByEtcd(String release) throws Exception {
    EtcdPrograms programs = EtcdPrograms.assume(release);
    PeerClient client = new DialledClient(PeerTls.open(MemberConfig.of("--name=m1").security()));
    String url = "http://127.0.0.1:" + FreePorts.one();
    try (RealEtcd real = RealEtcd.start(programs, work.resolve("real"));
        RunningMember ours =
            MemberHere.start(
                work.resolve("ours"),
                "--listen-peer-urls=" + url,
                "--initial-advertise-peer-urls=" + url,
                "--initial-cluster=m1=" + url)) {
      PeerQuestions questions = new PeerQuestions(client);
      ListedCluster listed = questions.cluster(real.member().peerUrl(), LIMIT);
      PeerVersion version = questions.version(real.member().peerUrl(), LIMIT);
      assertThat(version.server().toString()).isEqualTo(programs.version());
      assertThat(version.maker()).isEqualTo(PeerVersion.Maker.GO);
      assertThat(questions.version(url, LIMIT).maker()).isEqualTo(PeerVersion.Maker.OURS);
      assertThat(questions.isDowngrading(real.member().peerUrl(), LIMIT)).isFalse();
      int port = ((InetSocketAddress) ours.clientAddresses().getFirst()).getPort();
      Side theirs =
          new Side(
              real.member().peerUrl(),
              real.clientAddress(),
              listed.members().getFirst().id().value());
      Side mine = new Side(url, "127.0.0.1:" + port, ours.id());
      write(theirs);
      write(mine);
      compare(client, theirs, mine, release);
      PeerHash hash = questions.hash(theirs.peerUrl(), listed.id(), 3, LIMIT);
      assertThat(questions.hash(url, new ClusterId(ours.clusterId()), 3, LIMIT)).isEqualTo(hash);
    }
  }

  /// Gives both the same content.
  private static void write(Side side) {
    ManagedChannel channel =
        NettyChannelBuilder.forTarget(side.clientAddress()).usePlaintext().build();
    try {
      var _ =
          LeaseGrpc.newBlockingStub(channel)
              .leaseGrant(LeaseGrantRequest.newBuilder().setID(LEASE).setTTL(TTL_SECONDS).build());
      PutRequest.Builder put = PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("a"));
      var _ = KVGrpc.newBlockingStub(channel).put(put.build());
      var _ = KVGrpc.newBlockingStub(channel).put(put.setLease(LEASE).build());
    } finally {
      channel.shutdownNow();
    }
  }

  private static void compare(PeerClient client, Side theirs, Side mine, String release)
      throws Exception {
    List<String> differences = new ArrayList<>();
    List<Asked> all = new ArrayList<>(questions());
    if (!release.equals("3.4")) {
      all.addAll(since35());
    }
    for (Asked asked : all) {
      String expected = shown(client, theirs, asked);
      String found = shown(client, mine, asked);
      if (!Objects.equals(expected, found)) {
        differences.add(asked.method() + " " + asked.path() + "\n  " + expected + "\n  " + found);
      }
    }
    assertThat(differences).as("etcd's answer, then ours").isEmpty();
  }

  /// A request; `ID` in the path is the member's own id.
  private record Asked(String method, String path, byte[] body, Map<String, String> headers) {
    Asked(String method, String path, String body) {
      this(method, path, body.getBytes(StandardCharsets.UTF_8), Map.of());
    }
  }

  private static List<Asked> questions() throws IOException {
    byte[] renewal = LeaseKeepAliveRequest.newBuilder().setID(LEASE).build().toByteArray();
    byte[] unknown = LeaseKeepAliveRequest.newBuilder().setID(5).build().toByteArray();
    LeaseTimeToLiveRequest.Builder left = LeaseTimeToLiveRequest.newBuilder().setKeys(true);
    return List.of(
        new Asked("POST", "/members", ""),
        new Asked("POST", "/members/hashkv", "{}"),
        new Asked("GET", "/members/", ""),
        new Asked("GET", "/members/promote/5", ""),
        new Asked("POST", "/members/promote/xyz", ""),
        new Asked("POST", "/members/promote/ID", ""),
        new Asked("POST", "/members/promote/5", ""),
        new Asked("GET", "/leases", ""),
        new Asked("POST", "/leases", renewal, Map.of()),
        new Asked("POST", "/leases", unknown, Map.of()),
        new Asked("POST", "/leases", "\u0007"),
        new Asked("POST", "/leases/internal", wrapped(left.setID(LEASE).build()), Map.of()),
        new Asked("POST", "/leases/internal", wrapped(left.setID(5).build()), Map.of()),
        new Asked("POST", "/leases/other", ""));
  }

  /// 3.4 hangs up where it should refuse a hash.
  private static List<Asked> since35() {
    return List.of(
        new Asked("GET", "/members/hashkv", ""),
        new Asked("GET", "/members/hashkv", "{\"revision\":100}"),
        new Asked("GET", "/downgrade/enabled", ""),
        new Asked("POST", "/downgrade/enabled", ""),
        new Asked(
            "GET",
            "/members/hashkv",
            "{\"revision\":2}".getBytes(StandardCharsets.UTF_8),
            Map.of("X-Etcd-Cluster-ID", "abc")));
  }

  private static byte[] wrapped(MessageLite message) throws IOException {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    out.write(10);
    message.writeDelimitedTo(out);
    return out.toByteArray();
  }

  private static String shown(PeerClient client, Side side, Asked asked) throws Exception {
    String path = asked.path().replace("ID", Long.toUnsignedString(side.id()));
    Answer answer =
        client.ask(
            new Question(asked.method(), side.peerUrl(), path, asked.headers(), asked.body()),
            LIMIT);
    StringBuilder text = new StringBuilder().append(answer.status());
    for (String name : List.of("allow", "content-type", "x-content-type-options")) {
      text.append(", ").append(name).append('=').append(answer.headers().get(name));
    }
    text.append(", of a cluster=").append(answer.headers().containsKey("x-etcd-cluster-id"));
    String body = new String(answer.body(), StandardCharsets.ISO_8859_1);
    // Time passes since the renewal: 4864 to 4999 seconds left, as a varint, count as 5000.
    String timeless = body.replaceAll("\\x18(?:[\\x80-\\x87]'|[\\x80-\\xff]&)", "\u0018\u0088'");
    return text + ": " + timeless.strip();
  }
}
