package io.fireweed.it.node.evidence;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import io.fireweed.api.rpc.CompactionRequest;
import io.fireweed.api.rpc.DefragmentRequest;
import io.fireweed.archive.catalog.Catalog;
import io.fireweed.archive.catalog.Moment;
import io.fireweed.archive.point.PointBuilder;
import io.fireweed.archive.point.choose.PointRequest;
import io.fireweed.archive.point.replay.Scratch;
import io.fireweed.archive.point.write.BuiltPoint;
import io.fireweed.client.Rpc;
import io.fireweed.format.bbolt.DbFile;
import io.fireweed.format.bbolt.ReadTx;
import io.fireweed.format.disk.LocalDisk;
import io.fireweed.format.fault.Code;
import io.fireweed.format.schema.ClusterId;
import io.fireweed.format.wire.Bytes;
import io.fireweed.host.Progress;
import io.fireweed.it.cluster.Kind;
import io.fireweed.it.node.site.Box;
import io.fireweed.it.node.site.Call;
import io.fireweed.it.node.site.Scenarios;
import io.fireweed.it.node.site.Site;
import io.fireweed.recovery.node.OpenPhase;
import io.fireweed.recovery.saved.Backups;
import io.fireweed.restore.plan.PlanDefinition;
import io.fireweed.restore.plan.Plans;
import io.fireweed.restore.plan.Step;
import io.fireweed.restore.plan.Traits;
import io.fireweed.restore.point.RepositoryRestore;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A disk, a repository or a cluster has writes that the state which goes on lacks. That is never
/// passed over with exit code 0.
@Tag("recovery")
@Tag("release")
class OtherWritesIT extends Scenarios {
  @Test
  @Tag("soak")
  void aForcedMemberThatHasCompactedIsStillCompared() throws IOException {
    forceALaggingMember(box -> box.put("paid"));
    m1.compact();
    m1.put("last");
    planForAll();
    List<Call> calls = site.all().stream().map(box -> box.node("recover")).toList();
    calls.get(1).ends(3, "committed other writes");
  }

  @Test
  void aDiskBehindTheBackupsIsStillCompared() throws IOException {
    forceALaggingMember(box -> box.put("paid"));
    m1.fireweed("backup").exitCode();
    planForAll();
    assertThat(site.onEach(site.all(), "recover", 3))
        .contains("m2: its directory", "contradicts the backups");
  }

  @Test
  @Tag("soak")
  void aDiskThatComesLateIsStillCompared() throws IOException {
    forceALaggingMember(box -> box.put("paid"));
    m2.wipe();
    planForAll();
    site.onEach(List.of(m1, m2), "recover --without m3 --lost m3", 0);
    m3.node("join").ends(3, "committed other writes");
  }

  @Test
  @Tag("soak")
  void aJoinDoesNotBringDeletedKeysBack() {
    forceALaggingMember(box ->
        box.ask(
            client -> client.delete(Bytes.ofUtf8(site.acknowledged.keySet().iterator().next()))));
    m2.node("join --peer-urls " + m2.peerUrl)
        .ends(4, Code.DATA_DIR_HAS_MORE_WRITES, "reads differently");
  }

  @Test
  void aQuorumOfLogsDoesNotHideAForcedMembersWrites() throws IOException {
    site.begin();
    site.all().forEach(Box::kill);
    m3.force();
    IntStream.range(0, 8).forEach(i -> m3.put("paid-" + i));
    m3.kill();
    List.of(m1, m2).forEach(Box::start);
    site.write("other", List.of(m1, m2));
    m1.fireweed("backup").exitCode();
    site.all().forEach(Box::kill);
    site.awaitStaleBackup();
    assertThat(site.onEach(site.all(), "recover", 3)).contains("missing   m3: its directory");
  }

  @Test
  @Tag("soak")
  void aJoinDoesNotPutOldCopiesOverTheOnlyDiskThatHasAll() {
    site.begin();
    site.all().forEach(Box::kill);
    List.of(m1, m2).forEach(box -> box.image("image"));
    site.all().forEach(Box::start);
    site.write("paid");
    site.all().forEach(Box::kill);
    for (Box box : List.of(m1, m2)) {
      box.putBack(box.home.resolve("image"));
      box.start();
    }
    IntStream.range(0, 25).forEach(i -> m1.put("other-" + i));
    m3.node("join").ends(4, Code.DATA_DIR_HAS_MORE_WRITES, "reads differently", "old copies");
  }

  @Test
  @Tag("soak")
  void aDiskThatIsBehindDoesNotVouchForAnOldCopyOfTheRepository() throws IOException {
    site.begin();
    site.backup(m3);
    Path copy = site.folder.resolve("copy");
    Site.run("cp", "-a", site.store(), copy);
    m3.kill();
    site.write("paid", List.of(m1, m2));
    site.backup(m3);
    site.lose(m1, m2);
    site.awaitStaleBackup();
    site.all().forEach(box -> box.otherRepository = Optional.of("file:" + copy));
    assertThat(site.onEach(site.all(), "recover", 3))
        .contains("m3: this machine has backed up revision");
  }

  @Test
  void aMemberThatWasOnlyDownJoinsWithItsDirectory() throws IOException {
    site.begin();
    site.all().forEach(Box::kill);
    site.awaitStaleBackup();
    site.recover();
    m3.kill();
    m3.node("join").ends(0);
    site.write("before");
    // A log notes a commit only with a later entry. Without these, m3 may not count its deletion.
    m3.put("last", "last");
    m3.kill();
    long revision = site.write("meanwhile", List.of(m1, m2));
    m1.ask(client ->
        client.ask(Rpc.COMPACT, CompactionRequest.newBuilder().setRevision(revision).build()));
    assertThat(m3.node("join").ends(0).text()).doesNotContain("warning");
    site.requireOneCluster(site.all());
  }

  @Test
  @Tag("soak")
  void aClusterThatWasRestoredSinceTheLastBackupMayRunElsewhere() throws IOException {
    site.size = 1;
    site.begin();
    m1.kill();
    site.awaitStaleBackup();
    m2.fireweed(
            "restore @latest --members m2="
                + m2.peerUrl
                + " --output-dir "
                + m2.home.resolve("out"))
        .ends(0);
    m1.node("recover").ends(4, "may run elsewhere");
    m1.fireweed("recover")
        .ends(
            0,
            "\nhint: if that cluster runs, back it up and join it. If it was a trial, or is gone, keep the plan as it is\n",
            "\nhint: if the plan is not wanted, end it first: fireweed recover cancel ");
    m1.node("recover").ends(0);
    site.requireRecovered();
  }

  @Test
  @Tag("soak")
  void aBackupWhoseClockIsAheadDoesNotHideARestore() throws IOException {
    site.size = 1;
    site.begin();
    m1.kill();
    site.awaitStaleBackup();
    Catalog catalog = site.catalog();
    try (Scratch scratch = new Scratch(site.folder)) {
      BuiltPoint point =
          new PointBuilder(
                  catalog,
                  new PointRequest(
                      new Moment.Latest(),
                      Optional.empty(),
                      PointRequest.Shape.COMPACTED,
                      PointRequest.Dissent.REFUSED),
                  scratch,
                  Progress.NONE)
              .build();
      try (DbFile db = DbFile.open(scratch.disk(), point.file());
          ReadTx rows = db.read()) {
        new RepositoryRestore(catalog, point)
            .recordOnce(
                rows,
                new ClusterId(7),
                1_000_000_000,
                0,
                Optional.empty(),
                Optional.empty(),
                site.now().minus(Duration.ofHours(1)));
      }
    }
    m1.node("recover").ends(4, "may run elsewhere");
  }

  @Test
  void aReplacedClusterThatWasStartedAgainIsNotPassedOver() throws IOException {
    site.begin();
    site.all().forEach(Box::kill);
    site.awaitStaleBackup();
    site.recover();
    site.all().forEach(Box::kill);
    List<Box> revived = List.of(m1, m2);
    for (Box box : revived) {
      Site.run("rm", "-r", box.data);
      Site.run("mv", box.kept().getFirst(), box.data);
      box.start();
    }
    site.write("paid", revived);
    m1.fireweed("backup").exitCode();
    revived.forEach(Box::kill);
    site.awaitStaleBackup();
    List<Call> others = revived.stream().map(box -> box.node("recover")).toList();
    m3.node("recover").ends(4, "both may have taken writes", "--directory ignore");
    Call third = m3.node("recover --directory ignore");
    Stream.concat(others.stream(), Stream.of(third)).forEach(Call::exitCode);
    assertThat(m3.keys()).containsAllEntriesOf(site.acknowledged);
  }

  @Test
  void aForcedMemberOfACancelledPlanKeepsItsWrites() throws IOException {
    site.begin();
    site.lose(m2, m3);
    m1.kill();
    site.awaitStaleBackup();
    site.recover();
    site.all().forEach(Box::kill);
    // As if the others had died before they were built.
    Site.run(
        "sh",
        "-c",
        "rm " + site.store() + "/plans/*-in.* " + site.store() + "/plans/*-built.m[23]*");
    site.lose(m2, m3);
    m1.fireweed("recover cancel").ends(0);
    m1.force();
    m1.listed = Optional.of(List.of(m1));
    m1.fireweed("backup").exitCode();
    site.write("paid", List.of(m1));
    m1.kill();
    site.awaitStaleBackup();
    m1.node("recover").ends(0);
    assertThat(m1.keys()).containsAllEntriesOf(site.acknowledged);
  }

  /// `m1` is forced after it has missed what the others may not have noted as committed.
  private void forceAfterAPowerCut(Consumer<Box> missed, Consumer<Box> forced) throws IOException {
    site.begin();
    m1.kill();
    missed.accept(m2);
    site.all().forEach(Box::kill);
    m1.force();
    forced.accept(m1);
    planForAll();
  }

  @Test
  void aForcedMemberDoesNotWinByItsTerm() throws IOException {
    forceAfterAPowerCut(box -> box.put("paid"), _ -> {});
    site.onEach(site.all(), "recover", 0);
    assertThat(m1.keys()).containsKey("paid");
  }

  @Test
  void whatAForcedMemberHasWrittenOverIsTold() throws IOException {
    forceAfterAPowerCut(
        box -> box.put("paid"), box -> List.of("a", "b").forEach(key -> box.put(key)));
    assertThat(site.onEach(site.all(), "recover", 3)).contains("--force-new-cluster");
  }

  @Test
  void usersThatAForcedMemberLacksAreTold() throws IOException {
    forceALaggingMember(box -> box.addUser("app"));
    planForAll();
    assertThat(site.onEach(site.all(), "recover", 3)).contains("changes of users or roles");
  }

  @Test
  @Tag("sample")
  void equalUsersAreShownByTheReports() throws IOException {
    site.begin();
    m1.addUser("saved");
    site.backup();
    site.write("newer");
    site.all().forEach(Box::kill);
    site.awaitStaleBackup();
    site.recover();
    site.requireRecovered();
    List<Traits> all =
        site.plan().reports().values().stream().map(report -> report.trace().traits()).toList();
    assertThat(all).noneMatch(one -> one.mayHaveOtherUsersThan(all.getFirst()));
  }

  @Test
  void anOldCopyDoesNotTakeBackTheUsersOfTheBackups() throws IOException {
    site.size = 1;
    site.begin();
    m1.kill();
    Path image = m1.image("image");
    m1.start();
    m1.addUser("app");
    site.backup();
    m1.putBack(image);
    m1.start();
    List.of("a", "b").forEach(key -> m1.put(key));
    m1.kill();
    site.awaitStaleBackup();
    m1.node("recover").ends(3, "contradicts the backups");
  }

  @Test
  void aForcedMemberThatHasCompactedDoesNotReplaceTheBackupsUnasked() throws IOException {
    site.begin();
    m1.kill();
    List.of("paid", "too", "and").forEach(key -> m2.put(key));
    site.backup(m2);
    site.lose(m2, m3);
    m1.force();
    String old = site.acknowledged.keySet().iterator().next();
    IntStream.range(0, 8).forEach(_ -> m1.put(old));
    m1.compact();
    m1.put(old);
    planForAll();
    List<Call> calls = new ArrayList<>(List.of(m2.node("recover"), m3.node("recover")));
    m1.node("recover").ends(4, "forced before the last backup");
    calls.add(m1.node("recover --directory ignore"));
    site.finish(calls, 0);
    assertThat(m1.keys()).containsKey("paid");
  }

  @Test
  void aSurvivorThatIsBeyondARestoreIsTold() throws IOException {
    site.begin();
    site.write("paid");
    site.all().forEach(Box::kill);
    restore(site.repository, List.of(m1, m2));
    m1.put("later");
    m1.fireweed("backup").exitCode();
    m2.kill();
    planForAll();
    List<Call> calls =
        site.all().stream()
            .map(box -> box.node("recover" + (box.equals(m3) ? " --peer-urls " + m3.peerUrl : "")))
            .toList();
    calls.getLast().ends(3, "the cluster was restored from revision");
  }

  @Test
  @Tag("soak")
  void theWritesOfAClusterThatBridgedAnOutageAreNotDropped() throws IOException {
    site.begin();
    site.all().forEach(Box::kill);
    restore(site.repository, List.of(m3));
    List.of("paid", "too").forEach(key -> m3.put(key));
    m3.kill();
    List.of(m1, m2).forEach(Box::start);
    m3.node("join").ends(4, Code.DATA_DIR_OF_OTHER_CLUSTER, "writes of its own");
    List.of(m1, m2).forEach(Box::kill);
    site.awaitStaleBackup();
    m1.fireweed("recover").ends(0);
    List<Call> calls = new ArrayList<>(List.of(m1.node("recover"), m2.node("recover")));
    m3.node("recover").ends(4, "--directory ignore");
    calls.add(m3.node("recover --directory ignore"));
    site.expectLost("paid|too");
    site.finish(calls, 0);
  }

  @Test
  @Tag("soak")
  void aDbWithoutItsLogIsComparedBeforeAJoin() {
    forceALaggingMember(box -> {
      box.put("paid");
      box.ask(client -> client.ask(Rpc.DEFRAGMENT, DefragmentRequest.getDefaultInstance()));
    });
    Site.run("rm", "-r", m2.walDir());
    m2.node("join --peer-urls " + m2.peerUrl)
        .ends(4, Code.DATA_DIR_HAS_MORE_WRITES, "reads differently");
  }

  @Test
  void aQuorumOfOldCopiesDoesNotHideWhatAMachineHasBackedUp() throws IOException {
    site.begin();
    site.all().forEach(Box::kill);
    Path copy = site.folder.resolve("copy");
    Site.run("cp", "-a", site.store(), copy);
    site.all().forEach(box -> box.image("image"));
    site.all().forEach(Box::start);
    site.write("paid");
    site.backup(m1);
    for (Box box : site.all()) {
      box.putBack(box.home.resolve("image"));
      box.otherRepository = Optional.of("file:" + copy);
    }
    site.awaitStaleBackup();
    assertThat(site.onEach(site.all(), "recover", 3))
        .contains("m1: this machine has backed up revision");
  }

  @Test
  @Tag("soak")
  void aClusterThatWasRestoredFromTheOtherRepositoryMayRunElsewhere() throws IOException {
    site.size = 1;
    site.second = Optional.of("file:" + site.folder.resolve("far"));
    site.begin();
    m1.kill();
    site.awaitStaleBackup();
    restore(site.second.orElseThrow(), List.of(m2));
    m1.node("recover").ends(4, "the other repository knows");
  }

  @Test
  void aFlagThatWasLeftInTheStartCommandDoesNotPassForARecovery() throws IOException {
    site.begin();
    site.all().forEach(Box::kill);
    site.awaitStaleBackup();
    site.etcdFlags = "--force-new-cluster";
    List<Call> calls = site.all().stream().map(box -> box.node("recover --timeout 30s")).toList();
    assertThat(calls.stream().map(Call::exitCode)).doesNotContain(0);
  }

  /// Writes a plan that is two hours old.
  private void openPlan(Moment moment) throws IOException {
    openPlan(moment, site.now().minus(Duration.ofHours(2)));
  }

  private void openPlan(Moment moment, Instant time) throws IOException {
    Plans plans = site.plans();
    try (Scratch scratch = new Scratch(site.folder)) {
      PlanDefinition definition =
          new OpenPhase(new Backups(site.catalog(), "prod", scratch, Progress.NONE), plans)
              .draft(moment, Optional.empty(), Optional.empty(), Optional.empty(), time)
              .definition();
      plans.open(definition, Optional.empty());
    }
  }

  @Test
  void aPlanToGoBackThatWasForgottenMustBeNamed() throws IOException {
    site.size = 1;
    site.begin();
    openPlan(new Moment.AtRevision(5));
    m1.kill();
    site.awaitStaleBackup();
    m1.node("recover").ends(4, "goes back to revision 5", "--plan " + site.plan().id());
    m1.node("recover --plan " + site.plan().id()).ends(0, "leaves all later writes behind");
    site.expectLost("segment");
  }

  /// Records what `fireweed recover` does on a machine from which m2 and m3 are cut off.
  private void declareOfTheOthers(List<Step> steps) throws IOException {
    for (Step step : steps) {
      site.plan().note(step, "m2");
      site.plan().note(step, "m3");
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aPlanThatLeavesMachinesOutIsNotFollowedAfterTheirReturn(boolean isWithoutThem)
      throws IOException {
    site.begin();
    openPlan(new Moment.Latest());
    declareOfTheOthers(isWithoutThem ? List.of(Step.LOST, Step.WITHOUT) : List.of(Step.LOST));
    m1.kill();
    site.write("newer", List.of(m2, m3));
    site.all().forEach(Box::kill);
    site.awaitStaleBackup();
    m1.node("recover").ends(4, Code.PLAN_OUTDATED, "leaves out m2, m3", "fireweed recover cancel");
    m1.fireweed("recover cancel").ends(0);
    site.recover();
    site.requireRecovered();
  }

  /// Go's etcd ends when it next looks for files to purge, which it does every 30 s.
  @Test
  void whatAMemberHoldsOnlyOnDeletedFilesIsToldAsMissing() throws IOException {
    assumeFalse(site.kind == Kind.OURS, "our member stops at once");
    site.begin();
    site.write("newer");
    site.lose(m2, m3);
    site.awaitStaleBackup();
    List<Call> others = Stream.of(m2, m3).map(box -> box.node("recover")).toList();
    others.forEach(call -> call.says("reports of [m1]"));
    new LocalDisk().deleteTree(m1.data);
    Call own = m1.node("recover").says("the backups reach");
    assumeFalse(m1.log().contains("failed to purge"), "the member has ended by itself");
    assertThat(site.finish(List.of(own, others.getFirst(), others.getLast()), 3))
        .contains("on files that were deleted");
  }

  /// The operator has given the recovery up, and restored from a salvaged disk.
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aPlanThatWasLeftOpenDoesNotReplaceALaterCluster(boolean isExpired) throws IOException {
    site.size = 1;
    site.begin();
    String old = site.catalog().folders().getFirst().id();
    m1.kill();
    site.awaitStaleBackup();
    m1.fireweed("recover").ends(0);
    Path saved = site.folder.resolve("saved.db");
    m1.fireweed("salvage " + m1.data + " --output " + saved).ends(0);
    restorePoint(saved + " --bump 1000", List.of(m1));
    site.write("later");
    m1.fireweed("backup").ends(3);
    if (isExpired) {
      m1.fireweed("expire " + site.repository + " --history " + old + " --confirm").ends(0);
    }
    m1.wipe();
    site.awaitStaleBackup();

    m1.node("recover").ends(4, "fireweed recover cancel");
    m1.fireweed("recover cancel").ends(0);
    m1.node("recover").ends(isExpired ? 0 : 4, isExpired ? "revision 1013" : "--history");
  }

  @Test
  void aClockThatWasAheadDoesNotMakeSuchAPlanSeemRecent() throws IOException {
    site.begin();
    openPlan(new Moment.Latest(), site.now().plus(Duration.ofMinutes(30)));
    declareOfTheOthers(List.of(Step.LOST, Step.WITHOUT));
    site.backup();
    site.all().forEach(Box::kill);
    site.awaitStaleBackup();
    m1.node("recover").ends(4, Code.PLAN_OUTDATED, "leaves out m2, m3", "by a clock that is ahead");
  }
}
