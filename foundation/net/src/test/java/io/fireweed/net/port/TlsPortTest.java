package io.fireweed.net.port;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fireweed.fixtures.Authority;
import io.fireweed.fixtures.Authority.Identity;
import io.fireweed.fixtures.EtcdPrograms;
import io.fireweed.fixtures.Eventually;
import io.fireweed.fixtures.FreePorts;
import io.fireweed.fixtures.ProgramRun;
import io.fireweed.net.PortUrl;
import io.fireweed.net.tls.PortTlsOptions;
import java.io.IOException;
import java.net.Socket;
import java.net.SocketException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("formats")
@Tag("gate")
class TlsPortTest {
  @TempDir static Path directory;

  private static Authority ours;
  private static Authority others;
  private static Identity server;

  @BeforeAll
  static void makeAuthorities() {
    ours = Authority.create(directory, "ours");
    others = Authority.create(directory, "others");
    server = ours.issueToServer(Authority.KeyForm.RSA_PKCS1);
  }

  private static PortTlsOptions tls() {
    return PortTlsOptions.of(server.certificateFile(), server.keyFile());
  }

  private static ProgramRun curl(OpenPort port, String path, String... more) {
    List<String> arguments =
        new ArrayList<>(List.of("--cacert", ours.certificateFile().toString()));
    arguments.addAll(List.of(more));
    arguments.add("https://" + port.address() + path);
    return OpenPort.curl(arguments.toArray(String[]::new));
  }

  private static ProgramRun curlAs(OpenPort port, Identity client) {
    return curl(
        port,
        "/health",
        "--cert",
        client.certificateFile().toString(),
        "--key",
        client.keyFile().toString());
  }

  /// etcdctl tries again until its time is over, so a refusal takes all of it.
  private static ProgramRun etcdctl(
      EtcdPrograms programs, OpenPort port, List<String> flags, String... command) {
    List<String> arguments = new ArrayList<>();
    arguments.add("--endpoints=https://" + port.address());
    arguments.add("--cacert=" + ours.certificateFile());
    arguments.addAll(flags);
    arguments.addAll(List.of(command));
    return programs.etcdctl(arguments);
  }

  private static List<String> as(Identity client) {
    return as(client, 60);
  }

  private static List<String> as(Identity client, int seconds) {
    List<String> flags = new ArrayList<>(patient(seconds));
    flags.add("--cert=" + client.certificateFile());
    flags.add("--key=" + client.keyFile());
    return flags;
  }

  private static List<String> patient(int seconds) {
    return List.of("--dial-timeout=" + seconds + "s", "--command-timeout=" + seconds + "s");
  }

  /// For the time in which clients are changed over, one port is listed under both schemes.
  @Test
  @Tag("release")
  void onePortSpeaksWithTlsAndWithout() throws Exception {
    int number = FreePorts.one();
    PortOptions secure =
        PortOptions.of(new PortUrl(PortUrl.Scheme.HTTPS, "127.0.0.1", number), Optional.of(tls()));
    PortOptions both =
        new PortOptions(
            List.of(
                new PortUrl(PortUrl.Scheme.HTTP, "127.0.0.1", number),
                new PortUrl(PortUrl.Scheme.HTTPS, "127.0.0.1", number)),
            List.of(),
            List.of(),
            secure.tls(),
            secure.limits(),
            secure.web(),
            secure.reuse(),
            secure.eventLoops());
    try (OpenPort port = OpenPort.with(both)) {
      assertThat(port.port().addresses()).hasSize(2);
      assertThat(curl(port, "/health").requireSuccess().out()).startsWith("well");
      assertThat(OpenPort.curl("http://" + port.address() + "/health").requireSuccess().out())
          .startsWith("well");
      for (EtcdPrograms programs : EtcdPrograms.assumeAny()) {
        assertThat(etcdctl(programs, port, patient(60), "put", "k", "v").requireSuccess().out())
            .startsWith("OK");
        List<String> plain = List.of("--endpoints=http://" + port.address(), "get", "k");
        assertThat(programs.etcdctl(plain).requireSuccess().out()).isEqualTo("k\nv\n");
      }
    }
  }

  @Test
  void etcdctlAndCurlSpeakToTheSamePort() throws Exception {
    try (OpenPort port = OpenPort.tls(tls())) {
      for (EtcdPrograms programs : EtcdPrograms.assumeAny()) {
        assertThat(etcdctl(programs, port, patient(60), "put", "k", "v").requireSuccess().out())
            .startsWith("OK");
        assertThat(etcdctl(programs, port, patient(60), "get", "k").requireSuccess().out())
            .isEqualTo("k\nv\n");
      }
      // curl offers h2 before http/1.1, http/1.1 alone, and nothing.
      for (List<String> flags :
          List.of(List.of("--http2"), List.of("--http1.1"), List.of("--no-alpn"))) {
        List<String> all = new ArrayList<>(flags);
        all.addAll(List.of("-w", " %{http_version}"));
        assertThat(curl(port, "/health", all.toArray(String[]::new)).requireSuccess().out())
            .isEqualTo("well  1.1");
      }
    }
  }

  @Test
  void plainTextToATlsPortIsClosedAtOnce() throws Exception {
    try (OpenPort port = OpenPort.tls(tls());
        Socket socket = new Socket("127.0.0.1", port.number())) {
      socket.setSoTimeout(60_000);
      socket.getOutputStream().write("GET /health HTTP/1.1\r\n\r\n".getBytes());
      byte[] answer = new byte[0];
      try {
        answer = socket.getInputStream().readAllBytes();
      } catch (SocketException reset) {
        // As good as an end, which a wait that became too long is not.
      }
      assertThat(new String(answer, StandardCharsets.US_ASCII)).doesNotContain("HTTP");
    }
  }

  /// The eight cases, each over HTTP and over gRPC.
  @Test
  void onlyValidClientCertificatesAreLetIn() throws Exception {
    Identity good = ours.issueToClient("alice");
    Identity revoked = ours.issueToClient("alice");
    Map<String, Identity> refused =
        new HashMap<>(
            Map.of(
                "of another authority", others.issueToClient("alice"),
                "expired", ours.issueExpired("alice"),
                "not yet valid", ours.issueNotYetValid("alice"),
                "for servers", ours.issueToServer(Authority.KeyForm.EC_SEC1),
                "revoked", revoked));
    List<EtcdPrograms> installed = EtcdPrograms.assumeAny();
    EtcdPrograms programs = installed.getFirst();
    for (Path crl : List.of(ours.revokeAsText(revoked), ours.revoke(revoked))) {
      PortTlsOptions options = tls().trusting(ours.certificateFile()).refusing(crl);
      try (OpenPort port = OpenPort.tls(options)) {
        assertThat(curlAs(port, good).requireSuccess().out()).isEqualTo("well alice");
        assertThat(etcdctl(programs, port, as(good), "put", "k", "v").requireSuccess().out())
            .startsWith("OK");
        assertThat(curl(port, "/health").exitCode()).as("none").isNotZero();
        assertThat(etcdctl(programs, port, patient(1), "get", "k").exitCode())
            .as("none")
            .isNotZero();
        refused.forEach(
            (why, client) -> assertThat(curlAs(port, client).exitCode()).as(why).isNotZero());
        assertThat(etcdctl(programs, port, as(revoked, 1), "get", "k").exitCode()).isNotZero();
      }
    }
    try (OpenPort port = OpenPort.tls(tls().trusting(ours.certificateFile()))) {
      assertThat(curlAs(port, revoked).out()).as("without the list").isEqualTo("well alice");
      refused.remove("revoked");
      refused.forEach((why, client) -> {
        assertThat(curlAs(port, client).exitCode()).as(why).isNotZero();
        assertThat(etcdctl(programs, port, as(client, 1), "get", "k").exitCode())
            .as(why)
            .isNotZero();
      });
    }
  }

  @Test
  void aClientCertificateMustBeForAnAllowedName() throws Exception {
    Identity client = ours.issueToClient("alice", "localhost", "*.pool.example");
    PortTlsOptions demanding = tls().trusting(ours.certificateFile());
    for (String name : List.of("localhost", "LOCALHOST", "127.0.0.1", "a.pool.example")) {
      try (OpenPort port = OpenPort.tls(demanding.allowing(List.of("x.example", name)))) {
        assertThat(curlAs(port, client).out()).as(name).isEqualTo("well alice");
      }
    }
    for (String name : List.of("alice", "pool.example", "a.b.pool.example", "127.0.0.2")) {
      try (OpenPort port = OpenPort.tls(demanding.allowing(List.of(name)))) {
        assertThat(curlAs(port, client).exitCode()).as(name).isNotZero();
      }
    }
  }

  @Test
  void certificatesAreReadAnewWhenTheirFilesChange() throws Exception {
    Path certificate = directory.resolve("live.crt");
    Path key = directory.resolve("live.key");
    Files.copy(server.certificateFile(), certificate);
    Files.copy(server.keyFile(), key);
    Identity client = ours.issueToClient("alice");
    Path crl = directory.resolve("live.crl");
    Files.copy(ours.revokeAsText(), crl);
    PortTlsOptions options =
        PortTlsOptions.of(certificate, key).trusting(ours.certificateFile()).refusing(crl);
    try (OpenPort port = OpenPort.tls(options)) {
      assertThat(curlAs(port, client).out()).isEqualTo("well alice");

      Identity second = others.issueToServer(Authority.KeyForm.RSA_PKCS1);
      replace(second.keyFile(), key);
      replace(second.certificateFile(), certificate);
      Eventually.within(
          Duration.ofSeconds(60),
          () -> "the new certificate is not served",
          () -> curlAs(port, client).exitCode() == 60);

      Files.writeString(certificate, "no certificate\n");
      assertThat(curlAs(port, client).exitCode()).as("still the earlier one").isEqualTo(60);

      replace(server.keyFile(), key);
      replace(server.certificateFile(), certificate);
      Eventually.within(
          Duration.ofSeconds(60),
          () -> "the first certificate is not served again",
          () -> curlAs(port, client).out().equals("well alice"));

      replace(ours.revokeAsText(client), crl);
      Eventually.within(
          Duration.ofSeconds(60),
          () -> "the client is still let in",
          () -> curlAs(port, client).exitCode() != 0);
    }
  }

  private static void replace(Path from, Path to) throws IOException {
    Path beside = to.resolveSibling(to.getFileName() + ".new");
    Files.copy(from, beside, StandardCopyOption.REPLACE_EXISTING);
    Files.move(beside, to, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
  }

  @Test
  void versionsAndSuitesAreAsTold() throws Exception {
    String suite = "TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256";
    try (OpenPort port = OpenPort.tls(tls().speaking(List.of("TLSv1.2"), List.of(suite)))) {
      assertThat(curl(port, "/health", "--tls-max", "1.2").exitCode()).isZero();
      assertThat(curl(port, "/health", "--tlsv1.3").exitCode()).isNotZero();
      assertThat(curl(port, "/health", "--ciphers", "ECDHE-RSA-AES256-GCM-SHA384").exitCode())
          .isNotZero();
    }
    try (OpenPort port = OpenPort.tls(tls().speaking(List.of("TLSv1.3"), List.of()))) {
      assertThat(curl(port, "/health").exitCode()).isZero();
      assertThat(curl(port, "/health", "--tls-max", "1.2").exitCode()).isNotZero();
    }
  }

  /// Key first, then words, the authority's certificate and the member's own.
  @Test
  @Tag("release")
  void oneFileMayHoldKeyAndCertificates() throws Exception {
    Path all = directory.resolve("all.pem");
    Files.writeString(
        all,
        "etcd of the shop\n"
            + Files.readString(server.keyFile())
            + Files.readString(ours.certificateFile())
            + Files.readString(server.certificateFile()));
    try (OpenPort port = OpenPort.tls(PortTlsOptions.of(all, all).trusting(all))) {
      assertThat(curlAs(port, ours.issueToClient("alice")).requireSuccess().out())
          .startsWith("well");
    }
    Identity other = others.issueToServer(Authority.KeyForm.RSA_PKCS1);
    assertThatThrownBy(
            () -> OpenPort.tls(PortTlsOptions.of(server.certificateFile(), other.keyFile())))
        .hasMessageContaining("private key does not match public key");
  }

  @Test
  @Tag("release")
  void aKeyOfAnyKindIsRead() throws Exception {
    Identity pkcs8 = ours.issueToServer(Authority.KeyForm.RSA_PKCS8);
    try (OpenPort port =
        OpenPort.tls(PortTlsOptions.of(pkcs8.certificateFile(), pkcs8.keyFile()))) {
      assertThat(curl(port, "/health").exitCode()).isZero();
    }
    Identity elliptic = ours.issueToServer(Authority.KeyForm.EC_SEC1);
    try (OpenPort port =
        OpenPort.tls(PortTlsOptions.of(elliptic.certificateFile(), elliptic.keyFile()))) {
      assertThat(curl(port, "/health").exitCode()).isZero();
    }
    assertThatThrownBy(() ->
            OpenPort.tls(PortTlsOptions.of(server.certificateFile(), server.certificateFile())))
        .isInstanceOf(IOException.class)
        .hasMessageContaining("expected a private key, found CERTIFICATE");
  }
}
