package io.fireweed.cli.fireweed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fireweed.archive.catalog.Catalog;
import io.fireweed.archive.catalog.Moment;
import io.fireweed.archive.object.Repository;
import io.fireweed.archive.point.Audit;
import io.fireweed.archive.point.PointBuilder;
import io.fireweed.archive.point.choose.PointRequest;
import io.fireweed.archive.point.replay.Scratch;
import io.fireweed.archive.point.write.BuiltPoint;
import io.fireweed.backup.job.BackupJob;
import io.fireweed.backup.job.BackupReport;
import io.fireweed.cli.fireweed.BackedUp.Due;
import io.fireweed.fixtures.GateCases;
import io.fireweed.fixtures.TestTier;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.Fault;
import io.fireweed.host.Progress;
import io.fireweed.store.ObjectStore;
import io.fireweed.store.open.Stores;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Whatever becomes of a tick, a point is the one before it or a refusal, and never has a gap.
@Tag("restore")
@Tag("gate")
@Execution(ExecutionMode.CONCURRENT)
class TicksIT extends TickScene {
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  @Tag("release")
  void everyRevisionOfTheTicksIsAPoint(boolean isEncrypted) throws IOException {
    encryptIf(isEncrypted);
    RecordedCluster etcd = only("etcd").write(2);
    agent(etcd, "a").write(1, 1).step().write(1, 3, 1).close();
    for (long revision = 3; revision <= 10; revision++) {
      etcd.requireShown(repo.ls("rev:" + revision).requireExit(0), revision);
    }
    repo.ls("rev:11").requireExit(5);
    requireSound(etcd);
    long hash = etcd.hashKv();
    assertThat(repo.run("verify", "latest").requireExit(0).out()).contains("hashkv     " + hash);
    assertThat(restored("latest", "new", "--bump=1000").at(1010)).isEqualTo(etcd.at(10));
  }

  @ParameterizedTest
  @CsvSource({
    "true, swapped",
    "true, removed",
    "true, emptied",
    "true, cut",
    "true, flipped",
    "false, swapped",
    "false, removed",
    "false, emptied",
    "false, cut",
    "false, flipped"
  })
  @GateCases(1)
  void aSpoiledTickLeavesThePointBeforeIt(boolean isEncrypted, String mishap) throws IOException {
    encryptIf(isEncrypted);
    RecordedCluster etcd = only("etcd").write(2);
    agent(etcd, "a").write(1).step().write(1, 1, 1).close();
    for (long spoiled : TestTier.cases(List.of(6L), List.of(5L, 7L))) {
      Path file = tick("a", spoiled);
      byte[] sound = Files.readAllBytes(file);
      byte[] flipped = sound.clone();
      flipped[sound.length - 20] ^= 1;
      switch (mishap) {
        case "removed" -> Files.delete(file);
        case "emptied" -> Files.write(file, new byte[0]);
        case "cut" -> Files.write(file, Arrays.copyOf(sound, sound.length - 1));
        case "flipped" -> Files.write(file, flipped);
        default -> Files.write(file, Files.readAllBytes(tick("a", spoiled - 1)));
      }
      // Nothing names the newest tick.
      boolean shows = spoiled < 7 || !mishap.equals("removed");
      etcd.requireShown(repo.ls("latest").requireExit(shows ? 3 : 0), spoiled - 1);
      etcd.requireShown(repo.ls("rev:" + (spoiled - 1)).requireExit(0), spoiled - 1);
      for (String later : List.of("rev:" + spoiled, "rev:7")) {
        assertThat(repo.ls(later).requireExit(shows ? 3 : 5).out()).isEmpty();
      }
      repo.verify().requireExit(shows ? 3 : 0);
      if (List.of("removed", "emptied").contains(mishap)) {
        monitor().requireExit(shows ? 3 : 0);
      }
      Files.write(file, sound);
    }
    requireSound(etcd);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  @Tag("release")
  void aTimeIsGoodToTheSecondAlsoWhenTheTicksAreGone(boolean isEncrypted) throws IOException {
    encryptIf(isEncrypted);
    RecordedCluster etcd = only("etcd").write(2);
    TickingMachine a = agent(etcd, "a");
    Map<String, Long> revisions = new TreeMap<>();
    for (int count : List.of(1, 2, 1, 1)) {
      a.write(count);
      revisions.put(repo.now.toString(), etcd.revision());
      revisions.put(repo.now.plusMillis(999).toString(), etcd.revision());
    }
    Runnable ask =
        () ->
            revisions.forEach((time, revision) -> {
              FireweedRun ls = repo.ls(time).requireExit(0);
              etcd.requireShown(ls, revision);
              assertThat(ls.err()).doesNotContain("warning");
            });
    ask.run();

    Path lost = tick("a", 7);
    byte[] sound = Files.readAllBytes(lost);
    Files.delete(lost);
    etcd.requireShown(repo.ls(repo.now.minusSeconds(1).toString()).requireExit(3), 6);
    Files.write(lost, sound);

    a.step().step();
    assertThat(repo.files("tick-")).isEmpty();
    ask.run();
  }

  @ParameterizedTest
  @CsvSource({"0, 0", "-20, 4", "20, 4", "-200, 4", "200, 4"})
  @Tag("release")
  void aTimeOnWhichTwoAgentsDisagreeIsRefused(int errorSeconds, int exitCode) throws IOException {
    RecordedCluster etcd = only("etcd").write(2);
    TickingMachine a = agent(etcd, "a");
    TickingMachine b = agent(repo, etcd, "b", Duration.ofSeconds(errorSeconds));
    repo.now = repo.now.plusSeconds(300);
    a.write(1);
    b.tick();
    repo.now = repo.now.plusSeconds(10);
    // By a clock that is behind, the next write seems to be older than this.
    Instant asked = repo.now.plusSeconds(errorSeconds > 0 ? 12 : 0);
    repo.now = repo.now.plusSeconds(10);
    a.write(1);
    b.tick();
    repo.now = repo.now.plusSeconds(15);
    a.write(1);
    b.tick();
    for (int round = 0; round < 2; round++) {
      FireweedRun ls = repo.ls(asked.toString()).requireExit(exitCode);
      if (exitCode == 0) {
        etcd.requireShown(ls, 4);
      } else {
        assertThat(ls.err()).contains("clocks disagree");
      }
      a.step().step();
      b.step().step();
    }
    assertThat(repo.files("tick-")).isEmpty();
  }

  @Test
  @Tag("release")
  void aTimeAtWhichNoAgentWatchedIsToldToBeVague() throws IOException {
    RecordedCluster etcd = only("etcd").write(2);
    agent(etcd, "a").write(1).step().close();
    etcd.write(3);
    String asked = repo.now.plusSeconds(600).toString();
    repo.now = repo.now.plusSeconds(1200);
    agent(etcd, "a").step().close();
    // As if a write had come between the opening of the watch and the first segment.
    repo.rewrite(
        repo.files("segment").getLast(),
        repo.keys,
        (label, _) -> label.with("seen-at", "7 " + label.number("time")));
    FireweedRun ls = repo.ls(asked).requireExit(0);
    etcd.requireShown(ls, 4);
    assertThat(ls.err()).contains("may be older than that time");
  }

  @Test
  @Tag("release")
  void aTimeBeforeAChangeOfUsersHasNoBaseFromAfterIt() throws IOException {
    RecordedCluster etcd = only("etcd").write(2);
    TickingMachine a = agent(etcd, "a").write(1);
    String asked = repo.time();
    repo.now = repo.now.plusSeconds(10);
    etcd.addUser("ada");
    a.step().step();
    FireweedRun ls = repo.ls(asked).requireExit(3);
    etcd.requireShown(ls, 4);
    assertThat(ls.err()).contains("perhaps before this point");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  @Tag("release")
  void ticksGoOnFromTheFurtherSegmentOfAnotherMachine(boolean isEncrypted) throws IOException {
    encryptIf(isEncrypted);
    RecordedCluster etcd = only("etcd").write(2);
    repo.save(etcd, "b");
    TickingMachine a = agent(etcd, "a").write(1, 1);
    repo.save(etcd, "b");
    a.write(1);
    requireSound(etcd);

    // The other machine's segment ends inside a tick, and then the machine's own.
    repo.save(etcd.write(1), "b");
    a.write(1);
    requireSound(etcd);
    Files.delete(tick("a", 4));
    requireLatest(etcd, "");
    monitor().requireExit(0);
    a.write(1);
    a.step().write(1).close();
    etcd.requireShown(repo.ls("rev:8").requireExit(0), 8);
    requireSound(etcd);
  }

  @Test
  @Tag("release")
  void aTickThatBeginsInsideItsOwnSegmentCounts() throws IOException {
    RecordedCluster etcd = only("etcd").write(2);
    TickingMachine a = agent(etcd, "a").write(1);
    etcd.write(1);
    repo.save(etcd, "a/twin");
    a.write(1).close();
    requireSound(etcd);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  @Tag("release")
  void theTicksOfACloneAreRefusedUntilAHistoryIsNamed(boolean isEncrypted) throws IOException {
    encryptIf(isEncrypted);
    RecordedCluster common = only("left").write(2);
    repo.save(common, "a");
    String idle = repo.save(common, "b");
    endClusters();
    BackedUp.shell("cd '%s' && cp -a left right".formatted(folder));
    RecordedCluster right = only("right");
    TickingMachine clone = agent(right, "c").write(3);
    clone.close();
    RecordedCluster left = only("left");
    TickingMachine a = agent(left, "a").write(4);
    for (String point : List.of("latest", "rev:4", "rev:6")) {
      assertThat(repo.ls(point).requireExit(4).err()).contains(a.history(), clone.history());
    }
    assertThat(monitor().requireExit(3).err()).contains(Code.SEVERAL_HISTORIES.tag());
    assertThat(repo.verify().err()).contains("not of one cluster");
    repo.run("pin", "latest", "--name=x").requireExit(4);
    requireLatest(left, a.history());
    requireLatest(right, clone.history());
    left.requireShown(repo.ls("latest", idle).requireExit(3), 3);
    // A record parts the two lines by now, and both hold the revision that they share.
    repo.ls("rev:3").requireExit(4);
    left.requireShown(repo.ls("rev:3", idle).requireExit(0), 3);

    // Neither a new base nor expiry makes that go away.
    a.step().write(1).step(BackupJob.Scope.WITH_BASE).close();
    repo.run("expire", "", "--keep-last=1", "--now", "--confirm").requireExit(0);
    repo.ls("latest").requireExit(4);
    monitor().requireExit(3);
    repo.run("expire", "", "--history=" + clone.history(), "--confirm").requireExit(0);
    assertThat(repo.files("/c/")).isEmpty();
    requireSound(left);
  }

  private RecordedCluster compactBeyondTicks() throws IOException {
    RecordedCluster etcd = only("etcd").write(2);
    agent(etcd, "a").write(1, 1).close();
    agent(etcd.write(4).compact(8), "a").step().write(1).close();
    etcd.requireShown(repo.ls("rev:5").requireExit(0), 5);
    return etcd;
  }

  @Test
  @Tag("release")
  void ticksInAHoleEndTheirHistoryIfTheRunCannotDecryptThem() throws IOException {
    encryptIf(true);
    RecordedCluster etcd = compactBeyondTicks();
    assertThat(repo.files("/history-")).hasSize(2);
    repo.ls("rev:6").requireExit(5);
    requireSound(etcd);
  }

  @Test
  @Tag("release")
  void ticksInAHoleArePointsAndExpireWithTheirChain() throws IOException {
    RecordedCluster etcd = compactBeyondTicks();
    assertThat(repo.ls("rev:6").requireExit(3).err()).contains("in a gap");
    requireSound(etcd);

    repo.run("expire", "", "--keep-last=2", "--now", "--confirm").requireExit(0);
    assertThat(repo.files("tick-")).hasSize(3);
    repo.run("expire", "", "--keep-last=1", "--now", "--confirm").requireExit(0);
    assertThat(repo.files("tick-")).containsExactly(tick("a", 10));
    repo.ls("rev:5").requireExit(5);
    requireSound(etcd);
  }

  @Test
  @Tag("release")
  void aTickThatIsDeletedAfterTheListIsTakenFromItsSegment() throws IOException {
    RecordedCluster etcd = only("etcd").write(2);
    TickingMachine a = agent(etcd, "a").write(1, 1);
    try (ObjectStore store = Stores.open(repo.root.toString(), Map.of());
        Scratch scratch = new Scratch(folder)) {
      Catalog listed = Catalog.read(new Repository(store, repo.keys), "");
      a.write(1).step().step();
      assertThat(repo.files("tick-")).isEmpty();
      PointRequest request =
          new PointRequest(
              new Moment.Latest(),
              Optional.empty(),
              PointRequest.Shape.AS_IT_WAS,
              PointRequest.Dissent.REFUSED);
      BuiltPoint point = new PointBuilder(listed, request, scratch, Progress.NONE).build();
      assertThat(point.revision()).isEqualTo(6);
      assertThat(point.losses()).isEmpty();
      assertThat(point.warnings()).isEmpty();
      assertThat(
              new Audit(listed, scratch, Progress.NONE)
                  .whole(listed.folders().getFirst())
                  .findings())
          .isEmpty();
    }
  }

  @Test
  @Tag("release")
  void aLeaseThatOnlyATickKnowsComesBackWithItsTime() throws IOException {
    RecordedCluster etcd = only("etcd").write(2);
    TickingMachine a = agent(etcd, "a");
    etcd.lease(77);
    a.tick().close();
    assertThat(repo.run("verify", "latest").requireExit(0).err()).doesNotContain("lack the TTL");
    assertThat(
            restored("latest", "new")
                .members
                .etcdctl("lease", "timetolive", "4d", "--keys")
                .requireSuccess()
                .out())
        .contains("TTL(3600s)", "leased");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  @Tag("release")
  void aTickThatArrivesAfterARestoreCausesNoConflict(boolean isEarly) throws IOException {
    RecordedCluster old = only("old").write(2);
    TickingMachine a = agent(old, "a").write(1, 1);
    a.close();
    Path late = tick("a", 5);
    Path underWay = Files.move(late, folder.resolve("under-way"));
    RecordedCluster next = restored("latest", "new", "--bump=1000");
    if (isEarly) {
      Files.move(underWay, late);
    }
    agent(next, "a").write(1).close();
    if (!isEarly) {
      Files.move(underWay, late);
    }
    requireLatest(next, "");
    repo.verify().requireExit(0);
    assertThat(monitor().requireExit(3).err())
        .contains("@rev:5")
        .doesNotContain(Code.SEVERAL_HISTORIES.tag());
    old.requireShown(repo.ls("rev:4").requireExit(0), 4);
    old.requireShown(repo.ls("latest", a.history()).requireExit(0), 5);
  }

  @Test
  @Tag("release")
  void ticksDoNotBringBackRowsThatAWitnessSpeaksAgainst() throws IOException {
    RecordedCluster etcd = only("etcd").write(2);
    agent(etcd, "a").write(1, 1).close();
    Map<Path, byte[]> ticks = new TreeMap<>();
    for (Path file : repo.files("tick-")) {
      ticks.put(file, Files.readAllBytes(file));
    }
    repo.save(etcd, "a", Due.WITNESS);
    for (Map.Entry<Path, byte[]> tick : ticks.entrySet()) {
      Files.write(tick.getKey(), tick.getValue());
    }
    repo.rewrite(
        repo.files("witness").getLast(), repo.keys, (label, _) -> label.with("hash", 12_345));
    etcd.requireShown(repo.ls("latest").requireExit(3), 3);
    assertThat(repo.ls("rev:5").requireExit(3).out()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"c", "a/clone"})
  @GateCases(1)
  void anIdleClusterContradictsTheTicksOfACloneThatIsGone(String machine) throws IOException {
    repo.save(only("left").write(2), "a");
    endClusters();
    BackedUp.shell("cd '%s' && cp -a left right".formatted(folder));
    RecordedCluster left = only("left");
    TickingMachine a = agent(left, "a");
    RecordedCluster right = only("right");
    TickingMachine clone = agent(right, machine);
    right.write(3);
    clone.tickWithClaim().close();
    left = only("left");
    BackupReport report = a.report();
    assertThat(repo.ls("latest").requireExit(4).err()).contains(clone.history());
    assertThat(monitor().requireExit(3).err()).contains(Code.SEVERAL_HISTORIES.tag());
    requireLatest(left, report.history());
    assertThat(report.problems().getFirst().hint().text()).contains("fireweed accept");
    assertThat(a.report().history()).isEqualTo(report.history());
  }

  /// A recovery may choose its point before the claim would have passed to this agent.
  @Test
  @Tag("release")
  void anAgentWhoseWatchHasEndedDoesNotWaitForTheClaim() throws IOException {
    RecordedCluster etcd = only("etcd").write(2);
    TickingMachine writer = agent(etcd, "a");
    TickingMachine other = agent(etcd, "b");
    etcd.write(1);
    writer.tickWithClaim().close();
    long last = etcd.write(1).revision();
    other.await(standing -> standing.seenRevision() == last);
    other.tickOnce();
    etcd.close();
    other.await(standing -> !standing.isWatching());

    other.tickOnce();

    etcd.requireShown(repo.ls("latest").requireExit(0), last);
  }

  @Test
  @Tag("release")
  void messagesAfterAnOutageAllowForTheTicks() throws IOException {
    TickingMachine a = agent(only("etcd").write(2), "a").write(1, 1);
    String lastTick = repo.now.truncatedTo(ChronoUnit.SECONDS).toString();
    endClusters();

    assertThatThrownBy(a::step)
        .hasMessageContaining("revision 3 by the last backup run, not counting")
        .isInstanceOfSatisfying(
            Fault.class,
            fault ->
                assertThat(fault.hint().orElseThrow().text())
                    .contains("endpoint status --endpoints"));
    assertThat(repo.ls("latest").requireExit(0).err()).contains("old (" + lastTick);
  }
}
