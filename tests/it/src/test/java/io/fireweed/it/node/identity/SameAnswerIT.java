package io.fireweed.it.node.identity;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.fixtures.Eventually;
import io.fireweed.fixtures.FreePorts;
import io.fireweed.format.fault.Code;
import io.fireweed.it.cluster.Kind;
import io.fireweed.it.node.site.Box;
import io.fireweed.it.node.site.Call;
import io.fireweed.it.node.site.Scenarios;
import io.fireweed.it.node.site.Site;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Every command gives the same answer to whether a cluster is the one that counts.
@Tag("guards")
@Tag("release")
class SameAnswerIT extends Scenarios {
  private static void requireRefusedByAll(Box box, String words) {
    box.node("wait --timeout 1s").ends(6, words);
    box.node("join --timeout 5s").ends(4, words);
    box.fireweed("doctor").ends(3, words);
    assertThat(box.node("recover --timeout 5s").ends(4, words).text())
        .doesNotContain("heal the cluster");
  }

  private void writeBeyondTheBackupsAndCompact() {
    IntStream.range(0, 60).forEach(i -> m1.put("later-" + i));
    m1.compact();
  }

  private void startEmpty() {
    site.lose(m1, m2, m3);
    site.all().forEach(Box::start);
  }

  @Test
  void aWipedClusterThatHasCompactedTheEndOfTheBackupsIsRefused() {
    site.begin();
    startEmpty();
    writeBeyondTheBackupsAndCompact();

    requireRefusedByAll(m2, "its compaction has left");
    Site.run("mv", site.store(), site.folder.resolve("away"));
    m1.node("wait --timeout 1s").ends(6, "its compaction has left");
  }

  @Test
  void theTrueClusterIsTakenAfterSuchACompaction() {
    site.begin();
    m1.put("stays");
    site.backup(m1);
    writeBeyondTheBackupsAndCompact();

    assertThat(m2.node("wait --all").ends(0).text()).doesNotContain("warning");
    Site.run("mv", site.store(), site.folder.resolve("away"));
    m1.node("wait --all").ends(0);
  }

  @Test
  void anOldCopyIsRefusedBeforeItCanVote() {
    site.begin();
    List<Path> images = copiesOfTheOthers();
    site.write("saved");
    site.backup(m1);
    site.write("newer");
    site.all().forEach(Box::kill);
    m2.putBack(images.getFirst());
    m3.putBack(images.getLast());

    site.onEach(List.of(m2, m3), "start --timeout 10s", 4);
    m2.node("start").ends(4, Code.DATA_DIR_OUTDATED, "old copy", "nothing was touched");
    assertThat(m2.findPid()).isEmpty();
    site.recover();
    site.requireRecovered();
  }

  @Test
  void aMemberThatWasOnlyDownStartsBeforeTheOthers() {
    site.begin();
    m3.kill();
    site.write("missed");
    site.backup(m1);
    site.all().forEach(Box::kill);

    Call first = m3.node("start").says("starting m3");
    site.onEach(List.of(m1, m2), "start", 0);
    first.ends(0);
    site.requireOneCluster(site.all());
  }

  @Test
  void aMemberThatTurnsOutToBeOfTheWrongClusterIsStoppedAgain() {
    site.begin();
    startEmpty();
    IntStream.range(0, 60).forEach(i -> m1.put("other-" + i));
    site.all().forEach(Box::header);
    site.all().forEach(Box::kill);
    m2.start();

    Call refused = m1.node("start --timeout 60s").ends(4, "m1 was stopped again");
    assertThat(m1.findPid()).isEmpty();
    Site.requireNoWrites(m2);
    m1.follow(refused, "start --accept-other-history").ends(0);
    site.expectLost("base|segment");
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1})
  void membersThatAForcedOneHasRemovedCountOnlyWhenThatIsGivenUp(int machine) {
    Box saving = site.all().get(machine);
    site.begin();
    site.backup(m2);
    m1.noteCommitted();
    site.all().forEach(Box::kill);
    m1.force();
    site.backup(m1);
    m1.put("forced");
    m1.kill();
    List.of(m2, m3).forEach(Box::start);
    IntStream.range(0, 60).forEach(_ -> m2.noteCommitted());

    requireRefusedByAll(m2, "m1 had removed");
    saving.fireweed("backup").ends(3, Code.CLUSTER_SPLIT);
    saving.fireweed("backup").ends(3, Code.CLUSTER_SPLIT);
    m2.node("wait --timeout 1s").ends(6, "m1 had removed");

    m1.node("join --directory ignore").ends(0);
    site.expectLost("forced");
    m2.node("wait --all").ends(0);
    site.all().forEach(site::backup);
    site.requireOneCluster(site.all());
  }

  @Test
  void aRestoreThatHasMissedWritesOfARunningMemberIsNotAdvised() throws IOException {
    loseAllButTheFirst();
    restore(site.repository, List.of(m2, m3));
    m2.header();

    requireRefusedByAll(m2, "although the restore has its writes only up to");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aStartOnAnotherDirectoryThanTheConfiguredOneIsRefused(boolean isInTheCommand) {
    site.size = 1;
    site.begin();
    m1.kill();
    Path copy = m1.image("copy");
    m1.start();
    site.write("newer");
    m1.signal("TERM");
    Eventually.within(Site.PATIENCE, m1::log, () -> m1.findPid().isEmpty());
    m1.configuredData = Optional.of(m1.data);
    m1.data = copy;
    m1.startWords = isInTheCommand ? " etcd --data-dir " + copy : "";

    m1.node("start").ends(4, isInTheCommand ? "member.start starts m1 on" : "was stopped again");
    assertThat(m1.findPid()).isEmpty();

    m1.start();
    m1.header();
    m1.node("wait --timeout 1s").ends(6, "has later writes");
    m1.node("start").ends(4, "nothing was touched");
    assertThat(m1.findPid()).isPresent();
  }

  @Test
  void aMemberThatWasAddedAgainByHandIsComparedWithItsOldDirectory() {
    forceALaggingMember(box -> box.put("missed"));
    Site.run("mv", m2.data, m2.data + ".left");
    m1.etcdctl("member add m2 --peer-urls " + m2.peerUrl).requireSuccess();
    m2.founding = Optional.of(List.of(m1, m2));
    // Its db must list both members by the time it is killed.
    site.etcdFlags = "--initial-cluster-state existing --backend-batch-limit 1";
    m2.start();
    m2.noteCommitted();
    m2.kill();
    m2.node("start").ends(4, "data.left");

    m2.start();
    m3.node("join --directory ignore --peer-urls " + m3.peerUrl).ends(0);
    m2.kill();
    m1.header();
    m2.node("start").ends(4, "data.left");

    m2.node("join --directory ignore").ends(0);
    site.expectLost("missed");
    String member = Long.toHexString(m2.header().getMemberId());
    assertThat(Site.run("sh", "-c", "cat " + m2.home.resolve("work/node-*.joined")))
        .isEqualTo(member);
    m2.kill();
    m2.node("start").ends(0);
  }

  @Test
  @Tag("soak")
  void doctorComparesTheDirectoryOfAStoppedMember() {
    site.begin();
    List<Path> images = copiesOfTheOthers();
    m1.kill();
    m2.header();
    assertThat(m1.fireweed("doctor").says(Code.MEMBER_NOT_READY).text())
        .doesNotContain(Code.DATA_DIR_HAS_MORE_WRITES.tag());
    m1.start();
    site.write("paid");
    m1.noteCommitted();
    startOldCopies(images);

    m1.node("start").ends(4, Code.DATA_DIR_HAS_MORE_WRITES);
    m1.fireweed("doctor").ends(3, Code.DATA_DIR_HAS_MORE_WRITES);
  }

  @Test
  void aStepBackWithASmallBumpIsToldOf() {
    site.size = 1;
    site.begin();
    m1.fireweed(
            "restore @rev:5 --bump 2 --members %s --output-dir %s"
                .formatted(site.initialCluster(m1), site.folder.resolve("out")))
        .ends(0);

    m1.fireweed("ls @latest").ends(0, "went back to revision 5");
  }

  @ParameterizedTest
  @ValueSource(ints = {3, 20})
  void aSurvivorWithoutAQuorumShowsWhatAForcedMemberLacks(int missedCount) {
    forceALaggingMember(
        box -> IntStream.range(0, missedCount).forEach(i -> box.put("missed-" + i)));
    m1.kill();
    m1.peerListen = Optional.of("http://127.0.0.1:" + FreePorts.one());
    m1.start();
    List.of(m2, m3).forEach(Box::start);
    List.of(m1, m2).forEach(Box::header);
    m3.kill();
    Eventually.within(
        Site.PATIENCE,
        m2::log,
        () -> m2.askOnce(client -> client.status(m2.endpoint())).getLeader() == 0);

    m1.fireweed("backup").ends(3, m2.clientUrl, "has no quorum, and has writes");
    m1.fireweed("ls @latest").ends(3);
    m1.node("wait --timeout 1s").ends(6, m2.clientUrl, "has no quorum, and has writes");
    m3.wipe();
    m3.node("join --peer-urls " + m3.peerUrl).ends(4, "has no quorum, and has writes");
    m1.listed = Optional.of(List.of(m1));
    m1.fireweed("backup").ends(3, m2.clientUrl, "has no quorum, and has writes");
    m1.node("wait --timeout 1s").ends(6, m2.clientUrl, "has no quorum, and has writes");

    m2.kill();
    site.expectLost("missed-.*");
    m1.fireweed("backup").ends(0);
    m1.node("wait").ends(0);
  }

  @Test
  @Tag("soak")
  void aRefusalOfAnOldCopyDoesNotEndWhenTheCommandIsRepeated() {
    site.size = 1;
    site.begin();
    m1.kill();
    Path copy = m1.image("copy");
    m1.start();
    IntStream.range(0, 3).forEach(_ -> m1.noteCommitted());
    site.backup(m1);
    m1.kill();
    m1.putBack(copy);

    IntStream.range(0, 4).forEach(_ -> m1.node("start").ends(4, "raft index"));
  }

  @Test
  void copiesFromBeforeTheClusterGrewAreNotTaken() throws IOException {
    site.begin();
    List<Path> images = copiesOfTheOthers();
    List<Box> later = List.of(site.add("m4"), site.add("m5"));
    for (Box box : later) {
      box.listed = Optional.of(site.all());
      box.node("join --peer-urls " + box.peerUrl).ends(0);
    }
    site.backup(m1);
    later.forEach(Box::kill);
    site.all().forEach(Box::kill);
    m2.putBack(images.getFirst());

    m2.node("start --timeout 5s").ends(4, "raft index", "nothing was touched");

    m3.putBack(images.getLast());
    List.of(m2, m3).forEach(Box::start);
    IntStream.range(0, 60).forEach(_ -> m2.put("beat"));
    m2.node("wait --timeout 1s").ends(6, "has never had");
    m1.fireweed("backup").ends(3, Code.CLUSTER_CONTRADICTS_BACKUPS);
    m2.fireweed("backup").ends(3, Code.CLUSTER_CONTRADICTS_BACKUPS);
    m2.fireweed("ls @latest").ends(4);
  }

  @Test
  void aTermThatWentBackShowsAnOldCopyAfterACompaction() {
    site.size = 1;
    site.begin();
    m1.kill();
    Path copy = m1.image("copy");
    for (int election = 0; election < 4; election++) {
      m1.start();
      m1.put("paid-" + election);
      site.backup(m1);
      m1.kill();
    }
    m1.putBack(copy);
    m1.start();
    IntStream.range(0, 60).forEach(_ -> m1.put("beat"));
    m1.etcdctl("del beat").requireSuccess();
    m1.put("last");
    m1.compact();

    m1.node("wait --timeout 1s").ends(6, "raft term went back");
    m1.fireweed("backup").ends(3, "raft term went back");
  }

  @Test
  void aClusterThatWasMadeSmallerGoesOn() {
    site.begin();
    for (Box box : List.of(m2, m3)) {
      m1.removeMember(box.header().getMemberId());
      box.kill();
    }

    m1.node("wait").ends(0);
    m1.fireweed("backup").ends(0);
    m1.fireweed("ls @latest").ends(0);
  }

  /// {@return a copy of the only member, which runs on}
  private Path imageOfTheFirst() {
    m1.kill();
    Path image = m1.image("image");
    m1.start();
    m1.header();
    return image;
  }

  /// A voter of 3.7 does not get that far, but ends when it hears from the learner.
  @Test
  void aLearnerShowsThatTheVoterIsAnOldCopy() throws IOException {
    anew(Kind.GO_3_4);
    site.size = 1;
    site.begin();
    m1.etcdctl("member add m2 --learner --peer-urls " + m2.peerUrl).requireSuccess();
    m2.founding = Optional.of(List.of(m1, m2));
    m1.listed = m2.founding;
    site.etcdFlags = "--initial-cluster-state existing";
    m2.start();
    m2.ask(client -> client.status(m2.endpoint()));
    Path image = imageOfTheFirst();
    long paid = site.write("paid", List.of(m1));
    Eventually.within(
        Site.PATIENCE,
        site::lastWords,
        () -> m2.ask(client -> client.status(m2.endpoint())).getHeader().getRevision() >= paid);
    m1.node("wait --all").ends(0);
    m1.putBack(image);

    m1.node("start").ends(4, "is a learner", "was stopped again");
    m1.start();
    m1.header();
    m1.fireweed("backup").ends(3, "is a learner");
    m3.listed = m1.listed;
    m3.node("join --peer-urls " + m3.peerUrl).ends(4, "is a learner");
  }

  @Test
  void anImageFromBeforeAChangeOfTheNameIsHeldAgainstTheNewName() throws IOException {
    site.size = 1;
    site.begin();
    Path image = imageOfTheFirst();
    m1.cluster = "renamed";
    site.write("paid");
    site.backup();
    m1.cluster = "prod";
    Site.run("rm", "-r", m1.settings().workDir().orElseThrow());
    m1.node("wait").ends(0);
    m1.putBack(image);
    site.expectLost("paid");

    m1.node("start").ends(4, "go on as renamed", "was stopped again");
    m1.start();
    m1.header();
    m1.fireweed("doctor").ends(3, "go on as renamed");
    site.backup();
    m1.node("wait").ends(0);
  }

  @Test
  void aJoinFromAnOldCopyAsksTheConfiguredRepositoryToo() throws IOException {
    site.begin();
    Path copy = site.folder.resolve("copy");
    Site.run("cp", "-a", site.store(), copy);
    List<Path> images = copiesOfTheOthers();
    site.write("paid");
    site.backup();
    startOldCopies(images);
    m1.wipe();
    Site.run("rm", "-r", m1.settings().workDir().orElseThrow());

    m1.node("join --from " + copy).ends(4, "they reach revision 13");
  }

  @Test
  void aNamedHistoryThatAnotherMayContinueIsAWarning() throws IOException {
    site.size = 1;
    site.begin();
    String first = site.catalog().folders().getFirst().id();
    Path image = imageOfTheFirst();
    List.of("base", "segment").forEach(site::write);
    m1.compact();
    m2.listed = Optional.of(List.of(m1));
    site.backup(m2);
    m1.putBack(image);

    m1.node("start --history " + first).ends(0, "warning", "up to revision 17");
  }
}
