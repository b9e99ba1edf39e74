package io.fireweed.it.node.plans;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.fixtures.Eventually;
import io.fireweed.format.disk.LocalDisk;
import io.fireweed.format.wire.Bytes;
import io.fireweed.it.node.site.Box;
import io.fireweed.it.node.site.Call;
import io.fireweed.it.node.site.Scenarios;
import io.fireweed.it.node.site.Site;
import io.fireweed.restore.plan.Step;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// One command on each machine.
@Tag("recovery")
public class TogetherIT extends Scenarios {
  @Test
  void allLostComeBackAtOnceAndThePlanEnds() throws IOException {
    site.begin();
    site.lose(m1, m2, m3);
    site.recover();
    m2.node("wait --all -w json").ends(0, "\"in\":[\"m1\",\"m2\",\"m3\"]");
    site.requireRecovered();
    assertThat(site.plans().all()).hasSize(1);
    m1.fireweed("recover status " + site.repository).ends(0, "finished", "m1", "m2", "m3");
    m1.fireweed("node recover --plan " + site.plan().id())
        .ends(4, "finished", "fireweed node join");
    m1.fireweed("node guard").ends(0);
    site.requireBackupsGoOn();
  }

  /// Each plan but the first recovers the cluster of the one before, which was never backed up.
  @Test
  @Tag("release")
  void everyOrderWorksPlanAfterPlan() throws IOException {
    site.begin();
    for (String order : List.of("012", "021", "102", "120", "201", "210")) {
      site.write("before-" + order);
      site.age();
      site.lose(m2, m3);
      site.awaitStaleBackup();
      List<Call> calls = new ArrayList<>();
      for (char digit : order.toCharArray()) {
        // The last may find nothing to wait for.
        calls.forEach(call -> call.says("waiting for"));
        calls.add(site.all().get(digit - '0').node("recover"));
      }
      site.finish(calls, 0);
      site.requireRecovered();
      new LocalDisk().deleteTree(m1.kept().getFirst());
    }
    site.requireBackupsGoOn();
  }

  @Test
  @Tag("soak")
  void commandsThatNeverRunAtTheSameTimeGetThere() throws IOException {
    loseAllButTheFirst();
    site.awaitStaleBackup();
    List<Box> waiting = new ArrayList<>(site.all());
    for (int round = 0; round < 5 && m2.findPid().isEmpty(); round++) {
      waiting.removeIf(box -> box.node("recover --timeout 1ms").exitCode() == 0);
    }
    assertThat(m2.findPid()).as(site::lastWords).isPresent();
    site.onEach(waiting, "recover", 0);
    site.requireRecovered();
  }

  @Test
  @Tag("release")
  void aSecondPlanStandsOnTheBackupsOfTheFirstOnesCluster() throws IOException {
    loseAllButTheFirst();
    site.recover();
    site.backup();
    site.write("second");
    site.age();
    site.lose(m1, m2);
    site.recover();
    site.requireRecovered();
    site.requireBackupsGoOn();
  }

  @Test
  @Tag("release")
  void aClientThatNeverStopsLosesNothingThroughAPowerCut() throws IOException {
    site.begin();
    AtomicBoolean goesOn = new AtomicBoolean(true);
    Call writer =
        site.call(
            "writer",
            _ -> {
              while (goesOn.get()) {
                String key = "key-" + site.acknowledged.size();
                m1.ask(client -> client.put(Bytes.ofUtf8(key), Bytes.ofUtf8(key)));
                site.acknowledged.put(key, key);
              }
              return 0;
            });
    Eventually.within(Site.PATIENCE, writer::toString, () -> site.acknowledged.size() > 30);
    site.all().forEach(Box::cutPower);
    site.lose(m1);
    site.recover();
    goesOn.set(false);
    writer.ends(0);
    site.requireRecovered();
  }

  @Test
  @Tag("soak")
  void otherMachinesTakeOverWithWhatAnOldOneHeld() throws IOException {
    loseAllButTheFirst();
    List<Box> fresh = List.of(site.add("m1"), site.add("m2"), site.add("N_3"));
    site.awaitStaleBackup();
    m1.fireweed("recover --lost m2,m3 --members " + site.initialCluster(fresh.getFirst()))
        .ends(0, "no longer a member");
    List<Call> calls = fresh.stream().map(box -> box.node("recover")).toList();
    calls.getFirst().says("reports of [m1@old]");
    // On loopback every machine has every address.
    m1.node(site.form == Site.Form.LOOPBACK ? "recover --peer-urls " + m1.peerUrl : "recover")
        .ends(0, "not a member of the new cluster");
    site.finish(calls, 0);
    site.requireRecovered(fresh);
    site.all().forEach(box -> box.fireweed("node guard").ends(4));
    site.requireBackupsGoOn();
  }

  @Test
  @Tag("soak")
  void anEarlierPointLeavesOutWhatCameAfter() throws IOException {
    site.begin();
    long good = site.write("good");
    Map<String, String> then = Map.copyOf(site.acknowledged);
    site.write("bad");
    site.backup();
    site.write("worse");
    m1.fireweed("recover --at rev:" + good).ends(0);
    m1.node("recover").ends(4, "stop etcd on every machine first");
    site.all().forEach(Box::kill);
    site.recover();
    site.forgetAllBut(then);
    site.requireRecovered();
    site.requireBackupsGoOn();
  }

  @Test
  @Tag("release")
  void aMachineWithoutTheStoreGetsAllByHand() throws IOException {
    loseAllButTheFirst();
    m1.otherRepository = Optional.of("file:" + site.folder.resolve("out-of-reach"));
    List<Call> others = Stream.of(m2, m3).map(box -> box.node("recover")).toList();
    others.forEach(call -> call.says("reports of [m1]"));
    Path copy = m1.home.resolve("copy");
    Site.run("cp", "-a", site.store(), copy);
    m1.node("recover --from " + copy).ends(4, "bring the new files");
    for (String part : List.of("survivors", "plans")) {
      for (Path file : new LocalDisk().list(copy.resolve(part))) {
        site.catalog().repository().store().put(part + "/" + file.getFileName(), file);
      }
    }
    site.finish(others, 0);
    new LocalDisk().deleteTree(copy);
    Site.run("cp", "-a", site.store(), copy);
    Path plan =
        Files.move(copy.resolve(site.plan().path(Step.POINT, "")), m1.home.resolve("plan.txt"));
    new LocalDisk().deleteTree(copy.resolve("plans"));
    m1.node("recover --plan " + plan + " --from " + copy).ends(0);
    m1.node("wait --all").ends(0);
    site.requireRecovered();
  }

  @Test
  @Tag("soak")
  void aDiskLostRightAfterwardsJoinsAsANewMember() throws IOException {
    loseAllButTheFirst();
    site.recover();
    site.write("after");
    long before = m2.header().getMemberId();
    site.lose(m2);
    List.of(m1, m3).forEach(Box::header);
    m2.fireweed("node guard").ends(4, "fireweed node join");
    m2.node("recover").ends(4, "fireweed node join");
    m2.node("join").ends(0);
    assertThat(m2.log()).contains(Box.SNAPSHOT_WORDS);
    assertThat(m2.header().getMemberId()).isNotEqualTo(before);
    site.requireRecovered();
  }

  /// Built again, `m2` would elect `m3` or itself, and both lack the write.
  @Test
  @Tag("release")
  void aDiskLostWhileThePlanIsOpenIsNotBuiltTwice() throws IOException {
    site.begin();
    site.lose(m1, m2, m3);
    site.awaitStaleBackup();
    Call first = m1.node("recover");
    m3.node("recover").says("reports of").abandon();
    site.finish(List.of(first, m2.node("recover")), 0);
    site.write("after");
    long before = m2.header().getMemberId();
    m1.kill();
    site.lose(m2);
    m2.fireweed("node guard").ends(4);
    List<Call> calls =
        List.of(
            m2.node("recover").says("for a quorum of the other"),
            m3.node("recover").says("starting m3"));
    Site.requireNoWrites(m3);
    assertThat(m2.findPid()).isEmpty();
    m1.start();
    site.finish(calls, 0);
    assertThat(m2.header().getMemberId()).isNotEqualTo(before);
    site.requireRecovered();
  }
}
