package io.fireweed.kubernetes.kubeadm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.fireweed.fixtures.KubeadmManifests;
import java.io.IOException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("undo")
class LocalApiServerTest {
  private static final String ETCD = "https://192.0.2.1:2379";
  private static final String SERVERS = "--etcd-servers=https://192.0.2.2:2379," + ETCD;
  private static final String KEYS = "--encryption-provider-config=/etc/kubernetes/pki/keys.yaml";
  private static final String MACHINE =
      """
      1 0 8:1 / / rw - ext4 /dev/sda1 rw
      2 1 8:2 /pki /var/lib/kubelet/pods/1/volume-subpaths/0 rw - ext4 /dev/sda2 rw
      3 1 8:2 / /srv/my\\040disk rw - ext4 /dev/sda2 rw
      5 1 8:3 / /sysroot ro - xfs /dev/sda3 rw
      6 1 8:3 /deploy/etc /etc rw - xfs /dev/sda3 rw
      4 1 0:50 / /run/containers/1/rootfs rw - overlay overlay rw
      """;
  private static final String CONTAINER =
      """
      7 6 0:50 / / rw - overlay overlay rw
      8 7 8:2 /pki /etc/kubernetes/pki ro - ext4 /dev/sda2 rw
      9 7 8:3 /deploy/etc/tokens.csv//deleted /tokens.csv ro - xfs /dev/sda3 rw
      """;

  @TempDir Path root;

  @BeforeEach
  void boot() throws IOException {
    write("proc/self/mountinfo", MACHINE);
    write("proc/self/net/dev", "");
  }

  @Test
  void aPlainProcessNamesItsFiles() throws IOException {
    start(
        MACHINE,
        SERVERS,
        "--encryption-provider-config",
        "keys.yaml",
        "--encryption-provider-config-automatic-reload",
        "--client-ca-file=/pki/ca.pem",
        "--service-account-key-file=/pki/old.pub",
        "--service-account-key-file=/pki/new.pub",
        "--tls-sni-cert-key=/pki/a.crt,/pki/a.key:a.example,b.example",
        "--runtime-config=api/all=true",
        "--audit-log-path=/var/log/audit.log");
    Files.createSymbolicLink(root.resolve("proc/42/cwd"), Path.of("/opt/kube"));

    LocalApiServer server = only();

    assertThat(server.findEncryptionConfiguration()).contains(Path.of("/opt/kube/keys.yaml"));
    assertThat(server.files())
        .map(Path::toString)
        .containsExactlyInAnyOrder(
            "/opt/kube/keys.yaml",
            "/pki/ca.pem",
            "/pki/ca-key.pem",
            "/pki/old.pub",
            "/pki/new.pub",
            "/pki/a.crt",
            "/pki/a.key");
    assertThat(server).hasToString("process 42");
  }

  @Test
  void aContainersPathsBecomeThoseOfTheMachine() throws IOException {
    start(CONTAINER, SERVERS, KEYS, "--token-auth-file=/tokens.csv", "--etcd-cafile=/image/ca.crt");

    LocalApiServer server = only();

    assertThat(server.findEncryptionConfiguration())
        .contains(Path.of("/srv/my disk/pki/keys.yaml"));
    assertThat(server.files()).contains(Path.of("/etc/tokens.csv")).hasSize(2);
    assertThat(server.filesOnlyInContainer()).containsExactly("/image/ca.crt");
  }

  @Test
  void aStaticPodIsFoundOnceWhetherOrNotItRuns() throws IOException {
    writeManifest(SERVERS, KEYS);
    Path keys = root.resolve("etc/kubernetes/pki/keys.yaml");
    assertThat(only().findEncryptionConfiguration()).contains(keys);

    start(CONTAINER, SERVERS, KEYS);
    write("etc/kubernetes/manifests/kube-scheduler.yaml", "{ no manifest");

    assertThat(only().findProcess()).isEmpty();
    assertThat(only().files())
        .contains(
            keys,
            root.resolve("etc/kubernetes/manifests"),
            root.resolve("etc/kubernetes/admin.conf"));
  }

  @ParameterizedTest
  @CsvSource({
    "https://192.0.2.1:2379/, https://192.0.2.1:2379, true",
    "https://192.0.2.1:2383, https://192.0.2.1:2379, false",
    "https://192.0.2.2:2379, https://192.0.2.1:2379, false",
    "https://127.0.0.1:2379, https://192.0.2.1:2379, false",
    "http://localhost:2379, http://127.0.0.1:2379, true",
    "http://127.0.0.1:2379, http://0.0.0.0:2379, true",
    "http://127.0.0.1:23790, http://127.0.0.1:2379, false",
    "http://127.0.0.2:2379, http://127.0.0.1:2379, false",
    "https://[2001:db8::1]:2379, https://[2001:db8:0:0:0:0:0:1]:2379, true",
    "https://Etcd.example:2379, etcd.example:2379, true",
    "unix:///run/a.sock, unix:///run/b.sock, false",
    "'', http://127.0.0.1:2379, false"
  })
  void onlyTheServersOfThatEtcdAreFound(String servers, String endpoint, boolean isFound)
      throws IOException {
    writeManifest("--etcd-servers=" + servers, KEYS);
    start(MACHINE, "--etcd-servers=" + servers);

    assertThat(find(endpoint)).hasSize(isFound ? 2 : 0);
  }

  @Test
  void loopbackStandsForAnAddressOfThisMachine() throws IOException {
    Optional<InetAddress> own =
        NetworkInterface.networkInterfaces()
            .flatMap(NetworkInterface::inetAddresses)
            .filter(one -> one instanceof Inet4Address && !one.isLoopbackAddress())
            .findFirst();
    assumeTrue(own.isPresent(), "this machine has only a loopback");
    start(MACHINE, "--etcd-servers=https://127.0.0.1:2379");

    assertThat(find("https://" + own.get().getHostAddress() + ":2379")).hasSize(1);
  }

  @Test
  void theLoopbackOfAnotherNetworkLeadsToAnotherEtcd() throws IOException {
    start(CONTAINER, "--etcd-servers=http://127.0.0.1:2379," + ETCD);
    write("proc/42/net/dev", "");

    assertThat(find("http://127.0.0.1:2379")).isEmpty();
    assertThat(find(ETCD)).hasSize(1);
  }

  @Test
  void whatCannotBeReadIsLeftOut() throws IOException {
    write("etc/kubernetes/manifests/kube-apiserver.yaml", "{ no manifest");
    write("proc/7/comm", "kube-apiserver\n");
    Files.createDirectories(root.resolve("proc/8/comm"));
    start(MACHINE, SERVERS, "--encryption-provider-config=keys.yaml");

    assertThat(only().findEncryptionConfiguration()).isEmpty();
    assertThat(LocalApiServer.find(List.of(ETCD), root.resolve("none"), kubeadm())).isEmpty();
  }

  private LocalApiServer only() {
    assertThat(find(ETCD)).hasSize(1);
    return find(ETCD).getFirst();
  }

  private List<LocalApiServer> find(String endpoint) {
    return LocalApiServer.find(List.of(endpoint), root.resolve("proc"), kubeadm());
  }

  private KubeadmFolder kubeadm() {
    return new KubeadmFolder(root.resolve("etc/kubernetes"));
  }

  private void writeManifest(String... flags) throws IOException {
    write(
        "etc/kubernetes/manifests/kube-apiserver.yaml",
        KubeadmManifests.pod("kube-apiserver", "kube-apiserver", 6443, flags));
  }

  private void start(String mounts, String... flags) throws IOException {
    write("proc/42/comm", "kube-apiserver\n");
    write("proc/42/cmdline", "/usr/bin/kube-apiserver\0" + String.join("\0", flags) + "\0");
    write("proc/42/mountinfo", mounts);
  }

  private void write(String path, String text) throws IOException {
    Files.createDirectories(root.resolve(path).getParent());
    Files.writeString(root.resolve(path), text);
  }
}
