package io.fireweed.setup.discover;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fireweed.fixtures.KubeadmManifests;
import io.fireweed.format.datadir.MemberDir;
import io.fireweed.format.fault.NotFoundException;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.kubernetes.kubeadm.KubeadmFolder;
import io.fireweed.net.tls.TlsFiles;
import io.fireweed.recovery.process.RunningMember;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/// Reads processes from a made-up `/proc`.
@Tag("operation")
class LocalEtcdTest {
  private static final String YAML =
      """
      advertise-client-urls: https://m1:2379
      client-transport-security:
        trusted-ca-file: ca.pem
        cert-file: server.pem
        key-file: server.key
      peer-transport-security:
        cert-file: peer.pem
        key-file: peer.key
      """;

  @TempDir Path root;

  /// Above any real one, so that none is taken for this process.
  private long pid = 100_000_000;

  @BeforeEach
  void writeCertificates() throws IOException {
    for (String name : List.of("ca.pem", "server.pem", "server.key", "peer.pem", "peer.key")) {
      Files.createFile(root.resolve(name));
    }
  }

  /// {@return the folder of a new process that has a member's files open}
  private Path start(String dataDir, String command, String... variables) throws IOException {
    MemberDir place = MemberDir.of(root.resolve(dataDir));
    Path process = root.resolve("proc/" + ++pid);
    Path open = Files.createDirectories(process.resolve("fd"));
    Files.createDirectories(place.snapDir());
    Files.createSymbolicLink(open.resolve("3"), Files.writeString(place.db(), ""));
    Files.createSymbolicLink(
        open.resolve("4"), Files.createDirectories(place.walDir()).resolve("0-0.wal"));
    Path seen = Path.of(process + "/root" + root);
    Files.createDirectories(seen.getParent());
    Files.createSymbolicLink(seen, root);
    Files.createSymbolicLink(process.resolve("cwd"), root);
    Files.writeString(process.resolve("cmdline"), command.replace(' ', '\0'));
    Files.writeString(process.resolve("environ"), String.join("\0", variables));
    return process;
  }

  private LocalEtcd choose(String... dataDir) {
    return LocalEtcd.choose(
        RunningMember.ofAnyProgram(root.resolve("proc")),
        Stream.of(dataDir).map(root::resolve).findFirst(),
        new KubeadmFolder(root.resolve("etc/kubernetes")));
  }

  private TlsFiles.Identity identity(String name) {
    return new TlsFiles.Identity(root.resolve(name + ".pem"), root.resolve(name + ".key"));
  }

  static Stream<String> spellings() {
    return Stream.of(
        YAML,
        YAML.strip(),
        "\uFEFF" + YAML.replace("\n", "\r\n"),
        YAML.replace("\n", "\r"),
        "# cert-file: old.pem\n---\n"
            + YAML.replace("\n", "  # it's \u201cnew\u201d\n\n")
            + "...\n",
        YAML.replaceAll(": (.+)", ": '$1'"),
        YAML.replaceAll("(?m)^( *)([a-z-]+): (.+)", "$1\"$2\" : \"$3\""),
        YAML.replace(": ", ":\t").replace("\n", " \t\n"),
        YAML.replace("  ", "    ").replace("urls: ", "urls: >\n  "),
        "advertise-client-urls: http://old:1\nwal-dir:\ndata-dir: ~\ncert-file: ca.pem\n" + YAML,
        YAML + "---\n",
        "all: &all {trusted-ca-file: ca.pem, cert-file: peer.pem}\n"
            + YAML.replace("trusted-ca-file: ca.pem", "<<: *all"),
        """
        {"advertise-client-urls":"https://m1:2379",
        \t"peer-transport-security":{"cert-file":"peer.pem","key-file":"peer.key"},
        \t"client-transport-security":
        \t\t{"trusted-ca-file":"ca.pem","cert-file":"server.pem","key-file":"server.key"}}
        """);
  }

  @ParameterizedTest
  @MethodSource("spellings")
  void aConfigurationFileGivesTheSameHoweverItIsWritten(String text) throws IOException {
    start("data", "etcd --config-file etcd.yaml", "ETCD_ADVERTISE_CLIENT_URLS=https://ignored:1");
    for (Charset charset : List.of(StandardCharsets.UTF_8, StandardCharsets.UTF_16)) {
      Files.writeString(root.resolve("etcd.yaml"), text, charset);
      LocalEtcd etcd = choose();

      assertThat(etcd.endpoints()).map(Object::toString).containsExactly("https://m1:2379");
      assertThat(etcd.authorities()).containsExactly(root.resolve("ca.pem"));
      assertThat(etcd.identities()).containsExactly(identity("peer"), identity("server"));
      assertThat(etcd.files()).hasSize(6).contains(root.resolve("etcd.yaml"));
      assertThat(etcd.place()).contains(MemberDir.of(root.resolve("data")));
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "'' | '' | http://localhost:2379",
        "http://balancer:1,http://m1:1 | http://m1:1 | http://m1:1 http://balancer:1",
        "https://m1:1 | http://127.0.0.1:2,https://0.0.0.0:1 | https://m1:1 https://127.0.0.1:1 https://localhost:1",
        "http://[::]:1 | http://[::]:1 | http://127.0.0.1:1 http://localhost:1"
      })
  void theMembersOwnAddressComesFirst(String advertised, String listening, String expected)
      throws IOException {
    start(
        "data",
        "etcd -listen-client-urls=" + listening,
        "ETCD_ADVERTISE_CLIENT_URLS=" + advertised);
    assertThat(choose().endpoints()).map(Object::toString).containsExactly(expected.split(" "));
  }

  @Test
  void exactlyOneEtcdMustBeMeant() throws IOException {
    Files.delete(start("one", "cp").resolve("fd/4"));
    assertThatThrownBy(this::choose).isInstanceOf(NotFoundException.class);
    start("one", "etcd");
    assertThat(choose().process().pid()).isEqualTo(pid);
    start("two", "etcd");
    assertThatThrownBy(this::choose)
        .isInstanceOf(RefusedException.class)
        .hasMessageContainingAll("/one ", "/two ");
    assertThat(choose("two").process().pid()).isEqualTo(pid);
    assertThatThrownBy(() -> choose("three")).isInstanceOf(NotFoundException.class);
  }

  @Test
  void aLinkToTheDataDirectoryIsKept() throws IOException {
    Path link = Files.createSymbolicLink(root.resolve("link"), root.resolve("disk"));
    start("disk", "etcd --data-dir " + link);
    assertThat(choose().place()).contains(MemberDir.of(link));
  }

  @Test
  void aRelativeWalDirectoryIsFoundByItsOpenFile() throws IOException {
    Path log =
        start("data", "etcd --wal-dir log --data-dir " + root.resolve("data")).resolve("fd/4");
    Files.delete(log);
    Files.createSymbolicLink(log, Files.createDirectory(root.resolve("log")).resolve("0-0.wal"));
    assertThat(choose().place()).contains(MemberDir.of(root.resolve("data"), root.resolve("log")));
  }

  @Test
  void theKeysOfTokensAreSavedToo() throws IOException {
    start("data", "etcd --auth-token jwt,pub-key=peer.pem,priv-key=peer.key,sign-method=RS256");
    assertThat(choose().files())
        .containsExactly(root.resolve("peer.pem"), root.resolve("peer.key"));
  }

  @Test
  void aManifestCountsOnlyForTheEtcdOnItsDirectory() throws IOException {
    Files.writeString(
        Files.createDirectories(root.resolve("etc/kubernetes/manifests")).resolve("etcd.yaml"),
        KubeadmManifests.etcd());
    start("srv/etcd", "etcd");
    start("other", "etcd");
    assertThat(choose("srv/etcd").layout()).isEqualTo(Layout.KUBEADM);
    assertThat(choose("other").layout()).isEqualTo(Layout.STANDALONE);
  }

  @ParameterizedTest
  @CsvSource({"K3S, k3s server", "RKE2, etcd --config-file=any/server/db/etcd/config"})
  void k3sAndRke2AreRecognizedInAnyDirectory(Layout layout, String command) throws IOException {
    start("any/server/db/etcd", command);
    Path server = root.resolve("any/server");
    Files.writeString(
        server.resolve("db/etcd/config"), YAML + "data-dir: " + server.resolve("db/etcd"));
    LocalEtcd etcd = choose();

    assertThat(etcd.layout()).isEqualTo(layout);
    assertThat(etcd.endpoints()).map(Object::toString).containsExactly("https://m1:2379");
    assertThat(etcd.identities().getFirst().key()).isEqualTo(server.resolve("tls/etcd/client.key"));
    assertThat(etcd.findToken()).contains(server.resolve("token"));
  }
}
