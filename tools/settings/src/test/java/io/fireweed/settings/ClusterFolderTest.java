package io.fireweed.settings;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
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
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("backup")
class ClusterFolderTest {
  private static final String ENDPOINT = "endpoints: http://h:1\n";

  @TempDir Path root;
  private Path folder;

  @BeforeEach
  void makeFolder() throws IOException {
    folder = Files.createDirectory(root.resolve("clusters.d"));
  }

  @Test
  void theFilesJoinTheListAndAreNamedByTheirFileNames() throws IOException {
    write("b.yaml", ENDPOINT);
    write("A.YML", ENDPOINT);

    ConfiguredClusters clusters = read("cluster: {name: listed, endpoints: 'h:2'}");

    assertThat(clusters.usable()).map(Settings.Cluster::name).containsExactly("listed", "a", "b");
    assertThat(clusters.broken()).isEmpty();
  }

  @Test
  void anEmptyFolderIsEnoughAndAMissingOneIsRefused() throws IOException {
    assertThat(read("").names()).isEmpty();
    assertThat(read("").areSeveral()).isTrue();
    Files.delete(folder);
    assertThatThrownBy(() -> read(""))
        .hasMessageContainingAll("line 2: clusters-dir", "no such directory");
  }

  @Test
  void whatEditorsAndPackagesLeaveBehindIsIgnored() throws IOException {
    List<String> visible =
        List.of("#a.yaml#", "a.yaml.bak", "a.yaml.dpkg-old", "a.yaml.rpmnew", "a.yaml~", "b.txt");
    for (String name : visible) {
      write(name, "junk");
    }
    write(".a.yaml.swp", "junk");
    write("._a.yaml", "junk");
    Files.createSymbolicLink(folder.resolve(".#a.yaml"), Path.of("user@host.1234"));
    write("ca.crt", "a certificate");
    write("a.yaml", "endpoints: h:1\ntls: {cacert: ca.crt}");

    ConfiguredClusters clusters = read("");

    assertThat(clusters.names()).containsExactly("a");
    assertThat(clusters.usable()).hasSize(1);
    assertThat(clusters.folder().orElseThrow().ignored(clusters.files()))
        .map(file -> file.getFileName().toString())
        .isEqualTo(visible);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "name: Prod\nendpoints: http://h:1",
        "cluster:\n  name: prod\n  endpoints: [http://h:1]",
        "  - name: prod\n    endpoints: http://h:1",
        "\ufeff---\r\nEndpoints: ${URL}\r\n"
      })
  void aSectionThatWasCopiedFromAConfigurationMeansTheSame(String text) throws IOException {
    write("prod.yaml", ENDPOINT);
    List<Settings.Cluster> expected = read("").usable();

    write("prod.yaml", text);
    assertThat(read("").usable()).isEqualTo(expected).hasSize(1);
    Files.writeString(
        folder.resolve("prod.yaml"), text.replace("\ufeff", ""), StandardCharsets.UTF_16);
    assertThat(read("").usable()).isEqualTo(expected);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          bad.yaml      | ''                               | bad      | it needs at least endpoints
          bad.yaml      | 'endpoints: [http://h:1'         | bad      | invalid YAML
          bad.yaml      | 'endpo'                          | bad      | expected names with values
          bad.yaml      | '{endpoints: h:1, name: other}'  | bad      | rename the file to other.yaml
          bad.yaml      | '{endpoints: h:1, user: root}'   | bad      | one password
          bad.yaml      | '{endpoints: h:1, keep: 1}'      | bad      | found 'keep'
          bad copy.yaml | 'endpoints: h:1'                 | bad_copy | cannot be 'bad copy'
          plans.yaml    | 'endpoints: h:1'                 | plans    | cannot be 'plans'
          """)
  void aBrokenFileConcernsOnlyItsCluster(String file, String text, String name, String cause)
      throws IOException {
    write("good.yaml", ENDPOINT);
    write(file, text);

    ConfiguredClusters clusters = read("");

    assertThat(clusters.usable()).map(Settings.Cluster::name).containsExactly("good");
    assertThat(clusters.names()).containsExactlyInAnyOrder("good", name);
    assertThat(clusters.findMistake(name).orElseThrow().message()).contains(file, cause);
  }

  @Test
  void aNameIsUsedOnlyOnceAndAFileMustBeOne() throws IOException {
    write("listed.yaml", ENDPOINT);
    write("twin.yaml", ENDPOINT);
    write("Twin.yml", ENDPOINT);
    Files.createDirectory(folder.resolve("folder.yaml"));
    Files.createSymbolicLink(folder.resolve("link.yaml"), Path.of("nowhere"));

    ConfiguredClusters clusters = read("cluster: {name: listed, endpoints: 'h:2'}");

    assertThat(clusters.usable()).isEqualTo(clusters.listed());
    assertThat(clusters.broken())
        .map(file -> file.mistake().message().replace(folder + "/", ""))
        .containsExactly(
            "folder.yaml is not a regular file",
            "link.yaml leads to no file",
            "listed.yaml: the name 'listed' is also used by the configuration itself",
            "Twin.yml: the name 'twin' is also used by twin.yaml");
  }

  @Test
  void aKitNamesTheFolderByItsWholePath() throws IOException {
    write("a.yaml", ENDPOINT);
    read("");

    PortableSettings kit =
        PortableSettings.of(root.resolve("fireweed.yaml"), Map.of(), Optional.empty());

    assertThat(kit.files().get("fireweed.yaml").findUtf8().orElseThrow())
        .contains("clusters-dir: " + folder);
    assertThat(kit.notes()).contains("each machine needs its own " + folder);
  }

  private void write(String name, String text) throws IOException {
    Files.writeString(folder.resolve(name), text);
  }

  private ConfiguredClusters read(String more) throws IOException {
    Path file =
        Files.writeString(
            root.resolve("fireweed.yaml"), "repository: repo\nclusters-dir: clusters.d\n" + more);
    return SettingsFile.read(file, Map.of("URL", "http://h:1"), ControlPlane.Reader.NONE)
        .configured();
  }
}
