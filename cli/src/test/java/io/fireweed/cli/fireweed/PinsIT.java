package io.fireweed.cli.fireweed;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.archive.catalog.Moment;
import io.fireweed.archive.object.Keys;
import io.fireweed.archive.object.Repository;
import io.fireweed.archive.pin.Pin;
import io.fireweed.archive.retention.Keep;
import io.fireweed.cli.fireweed.BackedUp.Due;
import io.fireweed.fixtures.Eventually;
import io.fireweed.fixtures.GateCases;
import io.fireweed.restore.point.Pinning;
import io.fireweed.restore.point.ScratchFolders;
import io.fireweed.restore.repository.OpenRepository;
import io.fireweed.store.open.Stores;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadInfo;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// `fireweed pin`, and what retention makes of a pin.
@Tag("restore")
@Tag("gate")
@Execution(ExecutionMode.CONCURRENT)
class PinsIT extends TickScene {
  private FireweedRun expire(String... more) {
    return repo.run(
            "expire",
            "",
            Stream.concat(Stream.of("--keep-last=1", "--now"), Stream.of(more)).toArray())
        .requireExit(0);
  }

  /// Goes on to a chain that has none of the revisions so far.
  private void startChain(RecordedCluster etcd) throws IOException {
    repo.save(etcd.write(2), "a");
    repo.save(etcd.compact(etcd.revision()), "a", Due.BASE);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  @GateCases(1)
  void aPinKeepsItsChainUntilItIsRemoved(boolean isEncrypted) throws IOException {
    encryptIf(isEncrypted);
    RecordedCluster etcd = only("etcd").write(2);
    String history = repo.save(etcd, "a");
    repo.save(etcd.write(2), "a");
    repo.run("pin", "rev:4", "--name=before").requireExit(0);

    startChain(etcd);
    startChain(etcd);
    expire("--confirm");
    assertThat(repo.files("base-")).hasSize(2);
    etcd.requireShown(repo.ls("pin:before").requireExit(0), 4);
    FireweedRun points = monitor().requireExit(0);
    assertThat(points.out()).contains("before: revision 4");
    assertThat(points.err()).isEmpty();
    assertThat(repo.run("expire", "", "--history=" + history, "--confirm").requireExit(4).err())
        .contains("the pin before", "--remove before")
        .doesNotContain("plan");

    repo.run("pin", "", "--remove=before").requireExit(0);
    expire("--confirm");
    repo.ls("pin:before").requireExit(5);
    repo.ls("rev:4").requireExit(5);
    requireSound(etcd);
  }

  @Test
  @Tag("release")
  void aHistoryThatAPlanNeedsIsOnlyThinnedOut() throws IOException {
    RecordedCluster etcd = only("etcd").write(2);
    String history = repo.save(etcd, "a");
    Path plans = Files.createDirectories(repo.root.resolve("plans"));
    Files.writeString(
        plans.resolve("plan-0123456789abcdef-point.txt"),
        "object " + repo.files("/base-").getFirst().getFileName() + "\n");

    assertThat(repo.run("expire", "", "--history=" + history, "--confirm").requireExit(4).err())
        .contains("a recovery plan", "prod/a/" + history, "--keep-last 1")
        .doesNotContain("plan-*", "pin");
  }

  @Test
  @Tag("release")
  void monitoringNamesAWayOutForAClusterThatWasRemoved() throws IOException {
    RecordedCluster etcd = only("etcd").write(2);
    repo.cluster = "gone";
    String history = repo.save(etcd, "a");
    assertThat(repo.run("points", "", "--max-age=10m").requireExit(3).err())
        .contains("stop monitoring it")
        .doesNotContain("expire");
    repo.cluster = "prod";
    repo.now = Instant.now().minusSeconds(30);
    repo.save(etcd, "a");

    String advice = "expire %s --history %s".formatted(repo.root, history);
    assertThat(repo.run("points", "", "--max-age=10m").requireExit(3).err())
        .containsOnlyOnce("removed on purpose")
        .contains("--cluster", advice);
    assertThat(repo.run("status", "").requireExit(3).err()).contains("removed on purpose", advice);
    repo.run("points", "", "--max-age=10m", "--cluster=prod").requireExit(0);
    repo.run("expire", "", "--history=" + history, "--confirm").requireExit(0);
    repo.run("points", "", "--max-age=10m").requireExit(0);
  }

  @Test
  @Tag("release")
  void aBackupWithTheClockAYearAheadEndsNoPin() throws IOException {
    repo.keep = Optional.of(new Keep(1, 0, 0, 0, 0, 0));
    RecordedCluster etcd = only("etcd").write(2);
    repo.save(etcd, "a");
    repo.run("pin", "latest", "--name=before", "--for=30d").requireExit(0);
    repo.now = repo.now.plus(Duration.ofDays(365));
    startChain(etcd);
    repo.now = repo.now.minus(Duration.ofDays(365));
    startChain(etcd);
    expire("--confirm");
    etcd.requireShown(repo.ls("pin:before").requireExit(0), 3);
  }

  /// No rule of a bucket heeds a pin.
  @Test
  void pointsWarnsOfAPinWhoseObjectsAreGone() throws IOException {
    RecordedCluster etcd = only("etcd").write(2);
    repo.save(etcd, "a");
    repo.save(etcd.write(2), "a");
    Path base = repo.files("/base-").getFirst();
    Path segment = repo.files("/segment-").getFirst();
    repo.run("pin", "rev:4", "--name=before").requireExit(0);
    repo.run("pin", "rev:4", "--name=brief", "--for=1ms").requireExit(0);
    startChain(etcd);
    repo.run("pin", "latest", "--name=after").requireExit(0);

    Files.delete(segment);
    assertThat(monitor().requireExit(0).err())
        .contains("warning: pin before: an incremental backup", "and revision 4");
    Files.delete(base);
    assertThat(repo.run("points", "").requireExit(0).err())
        .contains(
            "warning: pin before", base.getFileName() + " of history", "is gone", "--remove before")
        .doesNotContain("pin brief", "pin after");

    repo.run("pin", "", "--remove=before").requireExit(0);
    assertThat(monitor().requireExit(0).err()).isEmpty();
  }

  @Test
  @Tag("release")
  void anEndedPinGoesAsTheDryRunSays() throws IOException {
    RecordedCluster etcd = only("etcd").write(2);
    repo.save(etcd, "a");
    repo.run("pin", "latest", "--name=brief", "--for=1ms").requireExit(0);
    assertThat(expire("--confirm").err()).doesNotContain("has ended");
    repo.now = Instant.now();
    startChain(etcd);
    String told = expire().out();
    assertThat(repo.files("pin-")).hasSize(1);
    FireweedRun done = expire("--confirm");
    assertThat(done.err()).contains("the pin brief has ended");
    assertThat(done.out())
        .isEqualTo(told.replace("would delete", "deleted").replace("would mark", "marked"));
    assertThat(repo.files("pin-")).isEmpty();
    assertThat(repo.files("base-")).hasSize(1);
  }

  @ParameterizedTest
  @ValueSource(longs = {5, 6})
  @Tag("release")
  void aPointInTheTicksOfADeadAgentBecomesASegment(long revision) throws IOException {
    RecordedCluster etcd = only("etcd").write(2);
    agent(etcd, "a").write(1, 2).close();
    repo.run("pin", "rev:" + revision, "--name=last").requireExit(0);
    assertThat(repo.files("pin-").getFirst())
        .content()
        .contains("segment-")
        .doesNotContain("tick-");
    requireSound(etcd);

    // Its machine comes back, and saves the same revisions again.
    startChain(etcd);
    startChain(etcd);
    expire("--confirm");
    assertThat(repo.files("tick-")).isEmpty();
    etcd.requireShown(repo.ls("pin:last").requireExit(0), revision);
    requireSound(etcd);
  }

  @Test
  @Tag("release")
  void aPinWaitsForTheSegmentOfAnAgentThatLivesAndTakesItsName() throws IOException {
    // So that its head is fresh however long this takes.
    repo.now = repo.now.plusSeconds(7200);
    RecordedCluster etcd = only("etcd").write(2);
    TickingMachine a = agent(etcd, "a").write(1);
    assertThat(pinLatest(() -> a.write(1).step())).isEqualTo(4);
    assertThat(repo.files("segment-")).singleElement().asString().contains("-000000000005-");
    etcd.requireShown(repo.ls("pin:last").requireExit(0), 4);
    repo.run("pin", "latest", "--name=last").requireExit(4);
  }

  /// A listing can miss both a new segment and the ticks that it has replaced.
  @Test
  @Tag("release")
  void aPinGoesOnWaitingWhileItsRevisionIsNotListed() throws IOException {
    repo.now = repo.now.plusSeconds(7200);
    RecordedCluster etcd = only("etcd").write(2);
    TickingMachine a = agent(etcd, "a").write(1);
    CompletableFuture<Long> pausesBefore = new CompletableFuture<>();
    FutureTask<Long> pinned =
        new FutureTask<>(() ->
            pinLatest(() -> {
              Files.delete(tick("a", 4));
              pausesBefore.complete(pausesOf(Thread.currentThread()));
            }));
    Thread pinning = Thread.ofPlatform().start(pinned);
    Eventually.within(
        Duration.ofMinutes(1),
        () -> "the pin to have looked between two pauses",
        () ->
            pinned.isDone()
                || (pausesBefore.isDone() && pausesOf(pinning) >= pausesBefore.join() + 2));

    a.step();

    assertThat(pinned).succeedsWithin(Duration.ofMinutes(1)).isEqualTo(4L);
  }

  /// As after `auth enable`, which ends the agent's watch.
  @Test
  @Tag("release")
  void aPinOfTheNewestPointTakesTheFullSnapshotThatHasSkippedIt() throws IOException {
    repo.now = repo.now.plusSeconds(7200);
    RecordedCluster etcd = only("etcd").write(2);
    TickingMachine a = agent(etcd, "a").write(1);

    long pinned =
        pinLatest(() -> {
          a.close();
          Files.delete(tick("a", 4));
          repo.save(etcd.write(2).compact(etcd.revision()), "a", Due.BASE);
        });

    assertThat(pinned).isEqualTo(6);
    etcd.requireShown(repo.ls("pin:last").requireExit(0), 6);
  }

  private static long pausesOf(Thread thread) {
    ThreadInfo state = ManagementFactory.getThreadMXBean().getThreadInfo(thread.threadId());
    return state == null ? 0 : state.getWaitedCount();
  }

  private interface Meanwhile {
    void run() throws IOException;
  }

  /// {@return the revision of the pin `last`}
  ///
  /// @param meanwhile what happens when the pin begins to wait for the agent
  private long pinLatest(Meanwhile meanwhile) throws IOException {
    Consumer<String> waits =
        _ -> {
          try {
            meanwhile.run();
          } catch (IOException failure) {
            throw new UncheckedIOException(failure);
          }
        };
    try (OpenRepository access =
        new OpenRepository(
            new Repository(Stores.open(repo.root.toString(), Map.of()), repo.keys),
            Optional.empty())) {
      Pinning.Wish wish =
          new Pinning.Wish(
              new Moment.Latest(),
              Optional.empty(),
              "last",
              Pin.Maker.OPERATOR,
              repo.now,
              Optional.empty(),
              Optional.empty());
      return new Pinning(
              access, new ScratchFolders(Map.of(), List.of(folder)), waits, InstantSource.system())
          .pin(wish)
          .revision();
    }
  }

  @Test
  @Tag("release")
  void encryptedTicksBecomeASegmentOnlyWithTheRecipients() throws IOException {
    Keys.Pair pair = Keys.newPair();
    repo.encrypted(pair);
    RecordedCluster etcd = only("etcd").write(2);
    agent(etcd, "a").write(1).close();
    assertThat(repo.run("pin", "latest", "--name=last").requireExit(4).err())
        .contains("only in temporary increments", "@rev:3");
    Path settings =
        Files.writeString(
            folder.resolve("fireweed.yaml"),
            """
            repository: %s
            cluster: {name: prod, endpoints: "%s"}
            backup: {work-dir: work}
            encryption: {recipients: %s, identity-file: %s}
            """
                .formatted(repo.root, plan.endpoints(), pair.recipient(), repo.kit));
    repo.run("pin", "rev:4", "--name=last", "-c", settings).requireExit(0);
    Files.delete(tick("a", 4));
    etcd.requireShown(repo.ls("pin:last").requireExit(0), 4);
  }

  @Test
  @Tag("release")
  void ticksOfALineThatWasRestoredBecomeNoSegment() throws IOException {
    RecordedCluster old = only("old").write(2);
    repo.save(old, "b");
    TickingMachine a = agent(old, "a");
    repo.save(old.write(1), "b");
    a.step().write(1).close();
    repo.restore("latest", plan, folder.resolve("new"), "--bump=1000").requireExit(0);
    // The record lies with the route of the restore, which need not be that of the pin.
    Path record = repo.files("restore-").getFirst();
    String other = record.toString().contains("/prod/a/") ? "b" : "a";
    Files.move(
        record,
        repo.files("/" + other + "/.*/history-").getFirst().resolveSibling(record.getFileName()));
    assertThat(repo.run("pin", "latest", "--name=last").requireExit(4).err())
        .contains("of a history that was restored");
    RecordedCluster next = only("new");
    repo.save(next, "a");
    requireSound(next);
  }
}
