package io.fireweed.cli.fireweed;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.archive.files.FileSelection;
import io.fireweed.archive.files.FileSource;
import io.fireweed.archive.object.Keys;
import io.fireweed.format.disk.LocalDisk;
import io.fireweed.format.fault.Code;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/// After a repository has moved, `init` gives a machine its saved files and the copier a new copy.
@Tag("restore")
@Tag("release")
@Execution(ExecutionMode.CONCURRENT)
class RestoredInitIT extends BackupScene {
  private static final String OWN_SETTINGS =
      """
      # By law.
      keep: {yearly: 10}
      files: [.]
      notify: {webhook: 'http://127.0.0.1:1/alarm'}
      cluster: {name: prod, endpoints: ['https://127.0.0.1:1'], user: root, password-file: password}
      """;

  private Path etc;
  private Path configuration;

  @Test
  void aMachineGetsItsFilesAndTheNewRepository() throws IOException {
    saveAndLose(Optional.empty(), "");
    Files.writeString(Files.createDirectories(etc).resolve("etcd.env"), "of the package");
    assertThat(init("m2").requireExit(5).err()).contains("only for a (m1)");
    assertThat(
            repo.run("init", "", "--restore-machine=m1", "-c", folder.resolve("other.yaml"))
                .requireExit(5, Code.FILES_NOT_SAVED)
                .err())
        .contains("-c " + configuration);
    assertThat(init("m1", "--discover").requireExit(2).err()).contains("cannot be used");
    assertThat(configuration).doesNotExist();

    assertThat(init("m1").requireExit(0).err()).contains("second repository was left out");
    assertThat(configuration).hasContent("repository: 'file:" + repo.root + "'\n" + OWN_SETTINGS);
    assertThat((int) Files.getAttribute(configuration, "unix:mode") & 0777).isEqualTo(0600);
    assertThat(etc.resolve("etcd.env")).hasContent("saved");
    assertThat(etc.resolve(".etcd.env.before-1")).hasContent("of the package");
    assertThat(init("m1", "-w", "json").requireExit(0).out()).contains("\"written\":[]");

    Files.writeString(configuration, "repository: elsewhere\n" + OWN_SETTINGS);
    Files.delete(etc.resolve("etcd.env"));
    assertThat(init("m1").requireExit(4, Code.WRONG_SETTING).err()).contains("--replace");
    assertThat(etc.resolve("etcd.env")).doesNotExist();
    init("m1", "--replace").requireExit(0);
    assertThat(etc.resolve(".fireweed.yaml.before-1")).content().contains("elsewhere");
  }

  @Test
  void withKubeadmAllButTheConfigurationAndItsFilesIsLeftToTheRecovery() throws IOException {
    Path kubeadm = folder.resolve("kubernetes");
    saveAndLose(Optional.of(kubeadm), "kubeadm: " + kubeadm + "\n");
    assertThat(init("m1").requireExit(0).err()).contains("fireweed node recover --identity");
    assertThat(new LocalDisk().list(etc))
        .containsExactlyInAnyOrder(configuration, etc.resolve("password"));
  }

  @Test
  void theCopierGoesOnWithANewCopyAndItsOtherSettings() throws IOException {
    repo.encrypted(Keys.newPair()).save(only("etcd").write(2), "a");
    Path file = folder.resolve("copier.yaml");
    Path moved = repo.copy(folder.resolve("moved")).root;
    Path second = folder.resolve("second");
    onCopier("init", folder.resolve("first"), "--copy-from", repo.root, "-c", file).requireExit(0);
    String before = Files.readString(file).replace("7d", "30d") + "# Ours.\nlisten: 127.0.0.1:1\n";
    Files.writeString(file, before);

    assertThat(onCopier("init", second, "--copy-from", moved, "-c", file).requireExit(4).err())
        .contains("add --replace");
    onCopier("init", second, "--copy-from", moved, "-c", file, "--replace", "--dry-run")
        .requireExit(0);
    onCopier("init", repo.root, "--copy-from", moved, "-c", file, "--replace").requireExit(4);
    assertThat(file).hasContent(before);
    assertThat(second).doesNotExist();

    onCopier("init", second, "--copy-from", moved, "-c", file, "--replace", "-i", repo.kit)
        .requireExit(0);
    assertThat(file).content().contains("30d", "# Ours.\nlisten:", repo.kit.toString());
    assertThat(onCopier("copy", "-c", file, "-w", "json").requireExit(0).out())
        .contains("\"source\":\"file:" + moved, "\"destination\":\"file:" + second);
  }

  @Test
  void theCopierNotesThatTheKeysOfTheApiServersAreElsewhere() throws IOException {
    repo.encrypted(Keys.newPair()).save(only("etcd").write(2), "a");
    Path file = folder.resolve("copier.yaml");

    onCopier(
            "init",
            folder.resolve("copy"),
            "--copy-from",
            repo.root,
            "-c",
            file,
            "--keys-elsewhere")
        .requireExit(0);

    assertThat(file).content().contains("    api-server-keys: elsewhere\n");
  }

  private FireweedRun onCopier(Object... words) {
    return FireweedRun.with(Map.of("STATE_DIRECTORY", folder.resolve("state").toString()), words);
  }

  private void saveAndLose(Optional<Path> kubeadm, String settings) throws IOException {
    etc = Files.createDirectories(folder.toRealPath().resolve("etc"));
    configuration =
        Files.writeString(
            etc.resolve("fireweed.yaml"),
            "repositories: [gone, too]\nenvironment: {AWS_PROFILE: revoked}\n"
                + OWN_SETTINGS
                + settings);
    Files.setAttribute(configuration, "unix:mode", 0600);
    Files.writeString(etc.resolve("password"), "sesame");
    Files.writeString(etc.resolve("etcd.env"), "saved");
    repo.encrypted(Keys.newPair());
    repo.files =
        new FileSelection(
            List.of(etc),
            List.of(),
            List.of(),
            new FileSource(
                Optional.of("m1"), List.of(), Optional.empty(), kubeadm, Optional.empty()));
    repo.save(only("etcd").write(2), "a");
    new LocalDisk().deleteTree(etc);
  }

  private FireweedRun init(String member, String... more) {
    return repo.run(
        "init",
        "",
        Stream.concat(Stream.of("--restore-machine", member, "-c", configuration), Stream.of(more))
            .toArray());
  }
}
