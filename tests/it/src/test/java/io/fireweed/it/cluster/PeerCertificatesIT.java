package io.fireweed.it.cluster;

import static io.fireweed.it.cluster.Kind.GO_FROM_3_5;
import static io.fireweed.it.cluster.Kind.OURS;
import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.fixtures.Authority;
import io.fireweed.fixtures.Authority.Identity;
import io.fireweed.fixtures.Eventually;
import io.fireweed.fixtures.FreePorts;
import java.io.IOException;
import java.net.SocketException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManagerFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Whose certificates members of both kinds take, and how they get new ones while they run.
@Tag("cluster")
@Tag("release")
class PeerCertificatesIT {
  @TempDir Path temporary;

  @Test
  void certificatesAreJudgedAlikeAndExchangedWithoutARestart() throws IOException {
    Authority old = Authority.create(temporary, "old");
    Authority next = Authority.create(temporary, "next");
    // Of two members neither can do anything without the other.
    try (TappedCluster net = new TappedCluster(temporary, "https", List.of(GO_FROM_3_5, OURS))) {
      Cluster cluster = net.cluster();
      Member go = cluster.members().getFirst();
      Member ours = cluster.members().getLast();
      // Go's etcd reads its authorities only when it starts.
      trust(go, old, next);
      trust(ours, old);
      List<Integer> ofGo = start(net, go, old.issue("go"));
      List<Integer> ofOurs = start(net, ours, old.issue("ours"));
      cluster.agree();
      callersMustBeWhereTheirCertificatesSay(go, ofGo.getFirst(), old);
      callersMustBeWhereTheirCertificatesSay(ours, ofOurs.getFirst(), old);

      trust(ours, old, next);
      exchange(net, go, ofGo, next);
      exchange(net, ours, ofOurs, next);

      trust(ours, next);
      Identity outdated = old.issue("caller");
      Identity current = next.issue("caller");
      for (int port : ofOurs) {
        await(
            ours,
            () -> call(port, next, outdated).isEmpty() && call(port, next, current).isPresent());
      }
    }
  }

  /// Trap 15.
  @Test
  void whoIsRefusedForItsAddressSaysWhereToLook() throws IOException {

    Authority authority = Authority.create(temporary, "peers");
    try (TappedCluster net = new TappedCluster(temporary, "https", List.of(GO_FROM_3_5, OURS))) {
      Member go = net.cluster().members().getFirst();
      Member ours = net.cluster().members().getLast();
      trust(go, authority);
      trust(ours, authority);
      var _ = start(net, go, authority.issue("go"));
      var _ = start(net, ours, authority.issueOnlyFor(List.of("127.0.0.9")));
      await(
          go,
          () ->
              go.running()
                  .logText()
                  .lines()
                  .anyMatch(line ->
                      line.contains("rejected connection")
                          && line.contains("valid for 127.0.0.9, not")));
      await(ours, () -> ours.running().logText().contains("does not name the address"));
      install(ours, authority.issue("ours"));
      net.cluster().agree();
    }
  }

  /// None of these names needs a name server.
  private static void callersMustBeWhereTheirCertificatesSay(
      Member member, int port, Authority authority) {
    List<List<String>> taken =
        List.of(
            List.of(),
            List.of("127.0.0.9", "127.0.0.1"),
            List.of("localhost"),
            List.of("127.0.0.9", "localhost"),
            List.of("127.0.0.1", "*.a.test"));
    for (List<String> hosts : taken) {
      Identity caller = authority.issueOnlyFor(hosts);
      await(member, () -> call(port, authority, caller).isPresent());
    }
    String unnamed = "tls: \"127.0.0.1\" does not match any of DNSNames ";
    Map.of(
            List.of("127.0.0.9"),
            "x509: certificate is valid for 127.0.0.9, not 127.0.0.1",
            List.of("*.a.test", "*.b.test"),
            unnamed + "[\"*.a.test\" \"*.b.test\"]",
            List.of("127.0.0.9", "*.c.test"),
            unnamed + "[\"*.c.test\"]")
        .forEach((hosts, words) -> {
          Identity caller = authority.issueOnlyFor(hosts);
          await(
              member,
              () -> {
                assertThat(call(port, authority, caller))
                    .as("%s at %s", hosts, member.kind())
                    .isEmpty();
                return member.running().logText().replace("\\", "").contains(words);
              });
        });
  }

  private void exchange(TappedCluster net, Member member, List<Integer> ports, Authority authority)
      throws IOException {
    Identity fresh = authority.issue(member.name(), "localhost");
    install(member, fresh);
    for (int port : ports) {
      await(member, () -> call(port, authority, fresh).equals(Optional.of(fresh.certificate())));
    }
    // Connections that stand prove nothing about new certificates.
    Member ours = net.cluster().members().getLast();
    int seen = ours.running().logText().length();
    net.cutAll();
    for (String role : List.of("stream-reader-type", "stream-writer-type")) {
      await(
          ours,
          () ->
              ours.running()
                  .logText()
                  .substring(seen)
                  .lines()
                  .anyMatch(line -> line.contains("established") && line.contains(role)));
    }
    net.cluster().fill(member.name() + "/", 1);
    net.cluster().agree();
  }

  /// {@return the ports with TLS: for peers, then for clients}
  private List<Integer> start(TappedCluster net, Member member, Identity identity)
      throws IOException {
    install(member, identity);
    int port = FreePorts.one();
    List<String> flags = new ArrayList<>();
    flags.add("--listen-client-urls=" + member.place().clientUrl() + ",https://127.0.0.1:" + port);
    for (String side : List.of("--", "--peer-")) {
      flags.add(side + "client-cert-auth");
      for (String what : List.of("cert", "key", "trusted-ca")) {
        flags.add(side + what + "-file=" + file(member, what));
      }
    }
    net.start(member, flags.toArray(String[]::new));
    return List.of(net.tap(member).target(), port);
  }

  private void install(Member member, Identity identity) throws IOException {
    Files.write(file(member, "cert"), Files.readAllBytes(identity.certificateFile()));
    Files.write(file(member, "key"), Files.readAllBytes(identity.keyFile()));
  }

  private void trust(Member member, Authority... authorities) throws IOException {
    StringBuilder all = new StringBuilder();
    for (Authority authority : authorities) {
      all.append(Files.readString(authority.certificateFile()));
    }
    Files.writeString(file(member, "trusted-ca"), all);
  }

  private Path file(Member member, String what) {
    return temporary.resolve(member.name() + "." + what);
  }

  /// {@return the certificate of the member, if it answers this caller}
  private static Optional<Certificate> call(int port, Authority trusted, Identity caller)
      throws IOException, GeneralSecurityException {
    KeyStore own = KeyStore.getInstance("JKS");
    own.load(null, null);
    own.setKeyEntry("caller", caller.key(), new char[0], new Certificate[] {caller.certificate()});
    own.setCertificateEntry("authority", trusted.certificate());
    KeyManagerFactory keys = KeyManagerFactory.getInstance("SunX509");
    keys.init(own, new char[0]);
    TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
    trust.init(own);
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(keys.getKeyManagers(), trust.getTrustManagers(), null);
    SSLSocket socket = (SSLSocket) context.getSocketFactory().createSocket("127.0.0.1", port);
    try (socket) {
      socket.setSoTimeout((int) Member.PATIENCE.toMillis());
      socket
          .getOutputStream()
          .write(
              "GET /version HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n"
                  .getBytes(StandardCharsets.US_ASCII));
      String status = new String(socket.getInputStream().readNBytes(12), StandardCharsets.US_ASCII);
      return status.equals("HTTP/1.1 200")
          ? Optional.of(socket.getSession().getPeerCertificates()[0])
          : Optional.empty();
    } catch (SSLException | SocketException refused) {
      return Optional.empty();
    }
  }

  private static void await(Member member, Eventually.Condition condition) {
    Eventually.within(Member.PATIENCE, member::lastWords, condition);
  }
}
