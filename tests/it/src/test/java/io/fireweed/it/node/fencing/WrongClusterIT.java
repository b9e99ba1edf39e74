package io.fireweed.it.node.fencing;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.api.rpc.CompactionRequest;
import io.fireweed.api.rpc.DefragmentRequest;
import io.fireweed.client.Rpc;
import io.fireweed.fixtures.Eventually;
import io.fireweed.fixtures.FreePorts;
import io.fireweed.format.disk.LocalDisk;
import io.fireweed.format.fault.Code;
import io.fireweed.it.cluster.Kind;
import io.fireweed.it.node.site.Box;
import io.fireweed.it.node.site.Call;
import io.fireweed.it.node.site.Scenarios;
import io.fireweed.it.node.site.Site;
import io.fireweed.restore.plan.Step;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Neither silence nor another cluster is taken for an answer.
@Tag("recovery")
@Tag("release")
public class WrongClusterIT extends Scenarios {
  /// Backs up `m1` as a cluster of one, which then grows to three without a backup.
  private void growUnseen() {
    site.size = 1;
    site.begin();
    site.size = 3;
    for (Box box : List.of(m2, m3)) {
      box.node("join --peer-urls " + box.peerUrl).ends(0);
    }
    site.write("grown");
  }

  private static String address(Box box) {
    return box.endpoint().host() + ":" + box.endpoint().port();
  }

  /// On loopback the two are dead for a while, which looks the same from `m1`.
  @Test
  @Tag("soak")
  void aSilentAddressThatNoBackupSawCountsAsAlive() throws IOException {
    growUnseen();
    m1.wipe();

    if (site.form == Site.Form.MACHINES) {
      cutOff(m1);
      site.write("beyond", List.of(m2, m3));
    } else {
      site.all().forEach(Box::kill);
    }
    site.awaitStaleBackup();
    m1.node("recover --timeout 1s")
        .ends(4, Code.OLD_CLUSTER_MAY_BE_RUNNING, address(m2), address(m3));
    m1.node("recover --timeout 1s --lost 127.0.0.1:1," + m2.clientUrl)
        .ends(4, "--lost " + address(m3), "--lost 127.0.0.1:1 matches no member");
    assertThat(m1.findPid()).isEmpty();
    site.all().forEach(Box::kill);
    reconnect(m1);
    site.recover();
    assertThat(site.plans().all()).hasSize(1);
    site.requireRecovered();
  }

  @Test
  void addressesCanBeCalledLostUnlessSomethingListensThere() throws IOException {
    growUnseen();
    site.lose(m1, m2);
    m3.signal("STOP");
    site.awaitStaleBackup();
    Call call =
        m1.node("recover --lost " + address(m2) + "," + m3.clientUrl)
            .says("take connections but do not answer");
    m3.wipe();
    call.ends(0);
    site.forgetAllBut(Map.of("base", "base", "segment", "segment", "last", "segment"));
    site.requireRecovered(List.of(m1));
  }

  @Test
  void aMemberThatWasReplacedSinceTheBackupNeedsOnePlan() throws IOException {
    site.begin();
    long third = m3.header().getMemberId();
    site.lose(m3);
    m1.removeMember(third);
    Box m4 = site.add("m4");
    List<Box> members = List.of(m1, m2, m4);
    members.forEach(box -> box.listed = Optional.of(members));
    m4.node("join --peer-urls " + m4.peerUrl).ends(0);
    site.write("newer");
    // A member writes its db, from which the voters are read, only every 100 ms.
    m2.ask(client -> client.ask(Rpc.DEFRAGMENT, DefragmentRequest.getDefaultInstance()));
    m2.kill();
    site.lose(m1, m4);
    site.awaitStaleBackup();
    Call first = m4.node("recover").says(Code.OLD_CLUSTER_MAY_BE_RUNNING).says("an answer from");
    assertThat(site.finish(List.of(first, m1.node("recover"), m2.node("recover")), 0))
        .contains("the plan now counts");
    assertThat(site.plans().all()).hasSize(1);
    site.requireRecovered(members);
    site.requireBackupsGoOn();
  }

  /// Leaves `m1` stopped with all data, and `m3` running as an empty cluster of one.
  private void startTheThirdEmpty() throws IOException {
    loseAllButTheFirst();
    m1.kill();
    m3.founding = Optional.of(List.of(m3));
    m3.start();
    assertThat(m3.keys()).isEmpty();
  }

  @Test
  void anEmptyClusterIsNeitherAdvisedNorJoinedNorCalledHealed() throws IOException {
    startTheThirdEmpty();
    assertThat(m1.node("recover").ends(4, Code.CLUSTER_CONTRADICTS_BACKUPS, "those of m3;").text())
        .doesNotContain("node join", "heal");
    m1.node("join --peer-urls " + m1.peerUrl)
        .ends(4, Code.CLUSTER_CONTRADICTS_BACKUPS, "--accept-other-history");
    assertThat(m1.kept()).isEmpty();
    m3.node("wait --all --timeout 1s").ends(6, Code.CLUSTER_CONTRADICTS_BACKUPS);
    m3.node("wait --all --accept-other-history").ends(0);
    m3.otherRepository = Optional.of("file:" + site.folder.resolve("unmounted"));
    m3.node("wait --timeout 1s").ends(6, "has no backups of prod", "never taken a write");
    m1.otherRepository = m3.otherRepository;
    m1.node("wait --all --timeout 1s").ends(6, "this machine has seen revision");
    m1.otherRepository = Optional.empty();
    m3.otherRepository = Optional.empty();
    m3.kill();
    site.recover();
    site.requireRecovered();
  }

  @Test
  void whatAJoinHasPutAsideCountsInTheRecovery() throws IOException {
    startTheThirdEmpty();
    m1.node("join --accept-other-history --peer-urls " + m1.peerUrl).ends(0, "before-join");
    site.all().forEach(Box::kill);
    assertThat(site.recover()).contains("kept as " + m1.data + ".before-join");
    site.requireRecovered();
  }

  @Test
  void anEmptyClusterWithTheOldIdsIsNotHealedOnceItIsBackedUp() throws IOException {
    loseAllButTheFirst();
    String old = "--history " + site.catalog().folders().getFirst().id();
    m1.kill();
    List.of(m2, m3).forEach(Box::start);
    Map<String, String> acknowledged = Map.copyOf(site.acknowledged);
    List.of("a", "b", "c", "d", "e").forEach(word -> site.write(word, List.of(m2, m3)));
    site.forgetAllBut(acknowledged);
    m1.node("join").ends(4, "reads differently");
    m2.fireweed("backup").ends(3, "saved up to");
    assertThat(m1.node("recover " + old).ends(4, Code.CLUSTER_CONTRADICTS_BACKUPS).text())
        .doesNotContain("node join", "heal");
    m1.node("join").ends(4, "--history");
    site.lose(m2, m3);
    site.onEach(site.all(), "recover " + old, 0);
    assertThat(m1.keys()).isEqualTo(acknowledged);
  }

  /// Leaves `m1` stopped as a cluster of one, and the other two running with writes of their own.
  private void forceTheFirst() {
    site.begin();
    site.all().forEach(Box::kill);
    site.etcdFlags = "--force-new-cluster";
    m1.start();
    m1.header();
    site.etcdFlags = "";
    Map<String, String> acknowledged = Map.copyOf(site.acknowledged);
    site.write("forced", List.of(m1));
    site.forgetAllBut(acknowledged);
    m1.kill();
    List.of(m2, m3).forEach(Box::start);
    List.of("a", "b").forEach(word -> site.write(word, List.of(m2, m3)));
  }

  @Test
  void aMemberThatWasForcedIsNotStartedAsItIsNorCalledHealed() throws IOException {
    forceTheFirst();
    m1.node("join").ends(4, "a cluster of one", "--directory ignore");

    m1.peerListen = Optional.of(m1.peerUrl.replaceFirst(":\\d+$", ":" + FreePorts.one()));
    m1.start();
    m1.header();
    for (Box box : List.of(m1, m2)) {
      box.node("wait --all --timeout 1s").ends(6, "two clusters with one id");
      box.node("join").ends(4, "two clusters with one id");
      box.fireweed("doctor").ends(3, "two clusters with one id");
    }
    m1.kill();
    m1.peerListen = Optional.empty();
    m1.node("join --directory ignore").ends(0);
    site.requireOneCluster(site.all());
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aForcedMemberIsNotStartedBesideMembersThatOnlyItsBackupsKnow(boolean storeFails)
      throws IOException {
    forceTheFirst();
    m1.listed = Optional.of(List.of(m1));
    if (storeFails) {
      Files.writeString(
          Files.createDirectories(site.store().resolve("plans"))
              .resolve("plan-00000000000000aa-open.txt"),
          "damaged");
    }

    m1.node("start --timeout 10s")
        .ends(4, "a cluster of one", storeFails ? "going by the members" : "");

    assertThat(m1.findPid()).isEmpty();
  }

  @Test
  @Tag("soak")
  void theWritesOfASideThatWasForcedAreNotPassedOverInSilence() throws IOException {
    forceTheFirst();
    site.all().forEach(Box::kill);
    assertThat(site.onEach(site.all(), "recover", 3)).contains("m1: it has committed other writes");
    site.requireRecovered();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  @Tag("soak")
  void aSurvivorDoesNotJoinAMemberThatWasForcedWhileItWasBehind(boolean hasCompacted)
      throws IOException {
    site.begin();
    m2.kill();
    site.write("newer", List.of(m1, m3));
    m1.kill();
    m3.wipe();
    site.etcdFlags = "--force-new-cluster";
    m2.start();
    site.etcdFlags = "";
    List.of("a", "b").forEach(word -> site.write(word, List.of(m2)));
    if (hasCompacted) {
      m2.ask(client ->
          client.ask(
              Rpc.COMPACT,
              CompactionRequest.newBuilder().setRevision(m2.header().getRevision()).build()));
    }
    String join =
        "join --peer-urls " + m1.peerUrl + (hasCompacted ? " --accept-other-history" : "");
    m1.node(join).ends(4, "reads differently", "--directory ignore");
    assertThat(m1.kept()).isEmpty();
    m1.node(join + " --directory ignore").ends(0);
    site.expectLost("newer");
  }

  @Test
  void aSurvivorDoesNotJoinAClusterThatWasRestoredFromLess() throws IOException {
    loseAllButTheFirst();
    Path restored = m2.home.resolve("restored");
    m2.fireweed(
            "restore "
                + site.repository
                + "@latest --members m2="
                + m2.peerUrl
                + " --output-dir "
                + restored)
        .ends(0);
    Site.run("sh", "-c", "mv " + restored + "/m2* " + m2.data);
    m2.start();
    m2.header();
    m1.node("join --peer-urls " + m1.peerUrl).ends(4, "was restored from revision");
    m2.kill();
    m1.node("recover").ends(4, "may run elsewhere");
    m1.fireweed("recover").ends(0);
    site.finish(
        List.of(m1.node("recover"), m2.node("recover --directory ignore"), m3.node("recover")), 0);
    site.requireRecovered();
  }

  @Test
  @Tag("soak")
  void aNewerDirectoryBesideAnOldCopyIsNotPassedOver() throws IOException {
    site.begin();
    m1.kill();
    Path old = m1.home.resolve("old");
    Site.run("cp", "-a", m1.data, old);
    m1.start();
    site.write("newer");
    m1.kill();
    site.lose(m2, m3);
    Path newer = Files.move(m1.data, m1.data.resolveSibling("data.bak"));
    Site.run("mv", old, m1.data);
    List<Call> others = List.of(m2.node("recover"), m3.node("recover"));
    m1.node("recover").ends(4, newer + " is at revision");
    Site.run("mv", m1.data, old);
    Files.move(newer, m1.data);
    site.finish(List.of(m1.node("recover"), others.getFirst(), others.getLast()), 0);
    site.requireRecovered();
  }

  /// A frozen member is as silent as one on a loaded machine, and may be a quorum by itself.
  @Test
  @Tag("soak")
  void aSlowClusterOfOneIsNotStopped() throws IOException {
    startTheThirdEmpty();
    m3.ask(client -> client.ask(Rpc.DEFRAGMENT, DefragmentRequest.getDefaultInstance()));
    m3.signal("STOP");
    site.awaitStaleBackup();
    m3.node("recover --lost m1,m2").ends(4, "may only be slow");
    assertThat(m3.findPid()).isPresent();
  }

  @Test
  void theGuardRemembersARecoveryWithoutTheStoreAndTheDataDirectory() throws IOException {
    loseAllButTheFirst();
    site.recover();
    m2.otherRepository = Optional.of("file:" + site.folder.resolve("unmounted"));
    m2.fireweed("node guard").ends(0);
    Path needs =
        new LocalDisk()
            .list(m2.home.resolve("work")).stream()
                .filter(file -> file.toString().endsWith(".needs"))
                .findFirst()
                .orElseThrow();
    assertThat(Path.of(Files.readString(needs))).exists();
    m2.wipe();
    assertThat(Path.of(Files.readString(needs))).doesNotExist();
    m2.fireweed("node guard").ends(4, "has replaced", "fireweed node join");
    m2.otherRepository = Optional.empty();
    m2.node("join").ends(0);
    assertThat(Path.of(Files.readString(needs))).exists();
    site.requireRecovered();
  }

  @Test
  void aWipedSingleMemberIsNotToldToJoin() throws IOException {
    site.size = 1;
    site.begin();
    m1.wipe();
    assertThat(m1.fireweed("node guard").ends(4, "fireweed node recover").text())
        .doesNotContain("node join");
    m1.node("join").ends(4, "only member", "fireweed node recover");
    m1.node("recover").ends(0);
    m1.wipe();
    assertThat(m1.fireweed("node guard").ends(4, "fireweed node recover").text())
        .doesNotContain("node join");
    m1.node("recover").ends(0);
    site.requireRecovered(List.of(m1));
  }

  @Test
  void theHintToLeaveAMachineOutSaysWhatIsLost() throws IOException {
    loseAllButTheFirst();
    m1.kill();
    site.awaitStaleBackup();
    m3.node("recover");
    m2.node("recover").says("--without m1, which loses the writes");
  }

  @Test
  @Tag("soak")
  void monitoringTellsOfAReplacedClusterThatIsStillBackedUp() throws IOException {
    site.begin();
    site.all().forEach(Box::kill);
    site.all().forEach(box -> Site.run("cp", "-a", box.data, box.home.resolve("image")));
    site.recover();
    assertThat(m1.fireweed("points --max-age 1h").ends(3).text())
        .doesNotContain("still backs it up");
    site.lose(m1, m2, m3);
    for (Box box : site.all()) {
      Site.run("mv", box.home.resolve("image"), box.data);
      box.start();
    }
    Eventually.within(
        Site.PATIENCE,
        site::lastWords,
        () -> {
          int _ = m1.fireweed("backup").exitCode();
          Call points = m1.fireweed("points --max-age 1h");
          return points.exitCode() == 3 && points.text().contains("still backs it up");
        });
    m1.fireweed("status").ends(3, "contradiction", "still backs it up", "--lost m1,m2,m3");
  }

  @Test
  void aNewMemberThatWasForcedDoesNotSpeakForTheOthers() throws IOException {
    site.begin();
    Box m4 = site.add("m4");
    // 3.4 cannot force a member that began as a learner.
    m4.kind = Kind.OURS;
    m4.listed = Optional.of(List.of(m1, m2, m3, m4));
    m4.node("join --peer-urls " + m4.peerUrl).ends(0);
    m4.kill();
    site.all().forEach(Box::kill);
    m4.force();
    m4.ask(client -> client.ask(Rpc.DEFRAGMENT, DefragmentRequest.getDefaultInstance()));
    m4.kill();
    site.all().forEach(Box::start);
    site.write("paid");
    site.all().forEach(box -> box.signal("STOP"));
    site.awaitStaleBackup();

    assertThat(m4.node("recover --timeout 20s").exitCode()).isIn(4, 6);

    assertThat(site.plans().all()).allMatch(plan -> !plan.has(Step.POINT, ""));
  }

  @Test
  void aMachineWithAnotherAddressDoesNotSpeakForAMember() throws IOException {
    site.begin();
    site.lose(m1, m2, m3);
    site.awaitStaleBackup();
    m1.fireweed("recover").ends(0);
    Box fresh = site.add("m3");
    fresh.listed = Optional.of(site.all());

    fresh
        .node("recover --timeout 5s --peer-urls " + fresh.peerUrl)
        .ends(4, "--members", m3.peerUrl);

    assertThat(site.plan().having(Step.DOWN)).isEmpty();
    assertThat(site.plan().having(Step.REPORT)).isEmpty();
  }

  @Test
  void allAreNotInWhileAnotherClusterServesAtAnEndpoint() {
    site.begin();
    long third = m3.header().getMemberId();
    site.lose(m3);
    m1.removeMember(third);
    m3.founding = Optional.of(List.of(m3));
    m3.start();
    m3.put("apart");
    for (Box box : List.of(m1, m3)) {
      box.node("wait --all --timeout 2s").ends(6, Code.TWO_CLUSTERS, m3.clientUrl);
    }
    m3.kill();
    site.expectLost("apart");
    m1.node("wait --all").ends(0);
  }

  @Test
  void allAreNotInWhileAMemberRunsThatWasForcedOut() {
    Assumptions.assumeTrue(m1.kind != Kind.OURS, "ours is not forced while another member runs");
    site.begin();
    m1.kill();
    m2.put("paid");
    m3.kill();
    m1.peerListen = Optional.of(m1.peerUrl.replaceFirst(":\\d+$", ":" + FreePorts.one()));
    m1.force();
    m1.node("wait --all --timeout 2s").ends(6, "as after --force-new-cluster", m2.clientUrl);
    m2.kill();
    site.expectLost("paid");
    m1.node("wait --all").ends(0);
  }

  @Test
  @Tag("soak")
  void aMachineThatWasRemovedIsToldItsFormerAddress() throws IOException {
    site.begin();
    site.backup(m3);
    long third = m3.header().getMemberId();
    site.lose(m3);
    m1.removeMember(third);
    m3.node("join").ends(4, "node join --peer-urls " + m3.peerUrl);
  }

  @Test
  void namingTheGoodHistoryDoesNotMakeAWipedClusterThatHasCompactedTheRightOne()
      throws IOException {
    site.begin();
    site.backup(m3);
    String good = site.catalog().folders().getFirst().history();
    site.lose(m1, m2, m3);
    List.of(m1, m2).forEach(Box::start);
    IntStream.range(0, 40).forEach(i -> m1.put("wiped" + i));
    m1.fireweed("backup").ends(3);
    m1.compact();

    m1.node("wait --timeout 1s --history " + good).ends(6, "fits history");
    m3.node("join --history " + good).ends(4, "fits history");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  @Tag("soak")
  void aRestoreUnderTheOldTokenHidesNoLaterWriteOfADisk(boolean isJoin) throws IOException {
    site.begin();
    m3.put("paid");
    m3.noteCommitted();
    m3.kill();
    site.lose(m1, m2);
    Path restored = site.folder.resolve("restored");
    m1.fireweed(
            "restore @latest --token etcd-cluster --members "
                + site.initialCluster(m1)
                + " --output-dir "
                + restored)
        .ends(0);
    for (Box box : List.of(m1, m2)) {
      box.putBack(restored.resolve(box.name));
      box.start();
    }
    m1.put("new");
    site.backup(m1);

    if (isJoin) {
      m3.node("join --peer-urls " + m3.peerUrl)
          .ends(4, "was restored from revision", "fireweed salvage");
    } else {
      site.all().forEach(Box::kill);
      site.awaitStaleBackup();
      Call late = m3.node("recover");
      site.onEach(List.of(m1, m2), "recover", 0);
      late.ends(3, "was restored from revision");
      site.expectLost("paid");
    }
  }
}
