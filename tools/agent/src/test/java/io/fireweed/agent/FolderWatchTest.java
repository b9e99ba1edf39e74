package io.fireweed.agent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fireweed.settings.ClusterFile;
import io.fireweed.settings.ClusterFolder;
import io.fireweed.settings.ControlPlane;
import io.fireweed.settings.SettingsFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("backup")
class FolderWatchTest {
  private static final String ENDPOINT = "endpoints: h:1\n";

  @TempDir Path root;
  private ClusterFolder folder;
  private final FolderWatch watch = new FolderWatch(List.of());

  @BeforeEach
  void makeFolder() throws IOException {
    Files.createDirectory(root.resolve("d"));
    Path file = Files.writeString(root.resolve("f"), "repository: repo\nclusters-dir: d");
    folder =
        SettingsFile.read(file, Map.of(), ControlPlane.Reader.NONE)
            .configured()
            .folder()
            .orElseThrow();
  }

  @Test
  void aFileThatIsBeingWrittenIsNotReadAndDelaysNoOther() throws IOException {
    write("a.yaml", ENDPOINT);
    write("b.yaml", "endp");
    assertThat(look()).isEmpty();
    write("b.yaml", "endpoints: h");
    assertThat(look()).containsExactly("read a");
    write("b.yaml", ENDPOINT);
    assertThat(look()).isEmpty();
    assertThat(look()).containsExactly("read b");
    assertThat(look()).isEmpty();
  }

  @Test
  void aFileThatAnEditorMovesAwayForAMomentIsNotRemoved() throws IOException {
    write("a.yaml", ENDPOINT);
    settle();
    Files.move(root.resolve("d/a.yaml"), root.resolve("d/a.yaml~"));
    assertThat(look()).isEmpty();
    write("a.yaml", ENDPOINT);
    assertThat(look()).isEmpty();
    assertThat(look()).containsExactly("read a");

    Files.delete(root.resolve("d/a.yaml"));
    assertThat(look()).isEmpty();
    assertThat(look()).containsExactly("removed a");
    assertThat(look()).isEmpty();
  }

  @Test
  void aCertificateThatComesLateOrChangesIsNoticedForItsClusterAlone() throws IOException {
    write("a.yaml", ENDPOINT + "tls: {cacert: a.crt}");
    write("b.yaml", ENDPOINT);
    assertThat(look()).isEmpty();
    assertThat(look()).containsExactly("broken a", "read b");
    write("a.crt", "one");
    assertThat(look()).containsExactly("read a");
    settle();

    write("a.crt", "another");
    assertThat(look()).isEmpty();
    assertThat(look()).containsExactly("read a");
  }

  @Test
  void aFolderThatIsMissingForAMomentIsNoFailureAndRemovesNothing() throws IOException {
    write("a.yaml", ENDPOINT);
    settle();
    Path away = Files.move(root.resolve("d"), root.resolve("away"));
    assertThat(look()).isEmpty();
    Files.move(away, root.resolve("d"));
    assertThat(look()).isEmpty();

    Files.move(root.resolve("d"), away);
    for (int count = 0; count < 4; count++) {
      assertThat(look()).isEmpty();
    }
    assertThatThrownBy(this::look).isInstanceOf(IOException.class);
  }

  private void settle() throws IOException {
    look();
    look();
    assertThat(look()).isEmpty();
  }

  private List<String> look() throws IOException {
    FolderWatch.Changes changes = watch.look(folder);
    return Stream.concat(
            changes.read().stream()
                .map(file ->
                    (file instanceof ClusterFile.Usable ? "read " : "broken ") + file.name()),
            changes.removed().stream().map(name -> "removed " + name))
        .toList();
  }

  private void write(String name, String text) throws IOException {
    Files.writeString(root.resolve("d").resolve(name), text);
  }
}
