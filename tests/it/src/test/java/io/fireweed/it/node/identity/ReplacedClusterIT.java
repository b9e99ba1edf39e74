package io.fireweed.it.node.identity;

import io.fireweed.archive.catalog.Folder;
import io.fireweed.archive.object.ObjectName;
import io.fireweed.fixtures.Eventually;
import io.fireweed.format.fault.Code;
import io.fireweed.it.node.site.Box;
import io.fireweed.it.node.site.Scenarios;
import io.fireweed.it.node.site.Site;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// What a plan has replaced is not taken for the cluster that counts.
@Tag("guards")
@Tag("release")
class ReplacedClusterIT extends Scenarios {
  @Test
  void whatAPlanHasUndoneIsNotTheNewestPoint() throws IOException {
    site.size = 1;
    site.begin();
    Instant before = site.now();
    m1.kill();
    site.awaitStaleBackup();
    m1.fireweed("recover --at rev:5").ends(0);
    site.expectLost("segment");
    m2.fireweed("ls @latest").ends(0);
    m1.node("recover").ends(0);

    m2.fireweed("ls @latest").ends(3, "went back to revision 5");
    m2.fireweed("ls @" + before).ends(0);
    m2.fireweed("ls @rev:9").ends(0);
    site.backup();
    m2.fireweed("ls @latest").ends(0);
  }

  @Test
  void aTimeAfterAPlanIsNotThatOfTheOldBackups() throws IOException {
    site.size = 1;
    site.begin();
    m1.wipe();
    site.awaitStaleBackup();
    m1.node("recover").ends(0);

    m2.fireweed("ls @" + site.now()).ends(3, "has no backup yet");
    m2.fireweed("ls @latest").ends(0);
    String restore =
        "restore @latest --dry-run --members m2=" + m2.peerUrl + " --output-dir " + m2.data;
    m2.fireweed(restore).ends(3, "has no backup yet");

    site.backup();
    m2.fireweed(restore).ends(0);
    // As after a crash before the first base.
    for (Folder folder : site.catalog().folders()) {
      if (folder.head().isPresent()) {
        Files.delete(site.store().resolve(folder.headPath()));
        for (ObjectName name : folder.data()) {
          Files.delete(site.store().resolve(folder.path() + name));
        }
      }
    }
    m2.fireweed("ls @now").ends(3, "has no backup yet");
  }

  @Test
  void verifyTellsThatItIsStillBackedUp() throws IOException {
    site.size = 1;
    site.begin();
    m1.kill();
    site.awaitStaleBackup();
    m2.fireweed("recover --members m2=" + m2.peerUrl + " --lost m1 --without m1").ends(0);
    m2.listed = Optional.of(List.of(m2));
    m2.node("recover").ends(0);
    m2.fireweed("verify " + site.repository).ends(0);
    m1.start();
    m1.header();
    Eventually.within(
        Site.PATIENCE,
        site::lastWords,
        () -> {
          m1.fireweed("backup").ends(3);
          return m2.fireweed("points --max-age 1h")
              .ends(3)
              .text()
              .contains(Code.REPLACED_CLUSTER_RUNNING.tag());
        });

    m2.fireweed("verify " + site.repository)
        .ends(3, Code.REPLACED_CLUSTER_RUNNING, "verdict    in doubt");
  }

  @Test
  void nothingIsPutBackIntoIt() throws IOException {
    site.size = 1;
    site.begin();
    Path saved = site.folder.resolve("saved.plan");
    String putBack = "put-back @rev:5 --key last --overwrite";
    m1.fireweed(putBack + " --output " + saved).ends(0);
    m1.kill();
    site.awaitStaleBackup();
    m2.fireweed("recover --members m2=" + m2.peerUrl + " --lost m1 --without m1").ends(0);
    m2.listed = Optional.of(List.of(m2));
    m2.node("recover").ends(0);
    site.backup(m2);
    m1.start();
    m1.header();

    m1.fireweed(putBack).ends(4, Code.OTHER_CLUSTER);
    m1.fireweed("put-back --plan " + saved).ends(4, Code.OTHER_CLUSTER);
    m1.fireweed(putBack + " --other-cluster").ends(0);
    m2.fireweed(putBack).ends(0);
  }

  @Test
  void aDamagedPlanMayHaveUndoneTheNewestPoint() throws IOException {
    site.size = 1;
    site.begin();
    m1.kill();
    site.awaitStaleBackup();
    m1.fireweed("recover --at rev:5").ends(0);
    site.expectLost("segment");
    m1.node("recover").ends(0);
    Site.run("sh", "-c", "for f in " + site.store() + "/plans/*-open.txt; do echo x >$f; done");

    m2.fireweed("ls @latest").ends(3, "the plans", "cannot be read", "@rev:9");
    m2.fireweed("ls @rev:9").ends(0);

    m1.fireweed("backup").exitCode();
    m2.fireweed("ls @latest").ends(0);
  }

  /// Leaves `m3` out of a plan that undoes the last writes.
  private void goBackWithoutTheThird(Runnable before) throws IOException {
    site.begin();
    before.run();
    long wanted = site.write("wanted");
    site.write("undone");
    site.backup();
    site.all().forEach(Box::kill);
    site.awaitStaleBackup();
    m1.fireweed("recover --at rev:" + wanted + " --without m3 --lost m3").ends(0);
    site.expectLost("undone");
    site.onEach(List.of(m1, m2), "recover", 0);
  }

  @Test
  void aLateMachineLeavesBehindWhatThePlanHasUndone() throws IOException {
    goBackWithoutTheThird(() -> {});
    m3.node("join").ends(0);
  }

  @Test
  void aLateMachineTellsOfWritesThatThePlanCouldNotKnow() throws IOException {
    goBackWithoutTheThird(() -> {});
    m3.force();
    m3.put("paid");
    m3.kill();
    m3.node("join").ends(3, "when the plan went back", "fireweed salvage");
  }

  @Test
  void aLateMachineTellsThatItWasForcedWhileItWasBehind() throws IOException {
    goBackWithoutTheThird(m3::kill);
    m3.force();
    m3.put("paid");
    m3.kill();
    m3.node("join").ends(3, "--force-new-cluster", "fireweed salvage");
  }
}
