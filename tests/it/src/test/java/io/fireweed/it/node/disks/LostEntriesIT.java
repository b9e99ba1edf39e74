package io.fireweed.it.node.disks;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.fixtures.GateCases;
import io.fireweed.format.disk.LocalDisk;
import io.fireweed.format.fault.Code;
import io.fireweed.format.wal.LenientWal;
import io.fireweed.it.cluster.Kind;
import io.fireweed.it.node.site.Box;
import io.fireweed.it.node.site.Call;
import io.fireweed.it.node.site.Scenarios;
import io.fireweed.it.node.site.Site;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Go's etcd starts on a log that has lost entries: to `--force-new-cluster`, or to a hole. Its db
/// may have kept their writes.
@Tag("recovery")
@Tag("gate")
class LostEntriesIT extends Scenarios {
  private static final String LATE_DB = "--backend-batch-interval 1h";

  private void put(Box box, String key) {
    box.put(key);
    site.acknowledged.put(key, "v");
  }

  private void putIntoDb(Box box, String key) {
    put(box, key);
    box.awaitWritesInDb();
  }

  /// The last write before the forced start is in the db alone, and the last of all in the log.
  private void forceOverAnAppliedWrite() throws IOException {
    site.begin();
    putIntoDb(m1, "applied");
    site.all().forEach(Box::kill);
    site.lose(m2, m3);
    var log = LenientWal.scan(new LocalDisk(), m1.walDir());
    Assumptions.assumeTrue(log.committedIndex() < log.log().lastIndex(), "its commit was noted");
    m1.force();
    putIntoDb(m1, "forced");
    m1.kill();
    site.etcdFlags = LATE_DB;
    m1.start();
    put(m1, "logged");
    m1.kill();
    site.etcdFlags = "";
  }

  @ParameterizedTest
  @MethodSource(Kind.EACH_RELEASE)
  @GateCases(1)
  void aWriteThatOnlyTheDbOfAForcedMemberHasIsRecovered(Kind kind) throws IOException {
    site.all().forEach(box -> box.kind = kind);
    forceOverAnAppliedWrite();
    site.awaitStaleBackup();

    site.recover();

    assertThat(m1.keys()).isEqualTo(site.acknowledged);
  }

  @Test
  @Tag("release")
  void suchAMemberIsNotCalledDamaged() throws IOException {
    forceOverAnAppliedWrite();
    m1.start();
    site.backup(m1);
    m1.kill();

    m1.node("start").ends(0);
    assertThat(m1.keys()).isEqualTo(site.acknowledged);
  }

  /// The present releases keep that write in the log.
  @Test
  @Tag("release")
  void withoutThatDbTheWriteIsToldAsMissing() throws IOException {
    anew(Kind.GO_3_4);
    forceOverAnAppliedWrite();
    Files.delete(m1.db());
    site.awaitStaleBackup();

    assertThat(site.onEach(site.all(), "recover", 3)).contains("has dropped writes from its log");
  }

  private void zeroInLog(String key, int bytes) throws IOException {
    Path file = m1.walDir().resolve("0000000000000000-0000000000000000.wal");
    try (FileChannel log =
        FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
      ByteBuffer start = ByteBuffer.allocate(1 << 20);
      log.read(start, 0);
      int at = new String(start.array(), StandardCharsets.ISO_8859_1).indexOf(key);
      log.write(ByteBuffer.allocate(bytes), at);
    }
  }

  @Test
  @Tag("release")
  void aLogWithAHoleIsNotStarted() throws IOException {
    site.size = 1;
    site.etcdFlags = LATE_DB;
    site.begin();
    IntStream.range(0, 40).forEach(i -> put(m1, "late-" + i));
    m1.kill();
    zeroInLog("late-9", 1024);

    Call start = m1.node("start").ends(4, Code.DATA_DIR_DAMAGED, "the log in");

    assertThat(m1.findPid()).isEmpty();
    site.awaitStaleBackup();
    m1.follow(start, "node recover").ends(3, "missing");
  }

  @Test
  @Tag("release")
  void aDbThatHasPartedFromItsLogIsNotDroppedInSilence() throws IOException {
    site.size = 1;
    site.begin();
    m1.kill();
    Path early = m1.image("early");
    m1.start();
    putIntoDb(m1, "paid");
    m1.kill();
    Path db = Files.copy(m1.db(), m1.home.resolve("db"));
    m1.putBack(early);
    m1.start();
    List.of("other", "more").forEach(m1::put);
    m1.kill();
    Site.run("cp", db, m1.db());
    site.awaitStaleBackup();

    m1.fireweed("salvage %s --output %s".formatted(m1.data, m1.home.resolve("out.db")))
        .ends(3, "is this member's");
    m1.node("recover").ends(3, "is this member's");
  }

  @Test
  @Tag("release")
  void aWriteThatALaterLeaderHasReplacedDoesNotComeBack() throws IOException {
    site.begin();
    Box leader = site.dieWithUncommitted("never");
    List<Box> others = List.of(site.others(leader));
    others.forEach(Box::start);
    others.getFirst().header();
    site.backup(others.getFirst());
    others.forEach(Box::wipe);
    site.awaitStaleBackup();

    assertThat(site.recover()).contains("the backups saw a later leader");

    site.requireRecovered();
  }

  @Test
  @Tag("release")
  void aWriteThatALaterLeaderHasKeptIsNotCalledReplaced() throws IOException {
    site.etcdFlags = LATE_DB;
    site.begin();
    put(m1, "kept");
    site.all().forEach(Box::header);
    site.all().forEach(Box::kill);
    List.of(m2, m3).forEach(Box::start);
    m2.header();
    site.backup(m2);
    site.lose(m2, m3);
    site.awaitStaleBackup();

    assertThat(site.recover()).doesNotContain("the backups saw a later leader");

    site.requireRecovered();
  }

  @Test
  @Tag("release")
  void aForcedCloneDoesNotReplaceAnIdleClusterUnasked() throws IOException {
    site.begin();
    m1.noteCommitted();
    site.all().forEach(Box::kill);
    Box clone = site.add("clone");
    clone.putBack(m1.image("copy"));
    clone.force();
    clone.put("staging", "more");
    clone.kill();
    site.all().forEach(Box::start);
    m1.noteCommitted();
    site.backup(m1);
    site.all().forEach(Box::kill);
    m1.putBack(clone.data);
    site.awaitStaleBackup();
    List<Call> others = List.of(m2.node("recover"), m3.node("recover"));

    m1.node("recover").ends(4, Code.DATA_DIR_OF_OTHER_CLUSTER, "clone");

    // From 3.5 on, the db has the address of the clone, which might be that of an added member.
    String gone =
        site.kind == Kind.GO_3_4 ? "" : " --lost " + clone.clientUrl.replace("http://", "");
    m1.node("recover --directory ignore" + gone).ends(0);
    site.expectLost("staging|more");
    site.finish(others, 0);
    site.requireRecovered();
  }

  @Test
  @Tag("release")
  void norDoesAForcedDiskThatABackupHasFoundApart() throws IOException {
    site.begin();
    m1.noteCommitted();
    Box follower =
        site.all().stream()
            .filter(box ->
                box.ask(client -> client.status(box.endpoint())).getLeader()
                    != box.header().getMemberId())
            .findFirst()
            .orElseThrow();
    follower.kill();
    Box clone = site.add("clone");
    clone.putBack(follower.image("copy"));
    clone.force();
    putIntoDb(clone, "staging");
    clone.kill();
    follower.putBack(clone.data);
    site.others(follower)[0].noteCommitted();
    follower.fireweed("backup").ends(3, "is stopped, and has writes");
    site.all().forEach(Box::kill);
    site.awaitStaleBackup();
    List.of(site.others(follower)).forEach(box -> box.node("recover"));

    follower.node("recover").ends(4, Code.DATA_DIR_OF_OTHER_CLUSTER, "clone");
  }

  /// `m3` has missed a write, and makes a quorum with `m2`, which has started empty.
  private void goOnWithoutTheFirst() {
    site.begin();
    site.backup(m2);
    m3.kill();
    putIntoDb(m1, "paid");
    m1.kill();
    startBesideAWipedSecond(m3);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 3})
  @Tag("release")
  void aBackupComparesTheStoppedMemberOfItsMachine(int laterCount) {
    goOnWithoutTheFirst();
    IntStream.range(0, laterCount).forEach(i -> m3.put("other-" + i));

    Call saved = m1.fireweed("backup").ends(3, "is stopped, and has writes");
    m2.fireweed("points --max-age 1h").ends(3);
    m2.node("wait --timeout 1s").ends(6, "has seen it with other writes");
    m3.put("more", "most");
    m3.compact();
    m1.fireweed("backup").ends(3, Code.CLUSTER_SPLIT);

    m1.follow(saved, "node join").ends(0);
    site.expectLost("paid");
    m1.fireweed("backup").ends(0);
    m2.fireweed("points --max-age 1h").ends(0);
    m2.node("wait --all").ends(0);
  }

  @Test
  @Tag("release")
  void aStoppedMemberThatIsOnlyBehindIsNoAlarm() {
    site.begin();
    site.write("deleted-last");
    putIntoDb(m1, "known");
    m1.kill();
    site.write("later");

    m1.fireweed("backup").ends(0);
    m2.compact();
    m1.fireweed("backup").ends(0);
  }
}
