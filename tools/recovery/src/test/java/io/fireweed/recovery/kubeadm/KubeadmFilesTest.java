package io.fireweed.recovery.kubeadm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fireweed.archive.files.FileSelection;
import io.fireweed.archive.files.FileSet;
import io.fireweed.archive.files.FileSource;
import io.fireweed.archive.files.SavedFile;
import io.fireweed.fixtures.Eventually;
import io.fireweed.fixtures.FreePorts;
import io.fireweed.fixtures.KubeadmManifests;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.Finding;
import io.fireweed.format.schema.EtcdRelease;
import io.fireweed.format.wire.Bytes;
import io.fireweed.host.MountTable;
import io.fireweed.kubernetes.kubeadm.Component;
import io.fireweed.kubernetes.kubeadm.EtcdServers;
import io.fireweed.kubernetes.kubeadm.KubeadmFolder;
import io.fireweed.settings.Settings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Settings, manifests and addresses of a machine whose root is a folder.
@Tag("recovery")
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
  void theProgramOfDrillsDoesNotUseUpTheLimitOfSavedFiles() throws IOException {
    Files.write(root.resolve("etcd"), new byte[20 << 20]);
    assertThat(FileSet.of(settings("drill: {every: 1d, etcd: etcd}").files()).lacks())
        .isEqualTo(FileSet.of(settings("").files()).lacks());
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
      // The command line of a new process is empty for a moment.
      Eventually.within(
          Duration.ofMinutes(2), () -> "the process", () -> pods.runs(Component.API_SERVER));
      FutureTask<Boolean> stopping =
          new FutureTask<>(() -> {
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

  private Path write(String name, String text) throws IOException {
    Files.createDirectories(root.resolve(name).getParent());
    return Files.writeString(root.resolve(name), text);
  }

  private List<Path> savedPaths() throws IOException {
    return FileSet.of(settings("").files()).files().stream().map(SavedFile::path).toList();
  }

  @Test
  void theFilesOfAKubeletThatKubesprayHasSetUpAreSaved() throws IOException {
    List<Path> files =
        List.of(
            write(
                "etc/systemd/system/kubelet.service",
                "[Service]\nEnvironmentFile=-/etc/kubernetes/kubelet.env\nExecStart=/bin/kubelet \\\n\t$LEVEL \\\n\t$ARGS\n"),
            write(
                "etc/kubernetes/kubelet.env",
                "LEVEL=--v=2\nARGS=\"--node-ip=10.0.0.1 \\\n--config=/etc/kubernetes/kubelet-config.yaml \\\n\"\n"),
            write(
                "etc/kubernetes/kubelet-config.yaml",
                "address: 10.0.0.1\ntlsCertFile: /srv/tls/node.crt"),
            write("srv/tls/node.crt", "certificate"));

    assertThat(savedPaths()).containsAll(files);
    assertThat(KubeadmSettings.sources(settings(""))).containsAll(files.subList(0, 3));
    FileSet set = FileSet.of(settings("").files());
    assertThat(files.subList(1, 3))
        .map(file ->
            new Readdressing("10.0.0.1", "10.0.0.7")
                .apply(set.find(file).orElseThrow(), set.source())
                .content()
                .toUtf8())
        .allMatch(text -> text.contains("10.0.0.7"));
  }

  @Test
  void dropInsOverrideThePackagedUnitWhichIsNotSaved() throws IOException {
    List<Path> unused =
        List.of(
            write("usr/lib/systemd/system/kubelet.service", "ExecStart=/bin/kubelet --config=/old"),
            write("usr/lib/systemd/system/kubelet.service.d/20.conf", "EnvironmentFile=/old"),
            write(
                "lib/systemd/system/kubelet.service.d/10.conf",
                "ExecStart=\nExecStart=/bin/kubelet $A ${B}"),
            write("old", ""));
    List<Path> used =
        List.of(
            write(
                "etc/systemd/system/kubelet.service.d/20.conf",
                "#EnvironmentFile=/old\nEnvironment=\"A=--kubeconfig /a\" B=--cert-dir=/old\nEnvironmentFile=/etc/default/kubelet"),
            write("etc/default/kubelet", "B='--cert-dir=/b'"),
            write("a", ""),
            write("b/key", ""));

    assertThat(savedPaths()).containsAll(used).doesNotContainAnyElementsOf(unused);
  }

  @Test
  void theLinkThatEnablesTheAgentIsSavedAsALink() throws IOException {
    Path link =
        Files.createSymbolicLink(
            Files.createDirectories(root.resolve("etc/systemd/system/multi-user.target.wants"))
                .resolve("fireweed-agent.service"),
            write("lib/systemd/system/fireweed-agent.service", "[Unit]"));

    assertThat(FileSet.of(settings("").files()).find(link).map(SavedFile::type))
        .contains(SavedFile.Type.LINK);
  }

  @Test
  void aPodReportsTheOptionalFilesThatItCannotSee() throws IOException {
    StringBuilder table = new StringBuilder("1 0 0:1 / / rw\n");
    for (String volume : List.of("etc", "usr", "lib", "var/lib/kubelet/pki")) {
      table
          .append("2 1 8:1 /a ")
          .append(Files.createDirectories(root.resolve(volume)).toRealPath())
          .append(" ro\n");
    }
    FileSelection files = KubeadmSettings.describe(folder).files();

    assertThat(
            KubeadmSettings.doubtingUnmounted(files, folder, new MountTable(table.toString()))
                .doubts())
        .map(doubt ->
            root.resolve("var/lib/kubelet").relativize(Path.of(doubt.split(":")[0])).toString())
        .containsExactly("config.yaml", "instance-config.yaml", "kubeadm-flags.env");
    table.append("3 1 8:1 /a ").append(root.toRealPath()).append("/var/lib ro");
    assertThat(
            KubeadmSettings.doubtingUnmounted(files, folder, new MountTable(table.toString()))
                .doubts())
        .isEmpty();
  }

  @Test
  void onlyOverridesThatNameAnotherEtcdCount() throws IOException {
    assertThat(KubeadmSettings.findOtherEtcd(folder)).isEmpty();
    write(
        "etc/kubernetes/manifests/kube-apiserver.yaml",
        KubeadmManifests.pod(
            "kube-apiserver",
            "api",
            1,
            "--etcd-servers=https://127.0.0.1:2379",
            "--etcd-servers-overrides=/events#https://a:1;https://b:1,/pods#https://127.0.0.1:2379",
            "--etcd-servers-overrides=apps/deployments#https://c:1,/nodes#https://10.0.0.1:2379,"));

    assertThat(KubeadmSettings.findOtherEtcd(folder).map(Finding::code))
        .contains(Code.RESOURCES_IN_OTHER_ETCD);
    assertThat(EtcdServers.of(folder).elsewhere())
        .isEqualTo(
            Map.of(
                "events",
                List.of("https://a:1", "https://b:1"),
                "apps/deployments",
                List.of("https://c:1")));
  }
}
