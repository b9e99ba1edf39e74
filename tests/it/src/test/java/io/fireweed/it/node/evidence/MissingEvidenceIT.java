package io.fireweed.it.node.evidence;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.format.disk.LocalDisk;
import io.fireweed.format.fault.Code;
import io.fireweed.format.wire.Bytes;
import io.fireweed.it.node.site.Box;
import io.fireweed.it.node.site.Call;
import io.fireweed.it.node.site.Scenarios;
import io.fireweed.it.node.site.Site;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// What cannot be read, or is not in the backups yet, is not taken for agreement.
@Tag("recovery")
@Tag("release")
class MissingEvidenceIT extends Scenarios {
  @Test
  void aDirectoryOfAnotherClusterThatCannotBeReadIsNotTakenForEmpty() throws IOException {
    site.begin();
    m3.wipe();
    m3.founding = Optional.of(List.of(m3));
    m3.start();
    m3.ask(client -> client.put(Bytes.ofUtf8("paid"), Bytes.ofUtf8("v")));
    m3.kill();
    m3.founding = Optional.empty();
    Files.writeString(m3.db(), "x".repeat(1 << 15));
    // The first record, which names the cluster, stays.
    Site.run("sh", "-c", "truncate -s 64 " + m3.walDir() + "/*.wal");

    m3.node("join").ends(4, "cannot be read", "fireweed node join --directory ignore");
    site.call("doctor", Call.inside(List.of("doctor", m3.data.toString()), Map.of())).ends(3);
    m3.node("join --directory ignore").ends(0);
    site.requireOneCluster(site.all());
  }

  @Test
  void oldCopiesDoNotExcuseADamagedDiskThatHadCommittedMore() throws IOException {
    site.begin();
    List<Path> images = copiesOfTheOthers();
    m1.put("paid");
    IntStream.range(0, 9).forEach(_ -> m1.put("later"));
    m1.noteCommitted();
    site.all().forEach(Box::kill);
    m2.putBack(images.getFirst());
    m3.putBack(images.getLast());
    Site.run(
        "sh",
        "-c",
        "truncate -s 0 %s; sed -i s/paid/maid/ %s/*.wal".formatted(m1.db(), m1.walDir()));
    site.awaitStaleBackup();

    assertThat(site.onEach(site.all(), "recover", 3)).contains("m1: entries");
  }

  @Test
  void aLateDiskThatCannotBeComparedWithThePointIsTold() throws IOException {
    site.begin();
    site.all().forEach(Box::kill);
    site.awaitStaleBackup();
    site.onEach(List.of(m1, m2), "recover --without m3 --lost m3", 0);
    Site.run("find", site.store(), "-name", "base-*", "-delete");

    m3.node("join").ends(3, "could not be compared with the point", "fireweed salvage");
  }

  @Test
  void aClusterThatIsBehindWhatThisMachineHasSavedElsewhereIsNotJoined() throws IOException {
    site.begin();
    site.all().forEach(Box::kill);
    Path copy = site.folder.resolve("copy");
    Site.run("cp", "-a", site.store(), copy);
    List<Box> copied = List.of(m2, m3);
    copied.forEach(box -> Site.run("cp", "-a", box.data, box.home.resolve("image")));
    site.all().forEach(Box::start);
    long saved = site.write("paid");
    site.backup(m1);
    site.lose(m1, m2, m3);
    for (Box box : copied) {
      Site.run("mv", box.home.resolve("image"), box.data);
      box.start();
    }
    copied.forEach(Box::header);
    m1.otherRepository = Optional.of("file:" + copy);

    m1.node("join").ends(4, "this machine has saved revision " + saved);
  }

  @Test
  void aJoinDoesNotPassOverASpoolThatCannotBeRead() throws IOException {
    site.begin();
    m1.wipe();
    Path head = Path.of(Site.run("find", m1.home.resolve("work"), "-name", "head").strip());
    Path spool = head.resolveSibling("spool");
    new LocalDisk().deleteTree(spool);
    // Not even root reads a link to itself.
    Files.createSymbolicLink(spool, spool);

    m1.node("join").ends(4, Code.WORK_DIR_UNUSABLE, "spool");
    Files.move(spool, site.folder.resolve("spool"));
    m1.node("join").ends(0);
  }

  @Test
  @Tag("soak")
  void theNewestPointTellsOfARecoveryThatWentBackUntilThatHasABackup() throws IOException {
    site.size = 1;
    site.begin();
    m1.kill();
    site.awaitStaleBackup();
    String restore = "restore @latest --members m2=" + m2.peerUrl + " --output-dir " + m2.home;
    m1.fireweed("recover --at rev:5").ends(0);
    site.expectLost("segment");
    assertThat(m1.node("recover").ends(0).text()).doesNotContain("went back");

    m2.fireweed(restore + "/first").ends(3, "went back to revision 5");
    m2.fireweed(restore + "/second").ends(3, "went back to revision 5");
    assertThat(m2.fireweed("ls @rev:7").ends(0).text()).doesNotContain("went back");
    site.backup();
    assertThat(m2.fireweed("ls @latest").ends(0).text()).doesNotContain("went back");
  }

  @Test
  void aTrialOfAnEarlierPointIsForgottenWithTheNextWrite() {
    site.size = 1;
    site.begin();
    m2.fireweed("restore @rev:5 --members m2=" + m2.peerUrl + " --output-dir " + m2.data).ends(0);
    site.write("later");
    site.backup();

    assertThat(m2.fireweed("ls @latest").ends(0).text()).doesNotContain("went back");
  }
}
