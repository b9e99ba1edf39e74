package io.fireweed.it.node.fencing;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.fixtures.ReleaseCases;
import io.fireweed.format.fault.Code;
import io.fireweed.it.node.site.Box;
import io.fireweed.it.node.site.Call;
import io.fireweed.it.node.site.Scenarios;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A name passes between machines. Only the one that had the member last can tell that it is
/// stopped, and what its disk holds.
@Tag("recovery")
@Tag("release")
class FailBackIT extends Scenarios {
  @BeforeEach
  void withASecondMachineOfTheSameName() {
    site.size = 1;
    site.begin();
    m1.listed = Optional.of(List.of(m1));
    m2.listed = Optional.of(List.of(m2));
    m2.configuredName = "m1";
    site.etcdFlags = "--name m1";
  }

  /// Plans a move, which must wait for the machine that has the member.
  private void move(Box from, Box to) throws IOException {
    site.write("paid", List.of(from));
    from.kill();
    site.awaitStaleBackup();
    to.fireweed("recover --members m1=" + to.peerUrl).ends(0);

    Call arriving =
        to.node("recover --peer-urls " + to.peerUrl)
            .says(Code.OLD_CLUSTER_MAY_BE_RUNNING)
            .says("an answer from");
    from.node("recover --peer-urls " + from.peerUrl).ends(0, "not a member of the new cluster");
    arriving.ends(0);
    assertThat(to.keys()).isEqualTo(site.acknowledged);
  }

  @ParameterizedTest
  @CsvSource({"true, true", "true, false", "false, true", "false, false"})
  @ReleaseCases(1)
  void theFirstMachineWaitsForTheOneThatTookOver(boolean isSaved, boolean isWiped)
      throws IOException {
    m1.kill();
    site.awaitStaleBackup();
    m2.fireweed("recover --lost m1 --members m1=" + m2.peerUrl).ends(0);
    m2.node("recover --peer-urls " + m2.peerUrl).ends(0, "were not read, because of --lost");
    if (isSaved) {
      site.backup(m2);
    }
    if (isWiped) {
      m1.wipe();
    }

    move(m2, m1);
  }

  @Test
  void aMachineThatHasOnlyBackedUpTheMemberWaitsForIt() throws IOException {
    m2.fireweed("backup --machine-id " + m2.id + " -c " + withoutMember()).ends(0);

    move(m1, m2);
  }

  private Path withoutMember() throws IOException {
    return Files.writeString(
        m2.home.resolve("remote.yaml"),
        Files.readString(m1.configure()).replaceAll("(?m)^member:.*", ""));
  }

  @Test
  void aMachineWithACopyOfTheDiskWaitsForTheOriginal() throws IOException {
    m1.kill();
    m2.putBack(m1.image("replica"));
    m1.start();

    move(m1, m2);
  }

  @ParameterizedTest
  @CsvSource({"true, true", "true, false", "false, true", "false, false"})
  @ReleaseCases(2)
  void aMachineThatWasReplacedAtItsAddressDoesNotRecoverAlone(boolean isSaved, boolean isWiped)
      throws IOException {
    m1.kill();
    Path old = m1.image("old");
    String first = m1.id;
    m1.wipe();
    m1.id = "replacement";
    site.awaitStaleBackup();
    m1.node("recover").ends(0);
    if (isSaved) {
      site.backup(m1);
    }
    m1.id = first;
    m1.wipe();
    if (!isWiped) {
      m1.putBack(old);
    }
    site.awaitStaleBackup();

    Call refused = m1.node("recover").ends(4, "on the machine replacement");
    m1.follow(refused, "node recover --lost").ends(0);
  }

  private void planAMoveBeforeTheFirstBackup(String at) throws IOException {
    m1.kill();
    site.awaitStaleBackup();
    m1.node("recover").ends(0);
    m2.fireweed("recover --at " + at + " --members m1=" + m2.peerUrl).ends(0);
    site.write("saved", List.of(m1));
    site.backup(m1);
    m1.kill();
    site.awaitStaleBackup();
  }

  @Test
  void aPlanDoesNotPassOverTheFirstBackupsOfItsOldCluster() throws IOException {
    planAMoveBeforeTheFirstBackup("latest");
    String recover = "recover --lost m1 --peer-urls " + m2.peerUrl;

    m2.follow(m2.node(recover).ends(4, "has been backed up since"), "recover cancel").ends(0);
    m2.fireweed("recover --members m1=" + m2.peerUrl).ends(0);
    m2.node(recover).ends(0);
    assertThat(m2.keys()).isEqualTo(site.acknowledged);
  }

  @Test
  void aMoveThatGoesBackToAnEarlierHistoryCountsAfterwards() throws IOException {
    planAMoveBeforeTheFirstBackup("rev:5");
    String plan = "recover --peer-urls ";
    site.finish(List.of(m1.node(plan + m1.peerUrl), m2.node(plan + m2.peerUrl)), 0);

    m1.fireweed("recover --dry-run").ends(0, m2.peerUrl);
    m1.node("recover").ends(4, Code.OLD_CLUSTER_MAY_BE_RUNNING, "accepts connections");
  }
}
