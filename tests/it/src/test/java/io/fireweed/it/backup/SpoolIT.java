package io.fireweed.it.backup;

import static io.fireweed.it.backup.RunningAgent.raising;
import static io.fireweed.it.backup.RunningAgent.stored;
import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.agent.status.AgentAlarm.Kind;
import io.fireweed.archive.object.Keys;
import io.fireweed.fixtures.Eventually;
import io.fireweed.it.cluster.Member;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/// An agent whose store goes away, and one with two.
@Tag("backup")
@Tag("release")
@Execution(ExecutionMode.CONCURRENT)
class SpoolIT {
  @TempDir Path folder;
  private Site site;
  private Saver saver;

  @BeforeEach
  void behindALink() throws IOException {
    site = new Site(folder, io.fireweed.it.cluster.Kind.GO, 1);
    Files.createSymbolicLink(folder.resolve("repo"), Files.createDirectory(folder.resolve("disk")));
    saver = new Saver(folder, site.urls());
    saver.backupSettings = ", every: 1s, witness: 2s, tick: 100ms";
  }

  @AfterEach
  void end() {
    site.close();
  }

  /// An agent tells of its first base before it has written the head.
  private void unmount() throws IOException {
    Path head = folder.resolve("disk/prod/one/head");
    Eventually.within(Member.PATIENCE, head::toString, () -> Files.exists(head));
    Files.move(folder.resolve("disk"), folder.resolve("away"));
  }

  private void mount() throws IOException {
    Files.move(folder.resolve("away"), folder.resolve("disk"));
  }

  private List<Path> spooled() throws IOException {
    try (Stream<Path> all = Files.walk(saver.workDir)) {
      return all.filter(file -> file.toString().contains("/spool/") && Files.isRegularFile(file))
          .toList();
    }
  }

  private void awaitSpooled(RunningAgent agent, long revision) {
    Eventually.within(
        Member.PATIENCE,
        agent::log,
        () ->
            spooled().stream()
                .anyMatch(
                    file -> file.toString().matches(".*/segment-\\d+-0*" + revision + "-.*")));
  }

  @Test
  void whatWaitedIsEncryptedOutlivesTheAgentAndLeavesNoHole() throws IOException {
    Keys.Pair pair = Keys.newPair();
    String link = Keys.newLinkKey();
    Path kit = Files.writeString(folder.resolve("kit"), pair.identity());
    saver.settings = "encryption: {recipients: [" + pair.recipient() + "], link-key: " + link + "}";
    saver.environment = Map.of("FIREWEED_IDENTITY", kit.toString());
    try (RunningAgent agent = saver.agent().awaitWatching(1)) {
      unmount();
      awaitSpooled(agent, site.client().put("a", "1"));
      assertThat(
              agent
                  .await(raising(Kind.BEHIND, Kind.FAILING, Kind.SPOOL, Kind.REPOSITORY))
                  .stored()
                  .orElseThrow()
                  .revision())
          .as("only the store counts")
          .isEqualTo(1);
    }
    assertThat(spooled())
        .allMatch(file -> file.endsWith("head") || file.toString().endsWith(".age"));
    site.client().put("b", "2");
    try (RunningAgent agent = saver.agent()) {
      awaitSpooled(agent, 3);
      site.etcdctl("compact " + site.client().put("a", "3"));
      awaitSpooled(agent, 4);
      mount();
      agent.await(stored(4).and(raising()));
      agent.await(stored(site.client().put("c", "4")));
    }
    assertThat(spooled()).isEmpty();
    assertThat(saver.contents("@rev:2").pairs()).containsExactly("a=1");
    assertThat(saver.contents("@latest").pairs()).containsExactly("a=3", "b=2", "c=4");
    assertThat(saver.read("verify", "").requireSuccess().out()).doesNotContain("hole");
  }

  @Test
  void nothingIsWrittenBelowAnEmptyMountPointAndADeadClustersLastWritesAreSpooled()
      throws IOException {
    saver.backupSettings = ", every: 1h, tick: 2s";
    try (RunningAgent agent = saver.agent().awaitWatching(1)) {
      unmount();
      Files.createDirectory(folder.resolve("disk"));
      long revision = site.client().put("last", "1");
      agent.await(coverage -> coverage.capture().orElseThrow().lagRevisions() == 1);
      site.close();
      Eventually.within(
          Member.PATIENCE,
          agent::log,
          () ->
              spooled().stream()
                  .anyMatch(file -> file.toString().matches(".*-\\d+-0*" + revision + "-.*")));
    }
    assertThat(folder.resolve("disk")).isEmptyDirectory();
    Files.delete(folder.resolve("disk"));
    mount();
    assertThat(saver.command().exitCode()).as("the cluster is down").isEqualTo(6);
    assertThat(saver.contents("@latest").pairs()).containsExactly("last=1");
  }

  @Test
  void beyondItsLimitAHoleIsRecorded() throws IOException {
    saver.backupSettings += ", spool: 10kB";
    try (RunningAgent agent = saver.agent().awaitWatching(1)) {
      unmount();
      byte[] noise = new byte[20_000];
      new Random(1).nextBytes(noise);
      awaitSpooled(agent, site.client().put("large", HexFormat.of().formatHex(noise)));
      agent.await(coverage ->
          coverage.alarms().stream().anyMatch(alarm -> alarm.text().contains("takes no more")));
      site.client().put("a", "1");
      site.client().put("a", "2");
      site.etcdctl("compact " + site.client().put("a", "3"));
      mount();
      assertThat(agent.await(stored(5).and(raising(Kind.HOLE))).holeCount()).isEqualTo(1);
    }
    assertThat(saver.contents("@rev:2").keys()).hasSize(1);
    assertThat(saver.restore("@rev:3").err()).contains("in a gap");
  }

  @Test
  void aSpoolOfAClusterThatWasRestoredIsKeptAside() throws IOException {
    // The restored cluster has the same id: its shorter log tells it from the old one.
    IntStream.range(0, 30).forEach(_ -> site.client().put("saved", "1"));
    try (RunningAgent agent = saver.agent().awaitWatching(31)) {
      unmount();
      awaitSpooled(agent, site.client().put("late", "1"));
    }
    mount();
    Saver other = new Saver(folder, site.urls());
    other.id = "two";
    site.restore(other, "@latest", "auto");
    other.command().requireSuccess();
    try (RunningAgent agent = saver.agent()) {
      agent.await(stored(site.client().put("new", "1")).and(raising(Kind.SPOOL_ASIDE)));
      assertThat(saver.contents("@latest").pairs()).containsExactly("new=1", "saved=1");
    }
  }

  @Test
  void aSecondRepositoryGoesOnAloneAndLearnsOfARestore() throws IOException {
    saver.second = Optional.of("file:" + folder.resolve("far"));
    try (RunningAgent agent = saver.agent().awaitWatching(1)) {
      agent.await(1, stored(1));
      unmount();
      agent.await(1, stored(site.client().put("a", "1")).and(raising()));
      assertThat(
              saver
                  .fireweed(
                      "get", "@latest", "a", "--second-repository", "-c", saver.configuration())
                  .requireSuccess()
                  .out())
          .contains("1");
      mount();
      agent.await(stored(2));
      site.restore(saver, "@latest", "auto");
      long revision = site.client().put("b", "2");
      agent.await(0, stored(revision).and(raising()));
      agent.await(1, stored(revision).and(raising()));
    }
    assertThat(saver.command().requireSuccess().out())
        .contains("prod: saved", "prod (second repository): saved");
    saver
        .fireweed("points", "--second-repository", "--max-age", "1h", "-c", saver.configuration())
        .requireSuccess();
  }
}
