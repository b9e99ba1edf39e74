package io.fireweed.it.backup;

import static io.fireweed.it.backup.RunningAgent.stored;
import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.fixtures.ProgramRun;
import io.fireweed.format.fault.Code;
import io.fireweed.it.cluster.Kind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/// What the commands say about the present while the backups lag, or have stopped.
@Tag("backup")
@Tag("release")
@Execution(ExecutionMode.CONCURRENT)
class StoppedBackupsIT {
  private static final Duration LATER = Duration.ofMinutes(4);

  @TempDir Path folder;
  private Site site;
  private Saver saver;

  @BeforeEach
  void start() throws IOException {
    site = new Site(folder, Kind.GO_FROM_3_5, 1);
    saver = new Saver(folder, site.urls());
    site.client().put("/first", "1");
  }

  @AfterEach
  void stop() {
    try (Site _ = site) {
      // It is null if etcd is missing.
    }
  }

  /// {@return one that has ended its first backup run}
  private RunningAgent startAgent() throws IOException {
    RunningAgent agent = saver.agent().awaitWatching(1);
    saver.command().requireSuccess();
    return agent;
  }

  /// {@return the first revision}
  private long write(int from, int to, String value) {
    return IntStream.range(from, to)
        .mapToLong(i -> site.client().put("/app/k" + i, value))
        .min()
        .orElseThrow();
  }

  private ProgramRun undo(long change, String... more) throws IOException {
    return saver.read(
        "undo",
        "",
        Stream.concat(Stream.of(Long.toString(change), "--confirm"), Stream.of(more))
            .toArray(String[]::new));
  }

  private static void requireBehind(ProgramRun run) {
    assertThat(run.requireExit(3).err()).contains(Code.BACKUP_BEHIND.tag());
  }

  private ProgramRun extract(String moment) throws IOException {
    return saver.read("extract", moment, "--output", folder.resolve("at" + moment).toString());
  }

  @Test
  void noCommandTakesTheEndOfTheBackupsForThePresent() throws IOException {
    long created = write(0, 3, "good");
    try (RunningAgent _ = startAgent()) {
      saver.read("changes", "").requireSuccess();
    }
    saver.commandsAhead = LATER;
    assertThat(saver.read("changes", "").requireSuccess().err())
        .as("idle")
        .doesNotContain("cluster is at");
    site.etcdctl("del --prefix /app/");

    assertThat(saver.read("changes", "", "--since", "1h").requireExit(3).err())
        .contains(Code.BACKUP_BEHIND.tag(), "the cluster is at revision " + (created + 3));
    requireBehind(saver.read("pin", "@latest", "--name", "before-upgrade"));
    requireBehind(saver.read("pin", "@now", "--name", "before-upgrade"));
    requireBehind(extract("@latest"));
    requireBehind(saver.read("get", "@latest", "/app/k1"));
    requireBehind(saver.read("usage", ""));
    requireBehind(saver.restore("@latest"));
    requireBehind(saver.read("diff", "@rev:2", saver.location + "@latest"));

    saver.read("pin", "@rev:" + created, "--name", "before-upgrade").requireSuccess();
    extract("@rev:" + created).requireSuccess();
    saver.read("changes", "", "--until", "rev:" + created).requireSuccess();
    saver.read("verify", "@latest").requireSuccess();
    saver.read("put-back", "@latest", "--prefix", "/app/").requireSuccess();

    site.member(0).kill();
    assertThat(saver.read("changes", "").requireSuccess().err()).contains("does not answer");
  }

  @Test
  void aTimerMayLagAsUsual() throws IOException {
    saver.command().requireSuccess();
    write(0, 1, "new");
    assertThat(saver.read("changes", "").requireSuccess().err()).contains("runs of a timer");
    saver.commandsAhead = LATER;
    requireBehind(saver.read("changes", ""));
  }

  @Test
  void anAgentIsWaitedFor() throws IOException {
    saver.backupSettings = ", tick: 2s";
    try (RunningAgent _ = startAgent()) {
      for (int i = 0; i < 3; i++) {
        write(i, i + 1, "new");
        assertThat(saver.read("get", "@latest", "/app/k" + i).requireSuccess().out())
            .contains("new");
      }
    }
  }

  @Test
  void keysThatMayWaitAreNotWaitedFor() throws IOException {
    saver.backupSettings = ", every: 2m, may-wait: [/leases/]";
    startAgent().close();
    site.client().put("/leases/a", "renewed");
    saver.read("changes", "").requireSuccess();

    saver.commandsAhead = LATER;
    requireBehind(saver.read("changes", ""));
  }

  @Test
  void halfOfAChangeIsNotUndone() throws IOException {
    write(0, 100, "good");
    site.etcdctl("compact " + site.client().put("/first", "2"));
    long old;
    long change;
    try (RunningAgent agent = startAgent()) {
      old = site.client().put("/first", "bad");
      change = write(0, 50, "bad");
      agent.await(stored(change + 49));
    }
    write(50, 100, "bad");
    saver.commandsAhead = LATER;

    assertThat(undo(change).requireExit(3).err()).contains(Code.POINT_INCOMPLETE.tag());
    assertThat(undo(old).requireSuccess().out()).contains("done: 1 written");
    assertThat(undo(change).err()).contains("--since rev:" + old);
    saver.commandsAhead = Duration.ZERO;
    saver.command().requireSuccess();
    assertThat(
            saver
                .read("undo", "", "--since=rev:" + old, "--prefix=/app/", "--confirm")
                .requireSuccess()
                .out())
        .contains("done: 100 written");
  }

  @Test
  void aChangeThatBeginsInAHoleIsUndoneOnlyByForce() throws IOException {
    write(0, 100, "good");
    saver.command().requireSuccess();
    site.etcdctl("compact " + (write(0, 50, "bad") + 49));
    saver.command();
    long change = write(50, 100, "bad");
    saver.command();

    assertThat(undo(change).requireExit(3).err()).contains(Code.POINT_INCOMPLETE.tag());
    assertThat(undo(change, "--force").requireSuccess().out()).contains("done: 50 written");
  }

  @Test
  void aScriptThatATimerHasCutGoesBackWhole() throws IOException {
    write(0, 20, "good");
    saver.command().requireSuccess();
    long change = write(0, 10, "bad");
    saver.command().requireSuccess();
    write(10, 20, "bad");
    saver.command().requireSuccess();

    String range = "--since rev:%d --until rev:%d".formatted(change - 1, change + 19);
    assertThat(undo(change).requireExit(4).err()).contains(range);
    assertThat(undo(change + 10).requireExit(4).err()).contains(range);
    assertThat(saver.read("undo", "", (range + " --confirm").split(" ")).requireSuccess().out())
        .contains("done: 20 written");
  }

  @Test
  void aNewUserKeepsNoKeyFromGoingBack() throws IOException {
    saver.command().requireSuccess();
    write(0, 1, "v");
    long change = site.client().put("/first", "bad");
    site.etcdctl("user add alice:secret");
    saver.command().requireSuccess();

    undo(change).requireSuccess();
  }

  @Test
  void aMemberWithoutAQuorumDoesNotAnswerForTheCluster() throws IOException {
    try (Site three =
        new Site(Files.createDirectory(folder.resolve("three")), Kind.GO_FROM_3_5, 3)) {
      Saver timer = new Saver(folder.resolve("three"), three.urls());
      timer.command().requireSuccess();
      three.client().put("/unsaved", "1");
      three.member(1).kill();
      three.member(2).freeze();
      timer.commandsAhead = LATER;

      assertThat(timer.read("changes", "").requireSuccess().err()).contains("does not answer");
    }
  }

  @Test
  void theBackupsOfAReplacedClusterAreNotItsPresent() throws IOException {
    saver.command().requireSuccess();
    site.lose();
    site.restore(saver, "@latest", List.of("--token", "another"));

    requireBehind(saver.read("pin", "@latest", "--name", "before-upgrade"));
    requireBehind(saver.read("changes", ""));
    saver.command().requireSuccess();
    saver.read("pin", "@latest", "--name", "before-upgrade").requireSuccess();
  }

  @Test
  void undoingADeletionRemovesNoNewerKey() throws IOException {
    write(0, 10, "good");
    site.etcdctl("compact " + site.client().put("/first", "2"));
    try (RunningAgent _ = startAgent()) {
      site.etcdctl("del --prefix /app/");
      write(10, 13, "newer");

      undo(14).requireSuccess();
      assertThat(saver.contents("@latest").pairs())
          .hasSize(14)
          .contains("/app/k0=good", "/app/k12=newer");
    }
  }
}
