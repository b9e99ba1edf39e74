package io.fireweed.cli.fireweed;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.archive.object.Keys;
import io.fireweed.cli.fireweed.BackedUp.Due;
import io.fireweed.fixtures.ClusterPlan;
import io.fireweed.fixtures.GateCases;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A point is of one cluster's life, and never of another that was saved under the same name.
@Tag("restore")
@Tag("gate")
@Execution(ExecutionMode.CONCURRENT)
class LinesOfHistoryIT extends BackupScene {
  @ParameterizedTest
  @CsvSource({"a, a", "a, x", "a b c, a/new b/new c/new", "a b c, x y z"})
  @GateCases(2)
  void aWipedClusterIsNotTheLatest(String before, String after) throws IOException {
    repo.encrypted(Keys.newPair());
    RecordedCluster old = only("old");
    String history = saveAll(old, before, 2);
    saveAll(old, before, 1);
    RecordedCluster empty = only("empty");
    String emptyHistory = saveAll(empty, after, 0);
    assertThat(repo.restore("latest", plan, folder.resolve("new")).requireExit(4).err())
        .contains(
            "2 histories that",
            "0 keys, revision 1,",
            "revision " + old.revision() + ", time ",
            "size ");
    assertThat(folder.resolve("new")).doesNotExist();
    assertThat(repo.run("points", "").requireExit(0).out()).contains("conflict");
    assertThat(repo.run("points", "", "--max-age=1000h").requireExit(3).err())
        .contains("wiped or replaced");
    requireLatest(old, history.substring(0, 8));
    requireLatest(empty, emptyHistory);
    RecordedCluster back = restored("latest", "new", "--history", history);
    saveAll(back, after, 0);
    requireLatest(back, "");
    old.requireShown(repo.ls("rev:" + old.revision()).requireExit(0), old.revision());
    repo.verify().requireExit(0);
  }

  @Test
  void aRevisionThatOnlyAWipedClusterHoldsIsGivenWithExitCodeThree() throws IOException {
    String history = repo.save(only("old").write(2), "a");
    RecordedCluster wiped = only("wiped");
    String other = repo.save(wiped, "a");
    repo.save(wiped.write(6), "a");
    String point = "rev:" + wiped.revision();

    FireweedRun unnamed = repo.ls(point).requireExit(3);
    wiped.requireShown(unnamed, wiped.revision());
    assertThat(unnamed.err()).contains("missing: ", "--history " + other, "--history " + history);
    repo.restore(point, plan, folder.resolve("new")).requireExit(3);
    wiped.requireShown(repo.ls(point, other).requireExit(0), wiped.revision());
    assertThat(repo.run("pin", point, "--name=p").requireExit(4).err())
        .contains("--history " + other);
    repo.run("pin", point, "--name=p", "--history", other).requireExit(0);
  }

  /// No run can tell: the machines are new, and have no identity.
  @Test
  void aNewClusterThatHasPassedAndCompactedTheOldIsFoundByItsOldestKeys() throws IOException {
    repo.encrypted(Keys.newPair());
    RecordedCluster old = only("old").lease(7).write(1);
    String history = repo.save(old, "a");
    repo.save(old.write(2), "a");
    BackedUp paused = repo.copy(folder.resolve("paused"));
    paused.now = repo.now;
    paused.save(old.write(20).compact(old.revision()), "x");
    old.requireShown(paused.ls("latest").requireExit(0), old.revision());

    RecordedCluster fresh = only("fresh").lease(7).write(23);
    String other = repo.save(fresh.compact(fresh.revision()), "x");
    assertThat(repo.restore("latest", plan, folder.resolve("new")).requireExit(4).err())
        .contains(history, other);
    repo.run("verify", "latest").requireExit(4);
    requireLatest(fresh, other);
    old.requireShown(repo.ls("rev:5", history).requireExit(0), 5);
  }

  private String saveAll(RecordedCluster etcd, String machines, int writeCount) throws IOException {
    List<String> histories = new ArrayList<>();
    for (String machine : machines.split(" ")) {
      histories.add(repo.save(etcd.write(writeCount), machine));
    }
    return histories.getFirst();
  }

  @Test
  void whatAnEndedHistoryLosesIsMissed() throws IOException {
    RecordedCluster old = only("old").write(3);
    String history = repo.save(old, "a");
    repo.save(old.write(3), "a");
    repo.save(only("empty"), "a");
    assertThat(repo.ls("rev:6").requireExit(0).err()).contains("contradict");
    Files.delete(repo.files("segment").getFirst());
    old.requireShown(repo.ls("latest", history).requireExit(3), 4);
    repo.verify().requireExit(3);
    Files.delete(repo.files(history + "/base").getFirst());
    repo.ls("latest").requireExit(4);
    repo.verify().requireExit(3);
    repo.run("expire", "", "--history", history, "--confirm").requireExit(0);
    assertThat(repo.ls("latest").requireExit(0).err())
        .contains(history + ", which reached revision 7");
    repo.verify().requireExit(0);
  }

  @ParameterizedTest
  @CsvSource({"auto, ''", "auto, etcd-cluster", "none, ''", "none, etcd-cluster"})
  @GateCases(1)
  void aRestoredClusterContinues(String bump, String token) throws IOException {
    RecordedCluster first = only("first").write(3);
    repo.save(first, "a");
    String early = repo.time();
    repo.save(first.write(5), "a");
    RecordedCluster etcd = first;
    for (String point : List.of("rev:6", "latest")) {
      RecordedCluster before = etcd;
      etcd = restored(point, "from-" + point.substring(0, 3), "--bump=" + bump, "--token=" + token);
      assertThat(etcd.at(etcd.revision()))
          .isEqualTo(before.at(before == first ? 6 : before.revision()));
      assertThat(etcd.revision() >= before.revision() + 1_000_000_000)
          .isEqualTo(bump.equals("auto"));
      repo.save(etcd.write(4), "a");
      repo.save(etcd.write(2), "a");
      requireLatest(etcd, "");
      first.requireShown(repo.ls("rev:3").requireExit(0), 3);
      first.requireShown(repo.ls(early).requireExit(0), 4);
    }
    repo.verify().requireExit(0);
  }

  @Test
  @Tag("release")
  void aTimeOfALifeThatWasLeftBehindIsNotAnsweredByAnother() throws IOException {
    // Restores are dated by the real clock, and no backup of their clusters may seem older.
    repo.now = Instant.now().plus(Duration.ofHours(1));
    repo.save(only("first").write(5), "a");
    RecordedCluster second = restored("latest", "second").write(2);
    String history = repo.save(second, "a");
    String time = repo.time();
    repo.save(restored("rev:4", "third"), "a");
    assertThat(repo.ls(time).requireExit(4).err()).contains(history);
    second.requireShown(repo.ls(time, history).requireExit(0), second.revision());
  }

  @Test
  void aClusterThatOnlyHasTheIdOfARestoredOneReplacesNothing() throws IOException {
    RecordedCluster old = only("old").write(3);
    String history = repo.save(old, "a");
    repo.restore("latest", plan, folder.resolve("unused"), "--bump=none", "--token=etcd-cluster")
        .requireExit(0);
    RecordedCluster refilled = only("refilled").write(8);
    String other = repo.save(refilled, "a");
    repo.ls("latest").requireExit(4);
    requireLatest(old, history);
    requireLatest(refilled, other);
  }

  @Test
  void anOldClusterThatLivesOnIsNotReplaced() throws IOException {
    RecordedCluster old = only("old").write(3);
    String history = repo.save(old, "a");
    ClusterPlan beside = ClusterPlan.of(1);
    repo.restore("latest", beside, folder.resolve("trial")).requireExit(0);
    repo.save(start("3.4", beside, "trial").write(1), "x");
    for (int writeCount : List.of(0, 2)) {
      repo.save(old.write(writeCount), "a");
      repo.ls("latest").requireExit(4);
      requireLatest(old, history);
    }
  }

  /// The sites have one cluster id. Once the busier has compacted, no row can be compared.
  @ParameterizedTest
  @CsvSource({"b, 2", "b, 20", "a/clone, 2"})
  @Tag("release")
  void twoSitesWithOneNameStayApart(String machine, long compacted) throws IOException {
    RecordedCluster quiet = only("quiet").write(3);
    String history = repo.save(quiet, "a");
    RecordedCluster busy = only("busy").write(20).compact(compacted);
    String other = repo.save(busy, machine);
    // Until the quiet one is saved again, it may be the same cluster, whose machine has stopped.
    quiet.requireShown(
        repo.ls("latest", history).requireExit(compacted > quiet.revision() ? 3 : 0),
        quiet.revision());
    repo.now = repo.now.plusSeconds(60);
    quiet = only("quiet").write(2);
    // After its pause it records the other, unless that one could tell them apart.
    String later = repo.save(quiet, "a");
    assertThat(later.equals(history)).isEqualTo(compacted == 2);
    repo.ls("latest").requireExit(4);
    requireLatest(quiet, later);
    requireLatest(busy, other);
    repo.verify().requireExit(3);
    repo.run("verify", "", "--history", history).requireExit(0);
  }

  @Test
  @Tag("release")
  void clonesAndKilledRunsOnOneClusterAreOneLine() throws IOException {
    RecordedCluster etcd = only("etcd").write(2);
    repo.save(etcd, "a");
    Path head = repo.root.resolve("prod/a/head");
    int clone = 0;
    for (Due due : Due.values()) {
      byte[] before = Files.readAllBytes(head);
      repo.save(etcd.write(2), "a/" + clone++, due);
      Files.write(head, before);
      requireLatest(etcd, "");
      repo.save(etcd.write(1), "a/" + clone++);
    }
    for (long revision = 1; revision <= etcd.revision(); revision++) {
      etcd.requireShown(repo.ls("rev:" + revision).requireExit(0), revision);
    }
    repo.verify().requireExit(0);
  }

  @Test
  void clonesOfAClusterThatWriteOneFolderAreTwoLines() throws IOException {
    String history = repo.save(only("left").write(3), "a");
    Path head = repo.root.resolve("prod/a/head");
    byte[] common = Files.readAllBytes(head);
    endClusters();
    BackedUp.shell("cd '%s' && cp -a left right".formatted(folder));
    RecordedCluster left = only("left").write(3);
    repo.save(left, "a");
    Files.write(head, common);
    RecordedCluster right = only("right").write(5);
    assertThat(repo.save(right, "a/clone")).isEqualTo(history);
    String refusal = repo.ls("latest").requireExit(4).err();
    requireLatest(right, history);
    requireLatest(left, refusal.substring(refusal.indexOf(history + ".")).split(" ")[0]);
  }

  @Test
  @Tag("release")
  void aCloneUnderItsOwnIdStaysAnotherLineWhenItsOldChainExpires() throws IOException {
    String history = repo.save(only("prod").write(3), "a");
    endClusters();
    BackedUp.shell("cd '%s' && cp -a prod staging".formatted(folder));
    String other = repo.save(only("staging"), "staging");
    RecordedCluster prod = only("prod").write(2);
    repo.save(prod, "a");
    RecordedCluster clone = only("staging").write(5);
    repo.save(clone, "staging");
    repo.save(clone.write(1).compact(clone.revision()), "staging", Due.BASE);
    repo.run("expire", "", "--keep-last=1", "--confirm", "--now").requireExit(0);
    repo.ls("latest").requireExit(4);
    assertThat(repo.verify().requireExit(3).err()).contains("not of one cluster");
    assertThat(repo.run("points", "", "--max-age=2h").requireExit(3).err())
        .contains("--history " + other);
    repo.run("expire", "", "--history", other, "--confirm").requireExit(0);
    repo.run("points", "", "--max-age=2h").requireExit(0);
    assertThat(repo.ls("latest").err()).contains(history);
    requireLatest(prod, "");
  }

  @Test
  @Tag("release")
  void aMonitorWithoutAnIdentityTellsACloneFromASecondMachineAtOnce() throws IOException {
    repo.encrypted(Keys.newPair());
    repo.save(only("prod").write(3), "a");
    endClusters();
    BackedUp.shell("cd '%s' && cp -a prod staging".formatted(folder));
    RecordedCluster clone = only("staging");
    String other = repo.save(clone, "staging");
    repo.save(clone.write(1), "second");
    repo.save(clone.write(3), "staging");
    repo.save(clone.write(1), "staging", Due.BASE);
    FireweedRun.of("points", repo.root, "--max-age=2h").requireExit(0);
    // All within a minute, so that the times tell nothing.
    repo.now = repo.now.minusSeconds(70);
    repo.save(only("prod").write(2), "a");
    repo.ls("latest").requireExit(4);
    assertThat(FireweedRun.of("points", repo.root, "--max-age=2h").requireExit(3).err())
        .contains("a copy of it", other)
        .doesNotContain("a clock is wrong");
  }

  @Test
  void severalClustersAreNamed() throws IOException {
    repo.save(only("prod").write(2), "a");
    repo.cluster = "test";
    repo.save(only("test").write(4), "a");
    assertThat(repo.ls("latest").requireExit(4).err()).contains("prod, test", "--cluster");
    assertThat(
            repo.run("get", "latest", "k2", "--cluster=PROD", "--value-only").requireExit(0).out())
        .isEqualTo("prod-2");
    repo.run("ls", "latest", "--cluster=prd").requireExit(5);
    Files.writeString(repo.root.resolve("test/a/head"), "");
    repo.verify().requireExit(3);
    repo.run("verify", "", "--cluster=prod").requireExit(0);
  }

  @Test
  void theOnlySavedOneOfSeveralConfiguredClustersIsNamedToo(@TempDir Path home) throws IOException {
    repo.save(only("prod").write(2), "a");
    Path file =
        Files.writeString(
            home.resolve("fireweed.yaml"),
            """
            repository: 'file:%s'
            clusters:
              - {name: prod, endpoints: [127.0.0.1:1]}
              - {name: events, endpoints: [127.0.0.1:2]}
            """
                .formatted(repo.root));

    assertThat(repo.run("ls", "latest", "-c", file.toString()).requireExit(4).err())
        .contains("prod, events", "--cluster");
    repo.run("ls", "latest", "-c", file.toString(), "--cluster=prod").requireExit(0);
  }

  @Test
  void aCopyOfAnyFolderRestoresUnderAnotherName() throws IOException {
    BackedUp original = repo.encrypted(Keys.newPair());
    RecordedCluster etcd = only("etcd").write(2);
    String history = repo.save(etcd, "a");
    repo.save(etcd.write(4), "a");
    for (String level : List.of("", "prod", "prod/a", "prod/a/" + history)) {
      repo = new BackedUp(folder.resolve("copy" + level.length()));
      Files.copy(original.kit, repo.kit);
      BackedUp.shell(
          "rclone --config /dev/null copy '%s' '%s'"
              .formatted(original.root.resolve(level), repo.root));
      requireLatest(etcd, "");
      repo.verify().requireExit(0);
      repo.run("expire", "", "--keep-last=1").requireExit(level.isEmpty() ? 0 : 4);
    }
    repo = original;
    Files.move(repo.root.resolve("prod/a/" + history), repo.root.resolve("prod/a/renamed"));
    requireLatest(etcd, history);
    repo.verify().requireExit(0);
  }
}
