package io.fireweed.it.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.archive.object.Repository;
import io.fireweed.cli.fireweed.Fireweed;
import io.fireweed.fixtures.EtcdPrograms;
import io.fireweed.fixtures.OwnJvm;
import io.fireweed.fixtures.ProgramRun;
import io.fireweed.fixtures.RealEtcd;
import io.fireweed.fixtures.Unencrypted;
import io.fireweed.format.fault.Code;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/// `backup`, `run` and `save` make a repository without encryption only if they are asked to.
@Tag("backup")
@Tag("release")
@Execution(ExecutionMode.CONCURRENT)
class PlainRepositoryIT {
  /// Overrides the variable that every other test machine has.
  private static final Map<String, String> NOT_ASKED = Map.of("FIREWEED_ENCRYPT", "");

  private static RealEtcd etcd;

  @TempDir Path folder;
  private Saver saver;
  private Path first;
  private Path second;

  @BeforeAll
  static void startEtcd(@TempDir Path home) throws IOException {
    etcd = RealEtcd.start(EtcdPrograms.assumeAny().getFirst(), home.resolve("etcd"));
    etcd.etcdctl("put", "password", "sesame").requireSuccess();
  }

  @AfterAll
  static void stopEtcd() {
    if (etcd != null) {
      etcd.close();
    }
  }

  @BeforeEach
  void setUpMachine() throws IOException {
    saver = new Saver(folder, List.of(etcd.clientUrl()));
    saver.environment = NOT_ASKED;
    first = folder.resolve("repo");
    second = folder.resolve("second");
  }

  @Test
  void backupAndSaveWriteNothingToAnEmptyPlace() throws IOException {
    saver.second = Optional.of("file:" + second);
    for (ProgramRun run :
        List.of(saver.command(), saver.read("save", ""), saveWithoutConfiguration())) {
      assertThat(run.requireExit(5).err())
          .contains(Code.BACKUPS_NOT_FOUND.tag(), "--output recovery-kit.txt", "--encrypt=false");
    }
    assertThat(storedNames(first)).isEmpty();
    assertThat(storedNames(second)).isEmpty();
  }

  @Test
  void anAgentWaitsForInitAndThenEncrypts() throws IOException {
    String configuration = saver.configuration();
    try (RunningAgent agent = saver.agent()) {
      agent.awaitLog("would not be encrypted");
      assertThat(storedNames(first)).isEmpty();

      saver.fireweed("init", "-c", configuration, "-o", kit()).requireSuccess();
      agent.await(RunningAgent.stored(2));
    }
    assertThat(storedNames(first)).anyMatch(name -> name.matches("base-.*\\.age"));
    assertThat(storedNames(first)).noneMatch(name -> name.endsWith(".zst"));
    assertThat(saver.fireweed("get", saver.location + "@latest", "password", "-i", kit()).out())
        .contains("sesame");
  }

  @Test
  void aRepositoryThatNeverSawInitGoesOnEvenWithoutItsMark() throws IOException {
    saver.environment = Unencrypted.VARIABLES;
    saver.command().requireSuccess();

    saver.environment = NOT_ASKED;
    saver.command().requireSuccess();
    saveWithoutConfiguration().requireSuccess();
    Files.delete(first.resolve(Repository.MARK));
    saver.command().requireSuccess();
    Files.delete(first.resolve(Repository.MARK));
    assertThat(saver.read("init", "").requireSuccess().err()).contains("not encrypted");
  }

  @Test
  void aSecondRepositoryFollowsAPlainFirstButAnotherPlaceDoesNot() throws IOException {
    saver.read("init", "", "--encrypt=false").requireSuccess();
    saver.second = Optional.of("file:" + second);

    saver.command().requireSuccess();

    assertThat(storedNames(second)).anyMatch(name -> name.matches("base-.*\\.zst"));
    Path other = folder.resolve("other");
    saver.fireweed("save", "file:" + other, "-c", saver.configuration()).requireExit(5);
    assertThat(storedNames(other)).isEmpty();
  }

  @Test
  void aSecondRepositoryIsNotPlainBesideAnEncryptedFirst() throws IOException {
    saver.read("init", "", "--write-config=false", "-o", kit()).requireSuccess();
    saver.second = Optional.of("file:" + second);

    assertThat(saver.command().requireExit(4).err()).contains(Code.KEYS_NEEDED.tag());
    assertThat(storedNames(second)).isEmpty();

    saver.settings = Files.readString(Path.of(kit())).replaceAll("(?m)^(?!#> ).*|^#> ", "");
    saver.command().requireSuccess();
    assertThat(storedNames(second)).anyMatch(name -> name.matches("base-.*\\.age"));
  }

  @Test
  void aScriptThatThrowsTheKitAwayGetsNoEncryptedRepository() {
    List<String> command = new ArrayList<>(List.of("sh", "-c", "exec \"$@\" >/dev/null", "sh"));
    command.addAll(OwnJvm.command());
    command.addAll(
        List.of("-cp", OwnJvm.classPath(), Fireweed.class.getName(), "init", saver.location));

    assertThat(ProgramRun.of(command, NOT_ASKED, Duration.ofMinutes(5)).requireExit(2).err())
        .contains("--output");
    assertThat(first.resolve(Repository.MARK)).doesNotExist();
  }

  private ProgramRun saveWithoutConfiguration() {
    return saver.fireweed(
        "save",
        saver.location,
        "--cluster=prod",
        "--machine-id=by-hand",
        "--endpoints=" + etcd.clientUrl());
  }

  private String kit() {
    return folder.resolve("kit").toString();
  }

  private static List<String> storedNames(Path repository) throws IOException {
    if (Files.notExists(repository)) {
      return List.of();
    }
    try (Stream<Path> all = Files.walk(repository)) {
      return all.filter(Files::isRegularFile)
          .map(file -> String.valueOf(file.getFileName()))
          .toList();
    }
  }
}
