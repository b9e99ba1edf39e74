package io.fireweed.recovery.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.archive.object.Keys;
import io.fireweed.fixtures.KubeadmManifests;
import io.fireweed.format.fault.Finding;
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
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("recovery")
class ApiServerKeyFilesTest {
  private static final String ETCD = "http://192.0.2.1:2379";
  private static final String CLUSTER = "cluster:\n  name: prod\n  endpoints: " + ETCD + "\n";
  private static final String KEYS = "etc/kubernetes/pki/keys.yaml";
  private static final String SECRETBOX =
      "secretbox: {keys: [{name: k, secret: " + "A".repeat(43) + "=}]}";
  private static final String ENCRYPTED =
      new WritingKeys(List.of(Keys.newPair().recipient()), Keys.newLinkKey()).yaml();
  private static final ApiServerKeyFiles NOTHING = new ApiServerKeyFiles(List.of(), List.of());

  @TempDir Path root;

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
  void theFileIsSavedAlthoughNoSettingListsIt() throws IOException {
    assertThat(look(CLUSTER + ENCRYPTED))
        .isEqualTo(new ApiServerKeyFiles(List.of(root.resolve(KEYS)), List.of()));
  }

  @Test
  void anUnencryptedRepositoryGetsAnAlarmAndNoKeys() throws IOException {
    requireAlarmOnly(look(CLUSTER + "files: [etc]"), "not encrypted");
  }

  @Test
  void aTenantThatExpectsSavedKeysGetsAnAlarmAndNoKeys() throws IOException {
    String tenant = "{name: shop, endpoints: '" + ETCD + "', api-server-keys: saved}";
    write("tenants/shop.yaml", tenant);

    requireAlarmOnly(look(CLUSTER + "clusters: [" + tenant + "]\n" + ENCRYPTED), "tenant");
    requireAlarmOnly(look("clusters-dir: tenants\n" + ENCRYPTED), "tenant");
  }

  @Test
  void aFileThatOnlyTheContainerHasGivesAnAlarm() throws IOException {
    Path manifest = root.resolve("etc/kubernetes/manifests/kube-apiserver.yaml");
    Files.writeString(manifest, Files.readString(manifest).replace(KEYS, "image/keys.yaml"));

    requireAlarmOnly(look(CLUSTER + ENCRYPTED), "only its container");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"identity: {}", "kms: {apiVersion: v2, name: vault, endpoint: 'unix:///k'}"})
  void aConfigurationWithoutKeysNeedsNoBackupUntilItGetsOne(String provider) throws IOException {
    writeProvider(provider);
    assertThat(look(CLUSTER)).isEqualTo(NOTHING);

    writeProvider(provider + ", " + SECRETBOX);
    assertThat(look(CLUSTER).flaws()).hasSize(1);
  }

  @Test
  void aFileThatCannotBeReadMayHoldKeys() throws IOException {
    Files.delete(root.resolve(KEYS));

    assertThat(look(CLUSTER + ENCRYPTED).toSave()).containsExactly(root.resolve(KEYS));
  }

  @Test
  void keysElsewhereTenantsAndOtherClustersGetNeitherKeysNorAlarms() throws IOException {
    write("tenants/shop.yaml", "endpoints: " + ETCD);

    assertThat(look(CLUSTER + "  api-server-keys: elsewhere\n" + ENCRYPTED)).isEqualTo(NOTHING);
    String tenant = "clusters: [{name: shop, endpoints: '" + ETCD + "'}]\n";
    assertThat(look(CLUSTER + tenant + ENCRYPTED)).isEqualTo(NOTHING);
    assertThat(look("clusters-dir: tenants\n" + ENCRYPTED)).isEqualTo(NOTHING);
    assertThat(look(CLUSTER.replace("2379", "2383") + ENCRYPTED)).isEqualTo(NOTHING);
  }

  private static void requireAlarmOnly(ApiServerKeyFiles found, String cause) {
    assertThat(found.toSave()).isEmpty();
    assertThat(found.flaws())
        .map(Finding::message)
        .singleElement()
        .asString()
        .contains("keys.yaml", cause);
  }

  private ApiServerKeyFiles look(String yaml) throws IOException {
    Settings settings = read(yaml);
    return ApiServerKeyFiles.of(
        settings,
        settings.clusters().getLast(),
        Optional.empty(),
        urls ->
            LocalApiServer.find(
                urls, root.resolve("proc"), new KubeadmFolder(root.resolve("etc/kubernetes"))));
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
