package io.fireweed.it.node.starts;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.api.rpc.DefragmentRequest;
import io.fireweed.client.Rpc;
import io.fireweed.fixtures.Eventually;
import io.fireweed.format.fault.Code;
import io.fireweed.it.backup.RunningAgent;
import io.fireweed.it.node.site.Box;
import io.fireweed.it.node.site.Call;
import io.fireweed.it.node.site.Scenarios;
import io.fireweed.it.node.site.Site;
import io.fireweed.restore.plan.Step;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Every directory that a machine still has of its member is held against the cluster that goes on:
/// wherever it was moved, and whatever is left of it.
@Tag("guards")
@Tag("release")
class LeftoversIT extends Scenarios {
  private Call join(Box box) {
    return box.node("join --peer-urls " + box.peerUrl);
  }

  private static Path moveAside(Box box, String name) {
    Path aside = box.data.resolveSibling(name);
    Site.run("mv", box.data, aside);
    return aside;
  }

  @Test
  void aJoinLooksAtADirectoryThatWasMovedAside() {
    forceALaggingMember(box -> box.put("paid"));
    Path aside = moveAside(m2, "data.left");
    m2.node("wait --all --timeout 1s").ends(0);
    join(m2).ends(4, aside.toString(), "reads differently");
    Site.run("touch", "-d", "8 days ago", aside.resolve("member/snap/db"));
    join(m2).ends(0);
    site.expectLost("paid");
  }

  @Test
  void clientsWaitWhileThisMachinesMemberIsForcedOut() {
    forceALaggingMember(box -> box.put("paid"));
    m2.node("wait --all --timeout 1s").ends(6, "fireweed node join");
  }

  @Test
  void aForcedClusterMustShowThatItHasWhatADamagedDiskHad() {
    forceALaggingMember(box -> box.put("paid"));
    Site.run("truncate", "-s", "100", m2.db());
    Site.run("sh", "-c", "for f in " + m2.walDir() + "/*.wal; do truncate -s 300 $f; done");
    join(m2).ends(4, "--directory ignore");
  }

  @Test
  void aLogWithoutItsDirectoryIsCompared() {
    m2.keepWalApart();
    forceALaggingMember(box -> box.put("paid"));
    Site.run("rm", "-r", m2.data);
    join(m2).ends(4, "--directory ignore");
  }

  @Test
  @Tag("soak")
  void aLastWriteThatIsNotNotedAsCommittedCountsBesideAForcedCluster() {
    site.begin();
    m1.kill();
    m2.put("paid");
    site.all().forEach(Box::kill);
    m1.force();
    m1.put("one", "two");
    join(m2).ends(4, "--directory ignore");
  }

  @Test
  @Tag("soak")
  void aCompactionDoesNotHideThatAForcedClusterLacksAWrite() {
    site.begin();
    m1.kill();
    m2.put("last");
    m2.noteCommitted();
    site.all().forEach(Box::kill);
    m1.force();
    m1.lockAndUnlock(1);
    m1.put("last", "last");
    m1.compact();
    m1.fireweed("backup").exitCode();
    m2.node("join --accept-other-history --peer-urls " + m2.peerUrl)
        .ends(4, "has compacted the revisions", "--directory ignore");
  }

  @Test
  void aForcedClusterThatHasAllIsJoinedAfterACompactionToo() {
    site.begin();
    site.write("more");
    m1.noteCommitted();
    site.all().forEach(Box::header);
    site.all().forEach(Box::kill);
    m1.force();
    moveAside(m2, "data.left");
    m1.put("last");
    site.acknowledged.put("last", "v");
    m1.fireweed("backup").exitCode();
    m1.compact();
    join(m2).ends(0);
  }

  @Test
  @Tag("soak")
  void aWriteOverAKeyShowsAfterACompaction() {
    site.begin();
    site.all().forEach(Box::kill);
    List<Path> images = List.of(m1.image("image"), m2.image("image"));
    site.all().forEach(Box::start);
    m3.put("base");
    m3.noteCommitted();
    site.all().forEach(Box::kill);
    m1.putBack(images.getFirst());
    m2.putBack(images.getLast());
    List.of(m1, m2).forEach(Box::start);
    m1.put("last", "last", "last");
    m1.compact();
    m3.node("join").ends(4, Code.DATA_DIR_HAS_MORE_WRITES, "reads differently");
  }

  @Test
  @Tag("soak")
  void aRecoveryFindsAMemberFolderThatWasRenamed() throws IOException {
    site.size = 1;
    site.begin();
    site.write("paid");
    m1.noteCommitted();
    m1.kill();
    Site.run("mv", m1.data.resolve("member"), m1.data.resolve("member.bak"));
    site.awaitStaleBackup();
    m1.node("recover").ends(4, "member.bak is at revision 13");
    Site.run("mv", m1.data.resolve("member.bak"), m1.data.resolve("member"));
    m1.node("recover").ends(0);
    site.requireRecovered();
  }

  @Test
  @Tag("soak")
  void aRecoveryFindsTheDirectoryOfAnotherClusterOnWhichThisMemberRan() throws IOException {
    site.size = 1;
    site.begin();
    m1.kill();
    Path image = m1.image("image");
    restore(site.repository, List.of(m1));
    m1.put("paid");
    m1.noteCommitted();
    m1.kill();
    moveAside(m1, "etcd-new");
    Site.run("mv", image, m1.data);
    planForAll();
    m1.node("recover").ends(4, "etcd-new is at revision");
  }

  @Test
  @Tag("soak")
  void aShorterDirectoryBesideTheReportedOneIsComparedToo() throws IOException {
    site.size = 1;
    site.begin();
    m1.kill();
    Path image = m1.image("image");
    m1.start();
    m1.put("paid");
    m1.noteCommitted();
    m1.kill();
    Path aside = moveAside(m1, "data.before-force");
    Site.run("mv", image, m1.data);
    m1.start();
    m1.put("one", "two", "three", "four", "five");
    m1.kill();
    site.awaitStaleBackup();
    m1.node("recover").ends(3, "committed other writes", aside.toString());
  }

  @Test
  void aLateDbWithoutItsLogIsTold() throws IOException {
    site.begin();
    m1.put("paid");
    m3.ask(client -> client.ask(Rpc.DEFRAGMENT, DefragmentRequest.getDefaultInstance()));
    m3.header();
    m3.ask(client -> client.ask(Rpc.DEFRAGMENT, DefragmentRequest.getDefaultInstance()));
    m3.kill();
    site.lose(m1, m2);
    Site.run("rm", "-r", m3.walDir());
    site.onEach(List.of(m1, m2), "recover --without m3", 0);
    m3.node("join").ends(3, "came too late");
  }

  @Test
  void aLateMachineKeepsAClusterThatHasBridgedTheOutage() throws IOException {
    site.begin();
    site.lose(m1, m2, m3);
    site.awaitStaleBackup();
    m1.fireweed("recover --founder m1").ends(0);
    m3.founding = Optional.of(List.of(m3));
    m3.start();
    m3.put("paid");
    m3.noteCommitted();
    m3.kill();
    m1.node("restore --lost m2,m3").ends(0);
    m3.node("join").ends(4, "writes of its own", "--directory ignore");
    m3.node("join --directory ignore").ends(0);
    site.expectLost("paid");
  }

  @Test
  void theDirectoryThatAnAbandonedPlanHasPutAsideIsUsed() throws IOException {
    site.size = 1;
    site.begin();
    site.write("paid");
    m1.noteCommitted();
    m1.kill();
    site.awaitStaleBackup();
    m1.fireweed("recover --at rev:5").ends(0);
    m1.node("recover").ends(0);
    m1.kill();
    m1.fireweed("recover cancel --lost m1").ends(0);
    Site.run("rm", "-r", m1.data);
    m1.fireweed("recover").ends(0);
    m1.node("recover").ends(0);
    assertThat(m1.keys()).containsKey("paid");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void whatADiskHasReportedToACancelledPlanOutlivesIt(boolean takesPart) throws IOException {
    loseAllButTheFirst();
    m1.kill();
    site.awaitStaleBackup();
    m1.node("recover --lost m2,m3 --timeout 10s").ends(6, "for the reports of");
    m1.fireweed("recover cancel").ends(0);
    m1.wipe();
    List<Box> taking = takesPart ? site.all() : List.of(m2, m3);
    assertThat(site.onEach(taking, takesPart ? "recover" : "recover --lost m1 --without m1", 0))
        .contains("what m1 has reported to plan");
    assertThat(m2.keys()).isEqualTo(site.acknowledged);
  }

  @Test
  @Tag("soak")
  void aLateMachineTellsOfWhatItHasBackedUp() throws IOException {
    site.begin();
    Path copy = site.folder.resolve("copy");
    Site.run("cp", "-a", site.store(), copy);
    site.write("paid");
    site.backup(m3);
    site.lose(m1, m2, m3);
    site.awaitStaleBackup();
    site.all().forEach(box -> box.otherRepository = Optional.of("file:" + copy));
    site.onEach(List.of(m1, m2), "recover --without m3", 0);
    m3.node("join").ends(3, "this machine has backed up revision 13");
  }

  @Test
  void aRecoveryDoesNotPassOverAStandbyThatIsFurther() throws IOException {
    site.size = 1;
    site.begin();
    Path copy = site.folder.resolve("copy");
    Site.run("cp", "-a", site.store(), copy);
    long paid = site.write("paid");
    site.backup();
    m1.settings = "capture: off\ndrill: off\nstandby: {dir: standby}";
    try (RunningAgent spare = m1.agent()) {
      spare.await(coverage -> coverage.standby().filter(at -> at.revision() == paid).isPresent());
    }
    m1.wipe();
    Site.run("rm", "-r", m1.home.resolve("work"));
    m1.otherRepository = Optional.of("file:" + copy);
    site.awaitStaleBackup();
    m1.node("recover").ends(4, "the standby of this machine has writes up to revision 13");
  }

  @Test
  void aLogThatWasMovedWithItsDirectoryIsFound() {
    m2.keepWalApart();
    forceALaggingMember(box -> box.put("paid"));
    moveAside(m2, "data.left");
    Site.run("mv", m2.walDir(), m2.walDir() + ".left");
    join(m2).ends(4, "reads differently", "log.left");
  }

  @Test
  @Tag("soak")
  void oneChangeOfUsersDoesNotHideAnother() {
    forceALaggingMember(box -> box.addUser("hired"));
    m1.addUser("other");
    join(m2).ends(4, "changes of users or roles");
    m1.addUser("more");
    join(m2).ends(4, "changes of users or roles");
    m1.deleteUser("more");
    join(m2).ends(4, "has changed users or roles since");
  }

  @Test
  @Tag("soak")
  void oldCopiesThatLackOnlyUsersAreNotJoined() {
    site.begin();
    site.all().forEach(Box::kill);
    List<Path> images = List.of(m1.image("image"), m2.image("image"));
    site.all().forEach(Box::start);
    m3.addUser("hired");
    m3.noteCommitted();
    site.all().forEach(Box::kill);
    m1.putBack(images.getFirst());
    m2.putBack(images.getLast());
    List.of(m1, m2).forEach(Box::start);
    m1.header();
    m3.node("join").ends(4, "changes of users or roles");
  }

  @Test
  @Tag("soak")
  void aMemberIsComparedWhileItsPlanIsStillOpen() throws IOException {
    site.begin();
    site.lose(m1, m2, m3);
    site.awaitStaleBackup();
    m1.node("restore --lost m2,m3").ends(0);
    m2.node("join").ends(0);
    m1.kill();
    Path image = m1.image("image");
    m1.start();
    m2.put("paid");
    m2.noteCommitted();
    List.of(m1, m2).forEach(Box::kill);
    m1.putBack(image);
    m1.force();
    m1.put("one", "two");
    m2.node("join").ends(4, "reads differently");
  }

  @Test
  void aLaterJoinNeedsNothingOfTheLastRecovery() throws IOException {
    site.begin();
    site.all().forEach(Box::kill);
    site.awaitStaleBackup();
    site.onEach(List.of(m1, m2), "recover --without m3", 0);
    m3.node("join").ends(0);
    site.write("afterwards");
    site.backup();
    Site.run(
        "sh", "-c", "rm " + site.store() + "/plans/*-point* " + site.store() + "/plans/*-report.*");
    for (Box box : List.of(m2, m3)) {
      box.kill();
      Site.run("rm", "-r", box.data);
      box.node("join").ends(0);
    }
    site.requireOneCluster(site.all());
  }

  @Test
  @Tag("soak")
  void aForcedDiskBehindTheBackupsIsComparedWithTheirRows() throws IOException {
    site.begin();
    site.all().forEach(Box::kill);
    m3.force();
    m3.put("paid", "too");
    m3.kill();
    List.of(m1, m2).forEach(Box::start);
    m1.put("last", "last", "last", "last");
    m1.fireweed("backup").exitCode();
    site.all().forEach(Box::kill);
    site.awaitStaleBackup();
    List<Call> calls = site.all().stream().map(box -> box.node("recover")).toList();
    calls.getLast().ends(3, "contradicts the backups");
  }

  @Test
  void aJoinBesideOneVoterCanBeRunAgain() {
    site.begin();
    site.lose(m2, m3);
    m1.kill();
    m1.force();
    m2.launcher = "false";
    assertThat(m2.node("join --timeout 5s --peer-urls " + m2.peerUrl).exitCode()).isEqualTo(6);
    m2.launcher = "";
    join(m2).ends(0);
  }

  @Test
  void aDirectoryThatWasLeftBehindOnPurposeDoesNotHoldUpAJoin() throws IOException {
    site.begin();
    site.all().forEach(Box::kill);
    Path out = site.folder.resolve("out");
    m1.fireweed(
            "restore @rev:5 --members %s --output-dir %s".formatted(site.initialCluster(m1), out))
        .ends(0);
    site.expectLost("segment");
    for (Box box : List.of(m1, m2)) {
      box.putBack(out.resolve(box.name));
      box.start();
    }
    m1.header();
    moveAside(m3, "data.old");
    join(m3).ends(0);
  }

  /// The old log has the higher term, and would win the next election.
  @ParameterizedTest
  @ValueSource(ints = {1, 40})
  void anOldDirectoryIsNotStartedInAClusterThatEtcdHasRestoredWithItsIds(int writeCount) {
    site.begin();
    site.all().forEach(Box::kill);
    site.all().forEach(Box::start);
    site.write("more");
    m3.noteCommitted();
    Path snapshot = site.folder.resolve("snapshot.db");
    etcdctl("snapshot save " + snapshot + " --endpoints " + m1.clientUrl);
    site.all().forEach(Box::kill);
    for (Box box : List.of(m1, m2)) {
      box.wipe();
      box.etcdutl(
          "snapshot restore %s --name %s --data-dir %s --initial-cluster %s --initial-advertise-peer-urls %s"
              .formatted(snapshot, box.name, box.data, site.initialCluster(box), box.peerUrl));
      box.start();
    }
    IntStream.range(0, writeCount).forEach(i -> site.write("since-" + i));

    m3.node("join --accept-other-history --peer-urls " + m3.peerUrl).ends(0, "another raft log");

    site.requireOneCluster(site.all());
  }

  private void etcdctl(String words) {
    site.kind.programs().etcdctl(List.of(words.split(" "))).requireSuccess();
  }

  @Test
  void aMemberThatWasOnlyDownKeepsItsIdAndCostsNoSnapshot() {
    site.begin();
    m3.noteCommitted();
    long id = m3.header().getMemberId();
    m3.kill();
    site.write("meanwhile");
    long sent = snapshotsSent();
    assertThat(sent).as("for the base").isPositive();

    m3.node("join").ends(0);

    assertThat(m3.header().getMemberId()).isEqualTo(id);
    assertThat(snapshotsSent()).isEqualTo(sent);
  }

  private long snapshotsSent() {
    return site.all().stream()
        .flatMap(box -> box.log().lines())
        .filter(line -> line.contains("sending database snapshot to client"))
        .count();
  }

  @Test
  void aClusterWhoseDbIsDamagedShowsNothing() throws IOException {
    forceALaggingMember(box -> box.put("paid"));
    m1.ask(client -> client.ask(Rpc.DEFRAGMENT, DefragmentRequest.getDefaultInstance()));
    // The tag, length and key of the oldest row.
    int at = Files.readString(m1.db(), ISO_8859_1).indexOf("\n\4base");
    try (FileChannel db = FileChannel.open(m1.db(), StandardOpenOption.WRITE)) {
      db.write(ByteBuffer.wrap(new byte[] {-1, -1}), at);
    }

    m2.node("join --accept-other-history --peer-urls " + m2.peerUrl)
        .ends(3, "cannot be compared with this machine's directory");

    assertThat(m2.kept()).isEmpty();
  }

  @Test
  @Tag("soak")
  void aForcedClusterThatLacksOnlyAuthEnableIsNotJoined() {
    site.begin();
    m1.addUser("root");
    etcdctl("user grant-role root root --endpoints " + m1.clientUrl);
    m1.noteCommitted();
    m1.header();
    m1.kill();
    m2.header();
    etcdctl("auth enable --endpoints " + m2.clientUrl);
    etcdctl("lease grant 600 --user root:x --endpoints " + m2.clientUrl);
    site.all().forEach(Box::kill);
    m1.force();

    join(m2).ends(4, "changes of users or roles");
  }

  @Test
  void aRestoreTellsOfWritesThatADiskHasReportedToAPlan() throws IOException {
    loseAllButTheFirst();
    m1.kill();
    site.awaitStaleBackup();
    m1.node("recover --lost m2,m3 --timeout 10s").ends(6, "for the reports of");
    m2.fireweed(
            "restore @latest --dry-run --members m2=%s --output-dir %s"
                .formatted(m2.peerUrl, m2.data))
        .ends(3, "the disk of m1", "fireweed node recover");
    Files.writeString(site.store().resolve(site.plan().path(Step.REPORT, "m1")), "damaged");
    m2.fireweed(
            "restore @latest --dry-run --members m2=%s --output-dir %s"
                .formatted(m2.peerUrl, m2.data))
        .ends(0, "warning", "is unreadable");
  }

  /// Debian's data directory is `etcd/default`, and people move `etcd`.
  @Test
  void aDirectoryWhoseParentWasMovedIsNotPassedOver() throws IOException {
    site.size = 1;
    site.begin();
    site.write("newer");
    m1.kill();
    site.awaitStaleBackup();
    Path moved = Files.move(m1.home.resolve("disk"), m1.home.resolve("disk.bak"));
    Files.createDirectory(m1.home.resolve("disk"));
    m1.node("recover").ends(4, moved.resolve("data") + " is at revision");
  }

  @Test
  void writesAfterAReportAreSalvagedOnceTheNewClusterHasBackups() throws IOException {
    site.begin();
    site.all().forEach(Box::kill);
    site.awaitStaleBackup();
    List<Call> first = List.of(m1.node("recover"), m2.node("recover"));
    Eventually.within(
        Site.PATIENCE,
        first::toString,
        () -> !site.plans().all().isEmpty() && site.plan().reports().size() == 2);
    first.forEach(Call::abandon);
    List.of(m1, m2).forEach(Box::start);
    m1.put("late");
    m1.noteCommitted();
    m1.kill();
    m2.wipe();
    site.onEach(List.of(m2, m3), "recover", 0);
    site.backup(m2);

    m1.node("recover").ends(4, "a new plan would lack that disk too", "fireweed salvage");
  }
}
