package io.fireweed.server.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fireweed.fixtures.Authority;
import io.fireweed.fixtures.Authority.Identity;
import io.fireweed.fixtures.Eventually;
import io.fireweed.format.wire.Bytes;
import io.fireweed.raft.message.LogMessage.Heartbeat;
import io.fireweed.server.peer.PeerClient.Question;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Members that prove to each other who they are.
@Tag("server")
class PeerTlsTest {
  private static final Duration SOON = Duration.ofMinutes(1);

  @TempDir Path work;

  private static PeerTls tls(Authority authority, Identity own, String... more) {
    return PeerSettings.of(
        Stream.concat(
                Stream.of(
                    "--peer-cert-file=" + own.certificateFile(),
                    "--peer-key-file=" + own.keyFile(),
                    "--peer-trusted-ca-file=" + authority.certificateFile()),
                Stream.of(more))
            .toArray(String[]::new));
  }

  private static boolean answers(PeerTls caller, Speaker member) {
    try {
      return new DialledClient(caller).ask(Question.get(member.url, "/raft/probing"), SOON).status()
          == 200;
    } catch (IOException refused) {
      return false;
    }
  }

  @Test
  void membersOfOneAuthoritySpeakToEachOther() throws Exception {
    Authority authority = Authority.create(work, "peers");
    PeerTls first = tls(authority, authority.issue("a"));
    PeerTls second = tls(authority, authority.issue("b"));
    try (Speaker one = Speaker.secure(1, work, first).begin();
        Speaker two = Speaker.secure(2, work, second).begin()) {
      one.meet(two);
      two.meet(one);
      Peer there = one.transport.peer(2).orElseThrow();
      Eventually.within(SOON, () -> "both streams", there::hasStreams);
      Heartbeat beat = new Heartbeat(2, 1, 3, 0, Bytes.EMPTY);
      one.transport.send(List.of(beat));
      Eventually.within(SOON, () -> "a heartbeat", () -> two.inbox.messages.contains(beat));
    }
  }

  @Test
  void callersWithoutTheRightCertificateAreLeftOutside() throws Exception {
    Authority authority = Authority.create(work, "peers");
    Authority other = Authority.create(work, "others");
    Identity own = authority.issue("a");
    Identity elsewhere = authority.issueOnlyFor(List.of("10.9.9.9"));
    Identity unnamed = authority.issueOnlyFor(List.of("d@example.org"));
    Identity revoked = authority.issue("e");
    Path crl = authority.revokeAsText(revoked);
    try (Speaker member =
        Speaker.secure(1, work, tls(authority, own, "--peer-crl-file=" + crl)).begin()) {
      assertThat(answers(tls(authority, own), member)).isTrue();
      assertThat(answers(tls(authority, unnamed), member)).as("no hosts in it").isTrue();
      assertThat(answers(tls(authority, elsewhere), member)).as("of another host").isFalse();
      assertThat(answers(tls(authority, revoked), member)).as("revoked").isFalse();
      Identity stranger = other.issue("a");
      assertThat(answers(tls(authority, stranger), member)).as("of strangers").isFalse();
      PeerTls none = PeerSettings.of("--peer-trusted-ca-file=" + authority.certificateFile());
      assertThat(answers(none, member)).as("without one").isFalse();
    }
  }

  @Test
  void namesCountForCallersAndForThoseCalled() throws Exception {
    Authority authority = Authority.create(work, "peers");
    Identity a = authority.issue("member");
    Identity b = authority.issue("somebody");
    String rule = "--peer-cert-allowed-cn=member";
    try (Speaker strict = Speaker.secure(1, work, tls(authority, a, rule)).begin();
        Speaker other = Speaker.secure(2, work, tls(authority, b)).begin()) {
      assertThat(answers(tls(authority, a), strict)).isTrue();
      assertThat(answers(tls(authority, b), strict)).isFalse();
      assertThat(answers(tls(authority, a), other)).isTrue();
      assertThatThrownBy(() ->
              new DialledClient(tls(authority, a, rule))
                  .ask(Question.get(other.url, "/raft/probing"), SOON))
          .hasMessageContaining("client certificate authentication failed");
    }
  }

  @Test
  void aCallersWildcardCoversNamesOfAnyDepth() {
    assertThat(CallerCheck.covers("*.svc.local", "etcd.svc.local")).isTrue();
    assertThat(CallerCheck.covers("*.svc.local", "etcd-0.etcd.ns.svc.local")).isTrue();
    assertThat(CallerCheck.covers("*.svc.local", "svc.local")).isFalse();
    assertThat(CallerCheck.covers("*.svc.local", "othersvc.local")).isFalse();
    assertThat(CallerCheck.covers("svc.local", "etcd.svc.local")).isFalse();
  }

  /// Many clients offer HTTP/2 first; etcd's members offer nothing.
  @Test
  void nobodyIsEverPromisedHttp2() throws Exception {
    Authority authority = Authority.create(work, "peers");
    PeerTls tls = tls(authority, authority.issue("a"));
    try (Speaker member = Speaker.secure(1, work, tls).begin()) {
      for (String[] offer : new String[][] {{"h2"}, {"h2", "http/1.1"}, {}}) {
        try (java.net.Socket raw = new java.net.Socket("127.0.0.1", member.port);
            SSLSocket socket = tls.call(raw, "127.0.0.1", member.port)) {
          var parameters = socket.getSSLParameters();
          parameters.setApplicationProtocols(offer);
          socket.setSSLParameters(parameters);
          socket.startHandshake();
          assertThat(socket.getApplicationProtocol()).isNotEqualTo("h2");
          socket
              .getOutputStream()
              .write("GET /echo?text=x HTTP/1.1\r\nConnection: close\r\n\r\n".getBytes("US-ASCII"));
          assertThat(new String(socket.getInputStream().readAllBytes(), "US-ASCII"))
              .startsWith("HTTP/1.1 200 OK")
              .endsWith("x");
        }
      }
    }
  }

  @Test
  void aCallerWithoutFilesTrustsOnlyTheAuthoritiesOfTheJdk() throws Exception {
    Authority authority = Authority.create(work, "peers");
    Identity own = authority.issue("a");
    PeerTls open =
        PeerSettings.of(
            "--peer-cert-file=" + own.certificateFile(), "--peer-key-file=" + own.keyFile());
    try (Speaker member = Speaker.secure(1, work, open).begin()) {
      assertThat(answers(tls(authority, own), member)).isTrue();
      assertThat(answers(PeerSettings.plain(), member)).isFalse();
    }
  }
}
