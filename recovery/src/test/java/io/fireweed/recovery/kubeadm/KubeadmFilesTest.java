package io.fireweed.recovery.kubeadm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fireweed.archive.files.FileSet;
import io.fireweed.archive.files.FileSource;
import io.fireweed.archive.files.SavedFile;
import io.fireweed.archive.settings.Settings;
import io.fireweed.fixtures.FreePorts;
import io.fireweed.fixtures.KubeadmManifests;
import io.fireweed.format.schema.EtcdRelease;
import io.fireweed.format.wire.Bytes;
import io.fireweed.kubernetes.kubeadm.Component;
import io.fireweed.kubernetes.kubeadm.KubeadmFolder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Settings, manifests and addresses of a machine whose root is a folder.
class KubeadmFilesTest {
  @TempDir Path root;

  private KubeadmFolder folder;
  private Manifests manifests;
  private Path etcd;

  @BeforeEach
  void haveManifests() throws IOException {
    folder = new KubeadmFolder(root.resolve("etc/kubernetes"));
    manifests = new Manifests(folder);
    etcd =
        Files.writeString(
            Files.createDirectories(folder.manifests()).resolve("etcd.yaml"),
            KubeadmManifests.etcd());
    Files.writeString(
        etcd.resolveSibling("kube-apiserver.yaml"),
        KubeadmManifests.pod(
            "kube-apiserver",
            "api-" + UUID.randomUUID(),
            FreePorts.one(),
            "--encryption-provider-config=/etc/kubernetes/pki/enc.yaml",
            "--audit-log-path=/etc/kubernetes/pki/audit.log"));
  }

  private Settings settings(String more) throws IOException {
    return KubeadmSettings.read(
        Files.writeString(
            root.resolve("fireweed.yaml"),
            "repository: r\nkubeadm: etc/kubernetes\ncluster: {name: k}\n" + more),
        Map.of());
  }

  @Test
  void theManifestStaysTheSource() throws IOException {
    Settings.Member member = settings("").member().orElseThrow();
    assertThat(member.name()).isEqualTo("m1");
    assertThat(member.dataDir()).isEqualTo(root.resolve("srv/etcd"));
    assertThat(member.release()).contains(EtcdRelease.V3_6);
    assertThat(
            settings("")
                .clusters()
                .getFirst()
                .clientKnowing(List.of("https://10.0.0.2:2379"))
                .endpoints())
        .map(Object::toString)
        .containsExactly("https://10.0.0.1:2379", "https://10.0.0.2:2379");
    assertThat(settings("files: [more]").files().needed())
        .contains(
            etcd,
            folder.path().resolve("pki/enc.yaml"),
            etcd.resolveSibling("kube-scheduler.yaml"),
            root.resolve("more"))
        .doesNotContain(folder.path().resolve("pki/audit.log"), root.resolve("srv/etcd"));

    Files.writeString(etcd, KubeadmManifests.etcd().replace("3.6.5", "3.7.1"));
    manifests.takeOut(Component.ETCD);
    assertThat(settings("").member().orElseThrow().release()).contains(EtcdRelease.V3_7);
    assertThat(FileSet.of(settings("").files()).find(etcd)).isPresent();
    assertThatThrownBy(() -> settings("member: {name: m, data-dir: d}"))
        .hasMessageContaining("either kubeadm or member");
  }

  @Test
  void withoutAManifestTheRepositoryCanStillBeRead() throws IOException {
    Files.writeString(etcd, "spec: [");
    Settings broken = settings("");
    assertThat(broken.member()).isEmpty();
    assertThatThrownBy(() -> KubeadmSettings.requireManifest(broken))
        .hasMessageContaining("etcd.yaml: line 1");

    Files.delete(etcd);
    assertThatThrownBy(() -> KubeadmSettings.requireManifest(settings("")))
        .hasMessageContaining("no such file");
  }

  @Test
  void aCopyLeavesTooAndDoesNotComeBack() throws IOException {
    Path copy = Files.copy(etcd, etcd.resolveSibling("etcd.yaml.bak"));

    assertThat(manifests.takeOut(Component.ETCD)).containsExactly(copy, etcd);
    assertThat(manifests.othersOut()).isEmpty();
    manifests.putIn("etcd.yaml");

    assertThat(etcd).hasContent(KubeadmManifests.etcd());
    assertThat(copy).doesNotExist();
    assertThat(folder.stopped().resolve("etcd.yaml.bak")).exists();
  }

  @Test
  void ofTwoManifestsTheKubeletsCountsAndTheOtherIsKept() throws IOException {
    for (String newer : List.of("# first\n", "# second\n")) {
      manifests.takeOut(Component.ETCD);
      Files.writeString(etcd, newer + KubeadmManifests.etcd());
    }
    manifests.putIn("etcd.yaml");

    assertThat(etcd).content().startsWith("# second");
    assertThat(folder.stopped().resolve(".etcd.yaml.before-1")).hasContent(KubeadmManifests.etcd());
    assertThat(folder.stopped().resolve(".etcd.yaml.before-2")).content().startsWith("# first");
    assertThat(manifests.isOut(Component.ETCD)).isFalse();
  }

  @Test
  void theGuardGivesBackOnlyWhatItHasTaken() throws IOException {
    manifests.takeOut(Component.API_SERVER);
    manifests.hold();
    assertThat(folder.manifests()).isEmptyDirectory();

    assertThat(manifests.release()).isTrue();
    assertThat(KubeadmFolder.entries(folder.manifests())).containsExactly(etcd);
    manifests.hold();
    manifests.forgetHold();
    assertThat(manifests.release()).isFalse();
    assertThat(folder.manifests()).isEmptyDirectory();
  }

  @Test
  void aStopLastsUntilTheProcessIsGone() throws Exception {
    StaticPods pods = new StaticPods(folder, _ -> {});
    Path program =
        Files.createSymbolicLink(
            root.resolve(folder.require(Component.API_SERVER).words().getFirst()),
            Path.of("/bin/sh"));
    Process server = new ProcessBuilder(program.toString(), "-c", "read line").start();
    try {
      assertThat(pods.runs(Component.API_SERVER)).isTrue();
      FutureTask<Boolean> stopping =
          new FutureTask<>(
              () -> {
                pods.stop(Component.CLIENTS);
                return pods.runs(Component.API_SERVER);
              });
      Thread.ofPlatform().start(stopping);
      assertThatThrownBy(() -> stopping.get(3, TimeUnit.SECONDS))
          .isInstanceOf(TimeoutException.class);
      server.destroy();
      assertThat(stopping.get()).isFalse();
      assertThat(pods.areClientsStopped()).isTrue();
    } finally {
      server.destroyForcibly();
    }
  }

  @ParameterizedTest
  @CsvSource({
    "10.0.0.1, 10.0.0.11, 'a=https://10.0.0.1:2380,b=10.0.0.12 110.0.0.1', 'a=https://10.0.0.11:2380,b=10.0.0.12 110.0.0.1'",
    "[fd00::1], [fd00::2], 'https://[fd00::1]:2379 host: fd00::1 fd00::10', 'https://[fd00::2]:2379 host: fd00::2 fd00::10'",
    "m1, n1, '--name=m1 https://m1:2380', '--name=m1 https://n1:2380'"
  })
  void onlyTheAddressItselfIsReplaced(String old, String fresh, String before, String after)
      throws IOException {
    SavedFile.Owner owner = new SavedFile.Owner(0, "root");
    SavedFile file =
        new SavedFile(etcd, SavedFile.Type.FILE, 0600, owner, owner, Bytes.ofUtf8(before));
    FileSource source = settings("").files().source();

    assertThat(new Readdressing(old, fresh).apply(file, source).content().toUtf8())
        .isEqualTo(after);
    assertThat(new Readdressing(old, fresh).apply(file.at(root.resolve("other")), source).content())
        .isEqualTo(file.content());
  }
}
