package io.fireweed.it.node.disks;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.api.rpc.DefragmentRequest;
import io.fireweed.api.rpc.RequestOp;
import io.fireweed.api.rpc.TxnRequest;
import io.fireweed.archive.catalog.Folder;
import io.fireweed.archive.object.ObjectName;
import io.fireweed.client.EtcdClient;
import io.fireweed.client.Rpc;
import io.fireweed.fixtures.Eventually;
import io.fireweed.format.disk.LocalDisk;
import io.fireweed.format.fault.Code;
import io.fireweed.format.wire.Bytes;
import io.fireweed.it.node.site.Box;
import io.fireweed.it.node.site.Call;
import io.fireweed.it.node.site.Scenarios;
import io.fireweed.it.node.site.Site;
import io.fireweed.it.served.Ask;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// What survived counts first.
@Tag("recovery")
@Tag("release")
public class SurvivorsIT extends Scenarios {
  @Test
  void theThirdHoldsWritesNewerThanTheBackup() throws IOException {
    site.begin();
    long lease = m1.ask(client -> client.grantLease(0, Duration.ofHours(1)));
    long revision = site.write("newer");
    site.lose(m1, m2);
    assertThat(site.recover()).contains("and the disk of m3");
    site.requireRecovered();
    assertThat(m1.ask(EtcdClient::leases)).contains(lease);
    m3.fireweed("ls " + m3.kept().getFirst()).says("segment");
    site.requireBackupsGoOn();
    m1.fireweed("get " + site.repository + "@rev:" + revision + " last").ends(0, "newer");
  }

  @Test
  void uncommittedWritesAreKeptAndListed() throws IOException {
    site.begin();
    site.lose(site.others(site.dieWithUncommitted("doubtful")));
    assertThat(site.recover()).contains("put doubtful", "in doubt");
    site.acknowledged.put("doubtful", m1.keys().get("doubtful"));
    site.requireRecovered();
  }

  @Test
  void uncommittedWritesAreDroppedIfOneMachineIsToldSo() throws IOException {
    site.begin();
    site.lose(site.others(site.dieWithUncommitted("doubtful")));
    assertThat(
            site.finish(
                List.of(
                    m1.node("recover"), m2.node("recover --uncommitted drop"), m3.node("recover")),
                0))
        .contains("dropped");
    site.requireRecovered();
    site.requireBackupsGoOn();
  }

  @Test
  void aStaleLeadersTailLosesToALaterTerm() throws IOException {
    outliveALeader();
    site.recover();
    site.requireRecovered();
  }

  /// The db of 3.4 does not say its term.
  @Test
  void aStaleLeadersTailLosesToADbWithoutItsLog() throws IOException {
    new LocalDisk().deleteTree(outliveALeader().walDir());
    assertThat(site.onEach(site.all(), "recover", 3)).contains("may have held more");
    site.requireRecovered();
  }

  /// {@return the only machine with the put that took the revision of a dead leader's last one}
  private Box outliveALeader() throws IOException {
    site.begin();
    Box[] others = site.others(site.dieWithUncommitted("stale"));
    List.of(others).forEach(Box::start);
    others[0].header();
    others[0].ask(client -> client.put(Bytes.ofUtf8("true"), Bytes.ofUtf8("of-the-later-term")));
    site.acknowledged.put("true", "of-the-later-term");
    others[0].ask(client -> client.ask(Rpc.DEFRAGMENT, DefragmentRequest.getDefaultInstance()));
    others[0].kill();
    site.lose(others[1]);
    return others[0];
  }

  @Test
  @Tag("soak")
  void anotherHistoryUnderTheSameIdsIsNotJoined() throws IOException {
    site.begin();
    Map<String, String> saved = Map.copyOf(site.acknowledged);
    site.lose(m1, m2, m3);
    site.all().forEach(Box::start);
    List.of("a", "b", "c", "d", "e").forEach(site::write);
    site.lose(m2, m3);
    assertThat(site.onEach(site.all(), "recover", 3)).contains("contradicts the backups");
    site.forgetAllBut(saved);
    site.requireRecovered();
    assertThat(m1.kept()).hasSize(1);
  }

  @Test
  @Tag("soak")
  void membersThatStartedEmptyDoNotOutvoteTheSurvivor() throws IOException {
    loseAllButTheFirst();
    m1.kill();
    List.of(m2, m3).forEach(Box::start);
    assertThat(m2.keys()).isEmpty();
    m1.node("recover").ends(4, "started empty");
    m3.kill();
    site.recover();
    site.requireRecovered();
  }

  @Test
  void aGoodLogMakesUpForADamagedDb() throws IOException {
    site.etcdFlags = "--snapshot-count 5";
    loseAllButTheFirst();
    m1.kill();
    Files.write(m1.db(), new byte[3 * 4096], StandardOpenOption.WRITE);
    site.recover();
    site.requireRecovered();
  }

  @Test
  void aDirectoryOfRubbishIsToldAndKept() throws IOException {
    site.begin();
    site.lose(m2, m3);
    m1.kill();
    for (Path file :
        Stream.concat(Stream.of(m1.db()), new LocalDisk().list(m1.walDir()).stream()).toList()) {
      Files.writeString(file, "rubbish".repeat(5000));
    }
    assertThat(site.onEach(site.all(), "recover", 3)).contains("missing   m1");
    site.requireRecovered();
    assertThat(m1.kept()).hasSize(1);
  }

  @Test
  void aSurvivorThatCompactedBeyondTheBackupCounts() throws IOException {
    site.begin();
    compactAndLoseTwo();
    site.recover();
    Folder saved = site.catalog().folders().getFirst();
    ObjectName tail =
        site.plan().findRecoveryPoint().orElseThrow().candidate().tail().orElseThrow();
    assertThat(site.catalog().repository().label(saved.path(), tail).find("history"))
        .contains(saved.history());
    site.requireRecovered();
    site.requireBackupsGoOn();
  }

  @Test
  void aSurvivorWithNoRowToCompareIsTheOperatorsToJudge() throws IOException {
    site.begin();
    List.of("base", "segment").forEach(site::write);
    compactAndLoseTwo();
    Call second = m2.node("recover");
    Call third = m3.node("recover");
    m1.node("recover").ends(4, "--directory use");
    site.finish(List.of(m1.node("recover --directory use"), second, third), 0);
    site.requireRecovered();
  }

  @Test
  void aSurvivorThatHasDeletedTheLastSavedKeyIsUsedWithAWarning() throws IOException {
    site.size = 1;
    site.begin();
    m1.put("brief");
    site.backup();
    m1.delete("brief");
    site.write("later");
    m1.compact();
    m1.kill();
    site.awaitStaleBackup();

    m1.node("recover").ends(0, Code.CHECK_SKIPPED, "1 of the keys");
    site.requireRecovered();
  }

  @Test
  void aSharedBeginningDoesNotJoinAnotherHistory() throws IOException {
    site.begin();
    Map<String, String> saved = Map.copyOf(site.acknowledged);
    site.lose(m1, m2, m3);
    site.all().forEach(Box::start);
    site.write("base");
    // Only where the backups have no row: behind the first of a revision.
    m1.ask(client ->
        client.txn(
            TxnRequest.newBuilder()
                .addSuccess(RequestOp.newBuilder().setRequestPut(Ask.put("last", "")))
                .addSuccess(RequestOp.newBuilder().setRequestPut(Ask.put("foreign", "")))
                .build()));
    site.write("compacted");
    compactAndLoseTwo();
    assertThat(site.onEach(site.all(), "recover", 3)).contains("contradicts the backups");
    site.forgetAllBut(saved);
    site.requireRecovered();
  }

  private void compactAndLoseTwo() {
    m1.ask(client -> {
      client.compact(site.write("compacted"));
      return client;
    });
    site.write("newer");
    site.lose(m2, m3);
  }

  /// The directory that the first plan built is a billion revisions ahead, and has less.
  @Test
  void anOldClusterThatRanAfterItsReportsIsRecoveredByTheNextPlan() throws IOException {
    site.begin();
    site.write("newer");
    site.all().forEach(Box::kill);
    site.awaitStaleBackup();
    List.of(m2.node("recover"), m3.node("recover"))
        .forEach(call -> call.says("reports of [m1]").abandon());
    m1.node("recover").says("to be built").abandon();
    m1.fireweed("recover --without m2,m3").ends(4, "fireweed recover cancel");
    List.of(m2, m3).forEach(Box::start);
    site.write("unreported");
    m2.node("recover").ends(4, "fireweed recover cancel");
    assertThat(m2.findPid()).as("a member of a living quorum").isPresent();
    site.all().forEach(Box::kill);
    m2.node("recover").ends(4, "has run since", "fireweed recover cancel");
    m2.fireweed("recover cancel").ends(0);
    site.recover();
    site.requireRecovered();
    site.requireBackupsGoOn();
  }

  @Test
  void aDiskOnWhichEtcdFoundNoClusterToJoinIsAsBlankAsBefore() throws IOException {
    loseAllButTheFirst();
    m1.kill();
    site.etcdFlags = "--initial-cluster-state existing";
    m2.start();
    Eventually.within(
        Site.PATIENCE,
        site::lastWords,
        () -> m2.findPid().isEmpty() && m2.log().contains("cannot fetch cluster info"));

    assertThat(site.recover()).doesNotContain("missing");
    site.requireRecovered();
  }

  @Test
  void aMemberThatStartedBlankUnderItsOldIdIsReplacedByAJoin() throws IOException {
    site.begin();
    site.lose(m2);
    site.write("meanwhile");
    site.etcdFlags = "--initial-cluster-state existing";
    m2.start();
    Eventually.within(
        Site.PATIENCE,
        site::lastWords,
        () ->
            m2.findPid().isEmpty()
                || m2.log().contains(Box.SNAPSHOT_WORDS)
                || m2.log().contains("published local member"));

    m2.node("join").ends(0);

    site.requireOneCluster(site.all());
  }

  /// What shows that a directory has not simply run on from the backups.
  enum Sign {
    FORCED,
    LOWER_TERM,
    LOWER_INDEX
  }

  @ParameterizedTest
  @EnumSource
  @Tag("soak")
  void vanishedKeysAreNotExcusedBeside(Sign sign) throws IOException {
    site.size = sign == Sign.FORCED ? 3 : 1;
    site.begin();
    m1.noteCommitted();
    m1.kill();
    Path copy = m1.image("copy");
    for (int start = 0; start < (sign == Sign.LOWER_TERM ? 3 : 1); start++) {
      m1.kill();
      m1.start();
      m1.header();
    }
    for (int entry = 0; sign == Sign.LOWER_INDEX && entry < 50; entry++) {
      m1.noteCommitted();
    }
    m1.put("paid");
    site.backup();
    site.all().forEach(Box::wipe);
    m1.putBack(copy);
    if (sign == Sign.FORCED) {
      m1.force();
    } else {
      m1.start();
    }
    m1.lockAndUnlock(10);
    m1.compact();
    m1.noteCommitted();
    m1.kill();
    site.awaitStaleBackup();

    site.all().stream()
        .map(box -> box.node("recover"))
        .toList()
        .getFirst()
        .ends(4, "lacks keys that the backups have");
  }
}
