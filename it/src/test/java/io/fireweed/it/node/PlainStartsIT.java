package io.fireweed.it.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.fixtures.Slow;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// Members that are started as they are, with `node start` or behind the guard, where a recovery or
/// a join was due.
@Slow
class PlainStartsIT extends Scenarios {
  /// Only the disk of `m1` has the key `paid`; `m2` is wiped, and `m3` is behind.
  private void leaveOneCopy() throws IOException {
    site.begin();
    m3.kill();
    m1.put("paid");
    m1.noteCommitted();
    m1.kill();
    m2.wipe();
    site.awaitStaleBackup();
  }

  @Test
  void anEmptyMemberIsNotStartedForAClusterThatHasBackups() throws IOException {
    leaveOneCopy();

    m2.node("start --timeout 5s").ends(4, "node join", "node recover");
    assertThat(m2.findPid()).isEmpty();
  }

  @Test
  void theMembersOfANewClusterAreStartedEmpty() {
    site.onEach(site.all(), "start", 0);
  }

  @Test
  void aDirectoryIsNotStartedInAClusterThatLacksItsWrites() throws IOException {
    site.begin();
    List<Path> images = copiesOfTheOthers();
    m1.put("paid");
    m1.noteCommitted();
    startOldCopies(images);
    IntStream.range(0, 30).forEach(_ -> m2.put("other"));

    m1.node("start --timeout 5s").ends(4, "all writes of this directory", "fireweed salvage");
    assertThat(m1.findPid()).isEmpty();
  }

  @Test
  void aMemberIsRestartedBesideTheOthers() {
    site.begin();
    site.write("unsaved");
    m1.node("stop").ends(0);
    site.write("meanwhile");
    m2.compact();

    m1.node("start").ends(0);
    site.requireOneCluster(site.all());
  }

  private void reportAndCancel() throws IOException {
    m1.node("recover --lost m2,m3").says("reports of").abandon();
    m1.fireweed("recover cancel").ends(0);
  }

  @Test
  void theGuardRefusesAnEmptyMemberAfterADiskHasReportedLaterWrites() throws IOException {
    leaveOneCopy();
    reportAndCancel();

    m2.node("guard").ends(4, "has reported", "node recover");
    m3.node("guard").ends(0);
    site.repository = "file:" + Files.createFile(site.folder.resolve("away"));
    m2.node("guard").ends(4);
  }

  @Test
  void aClusterThatLacksWhatADiskHasReportedIsNotTaken() throws IOException {
    site.begin();
    List<Path> images = copiesOfTheOthers();
    m1.put("paid");
    m1.noteCommitted();
    site.all().forEach(Box::kill);
    site.awaitStaleBackup();
    reportAndCancel();
    m1.wipe();
    startOldCopies(images);
    IntStream.range(0, 30).forEach(_ -> m2.noteCommitted());

    m2.node("wait --timeout 1s").ends(6, "has reported revision 10");
    m2.put("x", "y");
    m1.node("join").ends(4, "has reported revision 10");
    site.backup(m1);
    site.all().forEach(Box::kill);
    site.awaitStaleBackup();
    assertThat(site.onEach(site.all(), "recover", 3)).contains("has reported revision 10");
  }
}
