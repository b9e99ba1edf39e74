package io.fireweed.cli.fireweed;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.archive.files.FileSelection;
import io.fireweed.archive.files.FileSource;
import io.fireweed.archive.object.Keys;
import io.fireweed.format.disk.LocalDisk;
import io.fireweed.format.fault.Code;
import io.fireweed.restore.repository.KitText;
import io.fireweed.setup.kit.RecoveryKit;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/// `fireweed rekey` beside the mistakes that an operator may make with it.
@Tag("restore")
@Tag("release")
@Execution(ExecutionMode.CONCURRENT)
class RekeyIT extends BackupScene {
  private RecordedCluster etcd;
  private Path configuration;
  private Path second;
  private Path oldKit;
  private Path newKit;
  private final Keys.Pair ann = Keys.newPair();
  private final Keys.Pair bob = Keys.newPair();
  private Path annsKey;

  @BeforeEach
  void setUp() throws IOException {
    etcd = only("etcd").write(2);
    second = folder.resolve("second");
    oldKit = folder.resolve("old-kit.txt");
    newKit = folder.resolve("new-kit.txt");
    configuration = Files.createDirectories(folder.resolve("etc")).resolve("fireweed.yaml");
    Files.writeString(
        configuration,
        """
        repositories: ['%s', '%s']
        machine-id: one
        cluster: {name: prod, endpoints: ['%s']}
        backup: {work-dir: '%s', same-disk: accept}
        # Ours.
        files: [.]
        """
            .formatted(
                repo.root, second, etcd.options().endpoints().getFirst(), folder.resolve("work")));
    onMachine("init", "--encrypt", "--write-config", "--output", oldKit).requireExit(0);
    onMachine("backup").requireExit(0);
  }

  @Test
  void bothRepositoriesAndTheCopyLearnOfTheChange() throws IOException {
    Path copier = folder.resolve("copier.yaml");
    Path copy = folder.resolve("copy");
    run("init", copy, "--copy-from", repo.root, "-i", oldKit, "-c", copier).requireExit(0);

    String key = rekey(newKit);
    for (Path repository : List.of(repo.root, second)) {
      run("status", repository).requireExit(3, Code.WRONG_RECIPIENTS);
      run("verify", repository, "-i", newKit).requireExit(0);
    }
    onMachine("rekey", "--recipient", key).requireExit(0);
    etcd.write(1);
    onMachine("backup").requireExit(0);
    assertThat(configuration).content().contains("# Ours.", key);
    assertThat(run("status", second, "-w", "json").requireExit(0).out())
        .contains("\"key_change\":{\"waiting\":[]");

    run("copy", "-c", copier).requireExit(0);
    assertThat(run("status", "-c", copier).requireExit(3).out())
        .contains("fireweed rekey --identity KIT")
        .doesNotContain("destroy");
    run("rekey", "--recipient", key, "-c", copier).requireExit(4, Code.KEYS_NEEDED);
    run("rekey", "-i", newKit, "-c", copier).requireExit(0);
    assertThat(run("status", "-c", copier).requireExit(0).out()).contains("destroy the old kit");
  }

  @Test
  void aMachineTakesOnlyTheKeyOfTheLastChange() throws IOException {
    String unused = rekey(folder.resolve("lost.txt"));
    run("rekey", "-i", oldKit, "--output", newKit).requireExit(4, Code.WRONG_RECIPIENTS);
    run("rekey", "-i", oldKit, "--output", newKit, "--force").requireExit(0);
    String key = RecoveryKit.keysIn(List.of(KitText.read(newKit))).recipients().getFirst();
    String before = Files.readString(configuration);

    assertThat(rekey(newKit)).as("a repeated call").isEqualTo(key);
    onMachine("rekey", "--recipient", unused).requireExit(4, Code.WRONG_RECIPIENTS);
    onMachine("rekey", "--recipient", Keys.newPair().recipient())
        .requireExit(4, Code.WRONG_RECIPIENTS);
    onMachine("rekey", "-i", oldKit).requireExit(4, Code.WRONG_RECIPIENTS);
    onMachine("rekey").requireExit(2);
    run("rekey", "-i", oldKit, "--output", configuration).requireExit(4);
    assertThat(configuration).hasContent(before);

    onMachine("rekey", "-i", newKit, "-i", oldKit).requireExit(0);
    assertThat(configuration).content().contains(key);
  }

  @Test
  void aNewKitNeedsEveryKeyOfTheNewestBackups() throws IOException {
    Path writing = folder.resolve("writing-keys.txt");
    Files.write(
        writing, Files.readAllLines(oldKit).stream().filter(one -> one.startsWith("#")).toList());
    Path third = folder.resolve("third.txt");
    run("rekey", "-i", writing, "--output", third).requireExit(4, Code.KEYS_NEEDED);

    onMachine("rekey", "--recipient", rekey(newKit)).requireExit(0);
    etcd.write(1);
    onMachine("backup").requireExit(0);
    run("rekey", "-i", oldKit, "--output", third).requireExit(4);
    assertThat(third).doesNotExist();

    run("rekey", "-i", newKit, "--output", third).requireExit(0);
    run("verify", repo.root, "-i", third).requireExit(0);
    assertThat(run("rekey", "-i", oldKit, "-o", folder.resolve("fourth"), "--force").out())
        .contains("cannot open some old backups");
  }

  @Test
  void theNewKitIsNeverSavedUnderTheOldKey() throws IOException {
    Path beside = configuration.resolveSibling("new-kit.txt");
    rekey(beside);

    assertThat(onMachine("backup").err()).contains("a retired key can read this backup");

    assertThat(run("files", "ls", repo.root + "@latest", "-i", oldKit).requireExit(0).out())
        .contains("fireweed.yaml")
        .doesNotContain("new-kit.txt");
  }

  @Test
  void itListsTheSecretsInTheSavedFiles() throws IOException {
    Files.writeString(configuration.resolveSibling("sa.key"), "-----BEGIN RSA PRIVATE KEY-----");
    Files.writeString(
        configuration.resolveSibling("encryption.yaml"),
        "resources: [{resources: [secrets], providers: [{aescbc: {keys: [{name: k1, secret: %s}]}}]}]"
            .formatted("A".repeat(32)));
    onMachine("backup");

    assertThat(run("rekey", "-i", oldKit, "--output", newKit).requireExit(0).out())
        .contains("the link key, the aescbc key k1 of Secrets, sa.key, every value");
  }

  @Test
  void aSecondRepositoryThatIsDownDoesNotStopTheChange() throws IOException {
    new LocalDisk().deleteTree(second);

    assertThat(run("rekey", "-i", oldKit, "--output", newKit).requireExit(0).err())
        .contains("the second repository does not know yet");
    run("status", repo.root).requireExit(3, Code.WRONG_RECIPIENTS);
  }

  @Test
  void aRestoredConfigurationHasTheKeyOfTheKit() throws IOException {
    String key = rekey(newKit);
    Files.delete(configuration);

    onMachine("init", repo.root, "--restore-machine", "one", "-i", newKit).requireExit(0);

    assertThat(configuration).content().contains(key);
  }

  @Test
  void aMistypedPublicKeyInTheKitStopsNoRestore() throws IOException {
    String saved = Files.readString(configuration);
    Files.writeString(oldKit, Files.readString(oldKit).replace("[age1", "[age1q"));
    Files.delete(configuration);

    run("files", "restore", repo.root + "@latest", "--root", "/", "-i", oldKit).requireExit(0);

    assertThat(configuration).hasContent(saved);
  }

  @Test
  void aKitForTheOperatorsOwnKeySaysThatItLacksIt() {
    String own = Keys.newPair().recipient();

    assertThat(run("rekey", "-i", oldKit, "-o", newKit, "--recipient", own).requireExit(0).out())
        .contains("needs your own secret key");
    assertThat(newKit).content().contains(own, "The secret key is NOT in this file");
  }

  @Test
  void aTeamsRetiredKitOpensNoNewBackup() throws IOException {
    Path team = switchToTeam();
    assertThat(team).content().doesNotContain(ann.identity());

    FireweedRun retired =
        run("rekey", "-i", team, "-i", annsKey, "-o", newKit, "--recipient", ann.recipient());
    backUpFor(ann.recipient());

    run("ls", repo.root + "@latest", "-i", team).requireExit(4, Code.KEYS_NEEDED);
    run("verify", repo.root, "-i", newKit, "-i", annsKey).requireExit(0);
    assertThat(retired.requireExit(0).out())
        .contains(end(ann) + " (" + annsKey + ")", end(bob))
        .doesNotContain("cannot open");
    assertThat(newKit).content().contains("needed-" + end(ann)).doesNotContain(ann.identity());

    // Neither the first nor the last full snapshot needs Ann's key after two more changes.
    Path third = folder.resolve("third.txt");
    run("rekey", "-i", newKit, "-i", annsKey, "-o", third).requireExit(0);
    backUpFor(RecoveryKit.keysIn(List.of(KitText.read(third))).recipients().getFirst());
    Path fourth = folder.resolve("fourth.txt");
    assertThat(run("rekey", "-i", third, "-o", fourth, "-w", "json").requireExit(0).out())
        .contains("\"opens_old\":false", "\"further_keys\":[\"the key that ends in ", end(ann));
    assertThat(fourth).content().contains("needed-" + end(ann)).doesNotContain(ann.identity());
  }

  /// Release 0.6.0 copied each key of `--identity` into the kit.
  @Test
  void noRecipientStaysWhoseSecretIsInTheRetiredKit() throws IOException {
    Path team = switchToTeam();
    Path clean = Files.copy(team, folder.resolve("clean.txt"));
    Files.writeString(team, ann.identity().toLowerCase(Locale.ROOT), StandardOpenOption.APPEND);

    for (List<Path> kits : List.of(List.of(team, annsKey), List.of(team, clean))) {
      String kept = "--recipient=" + ann.recipient();
      assertThat(
              run("rekey", "-i", kits.getFirst(), "-i", kits.getLast(), "-o", newKit, kept)
                  .requireExit(4, Code.WRONG_RECIPIENTS)
                  .err())
          .contains(team.toString(), ann.recipient(), "new pair");
    }
    assertThat(newKit).doesNotExist();
    run("status", repo.root).requireExit(0);

    // An interrupted call of that release has left its kit, and is repeated.
    Path left =
        Files.writeString(
            folder.resolve("left.txt"),
            Files.readString(team).replace(bob.recipient(), ann.recipient())
                + "\n# retired-"
                + end(bob));
    run("rekey", "-i", team, "-o", left).requireExit(4, Code.WRONG_RECIPIENTS);

    run("rekey", "-i", team, "-o", newKit).requireExit(0);
    backUpFor(RecoveryKit.keysIn(List.of(KitText.read(newKit))).recipients().getFirst());
    run("ls", repo.root + "@latest", "-i", team).requireExit(4, Code.KEYS_NEEDED);
    run("verify", repo.root, "-i", newKit).requireExit(0);
  }

  @Test
  void noRecipientStaysWhoseSecretWasAmongTheSavedFiles() throws IOException {
    Path saved = Files.writeString(configuration.resolveSibling("drill.key"), ann.identity());
    onMachine("backup").requireExit(0);
    Files.delete(saved);
    onMachine("backup").requireExit(0);

    assertThat(
            run("rekey", "-i", oldKit, "-o", newKit, "--recipient", ann.recipient())
                .requireExit(4, Code.WRONG_RECIPIENTS)
                .err())
        .contains("drill.key");
    run("rekey", "-i", oldKit, "-o", newKit, "--recipient", bob.recipient()).requireExit(0);
  }

  @Test
  void aMachineKeepsItsIdentityFileIfTheNewKitCannotOpenNewBackups() throws IOException {
    Path team = switchToTeam();
    Files.writeString(
        configuration,
        Files.readString(configuration)
            .replace("encryption:\n", "encryption:\n  identity-file: " + annsKey + "\n"));

    assertThat(onMachine("rekey", "-i", team).requireExit(0).err()).contains("secret key");

    assertThat(configuration).content().contains("identity-file: " + annsKey);
  }

  @Test
  void aBlankMachineOfKubeadmGetsTheKeyOfTheKit() throws IOException {
    repo.keys = RecoveryKit.keysIn(List.of(KitText.read(oldKit))).parse("the kit");
    FileSource source =
        new FileSource(
            Optional.of("m2"),
            List.of("http://127.0.0.1:1"),
            Optional.of(configuration),
            Optional.of(folder.resolve("kubernetes")),
            Optional.empty());
    repo.files = new FileSelection(List.of(configuration), List.of(), List.of(), source);
    repo.save(etcd, "two");
    String key = rekey(newKit);
    Files.delete(configuration);

    // The files come first. The command then ends, because this configuration names no member.
    onMachine("node", "join", "-i", newKit).requireExit(2);

    assertThat(configuration).content().contains(key);
  }

  /// {@return the new public key}
  private String rekey(Path output) throws IOException {
    String said = run("rekey", "-i", oldKit, "--output", output).requireExit(0).out();
    String key = RecoveryKit.keysIn(List.of(KitText.read(output))).recipients().getFirst();
    assertThat(said).contains("fireweed rekey --recipient " + key).doesNotContain("AGE-SECRET");
    return key;
  }

  /// {@return the kit of backups that Ann and Bob read with their own keys}
  private Path switchToTeam() throws IOException {
    annsKey = Files.writeString(folder.resolve("ann.key"), ann.identity());
    Path team = folder.resolve("team.txt");
    String both = ann.recipient() + "," + bob.recipient();
    run("rekey", "-i", oldKit, "-i", annsKey, "-o", team, "--recipient", both).requireExit(0);
    backUpFor(both);
    return team;
  }

  private void backUpFor(String recipients) {
    onMachine("rekey", "--recipient", recipients).requireExit(0);
    etcd.write(1);
    onMachine("backup").requireExit(0);
  }

  private static String end(Keys.Pair pair) {
    return pair.recipient().substring(pair.recipient().length() - 16);
  }

  private FireweedRun onMachine(Object... words) {
    return run(Stream.concat(Stream.of(words), Stream.of("-c", configuration)).toArray());
  }

  private FireweedRun run(Object... words) {
    return FireweedRun.with(Map.of("STATE_DIRECTORY", folder.resolve("state").toString()), words);
  }
}
