package io.fireweed.cli.fireweed;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.archive.object.Keys;
import io.fireweed.fixtures.Unencrypted;
import io.fireweed.format.fault.Code;
import io.fireweed.format.wire.Bytes;
import io.fireweed.settings.SettingsEdit;
import io.fireweed.settings.WritingKeys;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Whether `fireweed init` encrypts, and where the keys for writing go.
@Tag("restore")
class InitEncryptionTest {
  private static final String ONE =
      "repository: near\ncluster: {name: c, endpoints: '127.0.0.1:1'}\n";
  private static final String TWO = ONE.replace("repository: near", "repositories: [near, far]");

  @TempDir Path folder;
  private Path file;
  private Path kit;

  @BeforeEach
  void name() {
    file = folder.resolve("fireweed.yaml");
    kit = folder.resolve("kit.txt");
  }

  @Test
  void thePackagedConfigurationsOwnCommandEncryptsAndWritesTheKeys() throws IOException {
    String packaged =
        Files.readString(
            Path.of(System.getProperty("fireweed.root"), "packaging/systemd/fireweed.yaml"));
    assertThat(packaged).contains("#     fireweed init --output recovery-kit.txt\n");
    Files.writeString(
        file,
        packaged
            .replaceAll("(?m)^#(repository|cluster|  name|  endpoints)", "$1")
            .replace("/mnt/backup/etcd", "near"));

    assertThat(init("--output", kit).requireExit(0).err())
        .contains(", encrypted", "added the keys");

    requireKeysOfKit();
    assertThat(file).content().doesNotContain("AGE-SECRET-KEY");
    assertThat(isEncrypted("near")).isTrue();
  }

  @Test
  void theSameCommandMayBeRepeated() throws IOException {
    Files.writeString(file, ONE);
    init("-o", kit).requireExit(0);
    String text = Files.readString(kit);
    assertThat(init("-o", kit).requireExit(0).err()).contains("kept the repository");
    assertThat(kit).hasContent(text);
  }

  @Test
  void aRepositoryWithoutAConfigurationIsEncrypted() throws IOException {
    assertThat(FireweedRun.of("init", folder.resolve("near")).requireExit(0).out())
        .contains("AGE-SECRET-KEY-1");
    assertThat(isEncrypted("near")).isTrue();
  }

  @ParameterizedTest
  @ValueSource(strings = {"near", "far"})
  void namingOneOfTwoNewRepositoriesGivesBothTheKeys(String named) throws IOException {
    Files.writeString(file, TWO);
    init(folder.resolve(named), "-o", kit).requireExit(0);
    requireKeysOfKit();
    assertThat(List.of(isEncrypted("near"), isEncrypted("far"))).containsOnly(true);
  }

  @Test
  void theKeysOfAnotherPlaceStayOutOfTheConfiguration() throws IOException {
    Files.writeString(file, ONE);
    init("--encrypt=false").requireExit(0);
    init(folder.resolve("other"), "-o", kit).requireExit(0);
    assertThat(isEncrypted("other")).isTrue();
    assertThat(file).hasContent(ONE);
  }

  @Test
  void theFlagOverridesTheVariable() throws IOException {
    Files.writeString(file, ONE + Unencrypted.SETTING);
    init().requireExit(0);
    FireweedRun.with(Unencrypted.VARIABLES, "init", folder.resolve("far")).requireExit(0);
    FireweedRun.with(Unencrypted.VARIABLES, "init", folder.resolve("other"), "--encrypt")
        .requireExit(0);
    assertThat(List.of(isEncrypted("near"), isEncrypted("far"), isEncrypted("other")))
        .containsExactly(false, false, true);
  }

  @ParameterizedTest
  @ValueSource(strings = {"near", "far"})
  void aPlainRepositoryIsKeptAndTheOtherFollowsIt(String existing) throws IOException {
    FireweedRun.of("init", folder.resolve(existing), "--encrypt=false").requireExit(0);
    Files.writeString(file, TWO);
    assertThat(init().requireExit(0).out()).contains("Not encrypted");
    assertThat(List.of(isEncrypted("near"), isEncrypted("far"))).containsOnly(false);
    assertThat(file).hasContent(TWO);
  }

  @Test
  void aSecondRepositoryNeedsTheKeysOfAnEncryptedFirst() throws IOException {
    FireweedRun.of("init", folder.resolve("near")).requireExit(0);
    Files.writeString(file, TWO);
    init(folder.resolve("far")).requireExit(4, Code.KEYS_NEEDED);
    assertThat(folder.resolve("far/repository")).doesNotExist();
  }

  @ParameterizedTest
  @CsvSource({
    "'{repository: near, cluster: {name: c, endpoints: h}}', --encrypt",
    "'repository: near\\ncluster: {name: c, endpoints: h}', --write-config=false"
  })
  void keysThatAreNotWrittenAreLeftToTheOperator(String yaml, String flag) throws IOException {
    String text = yaml.translateEscapes();
    Files.writeString(file, text);
    assertThat(init(flag, "-o", kit).requireExit(0).err())
        .contains("next: add the kit's lines that begin with #>");
    assertThat(file).hasContent(text);
    assertThat(isEncrypted("near")).isTrue();
  }

  @Test
  void theKitsLinesMayBeAddedAgainButNotThoseOfAnotherKit() throws IOException {
    Files.writeString(file, ONE);
    init("-o", kit).requireExit(0);
    WritingKeys keys = WritingKeys.find(file, Map.of()).orElseThrow();
    Files.writeString(file, keys.yaml(), StandardOpenOption.APPEND);
    init().requireExit(0);

    WritingKeys other = new WritingKeys(List.of(Keys.newPair().recipient()), keys.linkKey());
    SettingsEdit twice = SettingsEdit.of(file, Bytes.of(Files.readAllBytes(file)));
    assertThat(twice.withRecipients(other.recipients()).recipients()).isEqualTo(other.recipients());
    Files.writeString(file, other.yaml(), StandardOpenOption.APPEND);
    assertThat(init().requireExit(2).err()).contains("set twice");
  }

  @ParameterizedTest
  @CsvSource({"--discover", "--kubeadm", "--write-config", "--recipient=age1"})
  void decliningContradictsFlagsThatNeedKeys(String flag) throws IOException {
    Files.writeString(file, ONE);
    assertThat(init(folder.resolve("near"), "--encrypt=false", flag).requireExit(2).err())
        .contains("--encrypt=false cannot be used with " + flag.replace("=age1", ""));
    assertThat(folder.toFile().list()).containsExactly("fireweed.yaml");
  }

  @Test
  void decliningContradictsAConfigurationWithKeys() throws IOException {
    Files.writeString(file, ONE);
    init("-o", kit).requireExit(0);
    assertThat(init(folder.resolve("other"), "--encrypt=false").requireExit(2).err())
        .contains("the configuration has keys");
  }

  private FireweedRun init(Object... words) {
    List<Object> all = new ArrayList<>(List.of("init", "-c", file));
    Stream.of(words).forEach(all::add);
    return FireweedRun.of(all.toArray());
  }

  private void requireKeysOfKit() throws IOException {
    WritingKeys keys = WritingKeys.find(file, Map.of()).orElseThrow();
    assertThat(kit).content().contains(keys.linkKey(), keys.recipients().getFirst());
  }

  private boolean isEncrypted(String repository) throws IOException {
    return Files.readString(folder.resolve(repository).resolve("repository")).contains("\nseal ");
  }
}
