package io.fireweed.it.node.releases;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.fixtures.EarlierRelease;
import io.fireweed.fixtures.Slow;
import io.fireweed.format.wire.Bytes;
import io.fireweed.it.node.site.Box;
import io.fireweed.it.node.site.Call;
import io.fireweed.it.node.site.Scenarios;
import io.fireweed.restore.plan.Plan;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A cluster is lost in the middle of an upgrade of Fireweed. An earlier release opens the plan,
/// and machines of both releases finish it.
@Slow
class MixedReleasesIT extends Scenarios {
  private static EarlierRelease earlier;

  @BeforeAll
  static void buildTheEarlierRelease() throws IOException {
    earlier = EarlierRelease.assume("e6e0745a");
  }

  @BeforeEach
  void keepToTheSettingsOfEarlierReleases() {
    site.backupSettings = "";
  }

  /// Only the disk of `m1` has the last writes, so each release builds from the other's report.
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void theLastWritesComeFromADiskOfEitherRelease(boolean isSurvivorUpgraded) throws IOException {
    loseAllButTheFirst();
    site.awaitStaleBackup();

    Call opener = runEarlier(isSurvivorUpgraded ? m2 : m1, "node recover").says("for [m1, m2, m3]");
    String opened = site.plan().id();
    site.finish(
        List.of(opener, (isSurvivorUpgraded ? m1 : m2).node("recover"), m3.node("recover")), 0);

    requireFinished(opened);
    assertThat(site.plan().findRecoveryPoint().orElseThrow().source()).isEqualTo("m1");
    site.requireRecovered();
    site.requireBackupsGoOn();
  }

  /// This release keeps the free pages of the base, and 0.3.0 writes its db anew.
  @Test
  void theLastReleaseFinishesAPlanFromABaseWithAChecksum() throws IOException {
    EarlierRelease last = EarlierRelease.assume("99a51e89");
    site.all().forEach(Box::start);
    for (int round = 0; round < 3; round++) {
      m1.ask(client -> client.put(Bytes.ofUtf8("large"), Bytes.of(new byte[1_000_000])));
    }
    m1.delete("large");
    site.write("base");
    site.backup();
    site.lose(m1, m2, m3);
    site.awaitStaleBackup();
    run(last, m2, "verify " + site.repository).ends(0);

    Call opener = m1.node("recover").says("for [m1, m2, m3]");
    String opened = site.plan().id();
    site.finish(List.of(opener, run(last, m2, "node recover"), m3.node("recover")), 0);

    requireFinished(opened);
    site.requireRecovered();
  }

  @Test
  void eachReleaseReportsTheLossThatTheOtherHasFound() throws IOException {
    forceALaggingMember(box -> box.put("paid"));
    m1.fireweed("backup").exitCode();
    m1.kill();
    site.awaitStaleBackup();

    runEarlier(m1, "recover --members " + site.initialCluster(m1)).ends(0);
    String opened = site.plan().id();
    List<Call> calls =
        List.of(m1.node("recover"), runEarlier(m2, "node recover"), m3.node("recover"));
    site.finish(calls, 3);

    requireFinished(opened);
    for (Call call : calls) {
      assertThat(call.text())
          .containsPattern("missing +m2: .*contradicts the backups")
          .containsPattern("missing +m3: .*contradicts the backups");
    }
  }

  private Call runEarlier(Box box, String words) {
    return run(earlier, box, words);
  }

  private Call run(EarlierRelease release, Box box, String words) {
    List<String> command =
        Stream.of(
                List.of(release.launcher()),
                List.of(words.split(" ")),
                List.of("-c", box.configure()))
            .flatMap(List::stream)
            .map(Object::toString)
            .toList();
    return site.call(
        box.name + ", earlier release: " + words,
        Call.process(command, Map.of("FIREWEED_BUILD", "off", "FIREWEED_ARCHIVE", "off")));
  }

  private void requireFinished(String id) throws IOException {
    assertThat(site.plans().all()).map(Plan::id).containsExactly(id);
    assertThat(site.plan().state(site.now())).isEqualTo(Plan.State.FINISHED);
  }
}
