package io.fireweed.it.node.fencing;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.api.rpc.AuthRoleAddRequest;
import io.fireweed.api.rpc.CompactionRequest;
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
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// What was true when it was written down is not believed once something shows otherwise.
@Tag("recovery")
@Tag("release")
public class OutdatedEvidenceIT extends Scenarios {
  /// `m1` and `m2` report, give up waiting for `m3`, and are started without the guard.
  private void reportAndStartAgain() throws IOException {
    site.begin();
    site.all().forEach(Box::kill);
    site.awaitStaleBackup();
    for (Call call : List.of(m1.node("recover"), m2.node("recover"))) {
      call.says("for the reports of");
    }
    Eventually.within(Site.PATIENCE, site::lastWords, () -> site.plan().reports().size() == 2);
    site.abandonCalls();
    List.of(m1, m2).forEach(Box::start);
    site.write("revived", List.of(m1, m2));
  }

  private void requireANewPlanHasAll() throws IOException {
    m3.fireweed("recover cancel").ends(0);
    site.all().forEach(Box::kill);
    site.awaitStaleBackup();
    site.recover();
    site.requireRecovered();
  }

  @Test
  void aBackupAfterTheReportsEndsThePlan() throws IOException {
    reportAndStartAgain();
    site.backup(m1);
    site.write("unsaved", List.of(m1, m2));
    site.all().forEach(Box::kill);
    m3.node("recover").ends(4, Code.PLAN_OUTDATED, "recover cancel");
    requireANewPlanHasAll();
  }

  @Test
  void aMemberThatAnswersWithMoreThanItReportedEndsThePlan() throws IOException {
    reportAndStartAgain();
    m2.kill();
    m3.node("recover").ends(4, "m1 answers", "later revisions");
    requireANewPlanHasAll();
  }

  @Test
  @Tag("soak")
  void anOldCopyOfTheRepositoryIsNotTakenForIt() throws IOException {
    site.size = 1;
    site.begin();
    Path copy = site.folder.resolve("copy");
    Site.run("cp", "-a", site.store(), copy);
    site.write("newer");
    site.backup();
    m1.wipe();
    site.awaitStaleBackup();
    m1.otherRepository = Optional.of("file:" + copy);
    m1.node("recover").ends(4, "this machine has backed up revision", "old copy");
    m1.otherRepository = Optional.empty();
    m1.node("recover").ends(0);
    site.requireRecovered();
  }

  /// Restores the newest point aside, lets the cluster go on, then starts that directory instead.
  private void startAnEarlierRestore() throws IOException {
    site.size = 1;
    site.begin();
    Path restored = m1.home.resolve("restored");
    m1.fireweed(
            "restore "
                + site.repository
                + "@latest --members m1="
                + m1.peerUrl
                + " --output-dir "
                + restored)
        .ends(0);
    site.write("newer");
    site.backup();
    m1.wipe();
    Site.run("mv", restored.resolve("m1"), m1.data);
    m1.start();
    m1.header();
  }

  @Test
  @Tag("soak")
  void directoriesOfAnEarlierRestoreAreNotTheNewestPoint() throws IOException {
    startAnEarlierRestore();
    site.expectLost("newer");
    m1.node("wait --all --timeout 1s").ends(6, "it was restored from revision 9", "gone on to 13");
    m1.fireweed("backup").ends(3, "the old one went on after that restore");
    m1.fireweed("backup").ends(0);
    m1.fireweed("get " + site.repository + "@rev:13 newer").ends(0, "newer");
  }

  @Test
  @Tag("soak")
  void aRehearsalOnACloneOfTheMachineDoesNotReplaceProduction() throws IOException {
    startAnEarlierRestore();
    String production = site.catalog().folders().getFirst().id();
    Path clone =
        Files.writeString(
            m1.home.resolve("clone.yaml"),
            Files.readString(m1.configure()).replace("work-dir: work", "work-dir: clone"));
    m1.fireweed("backup -c " + clone)
        .ends(3, Code.CLUSTER_CONTRADICTS_BACKUPS, "history " + production);
    m1.fireweed("get " + site.repository + "@latest newer").ends(4, "--history");
  }

  @Test
  @Tag("soak")
  void aRehearsalDoesNotReplaceAClusterThatWentOnAfterIt() throws IOException {
    startAnEarlierRestore();
    String production = site.catalog().folders().getFirst().id();
    Path lab =
        Files.writeString(
            m1.home.resolve("lab.yaml"),
            Files.readString(m1.configure()).replace("machine-id: box1", "machine-id: lab"));
    m1.fireweed("backup -c " + lab)
        .ends(3, Code.CLUSTER_CONTRADICTS_BACKUPS, "history " + production);
    m1.fireweed("get " + site.repository + "@latest newer").ends(4, "--history");
    m1.wipe();
    site.awaitStaleBackup();
    m1.node("recover").ends(4, "--history");
    m1.node("recover --history " + production).ends(0);
    assertThat(m1.keys()).isEqualTo(site.acknowledged);
  }

  @Test
  void aClusterThatCannotBeComparedIsSaidToBeSo() throws IOException {
    site.size = 1;
    site.begin();
    long revision = site.write("newer");
    m1.ask(client ->
        client.ask(Rpc.COMPACT, CompactionRequest.newBuilder().setRevision(revision).build()));
    m1.node("wait").ends(0, "nothing shows that it is the one");
    m1.fireweed("doctor").says("nothing shows that it is the one");
  }

  @Test
  @Tag("soak")
  void aJoinDoesNotDropChangesOfUsers() throws IOException {
    site.all().forEach(box -> box.kind = Kind.GO_FROM_3_5);
    site.begin();
    m1.kill();
    // With the second entry, the log notes that the first is committed.
    for (int i = 0; i < 2; i++) {
      m2.ask(client ->
          client.ask(
              Rpc.ROLE_ADD,
              AuthRoleAddRequest.newBuilder().setName("r" + System.nanoTime()).build()));
      m2.header();
    }
    site.all().forEach(Box::kill);
    site.etcdFlags = "--force-new-cluster";
    m1.start();
    m1.header();
    site.etcdFlags = "";
    m2.node("join --peer-urls " + m2.peerUrl)
        .ends(4, "has changes of users or roles that the cluster lacks");
  }
}
