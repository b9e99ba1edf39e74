package io.fireweed.it.node.plans;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.api.rpc.DefragmentRequest;
import io.fireweed.archive.object.Head;
import io.fireweed.archive.object.Keys;
import io.fireweed.archive.object.Label;
import io.fireweed.archive.object.Repository;
import io.fireweed.client.Rpc;
import io.fireweed.fixtures.Eventually;
import io.fireweed.format.disk.LocalDisk;
import io.fireweed.format.fault.Code;
import io.fireweed.it.node.site.Box;
import io.fireweed.it.node.site.Call;
import io.fireweed.it.node.site.Scenarios;
import io.fireweed.it.node.site.Site;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// What goes wrong at night: names, mounts, clocks, reboots, and second thoughts.
@Tag("recovery")
@Tag("gate")
public class MistakesIT extends Scenarios {
  @Test
  @Tag("soak")
  void aDiskThatIsMountedAfterItsReportIsNotPassedOver() throws IOException {
    loseAllButTheFirst();
    m1.kill();
    // On a machine of its own, that is another file system.
    Path unmounted = m1.home.resolve("unmounted");
    Site.run("mv", m1.data, unmounted);
    site.awaitStaleBackup();
    m1.node("recover --lost m2,m3").says("reports of").abandon();
    new LocalDisk().deleteTree(m1.data);
    Site.run("mv", unmounted, m1.data);
    m1.node("recover --without m2,m3").ends(4, "fireweed recover cancel");
    m1.fireweed("recover cancel").ends(0);
    site.recover();
    site.requireRecovered();
  }

  @Test
  @Tag("release")
  void aMachineThatHasReportedStaysStoppedWithoutTheStore() throws IOException {
    loseAllButTheFirst();
    site.awaitStaleBackup();
    m1.node("recover --lost m2,m3").says("reports of").abandon();
    Optional<String> unreachable = Optional.of("file:" + site.folder.resolve("unmounted"));
    m1.otherRepository = unreachable;
    m1.node("guard").ends(4, "stopped", ".fireweed-node");
    m1.otherRepository = Optional.empty();
    m1.fireweed("recover cancel").ends(0);
    m1.fireweed("node guard").ends(0);
    m1.otherRepository = unreachable;
    m1.fireweed("node guard").ends(0);
  }

  @Test
  @Tag("release")
  void aCancelledPlanGuardsUntilItsMembersAreCalledLost() throws IOException {
    site.begin();
    site.write("newer");
    site.all().forEach(Box::kill);
    site.awaitStaleBackup();
    m1.node("restore --lost m2,m3").ends(0);
    m1.fireweed("recover cancel").ends(0);
    String giveUp = "--id " + site.plan().id() + " --lost m1";
    m2.node("guard").ends(4, giveUp);
    m1.kill();
    List.of(m2, m3).forEach(Box::start);
    site.write("old-again");
    m1.node("join").ends(4, giveUp);
    m1.fireweed("recover cancel --id " + site.plan().id() + " --lost m2").ends(4, giveUp);
    m1.fireweed("recover cancel " + giveUp).ends(0);
    m2.fireweed("node guard").ends(0);
    m1.fireweed("node guard").ends(4, "fireweed node join");
    m1.node("join").ends(0);
    site.requireOneCluster(site.all());
    site.requireBackupsGoOn();
  }

  @Test
  @Tag("release")
  void aDiskThatWasLeftOutCountsInTheNextPlan() throws IOException {
    loseAllButTheFirst();
    m1.kill();
    site.awaitStaleBackup();
    m2.node("restore --lost m1,m3").ends(0);
    m2.fireweed("recover cancel").ends(0);
    m2.kill();
    site.recover();
    site.requireRecovered();
    site.requireBackupsGoOn();
  }

  @Test
  @Tag("release")
  void aLateDiskThatCannotBeReadIsTold() throws IOException {
    site.etcdFlags = "--snapshot-count 5";
    site.begin();
    Map<String, String> saved = Map.copyOf(site.acknowledged);
    site.write("newer");
    m1.kill();
    site.lose(m2, m3);
    Files.writeString(m1.db(), "rubbish".repeat(5000));
    for (Path file : new LocalDisk().list(m1.walDir())) {
      try (FileChannel log = FileChannel.open(file, StandardOpenOption.WRITE)) {
        log.write(ByteBuffer.allocate(200), 120);
      }
    }
    site.onEach(List.of(m2, m3), "recover --without m1", 0);

    m1.node("join").ends(3, "missing").says("fireweed salvage " + m1.kept().getFirst());

    site.forgetAllBut(saved);
    site.requireRecovered();
  }

  @Test
  @Tag("release")
  void aLateDiskWithNewerWritesIsTold() throws IOException {
    site.begin();
    Map<String, String> saved = Map.copyOf(site.acknowledged);
    site.write("newer");
    m1.kill();
    site.lose(m2, m3);
    site.onEach(List.of(m2, m3), "recover --without m1", 0);
    Path salvaged = m1.home.resolve("salvaged.db");
    m1.node("join").ends(3, "missing").says("fireweed salvage " + m1.kept().getFirst());
    m1.fireweed("salvage " + m1.kept().getFirst() + " --uncommitted keep --output " + salvaged)
        .exitCode();
    m1.fireweed("get " + salvaged + " last").ends(0, "newer");
    site.forgetAllBut(saved);
    site.requireRecovered();
  }

  @Test
  @Tag("release")
  void aWrongNameStopsNobodyAndSpeaksForNobody() throws IOException {
    site.begin();
    m2.configuredName = "m1";
    m2.node("join").ends(4, "member.name");
    assertThat(m2.findPid()).isPresent();
    site.all().forEach(Box::kill);
    site.awaitStaleBackup();
    m2.node("recover").ends(4, "member.name");
    site.lose(m2);
    m2.node("recover --peer-urls " + m1.peerUrl)
        .says(Code.OLD_CLUSTER_MAY_BE_RUNNING)
        .says("an answer from")
        .abandon();
    m2.configuredName = "m2";
    m2.node("recover").ends(4, "fireweed recover cancel");
    m2.fireweed("recover cancel").ends(0);
    site.recover();
    site.requireRecovered();
  }

  @Test
  @Tag("soak")
  void backupsThatGoOnShowAQuorumWhateverTheClocksSay() throws IOException {
    site.every = "1m";
    loseAllButTheFirst();
    Repository repository = site.catalog().repository();
    String path = site.catalog().folders().getFirst().headPath();
    Label head = repository.findLabel(path, Head.NAME).orElseThrow();
    Callable<Boolean> backUpAnHourBehind =
        () -> {
          repository
              .store()
              .put(
                  path,
                  head.with("reached", site.now().minus(Duration.ofHours(1))).encode(Keys.NONE));
          return true;
        };
    Eventually.within(Site.PATIENCE, () -> path, backUpAnHourBehind::call);
    Call call = m1.node("restore --lost m2,m3");
    Eventually.within(
        Site.PATIENCE, call::toString, () -> backUpAnHourBehind.call() && call.hasEnded());
    call.ends(4, Code.OLD_CLUSTER_MAY_BE_RUNNING, "recent backup");
    assertThat(m1.findPid()).isPresent();
  }

  @Test
  @Tag("soak")
  void aPlanOverALivingClusterNamesTheWayOut() throws IOException {
    site.begin();
    m1.fireweed("recover --lost m2").ends(5);
    m1.fireweed("recover").ends(0);
    m2.node("join").ends(4, "fireweed recover cancel");
    m1.fireweed("recover cancel").ends(0);
    m2.node("join").ends(0);
    site.requireOneCluster(site.all());
  }

  @Test
  @Tag("release")
  void aDamagedMemberIsReplacedWhenAsked() throws IOException {
    site.begin();
    m2.kill();
    Files.write(m2.db(), new byte[3 * 4096], StandardOpenOption.WRITE);
    m2.node("join --directory ignore").ends(0, "removed the former member");
    site.requireOneCluster(site.all());
  }

  @Test
  @Tag("soak")
  void aJoinerNamesWhoIsInItsWayAndEndsWithItsPlan() throws IOException {
    loseAllButTheFirst();
    site.awaitStaleBackup();
    m1.node("restore --lost m2,m3").ends(0);
    m2.launcher = "true; exit 1;";
    m2.node("join").ends(6);
    Call blocked = m3.node("join").says("etcdctl member remove");
    m1.fireweed("recover cancel").ends(0);
    blocked.ends(4, "cancelled", "fireweed node join");
    m2.launcher = "";
    site.onEach(List.of(m2, m3), "join", 0);
    site.requireRecovered();
  }

  @Test
  @Tag("release")
  void aVoterThatOnlyADiskKnowsOfIsCounted() throws IOException {
    site.begin();
    long third = m3.header().getMemberId();
    site.lose(m3);
    m1.removeMember(third);
    site.write("of-two");
    site.backup();
    m3.node("join --peer-urls " + m3.peerUrl).ends(0);
    site.write("of-three");
    // The voters are read from its db, which this call commits.
    m1.ask(client ->
        client.askOnce(
            m1.endpoint(), Rpc.DEFRAGMENT, DefragmentRequest.getDefaultInstance(), Site.PATIENCE));
    m1.kill();
    site.write("unknown-to-m1");
    m3.kill();
    site.lose(m2);
    List<Call> calls = List.of(m1.node("recover"), m2.node("recover"));
    calls.forEach(call -> call.says("reports of [m3]"));
    site.finish(List.of(calls.getFirst(), calls.getLast(), m3.node("recover")), 0);
    assertThat(site.plans().all()).hasSize(1);
    site.requireRecovered();
  }

  @Test
  @Tag("release")
  void anEmptyMachineAtTheAddressOfAnotherNameIsRefused() throws IOException {
    loseAllButTheFirst();
    m2.configuredName = "m3";
    // On loopback every machine has every address.
    m2.node(
            "recover --timeout 1ms"
                + (site.form == Site.Form.LOOPBACK ? " --peer-urls " + m2.peerUrl : ""))
        .ends(4, Code.WRONG_MACHINE, "member.name", "address of m2");
    m2.configuredName = "m2";
    site.recover();
    site.requireRecovered();
  }
}
