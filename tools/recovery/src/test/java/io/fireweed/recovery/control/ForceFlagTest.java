package io.fireweed.recovery.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.format.datadir.MemberDir;
import io.fireweed.format.disk.LocalDisk;
import io.fireweed.kubernetes.kubeadm.KubeadmFolder;
import io.fireweed.recovery.directory.DiskDirectories;
import io.fireweed.recovery.machine.Waiter;
import io.fireweed.recovery.process.EtcdFlags;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Where `--force-new-cluster` is found before etcd starts.
@Tag("recovery")
class ForceFlagTest {
  /// Debian's unit in the form of `systemctl show`. It is written by hand, not recorded.
  private static final String SHOWN =
      """
      ExecStart={ path=/usr/bin/etcd ; argv[]=/usr/bin/etcd $DAEMON_ARGS%s ; ignore_errors=no ; pid=0 }
      Environment=DAEMON_ARGS= ETCD_NAME=m1 %s
      EnvironmentFiles=/etc/default/etcd (ignore_errors=yes)
      """;

  private static boolean isForced(String words, String variables, String defaults) {
    Map<String, String> files =
        Map.of("/etc/default/etcd", defaults, "/etc/forced.yaml", "force-new-cluster: true\n");
    return UnitSettings.of(SHOWN.formatted(words, variables), name -> files.getOrDefault(name, ""))
        .isForced();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "ETCD_FORCE_NEW_CLUSTER=true",
        "A=b\r\nETCD_FORCE_NEW_CLUSTER=\"True\"\r\n",
        "  ETCD_FORCE_NEW_CLUSTER = '1' ",
        "ETCD_FORCE_NEW_CLUSTER=false\nETCD_FORCE_NEW_CLUSTER=true\r\n",
        "DAEMON_ARGS=\"--name m1 \\\n  --force-new-cluster\"",
        "DAEMON_ARGS=--config-file /etc/forced.yaml"
      })
  void theFlagIsFoundInTheFileOfVariables(String defaults) {
    assertThat(isForced("", "", defaults)).isTrue();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "# ETCD_FORCE_NEW_CLUSTER=true",
        "ETCD_FORCE_NEW_CLUSTER=\"false\"",
        "UNUSED=--force-new-cluster",
        "DAEMON_ARGS=--force-new-cluster=false",
        "ETCD_FORCE_NEW_CLUSTER=true\nETCD_CONFIG_FILE=/etc/other.yaml"
      })
  void whatEtcdWouldNotGetDoesNotCount(String defaults) {
    assertThat(isForced("", "", defaults)).isFalse();
  }

  @Test
  void theFlagIsFoundInTheUnitUnlessItsFileOverrulesThat() {
    assertThat(isForced(" --force-new-cluster", "", "")).isTrue();
    assertThat(isForced("", "\"DAEMON_ARGS=--name m1 -force-new-cluster\"", "")).isTrue();
    assertThat(isForced("", "ETCD_FORCE_NEW_CLUSTER=true", "")).isTrue();
    assertThat(isForced("", "ETCD_FORCE_NEW_CLUSTER=true", "ETCD_FORCE_NEW_CLUSTER=false"))
        .isFalse();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "systemctl start etcd",
        "systemctl --job-mode replace reload-or-restart etcd",
        "sudo /bin/systemctl --no-block restart 'etcd' 2>/dev/null",
        "systemctl daemon-reload && systemctl enable --now etcd; echo done"
      })
  void theUnitIsFoundInACommand(String command) {
    assertThat(UnitSettings.startedBy(command)).containsExactly("etcd");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "etcd --force-new-cluster >/var/log/etcd.log 2>&1 &",
        "ETCD_FORCE_NEW_CLUSTER=\"true\" etcd",
        "sh -c 'etcd --force-new-cluster'"
      })
  void theFlagIsFoundInACommand(String command) {
    assertThat(EtcdFlags.ofCommand(command, _ -> "").isForced()).isTrue();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "force-new-cluster: yes",
        "{\"force-new-cluster\": true}",
        "force-new-cluster: false\nforce-new-cluster: true",
        "a: [\nforce-new-cluster: true"
      })
  void theFlagIsFoundInAnyFormOfConfigurationFile(String text) {
    assertThat(EtcdFlags.ofCommand("etcd --config-file f", _ -> text).isForced()).isTrue();
  }

  @Test
  void theDirectoriesAreFoundLikeTheFlag() {
    String shown = SHOWN.formatted("", "ETCD_DATA_DIR=/var/lib/etcd/default");

    assertThat(UnitSettings.of(shown, _ -> "").findPlace())
        .contains(MemberDir.of(Path.of("/var/lib/etcd/default")));
    assertThat(UnitSettings.of(shown, _ -> "ETCD_DATA_DIR=/a/\nETCD_WAL_DIR='/b'").findPlace())
        .contains(MemberDir.of(Path.of("/a"), Path.of("/b")));
    assertThat(UnitSettings.of(shown, _ -> "ETCD_DATA_DIR=m1.etcd").findPlace()).isEmpty();
  }

  @Test
  void theFlagIsFoundInAManifestThatIsStopped(@TempDir Path root) throws IOException {
    KubeadmFolder folder = new KubeadmFolder(root);
    Path manifest = Files.createDirectories(folder.stopped()).resolve("etcd.yaml");
    MemberProcess pod =
        new PodProcess(
            folder,
            new DiskDirectories(new LocalDisk(), MemberDir.of(root)),
            new Waiter(Duration.ofMinutes(1), _ -> {}));

    Files.writeString(manifest, "spec: {containers: [{command: [etcd, --force-new-cluster]}]}");
    assertThat(pod.findForceFlag()).contains(manifest.toString());
    Files.writeString(manifest, "spec: {containers: [{command: [etcd, --name=m1]}]}");
    assertThat(pod.findForceFlag()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16LE"})
  void theFlagIsSeenInAFileThatNotepadSaved(String encoding, @TempDir Path place)
      throws IOException {
    Path file =
        Files.writeString(
            place.resolve("etcd.yaml"),
            "\uFEFFforce-new-cluster: true\r\n",
            Charset.forName(encoding));
    assertThat(EtcdFlags.ofCommand("etcd --config-file f", _ -> EtcdFlags.text(file)).isForced())
        .isTrue();
  }
}
