package io.fireweed.cli.fireweed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.fireweed.archive.object.Keys;
import io.fireweed.cli.command.CommandLine;
import io.fireweed.cli.command.Dialect;
import io.fireweed.cli.command.Terminal;
import io.fireweed.fixtures.ProgramRun;
import io.fireweed.settings.WritingKeys;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("restore")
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
    assertThat(
            FireweedRun.of("init", repository, "--encrypt=false", "-o", kit, "-w", "json")
                .requireExit(0)
                .out())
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

  /// Each is refused before any process of this machine is looked at.
  @ParameterizedTest
  @CsvSource({
    "--dry-run, --dry-run requires --discover",
    "--kubeadm --user root, --user requires --discover",
    "--discover --kubeadm, not both",
    "--discover --enable, leave out --enable or -c",
    "--discover --start up, --start and --stop",
    "--discover --endpoints m1, whole URLs",
    "--discover --user root:sesame, must not include the password",
    "--discover --user root --password-file sesame, must name a readable file"
  })
  void flagsThatDoNotFitWriteNothing(String flags, String message) {
    List<Object> words = new ArrayList<>(List.of("init", repository, "-c", folder.resolve("f")));
    words.addAll(List.of(flags.split(" ")));
    assertThat(FireweedRun.of(words.toArray()).requireExit(2).err())
        .contains(message)
        .doesNotContain("sesame");
    assertThat(folder).isEmptyDirectory();
  }

  @Test
  void withoutEnableKubeadmSaysWhereTheAgentGetsItsCredentials() throws IOException {
    Path kubernetes = folder.resolve("kubernetes");
    Files.writeString(
        Files.createDirectories(kubernetes.resolve("manifests")).resolve("etcd.yaml"),
        """
        kind: Pod
        metadata: {name: etcd}
        spec:
          containers:
          - name: etcd
            image: registry.k8s.io/etcd:3.5.21-0
            command:
            - etcd
            - --name=m1
            - --data-dir=/var/lib/etcd
            - --listen-client-urls=http://127.0.0.1:2379
            - --advertise-client-urls=http://127.0.0.1:2379
            - --initial-advertise-peer-urls=http://127.0.0.1:2380
            volumeMounts: [{name: etcd-data, mountPath: /var/lib/etcd}]
          volumes: [{name: etcd-data, hostPath: {path: /var/lib/etcd}}]
        """);

    FireweedRun run =
        FireweedRun.with(
            Map.of("AWS_ACCESS_KEY_ID", "id", "AWS_SECRET_ACCESS_KEY", "sesame"),
            "init",
            "s3://backups/etcd",
            kubernetes,
            "--kubeadm",
            "--dry-run",
            "-c",
            folder.resolve("f"));

    assertThat(run.requireExit(0).err())
        .contains("AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY", "/etc/default/fireweed")
        .doesNotContain("sesame");
    assertThat(run.out()).doesNotContain("AWS_");
  }

  @Test
  void aForgottenKitIsAskedFor() {
    assertThat(
            FireweedRun.of("init", repository, "--discover", "-c", folder.resolve("f"), "-i", kit)
                .requireExit(5)
                .err())
        .contains("kit.txt is not on this machine", "hint: copy the file");
    assertThat(folder).isEmptyDirectory();
  }

  @Test
  void aMistypedRepositoryIsAnsweredWithTheConfiguredOne() throws IOException {
    Path file = Files.writeString(folder.resolve("f.yaml"), least());
    assertThat(
            FireweedRun.of("init", folder.resolve("typo"), "--discover", "-c", file)
                .requireExit(4)
                .err())
        .contains(repository.toString(), "hint: name the same place");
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

  @Test
  void twoRepositoriesGetTheSameKeysAndOneKit() throws IOException {
    Path file = withTwoRepositories();
    assertThat(
            FireweedRun.of("init", "-c", file, "--encrypt", "--write-config", "-o", kit)
                .requireExit(0)
                .err())
        .contains(
            "repository file:" + folder.resolve("near"), "repository file:" + folder.resolve("far"))
        .contains("\nnext: start the agent");
    assertThat(kit)
        .content()
        .contains("near@latest", "is lost: file:" + folder.resolve("far"), "fireweed-agent");
    FireweedRun.of("init", folder.resolve("far")).requireExit(4);
    assertThat(FireweedRun.of("init", "-c", file, "-w", "json").requireExit(0).out().lines())
        .hasSize(2)
        .allMatch(line -> line.contains("\"created\":false,\"encrypted\":true"));
  }

  @Test
  void aSecondRepositoryThatIsUnfitLeavesNothingBehind() throws IOException {
    Path file = withTwoRepositories();
    FireweedRun.of("init", folder.resolve("far"), "-c", file, "--encrypt=false").requireExit(0);
    FireweedRun.of("init", "-c", file, "--encrypt", "--write-config", "-o", kit).requireExit(4);
    assertThat(file).content().doesNotContain("encryption");

    Files.delete(folder.resolve("far/repository"));
    Files.delete(folder.resolve("far"));
    Files.writeString(folder.resolve("far"), "no folder");
    assertThat(FireweedRun.of("init", "-c", file, "-o", kit).err()).contains("far");
    assertThat(kit).doesNotExist();
    assertThat(folder.resolve("near/repository")).doesNotExist();
  }

  @Test
  void theKitOfAReleaseWithoutTheAgentIsStillItsOwn() throws IOException {
    FireweedRun.of("init", repository, "--encrypt=false", "-o", kit).requireExit(0);
    String older = Files.readString(kit).replaceFirst("# Then back up.*\n.*\n#\n", "");
    assertThat(older).doesNotContain("agent");
    Files.writeString(kit, older);
    FireweedRun.of("init", repository, "-o", kit).requireExit(0);
    assertThat(kit).hasContent(older);
  }

  private Path withTwoRepositories() throws IOException {
    return Files.writeString(
        folder.resolve("two.yaml"),
        "repositories: [near, far]\ncluster: {name: c, endpoints: h}\n");
  }

  private Path configuration(String kitText) throws IOException {
    return Files.writeString(
        folder.resolve("fireweed.yaml"),
        "repository: a repo\ncluster: {name: c, endpoints: h}\n"
            + kitText.replaceAll("(?m)^#> |^AGE.*", ""));
  }

  private String least() {
    return "repository: '"
        + repository
        + "'\ncluster: {name: prod, endpoints: h}\nbackup:\n  every: 30s";
  }

  @ParameterizedTest
  @CsvSource({"UTF-8, false", "UTF-16, true", "x-UTF-16LE-BOM, true"})
  void initAddsTheKeysToAFileAsAnEditorLeftIt(String charset, boolean isOfWindows)
      throws IOException {
    String text = isOfWindows ? least().replace("\n", "\r\n") : least();
    Path real = Files.writeString(folder.resolve("real.yaml"), text, Charset.forName(charset));
    Files.setPosixFilePermissions(real, PosixFilePermissions.fromString("rw-r--r--"));
    Path file = Files.createSymbolicLink(folder.resolve("f.yaml"), real);

    FireweedRun.of("init", "-c", file, "-o", kit).requireExit(0);
    FireweedRun.of("init", "-c", file, "--encrypt", "--write-config").requireExit(0);

    WritingKeys keys = WritingKeys.find(file, Map.of()).orElseThrow();
    assertThat(kit).content().contains(keys.linkKey());
    assertThat(Files.readString(real, Charset.forName(charset)))
        .isEqualTo(text + ("\n" + keys.yaml()).replace("\n", isOfWindows ? "\r\n" : "\n"));
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(real)))
        .isEqualTo("rw-r-----");
  }

  @Test
  void aFileThatCannotTakeTheKeysLeavesNothingBehind() throws IOException {
    Path file =
        Files.writeString(
            folder.resolve("f.yaml"),
            "{repository: '" + repository + "', cluster: {name: p, endpoints: h}}");
    FireweedRun.of("init", "-c", file, "--encrypt", "--write-config", "-o", kit).requireExit(2);
    assertThat(folder.toFile().list()).containsExactly("f.yaml");
  }

  @Test
  void theKitsOwnCommandWorksOnAFileWithoutALastLineEnd() throws IOException {
    Path file = Files.writeString(folder.resolve("f.yaml"), least());
    FireweedRun.of("init", "-c", file, "--write-config=false", "-o", kit).requireExit(0);
    ProgramRun.of(
            List.of("sh", "-c", "sed -n 's/^#> //p' $0 >>$1", kit.toString(), file.toString()),
            Map.of(),
            Duration.ofMinutes(5))
        .requireSuccess();
    FireweedRun.of("init", "-c", file).requireExit(0);

    Files.writeString(file, Files.readString(file).replace("30s\n", "30s"));
    assertThat(FireweedRun.of("init", "-c", file).requireExit(2).err())
        .contains("line 4: encryption: must be on a line of its own");
  }

  @ParameterizedTest
  @CsvSource({
    "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5, an SSH key",
    "age1yubikey1qwt50d05nh5vutpdzmlg5wn80xq5negm4uj9ghv0snvdd3yysf5yw3rhl3t, kind yubikey",
    "age1pq1qwt50d05nh5vutpdzmlg5wn80xq5negm4uj9ghv0snvdd3yysf5yw3rhl3tqq, kind pq",
    "\u201cage1qwt50d05nh\u201d, LEFT DOUBLE QUOTATION MARK",
    "age1qwt50d05nh, mistyped"
  })
  void aRecipientOfAnotherKindIsNoTypingError(String recipient, String told) {
    assertThat(FireweedRun.of("init", repository, "--recipient", recipient).requireExit(2).err())
        .contains(told);
  }

  @Test
  void aKitThatWentThroughAMailStillHasItsKeys() throws IOException {
    String text = FireweedRun.of("init", repository, "--encrypt").requireExit(0).out();
    String mailed =
        text.replace(" ", "\u00a0")
            .replace("-KEY-", "\u2011KEY\u2011\u200b")
            .replace("\n", "\r\n> ");
    assertThat(Keys.NONE.withSecrets(mailed, "kit"))
        .matches(Keys::hasIdentity)
        .matches(Keys::hasLinkKey);
  }
}
