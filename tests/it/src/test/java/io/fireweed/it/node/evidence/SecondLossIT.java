package io.fireweed.it.node.evidence;

import io.fireweed.archive.catalog.Folder;
import io.fireweed.archive.object.ObjectName;
import io.fireweed.format.fault.Code;
import io.fireweed.it.node.site.Scenarios;
import io.fireweed.it.node.site.Site;
import java.io.IOException;
import java.nio.file.Files;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A recovered cluster is lost again, and the repository no longer has all that it had.
@Tag("recovery")
@Tag("release")
class SecondLossIT extends Scenarios {
  @BeforeEach
  void beginAlone() {
    site.size = 1;
    site.begin();
  }

  private void writeAndRecover(String word) {
    site.write(word);
    m1.kill();
    m1.node("recover").ends(0);
  }

  private void loseTheDataDirectory() {
    m1.kill();
    Site.run("rm", "-r", m1.data);
  }

  private void copyTheRepository() {
    Site.run("cp", "-a", site.store(), site.folder.resolve("copy"));
  }

  private void putTheCopyBack() {
    Site.run("rm", "-r", site.store());
    Site.run("mv", site.folder.resolve("copy"), site.store());
  }

  @Test
  void aRunThatFailsDoesNotForgetAHistoryThatIsGone() {
    writeAndRecover("first");
    copyTheRepository();
    long paid = site.write("paid");
    site.backup();
    loseTheDataDirectory();
    putTheCopyBack();
    m1.fireweed("backup").ends(6);

    m1.node("recover").ends(4, "this machine has backed up revision " + paid);
  }

  @Test
  void theRecordOfARestoreShowsThatItsLastSegmentIsLost() throws IOException {
    writeAndRecover("first");
    loseTheDataDirectory();
    Folder folder = site.catalog().folders().getFirst();
    ObjectName tail = folder.findNewest().orElseThrow();
    Files.delete(site.store().resolve(folder.path() + tail));

    m1.fireweed("points --max-age 1h").ends(3, "the cluster reached revision " + tail.to());
    m1.node("recover").ends(3, "the cluster reached revision " + tail.to());
  }

  @Test
  void theNewerOfTwoKeptDirectoriesCountsThoughNoPlanOfItIsLeft() {
    copyTheRepository();
    writeAndRecover("first");
    writeAndRecover("second");
    loseTheDataDirectory();
    putTheCopyBack();

    m1.node("recover").ends(4, Code.NEWER_DATA_DIR_NEARBY, "is at revision 1000000");
  }

  @Test
  void aStepBackThatIsDatedAheadMayBeOfAnyAge() throws IOException {
    m1.withClock("+2h", "recover --at rev:5").ends(0);
    m1.kill();

    m1.node("recover").ends(4, "dated by a clock that is ahead");
    m1.node("recover --plan " + site.plan().id()).ends(0);
    site.expectLost("segment");
  }
}
