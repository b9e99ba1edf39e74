package io.fireweed.it.node.fencing;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.format.fault.Code;
import io.fireweed.it.node.site.Box;
import io.fireweed.it.node.site.Call;
import io.fireweed.it.node.site.Scenarios;
import io.fireweed.it.node.site.Site;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The cluster has gone on at addresses that this machine's configuration does not list.
@Tag("recovery")
@Tag("release")
class OtherAddressesIT extends Scenarios {
  private void beginAlone() {
    site.size = 1;
    site.begin();
  }

  private void restoreStopped(String point, Box box) {
    box.listed = Optional.of(List.of(box));
    restoreDirectories(point, List.of(box));
  }

  @Test
  @Tag("soak")
  void noClusterIsFoundedBesideARestoredOneThatHasNoBackups() {
    beginAlone();
    m1.kill();
    restoreStopped("@latest", m2);
    m2.node("start").ends(0);
    m2.put("paid");
    restoreStopped("@latest", m3);

    m1.node("start").ends(4, m2.peerUrl);
    m3.node("start").ends(4, m2.peerUrl);
    m3.start();
    m3.header();

    requireAlarmUntilStopped(m3, m2, m2.peerUrl);
    site.expectLost("paid");
  }

  private static void requireAlarmUntilStopped(Box restored, Box other, String words) {
    restored.node("wait --timeout 1s").ends(6, words);
    restored.fireweed("backup").ends(3, words);
    restored.fireweed("backup").ends(3, words);
    restored.fireweed("points --max-age 1h").ends(3, words);
    restored.fireweed("ls @latest").ends(3, words);
    restored.node("wait --timeout 1s").ends(6, words);

    other.kill();
    restored.node("wait").ends(0);
    restored.fireweed("backup").ends(0);
    restored.fireweed("ls @latest").ends(0);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void theBackupsOfARestoredClusterTellOfWhatStillRuns(boolean hasQuorum) throws IOException {
    if (hasQuorum) {
      beginAlone();
    } else {
      loseAllButTheFirst();
      site.expectLost("newer");
    }
    restoreStopped("@latest", m2);
    m2.start();
    m2.header();

    requireAlarmUntilStopped(m2, m1, m1.clientUrl);
  }

  @Test
  @Tag("soak")
  void noClusterIsFoundedBesideThatOfAPlan() throws IOException {
    beginAlone();
    site.lose(m1);
    site.awaitStaleBackup();
    m2.fireweed("recover --lost m1 --without m1 --members m2=" + m2.peerUrl).ends(0);
    m2.node("recover").ends(0);
    restoreStopped("@rev:5", m1);
    site.expectLost("segment");

    m1.node("start").ends(4, m2.peerUrl, "add --accept-other-history");
    m1.node("start --accept-other-history").ends(0);
  }

  @Test
  @Tag("soak")
  void aRestoredClusterIsNotStartedWhileAnOldMemberShowsLaterWrites() throws IOException {
    loseAllButTheFirst();
    restoreStopped("@latest", m2);

    m2.node("start").ends(4, m1.clientUrl, "the restore has its writes only up to");

    m1.kill();
    Site.run("mv", m1.data, m2.data + ".m1");
    m2.node("start").ends(4, m2.data + ".m1");
  }

  @Test
  void aRestoredClusterIsNotStartedWhileItsOriginIsBackedUpOutOfReach() {
    site.every = "10m";
    beginAlone();
    restoreStopped("@latest", m2);
    site.backup(m1);
    cutOff(m1);

    m2.node("start").ends(4, "a backup read from");

    m1.kill();
    m2.node("start").ends(0);
  }

  @Test
  void theDirectoryOfAnotherMemberIsNotPassedOver() {
    site.begin();
    site.write("paid");
    m3.noteCommitted();
    site.all().forEach(Box::kill);
    site.lose(m1, m2);
    Site.run("mv", m3.data, m1.data + ".m3");

    List<Call> calls = site.all().stream().map(box -> box.node("recover")).toList();

    calls.getFirst().ends(3, m1.data + ".m3", "fireweed salvage");
    site.expectLost("paid");
  }

  private void move(boolean updatesPeerUrl) {
    beginAlone();
    moveTheOnlyMember();
    String id = Long.toHexString(m2.header().getMemberId());
    if (updatesPeerUrl) {
      m2.etcdctl("member update " + id + " --peer-urls " + m2.peerUrl).requireSuccess();
    }
    site.backup(m2);
    m2.put("paid");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aMachineDoesNotSpeakForAMemberThatHasMovedAway(boolean updatesPeerUrl) {
    move(updatesPeerUrl);
    m2.kill();

    m1.node("start").ends(4, "on the machine " + m2.id);
    m1.node("recover").ends(4, "on the machine " + m2.id);

    m2.node("start").ends(0);
  }

  @Test
  void aMemberMayMoveBackWithItsDirectory() {
    move(false);
    m2.kill();
    m1.putBack(m2.image("copy"));

    m1.node("start").ends(0);
    m1.fireweed("backup").ends(0);
  }

  @Test
  void theCopyThatAMoveHasLeftBehindIsNotBackedUpInSilence() {
    move(false);
    m1.start();
    m1.header();

    m1.fireweed("backup").ends(3, Code.CLUSTER_SPLIT, m2.clientUrl);
    m1.fireweed("backup").ends(3, Code.CLUSTER_SPLIT, m2.clientUrl);
  }

  @Test
  void aCopyIsNotStartedWhileItsMemberRunsWhereTheBackupsSawIt() {
    beginAlone();
    m1.kill();
    m2.putBack(m1.image("copy"));
    m2.configuredName = "m1";
    m1.start();
    m1.header();

    m2.node("start --timeout 5s").ends(4, m1.clientUrl);
    assertThat(m2.findPid()).isEmpty();
  }
}
