package io.fireweed.it.node.agents;

import static io.fireweed.it.backup.RunningAgent.stored;
import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.agent.status.AgentAlarm.Kind;
import io.fireweed.agent.status.Coverage;
import io.fireweed.api.rpc.AuthUserAddRequest;
import io.fireweed.archive.catalog.BackupChain;
import io.fireweed.archive.catalog.Folder;
import io.fireweed.archive.catalog.Moment;
import io.fireweed.archive.object.ObjectKind;
import io.fireweed.archive.object.ObjectName;
import io.fireweed.archive.pin.Pins;
import io.fireweed.archive.point.PointBuilder;
import io.fireweed.archive.point.choose.PointRequest;
import io.fireweed.backup.workdir.KeptHead;
import io.fireweed.client.Rpc;
import io.fireweed.fixtures.Eventually;
import io.fireweed.fixtures.LoggedProcess;
import io.fireweed.format.disk.LocalDisk;
import io.fireweed.format.fault.Code;
import io.fireweed.it.backup.RunningAgent;
import io.fireweed.it.node.site.Box;
import io.fireweed.it.node.site.Call;
import io.fireweed.it.node.site.Scenarios;
import io.fireweed.it.node.site.Site;
import io.fireweed.store.ObjectStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Recoveries of clusters that agents back up. Those go on running, as on real machines.
@Tag("guards")
@Tag("release")
class AgentsIT extends Scenarios {
  private final List<RunningAgent> agents = new ArrayList<>();

  private final List<Box> backedBy = new ArrayList<>();

  @AfterEach
  void stopAgents() throws IOException {
    while (!agents.isEmpty()) {
      agents.removeLast().close();
    }
    backedBy.clear();
  }

  private RunningAgent start(Box box) throws IOException {
    backedBy.add(box);
    agents.add(box.agent());
    return agents.getLast();
  }

  /// Leaves a write that only ticks hold. {@return its revision}
  private long begin(Box... backing) throws IOException {
    site.every = "1h";
    site.all().forEach(Box::start);
    long first = site.write("base");
    for (Box box : backing) {
      start(box).awaitWatching(first);
    }
    // An agent watches before its first run has written the head.
    Eventually.within(
        Site.PATIENCE,
        agents.getFirst()::log,
        () -> site.catalog().folders().stream().allMatch(folder -> folder.head().isPresent()));
    return ticked("ticked");
  }

  private long ticked(String word) {
    long revision = site.write(word);
    agents.getFirst().await(stored(revision));
    return revision;
  }

  private void tick(LoggedProcess agent) {
    agent.awaitLog("; watching");
    long ticked = site.write("ticked");
    agent.await(
        Site.PATIENCE,
        "a tick",
        () ->
            site.catalog().folders().stream().anyMatch(folder -> folder.lastRevision() == ticked));
  }

  private void requireAgentsGoOn() throws IOException {

    for (Box box : site.all()) {
      if (!backedBy.contains(box)) {
        start(box);
      }
    }
    long revision = site.write("afterwards");
    agents.forEach(agent ->
        agent.await(
            stored(revision)
                .and(coverage ->
                    coverage.contradictionCount() == 0
                        && coverage.alarms().stream()
                            .allMatch(alarm -> alarm.text().contains("all machines share")))));
    m1.fireweed("verify " + site.repository).ends(0);
    m1.fireweed("get " + site.repository + "@latest last").ends(0, "afterwards");
    for (ObjectStore.Entry file : site.catalog().repository().store().list("plans/")) {
      assertThat(Files.readString(site.store().resolve(file.name()))).doesNotContain("tick-");
    }
  }

  @Test
  @Tag("sample")
  void ticksAfterARestoreShowThatItIsNotTheNewestPoint() throws IOException {
    site.size = 1;
    begin(m1);
    Path restored = m1.home.resolve("restored");
    m1.fireweed("restore @latest --members m1=" + m1.peerUrl + " --output-dir " + restored).ends(0);
    long paid = ticked("paid");
    m1.wipe();
    stopAgents();
    Site.run("mv", restored.resolve("m1"), m1.data);
    site.expectLost("paid");
    m1.start();
    m1.header();

    m1.node("wait --all --timeout 1s").ends(6, "gone on to " + paid);
    m1.fireweed("backup").ends(3, "the old one went on after that restore", "@rev:" + paid);
    m1.fireweed("backup").ends(0);
  }

  @Test
  void anAgentThatStartsWithoutTheBackupDiskSaysSoAtOnce() throws IOException {
    site.size = 1;
    site.begin();
    Path unmounted = Files.move(site.store(), site.folder.resolve("unmounted"));
    RunningAgent agent = start(m1);
    agent.awaitLog("the backup failed");

    m1.fireweed("status").ends(3, Code.BACKUPS_NOT_FOUND, "mount its disk");

    Files.move(unmounted, site.store());
    agent.await(Coverage::isCovered);
    m1.fireweed("points").ends(0, m1.id + " (m1)");
    m1.fireweed("points -w json").ends(0, "\"member\":\"m1\"");
  }

  @Test
  void aRecoveryDoesNotRemindOfAnAgentThatRuns() throws IOException {
    site.size = 1;
    begin(m1);
    m1.wipe();
    assertThat(m1.node("recover").ends(0, "node wait --all").text())
        .doesNotContain("start its backups");

    stopAgents();
    m1.wipe();
    m1.node("recover").ends(0, "start its backups");
  }

  /// As from an agent that was paused.
  @Test
  @Tag("soak")
  void aTickThatComesAfterTheRecoveryIsToldByItsMachine() throws IOException {
    long paid = begin(m1);
    site.lose(m1, m2, m3);
    stopAgents();
    Folder folder = site.catalog().folders().getFirst();
    Path late = Files.createDirectory(site.folder.resolve("late"));
    for (ObjectName tick : folder.all(ObjectKind.TICK)) {
      Files.move(site.store().resolve(folder.path() + tick), late.resolve(tick.text()));
    }
    site.onEach(site.all(), "recover", 0);
    site.expectLost("ticked");
    site.backup(m2);

    Site.run("cp", "-r", late + "/.", site.store().resolve(folder.path()));

    m1.fireweed("backup").ends(3, "the old one went on after that restore", "@rev:" + paid);
    m3.fireweed("backup").ends(0);
  }

  @Test
  void withAllDisksLostTheTicksComeBack() throws IOException {
    begin(m1, m2, m3);
    site.lose(m1, m2, m3);
    assertThat(site.recover()).contains("and what the agents stored after that");
    site.requireRecovered();
    requireAgentsGoOn();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aMachineWithAStandbyBuildsTheSameDbAsThoseWithout(boolean hasDisk) throws IOException {
    m2.settings = "capture: off\ndrill: off\nstandby: {dir: standby}";
    long ticked = begin(m1);
    try (RunningAgent spare = m2.agent()) {
      if (hasDisk) {
        stopAgents();
        site.write("on-disk");
        site.kill(site.all());
        site.lose(m2);
      } else {
        site.lose(m1, m2, m3);
      }
      Instant lost = site.now();
      spare.await(keeps(kept -> kept.revision() == ticked && kept.time().isAfter(lost)));

      assertThat(site.recover()).containsOnlyOnce("comes from the standby");

      site.requireRecovered();
      long last = site.write("followed");
      site.backup(m1);
      spare.await(keeps(kept -> kept.revision() == last));
    }
  }

  @Test
  void theNextPlanDoesWithoutAStandbyWhoseBaseOthersCannotRead() throws IOException {
    site.begin();
    m1.ask(client ->
        client.ask(
            Rpc.USER_ADD, AuthUserAddRequest.newBuilder().setName("new").setPassword("x").build()));
    site.backup(m1);
    long last = site.write("newest");
    site.backup(m1);
    site.backup(m2);
    m3.settings = "capture: off\ndrill: off\nstandby: {dir: standby}";
    try (RunningAgent spare = m3.agent()) {
      spare.await(keeps(kept -> kept.revision() == last));
    }
    site.lose(m1, m2, m3);
    BackupChain chosen =
        PointBuilder.locate(
                site.catalog(),
                new PointRequest(
                    new Moment.Latest(),
                    Optional.empty(),
                    PointRequest.Shape.COMPACTED,
                    PointRequest.Dissent.REFUSED))
            .chain();
    Path base = site.store().resolve(chosen.folder().path() + chosen.base());
    byte[] bytes = Files.readAllBytes(base);
    bytes[bytes.length - 30] ^= 1;
    Files.write(base, bytes);
    m1.fireweed("recover").ends(0);
    m1.fireweed("recover cancel").ends(0);

    assertThat(site.recover())
        .doesNotContain("comes from the standby")
        .contains("after a cancelled plan");

    site.requireRecovered();
  }

  static Predicate<Coverage> keeps(Predicate<Coverage.Mark> standby) {
    return coverage -> coverage.standby().filter(standby).isPresent();
  }

  @Test
  void aDiskAddsToTheTicksAndOneBehindThemTakesNothingAway() throws IOException {
    site.every = "1h";
    site.all().forEach(Box::start);
    long first = site.write("base");
    try (LoggedProcess killed = m1.agentProcess()) {
      killed.awaitLog("revision " + first);
      m3.kill();
      tick(killed);
    }
    site.write("on-disk");
    m1.kill();
    site.lose(m2);
    assertThat(site.recover()).contains("and the disk of m1");
    site.requireRecovered();
    site.requireBackupsGoOn();
  }

  @Test
  void aPlanGoesBackToARevisionInTicks() throws IOException {
    long good = begin(m1);
    Map<String, String> then = Map.copyOf(site.acknowledged);
    ticked("bad");
    site.lose(m1, m2, m3);
    m1.fireweed("recover --at rev:" + good).ends(0);
    site.forgetAllBut(then);
    site.recover();
    site.requireRecovered();
    requireAgentsGoOn();
  }

  private void spoolWhileAway(Box box) throws IOException {
    Files.createSymbolicLink(site.store(), Files.createDirectory(site.folder.resolve("disk")));
    begin(box);
    spool(box);
  }

  private void spool(Box box) throws IOException {
    spool(box, () -> {});
  }

  private void spool(Box box, Runnable beforeTheLoss) throws IOException {
    Files.move(site.folder.resolve("disk"), site.folder.resolve("away"));
    long revision = site.write("spooled");
    Eventually.within(
        Site.PATIENCE,
        agents.getFirst()::log,
        () -> {
          try (Stream<Path> all = Files.walk(box.home.resolve("work"))) {
            return all.anyMatch(
                file -> file.toString().matches(".*/spool/.*-\\d+-0*" + revision + "-.*"));
          }
        });
    beforeTheLoss.run();
    site.lose(m1, m2, m3);
    stopAgents();
    Files.move(site.folder.resolve("away"), site.folder.resolve("disk"));
  }

  @Test
  void aSpoolIsUploadedBeforeTheReport() throws IOException {
    spoolWhileAway(m2);
    assertThat(site.recover()).contains("that waited in this machine's spool");
    site.requireRecovered();

    requireAgentsGoOn();
  }

  @Test
  void aSpoolThatWasPutAsideIsUploadedToo() throws IOException {
    spoolWhileAway(m2);
    Path spool = Path.of(Site.run("find", m2.home.resolve("work"), "-name", "spool").strip());
    Files.move(spool, spool.resolveSibling("spool-aside-1"));

    assertThat(site.recover()).contains("that waited in this machine's spool");
    assertThat(m1.keys()).isEqualTo(site.acknowledged);
  }

  @Test
  void aSpoolIsFoundUnderAnEarlierMachineId() throws IOException {
    spoolWhileAway(m2);
    m2.id = "reinstalled";

    m2.fireweed(
            "restore @latest --dry-run --members m2=%s --output-dir %s"
                .formatted(m2.peerUrl, m2.data))
        .ends(3, "this machine has saved");
    site.finish(
        List.of(
            m1.node("recover"), m2.node("recover --peer-urls " + m2.peerUrl), m3.node("recover")),
        0);
    assertThat(m1.keys()).isEqualTo(site.acknowledged);
  }

  @Test
  void aClusterThatWasRestoredWithoutASpoolIsNotJoinedInSilence() throws IOException {
    spoolWhileAway(m2);
    restore(site.repository, List.of(m1));
    site.expectLost("spooled");

    String join = "join --peer-urls " + m2.peerUrl;
    m2.node(join).ends(4, "this machine has saved revision", "spool");
    m2.node(join + " --directory ignore").ends(0);
  }

  @Test
  @Tag("sample")
  void aRestoreThatLacksTheSpoolIsNotStarted() throws IOException {
    spoolWhileAway(m2);
    restoreDirectories("@latest", site.all());

    m2.node("start --timeout 5s").ends(4, "to its spool");
    site.all().forEach(Box::start);
    m2.node("wait --all").ends(0, "warning", "to its spool");

    site.kill(site.all());
    site.onEach(site.all(), "recover --directory ignore", 0);
    site.requireRecovered();
  }

  @Test
  void membersThatOnlyASpoolKnowsAreAsked() throws IOException {
    Path disk = Files.createDirectory(site.folder.resolve("disk"));
    Files.createSymbolicLink(site.store(), disk);
    site.size = 1;
    site.begin();
    start(m1).awaitWatching(m1.header().getRevision());
    Path away = Files.move(disk, site.folder.resolve("away"));
    String repository = site.repository;
    site.repository = "file:" + away;
    growFromOne();
    site.repository = repository;
    long revision = site.write("grown");
    Eventually.within(
        Site.PATIENCE,
        agents.getFirst()::log,
        () ->
            KeptHead.all(m1.home.resolve("work"), _ -> {}).stream()
                .anyMatch(kept -> kept.head().revision() == revision));
    stopAgents();
    m1.wipe();
    m2.header();
    Files.move(away, disk);

    m1.node("recover").ends(4, "cannot recover while a quorum is running");
  }

  @Test
  void aSpoolIsNotForgottenAfterAPlanAndARestore() throws IOException {
    spoolWhileAway(m3);
    site.onEach(List.of(m1, m2), "recover --lost m3 --without m3", 0);
    site.expectLost("spooled");
    site.backup(m1);
    site.lose(m1, m2);
    restore(site.repository, List.of(m1));

    String join = "join --peer-urls " + m3.peerUrl;
    m3.node(join).ends(4, "this machine has saved revision", "spool");
    m3.node(join + " --directory ignore").ends(0);
  }

  @Test
  void oldCopiesThatHavePassedASpoolAreNotJoined() throws IOException {
    Files.createSymbolicLink(site.store(), Files.createDirectory(site.folder.resolve("disk")));
    begin(m1);
    List<Path> images = copiesOfTheOthers();
    spool(m1);
    startOldCopies(images);
    IntStream.range(0, 40).forEach(_ -> m2.put("other"));

    m1.node("join").ends(4, "reads differently than this machine's spool");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aSpoolThatComesAfterTheReportsIsComparedWithTheirDisks(boolean areOldCopies)
      throws IOException {
    Files.createSymbolicLink(site.store(), Files.createDirectory(site.folder.resolve("disk")));
    begin(m1);
    List.of(m2, m3).forEach(site::backup);
    spoolAndStartTheOthers(areOldCopies);
    IntStream.range(0, 9).forEach(i -> m2.put("other-" + i));
    m2.noteCommitted();
    site.kill(site.all());
    List<Call> first = List.of(m2.node("recover"), m3.node("recover"));
    Eventually.within(
        Site.PATIENCE,
        first::toString,
        () -> !site.plans().all().isEmpty() && site.plan().reports().size() == 2);
    first.forEach(Call::abandon);

    if (areOldCopies) {
      m1.node("recover").ends(4, "has not been compared", "recover cancel");
      m1.fireweed("recover cancel").ends(0);
    }

    site.onEach(site.all(), "recover", areOldCopies ? 3 : 0);
    assertThat(m1.keys()).containsKey("spooled");
  }

  /// Only a segment has users, so the point has those of the last.
  @Test
  void aUserOnADiskBehindTheTicksIsToldAlsoOnTheFirstMachine() throws IOException {
    // An election would end the watch, and the next backup would save the user.
    site.etcdFlags = "--election-timeout 5000";
    begin(m3);
    // After a snapshot for one change, the agent takes no other before its next run.
    m2.addUser("early");
    agents.getFirst().awaitLog("because users or roles changed");
    m2.addUser("late");
    m2.noteCommitted();
    m1.header();
    m2.noteCommitted();
    m1.header();
    m1.signal("STOP");
    Path image = m1.image("image");
    m1.signal("CONT");
    ticked("later");
    site.lose(m1, m2, m3);
    stopAgents();
    m1.putBack(image);

    List<Call> calls = site.all().stream().map(box -> box.node("recover")).toList();

    calls.getFirst().ends(3, "users or roles");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aBackupFindsTheSpoolOfAnEarlierAddress(boolean areOldCopies) throws IOException {
    Files.createSymbolicLink(site.store(), Files.createDirectory(site.folder.resolve("disk")));
    begin(m1);
    spoolAndStartTheOthers(areOldCopies);
    site.repository = "file:" + site.folder.resolve("disk");

    m1.fireweed("backup").ends(areOldCopies ? 3 : 0, "earlier address");

    m1.fireweed("ls @latest").ends(areOldCopies ? 4 : 0);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void copiesThatHavePassedTheSpoolOfAnEarlierAddressAreAnAlarm(boolean isHeadDamaged)
      throws IOException {
    Files.createSymbolicLink(site.store(), Files.createDirectory(site.folder.resolve("disk")));
    Path kit = site.folder.resolve("kit.txt");
    m1.fireweed("init --encrypt --output " + kit).ends(0);
    site.settings = Site.run("sed", "-n", "s/^#> //p", kit);
    site.begin();
    List<Path> images = copiesOfTheOthers();
    start(m1).awaitWatching(m1.header().getRevision());
    spool(
        m1,
        () ->
            Eventually.within(
                Site.PATIENCE, agents.getFirst()::log, () -> hasSpooledSegmentsOnly(m1)));
    startOldCopies(images);
    IntStream.range(0, 20).forEach(i -> m2.put("other-" + i));
    site.repository = "file:" + site.folder.resolve("disk");

    if (isHeadDamaged) {
      Files.writeString(site.folder.resolve("disk/prod/" + m1.id + "/head"), "cut");
    }

    m1.fireweed("backup").ends(3, Code.CLUSTER_CONTRADICTS_BACKUPS, "that waited in the spool");
  }

  @Test
  void theSpoolOfAnEarlierAddressThatCannotBeReadIsAnAlarm() throws IOException {
    spoolWhileAway(m2);
    restore(site.repository, List.of(m1));
    site.repository = "file:" + site.folder.resolve("disk");
    m2.listed = Optional.of(List.of(m1));
    Path spool = Path.of(Site.run("find", m2.home.resolve("work"), "-name", "spool").strip());
    Files.move(spool, site.folder.resolve("spool"));
    Files.createSymbolicLink(spool, spool);

    m2.fireweed("backup").ends(3, "spool of an earlier address");
  }

  @Test
  void aTimeInsideASegmentThatAnAgentHasDatedIsExact() throws IOException {
    site.size = 1;
    long wanted = begin(m1);
    Instant time = site.now();
    ticked("bad");
    Eventually.within(
        Site.PATIENCE,
        agents.getFirst()::log,
        () -> {
          site.backup(m1);
          return site.catalog().folders().stream()
              .allMatch(folder -> folder.all(ObjectKind.TICK).isEmpty());
        });

    Call plan = m1.fireweed("recover --dry-run --at " + time).ends(0, "revision " + wanted);

    assertThat(plan.text()).doesNotContain(Code.WRITES_MISSING.tag());
  }

  @Test
  void theSpoolOfAnEarlierAddressRevivesNoHistory() throws IOException {
    spoolWhileAway(m2);
    restore(site.repository, List.of(m1));
    site.expectLost("spooled");
    site.backup(m1);
    site.repository = "file:" + site.folder.resolve("disk");
    m2.listed = Optional.of(List.of(m1));

    m2.fireweed("backup").ends(3, "its cluster was restored meanwhile");

    m1.fireweed("ls @latest").ends(0);
  }

  private static boolean hasSpooledSegmentsOnly(Box box) throws IOException {
    try (Stream<Path> all = Files.walk(box.home.resolve("work"))) {
      return all.noneMatch(file -> file.toString().matches(".*/spool/.*/tick-.*"));
    }
  }

  /// Only `m1` has a spool. The others start on directories from before its writes, or after.
  private void spoolAndStartTheOthers(boolean areOldCopies) throws IOException {
    List<Path> images = copiesOfTheOthers();
    List<Path> later = new ArrayList<>();
    spool(m1, () -> later.addAll(imagesAtTheEnd()));
    startOldCopies(areOldCopies ? images : later);
  }

  /// {@return the directories of `m2` and `m3` with all writes}
  private List<Path> imagesAtTheEnd() {
    m2.noteCommitted();
    site.kill(site.all());
    return List.of(m2.image("later"), m3.image("later"));
  }

  @Test
  void aSpoolFindsItsStoreUnderAnotherAddress() throws IOException {
    spoolWhileAway(m2);
    site.all()
        .forEach(box -> box.otherRepository = Optional.of("file:" + site.folder.resolve("disk")));
    assertThat(site.recover()).contains("that waited in this machine's spool");
    assertThat(m1.keys()).isEqualTo(site.acknowledged);
  }

  @Test
  void aSpoolIsNotPassedOverBecauseItOrItsHeadCannotBeRead() throws IOException {
    spoolWhileAway(m2);
    site.all()
        .forEach(box -> box.otherRepository = Optional.of("file:" + site.folder.resolve("disk")));
    Path spool = Path.of(Site.run("find", m2.home.resolve("work"), "-name", "spool").strip());
    Path kept = Files.move(spool, site.folder.resolve("spool"));
    // Not even root reads a link to itself.
    Files.createSymbolicLink(spool, spool);
    List<Call> calls = new ArrayList<>(List.of(m1.node("recover"), m3.node("recover")));
    m2.node("recover").ends(4, Code.WORK_DIR_UNUSABLE, "spool");

    Files.delete(spool);
    Files.move(kept, spool);
    Site.run("find", spool, "-name", "head", "-delete");
    calls.add(m2.node("recover"));
    site.finish(calls, 0);
    assertThat(m1.keys()).isEqualTo(site.acknowledged);
  }

  @Test
  void aSpoolThatComesWhileThePlanWaitsIsNotPassedOver() throws IOException {
    spoolWhileAway(m3);
    Call first = m1.node("recover --lost m3").says("waiting for");
    Call second = m2.node("recover").says("waiting for the reports of [m3]");
    first.says("the backups reach");
    List.of(first, second).forEach(Call::abandon);
    long reported = site.catalog().folders().getFirst().lastRevision();
    start(m3);
    Eventually.within(
        Site.PATIENCE,
        agents.getFirst()::log,
        () ->
            agents.getFirst().log().contains("saved up to revision")
                && site.catalog().folders().getFirst().lastRevision() > reported);
    m1.node("recover --without m3").ends(4, Code.PLAN_OUTDATED);
    m1.fireweed("recover cancel").ends(0);
    site.onEach(List.of(m1, m2), "recover --lost m3 --without m3", 0);
    assertThat(m1.keys()).isEqualTo(site.acknowledged);
  }

  /// @param saving the machines that have a backup from before the ticks
  private void startCopiesThatAreBehindTheTicks(Box... saving) throws IOException {
    site.every = "1h";
    site.all().forEach(Box::start);
    long first = site.write("base");
    List.of(saving).forEach(site::backup);
    List<Box> copied = List.of(m2, m3);
    try (LoggedProcess killed = m1.agentProcess()) {
      killed.awaitLog("revision " + first);
      // The members are idle. To freeze them could end the watch, and a segment would follow.
      for (Box box : copied) {
        Site.run("cp", "-a", box.data, box.home.resolve("image"));
      }
      tick(killed);
    }
    site.lose(m1, m2, m3);
    for (Box box : copied) {
      Site.run("mv", box.home.resolve("image"), box.data);
      box.start();
    }
  }

  @Test
  void theWholeLogsOfAMajorityContradictTicksBeyondThem() throws IOException {
    startCopiesThatAreBehindTheTicks();
    long revision = site.catalog().folders().getFirst().savedRevision();
    // A member that is killed while it starts may leave its log cut short.
    List.of(m2, m3).forEach(Box::header);
    site.kill(List.of(m2, m3));
    String told = site.onEach(site.all(), "recover --timeout 100s", 4);
    assertThat(told).contains(Code.BACKUPS_MAY_BE_OF_CLONE.tag(), "--at rev:" + revision);
    m1.fireweed("recover cancel").ends(0);
    m1.fireweed("recover --at rev:" + revision).ends(0);
    site.expectLost("ticked");
    site.onEach(site.all(), "recover", 0);
    assertThat(m1.keys()).containsKey("base").doesNotContainKey("ticked");
  }

  @Test
  @Tag("soak")
  void oldCopiesThatAreBehindTheTicksAreNotJoined() throws IOException {
    startCopiesThatAreBehindTheTicks();
    m1.node("join").ends(4, "they reach revision");
    site.write("other");
    site.write("more");
    m1.node("join").ends(4, "reads differently");
  }

  /// Both sides end with the same delete, so only the link tells them apart.
  @Test
  void aSegmentWhoseHeadWasNotWrittenIsComparedLikeATick() throws IOException {
    site.begin();
    List<Box> copied = List.of(m2, m3);
    for (Box box : copied) {
      box.signal("STOP");
      Site.run("cp", "-a", box.data, box.home.resolve("image"));
      box.signal("CONT");
    }
    Path head = site.store().resolve(site.catalog().folders().getFirst().headPath());
    byte[] before = Files.readAllBytes(head);
    site.write("saved");
    site.backup(m1);
    Files.write(head, before);
    // The true cluster goes on from it.
    site.backup(m3);
    new LocalDisk().deleteTree(head.resolveSibling("").resolveSibling(m3.home.getFileName()));
    site.lose(m1, m2, m3);
    for (Box box : copied) {
      Site.run("mv", box.home.resolve("image"), box.data);
      box.start();
    }
    site.write("other");
    site.write("more");

    m2.fireweed("backup").ends(3, Code.CLUSTER_CONTRADICTS_BACKUPS);
  }

  @Test
  @Tag("soak")
  void theFirstBackupOfOldCopiesThatHavePassedTheTicksContradictsThem() throws IOException {
    startCopiesThatAreBehindTheTicks();
    site.write("other");
    site.write("more");
    m2.fireweed("backup").ends(3, Code.CLUSTER_CONTRADICTS_BACKUPS);
    m2.fireweed("get " + site.repository + "@latest last").ends(4, "contradict each other");
  }

  @ParameterizedTest
  @ValueSource(ints = {10, 300})
  void aMachineWhoseOwnBackupsFitOldCopiesComparesTheTicksOfAnother(int writeCount)
      throws IOException {
    startCopiesThatAreBehindTheTicks(m2);
    String ticking =
        site.catalog().folders().stream()
            .filter(folder -> folder.machine().equals(m1.id))
            .findFirst()
            .orElseThrow()
            .id();
    IntStream.range(0, writeCount).forEach(i -> m2.put("other-" + i));

    m2.fireweed("backup").ends(3, Code.CLUSTER_CONTRADICTS_BACKUPS);
    m2.node("wait --timeout 1s").ends(6, Code.SEVERAL_HISTORIES);
    m2.node("wait --timeout 1s --history " + ticking).ends(6, Code.CLUSTER_CONTRADICTS_BACKUPS);
    m1.node("join").ends(4);

    site.kill(site.all());
    site.onEach(site.all(), "recover --history " + ticking, 3);
    site.requireRecovered();
  }

  @Test
  void aClusterThatHasGoneOnFromTheTicksIsTaken() throws IOException {
    site.every = "1h";
    site.all().forEach(Box::start);
    long first = site.write("base");
    try (LoggedProcess killed = m1.agentProcess()) {
      killed.awaitLog("revision " + first);
      tick(killed);
    }
    m2.node("wait --timeout 60s").ends(0);
    site.write("more");
    m2.node("wait --timeout 60s").ends(0);
    site.backup(m2);
    m2.fireweed("get " + site.repository + "@latest last").ends(0, "more");
  }

  @Test
  void aSpoolThatComesAfterThePointIsKeptAside() throws IOException {
    spoolWhileAway(m3);
    site.acknowledged.remove("spooled");
    site.acknowledged.put("last", "ticked");
    site.onEach(List.of(m1, m2), "recover --lost m3 --without m3", 0);
    start(m3);
    agents
        .getFirst()
        .await(
            stored(site.write("afterwards"))
                .and(coverage ->
                    coverage.alarms().stream()
                        .anyMatch(alarm -> alarm.kind() == Kind.SPOOL_ASIDE)));
    m1.fireweed("get " + site.repository + "@latest last").ends(0, "afterwards");
    m3.node("join").ends(3, "this machine has backed up revision");
    m3.fireweed("doctor").says("it may have writes that the restored cluster lacks");
  }

  @Test
  void theSecondRepositoryRecoversByAFlagAndTheGuardReadsIt() throws IOException {
    site.second = Optional.of("file:" + site.folder.resolve("far"));
    long revision = begin(m1);
    agents.getFirst().await(1, stored(revision));
    stopAgents();
    site.lose(m1, m2);
    m3.kill();
    new LocalDisk().deleteTree(site.store());
    Files.createDirectory(site.store());
    Call waiting =
        m1.node("recover --second-repository --lost m3 --without m3").says("waiting for");
    m2.node("recover")
        .ends(4, Code.RECOVERY_IN_PROGRESS, "other repository", "--second-repository");
    site.finish(List.of(waiting, m2.node("recover --second-repository")), 0);
    site.requireRecovered(List.of(m1, m2));
    m3.fireweed("node guard").ends(4, "has replaced");
  }

  @Test
  void ticksDoNotHideThatNoRunReadsTheUsers() throws IOException {
    site.size = 1;
    site.etcdFlags = "--bcrypt-cost 4";
    site.clusterSettings = ", user: saver, password: x";
    site.begin();
    for (String words :
        List.of(
            "user add root:x",
            "user add saver:x",
            "role add all",
            "role grant-permission all readwrite --prefix ",
            "user grant-role root root",
            "user grant-role saver root",
            "user grant-role saver all",
            "auth enable")) {
      m1.etcdctl(words).requireSuccess();
    }
    site.backup();
    start(m1).awaitWatching(m1.header().getRevision());
    ticked("ticked");

    m1.etcdctl("--user root:x user revoke-role saver root").requireSuccess();

    Eventually.within(
        Site.PATIENCE,
        site::lastWords,
        () -> {
          m1.put("later");
          Call points = m1.fireweed("points --max-age 1h");
          return points.exitCode() == 3 && points.text().contains("no run has read");
        });
    stopAgents();
    m1.follow(
            m1.fireweed("pin @latest --name last").ends(4, "only in temporary increments"),
            "pin last")
        .ends(0);
    m1.fireweed("ls @latest").ends(3, "no run has read");
  }

  @Test
  void thePinOfATimeInTheTicksKeepsTheBaseOfThatTime() throws IOException {
    site.size = 1;
    begin(m1);
    Instant time = site.now();
    ObjectName base = site.catalog().folders().getFirst().all(ObjectKind.BASE).getLast();

    Call pin = m1.fireweed("pin @" + time + " --name before").says("waiting for the agent");
    m1.addUser("later");
    site.backup();
    pin.ends(0);

    assertThat(new Pins(site.catalog().repository()).require("prod", "before").objects())
        .startsWith(base);
  }

  @Test
  void aSpoolThatHasMissedOnePlanIsToldInTheNext() throws IOException {
    spoolWhileAway(m3);
    site.onEach(List.of(m1, m2), "recover --lost m3 --without m3", 0);
    site.expectLost("spooled");
    site.backup(m1);
    site.kill(List.of(m1, m2));
    m1.fireweed("recover --members " + site.initialCluster(m1)).ends(0);

    Call late = m3.node("recover");
    site.onEach(List.of(m1, m2), "recover", 0);
    late.ends(3, "this machine has saved revision");
  }

  @Test
  void aSpoolThatARestoreHasMissedIsToldInTheNextPlan() throws IOException {
    spoolWhileAway(m3);
    restore(site.repository, site.all());
    site.expectLost("spooled");
    site.backup(m1);
    site.kill(site.all());

    Call late = m3.node("recover");
    site.onEach(List.of(m1, m2), "recover", 0);
    late.ends(3, "this machine has saved revision");
  }
}
