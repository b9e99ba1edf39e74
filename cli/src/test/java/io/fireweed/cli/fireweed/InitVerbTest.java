package io.fireweed.cli.fireweed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.fireweed.archive.object.Keys;
import io.fireweed.cli.command.CommandLine;
import io.fireweed.cli.command.Dialect;
import io.fireweed.cli.command.Terminal;
import io.fireweed.fixtures.ProgramRun;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class InitVerbTest {
  @TempDir Path folder;
  private Path repository;
  private Path kit;

  @BeforeEach
  void name() {
    repository = folder.resolve("a repo");
    kit = folder.resolve("kit.txt");
  }

  @Test
  void aPlainRepositoryIsMadeOnceAndNeverGetsKeys() throws IOException {
    assertThat(FireweedRun.of("init", repository, "-o", kit, "-w", "json").requireExit(0).out())
        .contains("\"created\":true");
    String mark = Files.readString(repository.resolve("repository"));
    assertThat(FireweedRun.of("init", repository, "-o", kit, "-w", "json").requireExit(0).out())
        .contains("\"created\":false");
    assertThat(FireweedRun.of("init", repository, "--encrypt").requireExit(4).out()).isEmpty();
    assertThat(repository.toFile().list()).containsExactly("repository");
    assertThat(repository.resolve("repository")).hasContent(mark);
    assertThat(kit)
        .content()
        .contains("fireweed restore 'file:" + repository + "@latest' --members");
  }

  @Test
  void onlyTheKeysOfTheKitFitAnEncryptedRepository() throws IOException {
    assertThat(FireweedRun.of("init", repository, "--encrypt", "-o", kit).requireExit(0).toString())
        .doesNotContain("-KEY-");
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(kit)))
        .isEqualTo("rw-------");
    String text = Files.readString(kit);
    assertThat(Keys.NONE.withSecrets(text, "kit"))
        .matches(Keys::hasIdentity)
        .matches(Keys::hasLinkKey);
    FireweedRun.of("init", repository).requireExit(4);
    FireweedRun.of("init", repository, "--encrypt").requireExit(4);
    assertThat(FireweedRun.of("init", "-c", configuration(text)).requireExit(0).out())
        .contains("NOT in this file");
    FireweedRun.of(
            "init",
            "-c",
            configuration(text.replaceAll("FIREWEED-LINK-KEY-\\w+", Keys.newLinkKey())))
        .requireExit(4);
    FireweedRun.of("init", folder.resolve("other"), "--encrypt", "-o", kit).requireExit(4);
    assertThat(kit).hasContent(text);
  }

  @Test
  void ageTakesTheKitAsAnIdentity() {
    FireweedRun.of("init", repository, "--encrypt", "-o", kit).requireExit(0);
    String script = "echo hello | age -r $(grep -o 'age1[a-z0-9]*' $0) | age -d -i $0";
    ProgramRun run =
        ProgramRun.of(List.of("sh", "-c", script, kit.toString()), Map.of(), Duration.ofMinutes(5));
    assumeTrue(run.exitCode() != 127, "no age");
    assertThat(run.requireSuccess().out()).isEqualTo("hello\n");
  }

  @Test
  void recipientsOfTheOperatorGetNoIdentity() {
    Keys.Pair one = Keys.newPair();
    String other = Keys.newPair().recipient();
    assertThat(
            FireweedRun.of("init", repository, "--recipient", one.identity()).requireExit(2).err())
        .doesNotContain("SECRET");
    FireweedRun.of("init", repository, "--recipient", "").requireExit(2);
    assertThat(
            FireweedRun.of("init", repository, "--recipient", one.recipient(), "--recipient", other)
                .requireExit(0)
                .out())
        .contains(one.recipient(), other)
        .doesNotContain("AGE-SECRET");
  }

  @Test
  void aKitThatGoesNowhereLeavesNoRepository() {
    FireweedRun.of("init", repository, "--encrypt", "-o", folder.resolve("gone/kit"))
        .requireExit(5);
    PrintStream closed = new PrintStream(OutputStream.nullOutputStream());
    closed.close();
    CommandLine line =
        new CommandLine(
            Fireweed.program(), Dialect.FIREWEED, new Terminal(closed, closed, false, Map.of()));
    assertThat(line.run(new String[] {"init", repository.toString(), "--encrypt"})).isEqualTo(1);
    assertThat(repository.resolve("repository")).doesNotExist();
  }

  @Test
  void aWrongConfigurationIsToldFromAMissingOne() throws IOException {
    FireweedRun.of("init", "-c", folder.resolve("gone")).requireExit(5);
    FireweedRun.of("init", "-c", configuration("#> kep: 1")).requireExit(2);
  }

  private Path configuration(String kitText) throws IOException {
    return Files.writeString(
        folder.resolve("fireweed.yaml"),
        "repository: a repo\ncluster: {name: c, endpoints: h}\n"
            + kitText.replaceAll("(?m)^#> |^AGE.*", ""));
  }
}
