package io.fireweed.it.node.fencing;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.api.rpc.MemberAddRequest;
import io.fireweed.client.EtcdClient;
import io.fireweed.client.Rpc;
import io.fireweed.fixtures.Eventually;
import io.fireweed.format.fault.Code;
import io.fireweed.it.cluster.Kind;
import io.fireweed.it.node.site.Box;
import io.fireweed.it.node.site.Call;
import io.fireweed.it.node.site.Scenarios;
import io.fireweed.it.node.site.Site;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The cluster is no longer the one that the backups saw.
@Tag("recovery")
@Tag("gate")
public class ChangesIT extends Scenarios {
  @Test
  @Tag("release")
  void aClusterThatWentBackInTimeKeepsItsWritesWithoutABackup() throws IOException {
    goBackInTime();
    site.write("since");
    site.age();
    site.lose(m2, m3);
    site.recover();
    site.requireRecovered();
    site.requireBackupsGoOn();
  }

  @Test
  @Tag("soak")
  void whatWasUndoneDoesNotComeBackUnasked() throws IOException {
    String again = goBackInTime();
    site.lose(m1, m2, m3);
    assertThat(site.onEach(site.all(), "recover", 4)).contains(again);
    m1.fireweed("recover cancel").ends(0);
    m1.fireweed("recover " + again).ends(0);
    site.recover();
    site.requireRecovered();
  }

  /// {@return the flag that did it}
  private String goBackInTime() {
    site.begin();
    String flag = "--at rev:" + site.write("good");
    Map<String, String> then = Map.copyOf(site.acknowledged);
    site.write("bad");
    site.backup();
    site.all().forEach(Box::kill);
    m1.fireweed("recover " + flag).ends(0);
    site.recover();
    site.forgetAllBut(then);
    return flag;
  }

  @Test
  @Tag("release")
  void aLearnersDiskCounts() throws IOException {
    site.begin();
    remove(m3);
    site.lose(m3);
    m1.ask(client ->
        client.members().size() == 3
            || client
                .ask(
                    Rpc.MEMBER_ADD,
                    MemberAddRequest.newBuilder()
                        .addPeerURLs(m3.peerUrl)
                        .setIsLearner(true)
                        .build())
                .hasHeader());
    m2.header();
    site.etcdFlags = "--initial-cluster-state existing";
    m3.start();
    awaitLearner(site.write("learnt", List.of(m1)));
    site.backup();
    awaitLearner(site.write("newer", List.of(m1)));
    site.lose(m1, m2);
    assertThat(site.recover()).contains("the disk of m3", "not a member");
    m3.node("join --peer-urls " + m3.peerUrl).ends(0);
    site.requireRecovered();
  }

  private void awaitLearner(long revision) {
    Eventually.within(
        Site.PATIENCE,
        site::lastWords,
        () -> m3.ask(client -> client.status(m3.endpoint())).getHeader().getRevision() >= revision);
  }

  @Test
  @Tag("release")
  void membersThatWereRemovedDoNotOutvoteTheOneThatIsLeft() throws IOException {
    site.begin();
    remove(m3);
    remove(m2);
    site.write("alone");
    m1.kill();
    site.awaitStaleBackup();
    List<Call> calls = Stream.of(m2, m3).map(box -> box.node("recover --without m1")).toList();
    calls.forEach(call -> call.says(Code.OLD_CLUSTER_MAY_BE_RUNNING).says("--lost m1 "));
    m1.start();
    site.finish(calls, 4);
    site.requireOneCluster(List.of(m1));
  }

  @Test
  @Tag("release")
  void aMemberThatHasMovedComesBackAtItsNewAddress() throws IOException {
    site.begin();
    site.lose(m3);
    Box moved = site.add("m3");
    Path settings = moved.home.resolve("joining.yaml");
    Files.writeString(
        settings, Files.readString(moved.configure()).replace(moved.clientUrl, m1.clientUrl));
    moved.node("join --peer-urls " + moved.peerUrl + " -c " + settings).ends(0);
    site.write("newer");
    site.lose(m2, moved);
    List<Box> members = List.of(m1, m2, moved);
    site.onEach(members, "recover", 0);
    assertThat(site.plans().all()).hasSize(1);
    site.requireRecovered(members);
    assertThat(m1.ask(EtcdClient::members).toString()).contains(moved.peerUrl);
  }

  @Test
  @Tag("release")
  void anOldCopyOfTheRepositoryDoesNotCostTheDisksTheirWrites() throws IOException {
    loseAllButTheFirst();
    Path copy = site.folder.resolve("copy");
    Site.run("cp", "-a", site.store(), copy);
    site.recover();
    site.write("since");
    site.age();
    site.lose(m2, m3);
    site.repository = "file:" + copy;
    Call second = m2.node("recover");
    Call third = m3.node("recover");
    m1.node("recover").ends(4, "--directory use");
    site.finish(List.of(m1.node("recover --directory use"), second, third), 0);
    site.requireRecovered();
  }

  @Test
  @Tag("soak")
  void aDiskThatMissedAPlanIsToldInTheNext() throws IOException {
    site.begin();
    Map<String, String> saved = Map.copyOf(site.acknowledged);
    site.write("newer");
    m3.kill();
    site.lose(m1, m2);
    site.onEach(List.of(m1, m2), "recover --without m3", 0);
    site.forgetAllBut(saved);
    site.backup();
    site.lose(m1, m2);
    site.onEach(List.of(m1, m2), "recover --lost " + m3.clientUrl, 0);
    m3.node("join").ends(3, "fireweed salvage");
    site.requireRecovered();
  }

  @Test
  @Tag("release")
  void aSurvivorDoesNotJoinMembersThatStartedEmpty() throws IOException {
    loseAllButTheFirst();
    m1.kill();
    List.of(m2, m3).forEach(Box::start);
    assertThat(m2.keys()).isEmpty();
    m1.node("join").ends(4, "started empty", "fireweed node recover");
    site.all().forEach(Box::kill);
    site.recover();
    site.requireRecovered();
  }

  @Test
  @Tag("release")
  void clientsAreNotLetIntoAClusterThatWasReplaced() throws IOException {
    site.begin();
    site.all().forEach(Box::kill);
    site.awaitStaleBackup();
    m1.node("recover --lost m2,m3 --without m2,m3").ends(0);
    m1.kill();
    List.of(m2, m3).forEach(Box::start);
    m2.header();
    Call door = m2.node("wait").says("has replaced");
    m2.fireweed("recover cancel --lost m1").ends(0);
    door.ends(0);
  }

  @Test
  @Tag("release")
  void membersThatARestoreOf34LeftInTheDbAreNoVoters() throws IOException {
    anew(Kind.GO_3_4);
    Box gone = site.add("gone");
    restoreBy34(List.of(gone));
    loseAllButTheFirst();
    site.recover();
    site.requireRecovered();
  }

  @Test
  @Tag("release")
  void membersThatABaseListsTwiceAreBuiltOnce() throws IOException {
    anew(Kind.GO_3_4);
    restoreBy34(site.all());
    site.all().forEach(Box::start);
    site.write("base");
    site.backup();
    site.lose(m2, m3);
    site.recover();
    site.requireRecovered();
  }

  /// Only 3.4 keeps the old members' rows.
  private void restoreBy34(List<Box> from) {
    from.forEach(Box::start);
    from.forEach(Box::header);
    Path file = site.folder.resolve("snapshot.db");
    Path etcdctl = site.kind.programs().etcdctl();
    Site.run(etcdctl, "snapshot", "save", file, "--endpoints=" + from.getFirst().clientUrl);
    from.forEach(Box::wipe);
    for (Box box : site.all()) {
      Site.run(
          etcdctl,
          "snapshot",
          "restore",
          file,
          "--name=" + box.name,
          "--data-dir=" + box.data,
          "--initial-cluster=" + site.initialCluster(box),
          "--initial-cluster-token=restored",
          "--initial-advertise-peer-urls=" + box.peerUrl);
    }
  }

  private void remove(Box box) {
    m1.removeMember(box.header().getMemberId());
    box.kill();
  }
}
