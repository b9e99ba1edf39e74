package io.fireweed.kubernetes.kubeadm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fireweed.fixtures.KubeadmManifests;
import io.fireweed.format.fault.RefusedException;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("undo")
class StaticPodTest {
  @TempDir Path folder;

  private StaticPod read(String text) throws IOException {
    return StaticPod.read(Files.writeString(folder.resolve("etcd.yaml"), text));
  }

  @Test
  void pathsAreThoseOfTheMachine() throws IOException {
    StaticPod pod = read(KubeadmManifests.etcd());

    assertThat(pod.findHostPath(pod.requireFlag("data-dir"))).contains(Path.of("/srv/etcd"));
    assertThat(pod.findHostPath("/var/lib/etcd/wal")).contains(Path.of("/srv/etcd/wal"));
    assertThat(pod.findHostPath("/var/lib/etcd2")).isEmpty();
    assertThat(pod.findProbed()).contains(URI.create("http://127.0.0.1:2381"));
    assertThat(pod.imageTag()).isEqualTo("3.6.5-0");
  }

  @ParameterizedTest
  @ValueSource(strings = {"\n", "\r\n", "\r"})
  void anEditKeepsEveryOtherCharacter(String lineEnd) throws IOException {
    String text =
        ("# \ud83d\udd25 by hand\n"
                + KubeadmManifests.etcd().replace("ca.crt\n", "ca.crt # ours\n"))
            .replace("\n", lineEnd);

    StaticPod edited =
        read(text).withFlag("initial-cluster-state", "existing").startingWithout("recovery");

    assertThat(edited.text())
        .isEqualTo(
            text.replace("# ours", "# ours" + lineEnd + "    - --initial-cluster-state=existing")
                .replace("path: /readyz", "path: \"/readyz?exclude=recovery\""));
    assertThat(
            edited.withFlag("initial-cluster-state", "existing").startingWithout("recovery").text())
        .isEqualTo(edited.text());
  }

  @Test
  void flagsAreFoundAndSetInEveryForm() throws IOException {
    StaticPod pod =
        read(
            """
            {"metadata": {"name": "etcd"}, "spec": {"containers": [
              {"name": "sidecar", "command": ["other", "--name=no"]},
              {"name": "etcd", "command": ["etcd"], "args": ["--name", "$(WHO)", "--state=new"],
               "env": [{"name": "WHO", "value": "m7"}, {"name": "ETCD_DATA_DIR", "value": "/d"}]}]}}
            """);

    assertThat(pod.flags())
        .containsOnly(
            Map.entry("name", "m7"), Map.entry("data-dir", "/d"), Map.entry("state", "new"));
    assertThat(pod.withFlag("state", "existing").withFlag("more", "1").words())
        .containsExactly("etcd", "--name", "m7", "--state=existing", "--more=1");
    assertThatThrownBy(() -> pod.withFlag("data-dir", "/e"))
        .hasMessageContaining("cannot add --data-dir=/e");
  }

  @Test
  void aManifestThatIsCutAnywhereIsReadOrRefused() throws IOException {
    String text = KubeadmManifests.etcd();
    for (int length = 0; length < text.length(); length += 7) {
      try {
        StaticPod pod = read(text.substring(0, length));
        assertThat(pod.withFlag("a", "b").startingWithout("c").findHostPath("/none")).isEmpty();
      } catch (RefusedException refusal) {
        assertThat(refusal).hasMessageContaining("etcd.yaml");
      }
    }
  }
}
