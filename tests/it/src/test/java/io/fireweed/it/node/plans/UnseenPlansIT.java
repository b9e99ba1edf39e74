package io.fireweed.it.node.plans;

import io.fireweed.fixtures.Eventually;
import io.fireweed.format.fault.Code;
import io.fireweed.it.node.site.Box;
import io.fireweed.it.node.site.Scenarios;
import io.fireweed.it.node.site.Site;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A plan counts although it lies under another `cluster.name` or in the other repository, or does
/// not know the cluster of a directory.
@Tag("recovery")
@Tag("release")
class UnseenPlansIT extends Scenarios {
  /// Recovers on a fourth machine alone. {@return it}
  private Box recoverElsewhere(String cluster) throws IOException {
    Box m4 = site.add("m4");
    m4.cluster = cluster;
    site.awaitStaleBackup();
    m4.fireweed("recover --lost m1,m2,m3 --members m4=" + m4.peerUrl).ends(0);
    m4.node("recover").ends(0);
    return m4;
  }

  @Test
  void aClusterThatStillRunsIsNotGivenUp() throws IOException {
    site.begin();
    site.all().forEach(Box::kill);
    Box m4 = recoverElsewhere("prod");

    m1.fireweed("recover cancel --lost m4").ends(4, "m4 takes connections");
    m4.fireweed("recover cancel --lost m4").ends(4, "answers at");
    m1.node("guard").ends(4);
    m4.node("stop").ends(0);
    m1.fireweed("recover cancel --lost m4").ends(0);
    m1.node("guard").ends(0);
  }

  @Test
  void aGivenUpClusterThatIsBackedUpAgainRaisesAnAlarm() throws IOException {
    site.size = 1;
    site.begin();
    m1.wipe();
    site.awaitStaleBackup();
    m1.node("recover").ends(0);
    m1.kill();
    m1.fireweed("recover cancel --lost m1").ends(0);

    m1.start();
    m1.header();
    m1.fireweed("backup").ends(3, "was given up");
    m1.fireweed("points --max-age 1h").ends(3, Code.SEVERAL_HISTORIES, "given up");
  }

  @Test
  @Tag("soak")
  void theGuardRefusesARestoredClusterOfWhichALaterPlanKnowsNothing() throws IOException {
    site.begin();
    site.all().forEach(Box::kill);
    restore(site.repository, site.all());
    m1.put("unsaved");
    site.all().forEach(Box::kill);
    Box m4 = recoverElsewhere("prod");

    m1.node("guard").ends(4, "from before plan", "node join");
    m2.node("start").ends(4, "from before plan");
    site.repository = "file:" + Files.createFile(site.folder.resolve("away"));
    m1.node("guard").ends(4);

    // What is restored after a plan is the operator's last word.
    site.repository = "file:" + site.store();
    site.backup(m4);
    m4.kill();
    m1.wipe();
    m1.fireweed(
            "restore @latest --members m1=%s --output-dir %s"
                .formatted(m1.peerUrl, m1.home.resolve("later")))
        .ends(0);
    m1.putBack(m1.home.resolve("later/m1"));
    m1.node("guard").ends(0);
  }

  @Test
  void aRestoredClusterStaysRefusedIfAPlanHasMovedItsNames() throws IOException {
    site.size = 1;
    site.begin();
    m1.kill();
    restore(site.repository, List.of(m1));
    m1.put("unsaved");
    m1.kill();
    Box moved = site.add("m1");
    site.awaitStaleBackup();
    moved.fireweed("recover --lost m1 --members m1=" + moved.peerUrl).ends(0);
    moved.node("recover --peer-urls " + moved.peerUrl).ends(0);

    m1.node("guard").ends(4, "from before plan");
    moved.node("guard").ends(0);
    m1.start();
    m1.header();
    m1.node("wait --timeout 1s").ends(6, "has made another since");
  }

  @Test
  void aClusterThatHasGrownIsNotGivenUpWhileItsLaterMembersRun() throws IOException {
    site.begin();
    site.all().forEach(Box::kill);
    Box m4 = recoverElsewhere("prod");
    List<Box> grown = List.of(m4, site.add("m5"), site.add("m6"));
    for (Box box : grown.subList(1, 3)) {
      box.node("join --peer-urls " + box.peerUrl).ends(0);
    }
    m4.kill();
    grown.getLast().header();
    site.backup(grown.getLast());

    m1.fireweed("recover cancel --lost m4").ends(4, "a member answers at", "m5");
  }

  @Test
  void clientsWaitWhileTheReplacedClusterIsBackedUpOutOfReach() throws IOException {
    site.begin();
    site.all().forEach(Box::kill);
    Box m4 = recoverElsewhere("prod");
    site.all().forEach(Box::start);
    m1.header();
    site.every = "1h";
    Eventually.within(
        Site.PATIENCE,
        site::lastWords,
        () ->
            m1.fireweed("backup").exitCode() != 6
                && m4.node("wait --all --timeout 1s").exitCode() == 6);

    m4.node("wait --all --timeout 1s").ends(6, "still backs it up");
    m4.fireweed("doctor").ends(3, "still backs it up");
  }

  @Test
  void aPlanUnderAnotherNameCountsOnTheMachinesThatKeptTheOldOne() throws IOException {
    site.begin();
    m1.cluster = "live";
    site.backup(m1);
    site.all().forEach(Box::kill);
    Box m4 = recoverElsewhere("live");
    m3.wipe();

    for (Box box : List.of(m2, m3)) {
      box.node("guard").ends(4, "cluster.name", "live");
      box.node("recover").ends(4, "cluster.name", "live");
      box.node("join").ends(4, "cluster.name", "live");
    }
    m2.fireweed(
            "restore @latest --dry-run --members m2=%s --output-dir %s"
                .formatted(m2.peerUrl, m3.data))
        .ends(3, "--cluster live");
    List.of(m1, m2).forEach(Box::start);
    m2.header();
    m2.node("wait --timeout 1s").ends(6, "cluster.name", "live");

    List.of(m1, m2).forEach(Box::kill);
    m2.cluster = "live";
    m2.listed = Optional.of(List.of(m2, m4));
    m2.node("join --peer-urls " + m2.peerUrl).ends(0);
    site.requireOneCluster(List.of(m2, m4));
  }

  /// A clone has the ids of the original.
  @Test
  void aPlanUnderAnotherNameDoesNotCountForAClusterThatIsBackedUpSince() throws IOException {
    site.size = 1;
    site.begin();
    m1.kill();
    Path image = m1.image("image");
    m1.cluster = "staging";
    m1.start();
    site.backup(m1);
    m1.kill();
    site.awaitStaleBackup();
    m1.node("recover").ends(0);

    m1.putBack(image);
    m1.cluster = "prod";
    Site.run("rm", "-r", m1.home.resolve("work"));
    m1.start();
    Eventually.within(
        Site.PATIENCE,
        site::lastWords,
        () ->
            m1.fireweed("backup").exitCode() == 0
                && m1.node("wait --all --timeout 1s").exitCode() == 0);
    m1.kill();
    m1.node("guard").ends(0);
  }

  @Test
  void aReportInTheOtherRepositoryIsNotPassedOver() throws IOException {
    site.second = Optional.of("file:" + site.folder.resolve("second"));
    site.begin();
    site.write("newer");
    m1.noteCommitted();
    m1.kill();
    site.lose(m2, m3);
    site.awaitStaleBackup();
    m1.node("recover --lost m2,m3").says("reports of").abandon();
    m1.fireweed("recover cancel").ends(0);
    m1.wipe();

    m1.fireweed(
            "restore %s@latest --dry-run --members m1=%s --output-dir %s"
                .formatted(site.second.orElseThrow(), m1.peerUrl, m2.data))
        .ends(3, "has reported revision 13");
    m2.node("recover --second-repository")
        .ends(4, "has reported revision 13", "without --second-repository");
    m2.fireweed("recover --second-repository --founder m2").ends(0);
    m2.node("restore --second-repository --lost m1,m3").ends(3, "has reported revision 13");
  }
}
