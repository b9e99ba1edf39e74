package io.fireweed.agent;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.agent.status.RepositoryFacts;
import io.fireweed.archive.object.EtcdWarning;
import io.fireweed.archive.object.Keys;
import io.fireweed.fixtures.KubeadmManifests;
import io.fireweed.kubernetes.kubeadm.KubeadmFolder;
import io.fireweed.kubernetes.kubeadm.LocalApiServer;
import io.fireweed.recovery.kubeadm.KubeadmSettings;
import io.fireweed.settings.Settings;
import io.fireweed.settings.WritingKeys;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class UnsavedKeysTest {
  private static final String ETCD = "http://192.0.2.1:2379";
  private static final String CLUSTER = "cluster:\n  name: prod\n  endpoints: " + ETCD + "\n";
  private static final String KEYS = "etc/kubernetes/pki/keys.yaml";
  private static final String SECRETBOX =
      "secretbox: {keys: [{name: k, secret: " + "A".repeat(43) + "=}]}";
  private static final String ENCRYPTED =
      new WritingKeys(List.of(Keys.newPair().recipient()), Keys.newLinkKey()).yaml();

  @TempDir Path root;
  private long nanos;
  private final UnsavedKeys unsaved =
      new UnsavedKeys(
          urls ->
              LocalApiServer.find(
                  urls, root.resolve("proc"), new KubeadmFolder(root.resolve("etc/kubernetes"))),
          () -> nanos);

  @BeforeEach
  void installApiServer() throws IOException {
    write(
        "etc/kubernetes/manifests/kube-apiserver.yaml",
        KubeadmManifests.pod(
            "kube-apiserver",
            "kube-apiserver",
            6443,
            "--etcd-servers=" + ETCD,
            "--encryption-provider-config=/" + KEYS));
    writeProvider(SECRETBOX);
  }

  @Test
  void theWarningNamesTheFileUntilItIsSavedUnderAnyName() throws IOException {
    Files.createSymbolicLink(root.resolve("link"), root.resolve("etc/kubernetes/pki"));

    assertThat(warnings(read(CLUSTER + ENCRYPTED + "files: [etc/kubernetes/manifests]")))
        .singleElement()
        .satisfies(warning -> assertThat(warning.text()).contains(root.resolve(KEYS).toString()));
    for (String listed : List.of(KEYS, "etc", "link")) {
      assertThat(warnings(read(CLUSTER + ENCRYPTED + "files: [" + listed + "]"))).isEmpty();
    }
  }

  @Test
  void anUnencryptedRepositorySavesNoKeys() throws IOException {
    assertThat(warnings(read(CLUSTER + "files: [etc]")))
        .singleElement()
        .satisfies(warning -> assertThat(warning.hint().text()).contains("encrypted repository"));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"identity: {}", "kms: {apiVersion: v2, name: vault, endpoint: 'unix:///k'}"})
  void aConfigurationWithoutKeysNeedsNoBackupUntilItGetsOne(String provider) throws IOException {
    Settings settings = read(CLUSTER + ENCRYPTED);
    writeProvider(provider);
    assertThat(warnings(settings)).isEmpty();

    writeProvider(provider + ", " + SECRETBOX);
    nanos += UnsavedKeys.BETWEEN_LOOKS.toNanos() - 1;
    assertThat(warnings(settings)).isEmpty();
    nanos++;
    assertThat(warnings(settings)).hasSize(1);
  }

  @Test
  void aFileThatCannotBeReadMayHoldKeys() throws IOException {
    Files.delete(root.resolve(KEYS));

    assertThat(warnings(read(CLUSTER + ENCRYPTED))).hasSize(1);
  }

  @Test
  void keysElsewhereTenantsAndOtherClustersGiveNoWarning() throws IOException {
    write("tenants/shop.yaml", "endpoints: " + ETCD);

    assertThat(warnings(read(CLUSTER + "  api-server-keys: elsewhere\n" + ENCRYPTED))).isEmpty();
    String tenant = "clusters: [{name: shop, endpoints: '" + ETCD + "'}]\n";
    assertThat(warnings(read(CLUSTER + tenant + ENCRYPTED))).isEmpty();
    assertThat(warnings(read("clusters-dir: tenants\n" + ENCRYPTED))).isEmpty();
    assertThat(warnings(read(CLUSTER.replace("2379", "2383") + ENCRYPTED))).isEmpty();
  }

  private List<EtcdWarning> warnings(Settings settings) {
    unsaved.lookIfDue(settings, settings.clusters().getLast(), List.of());
    return unsaved.into(RepositoryFacts.nothing("prod", "file:/r")).warnings();
  }

  private Settings read(String yaml) throws IOException {
    return KubeadmSettings.read(write("fireweed.yaml", "repository: file:/r\n" + yaml), Map.of());
  }

  private void writeProvider(String providers) throws IOException {
    write(KEYS, "resources: [{resources: [secrets], providers: [" + providers + "]}]\n");
  }

  private Path write(String path, String text) throws IOException {
    Files.createDirectories(root.resolve(path).getParent());
    return Files.writeString(root.resolve(path), text);
  }
}
