package io.fireweed.archive.point;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.archive.catalog.Folder;
import io.fireweed.archive.catalog.Moment;
import io.fireweed.archive.health.Overview;
import io.fireweed.archive.retention.Expiry;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// What only a head could tell is not taken to be fine once that head is lost.
@Tag("backup")
class LostHeadTest extends ModelScene {
  private void loseHead() {
    site.store.delete("prod/a/head");
  }

  private void remove(String history) throws IOException {
    Expiry expiry = new Expiry(site.catalog(), site.now);
    for (Folder one : site.catalog().folders()) {
      if (one.id().equals(history)) {
        expiry.apply(expiry.planRemoval(one));
      }
    }
  }

  @Test
  void aTrialRestoreDoesNotReplaceAnIdleClusterWhoseHeadIsLost() throws IOException {
    site.machine("b", prod).save();
    ModelMachine staging =
        site.machine("staging", site.restored(point(site.latest()), 1_000)).save();
    site.pass(Duration.ofSeconds(10));
    a.save();
    refusal(site.latest());
    loseHead();
    assertThat(refusal(site.latest())).contains(staging.history(), "the status file of machine a");
    assertThat(site.monitor().problems()).isNotEmpty();
  }

  @Test
  void aRestoreStandsIfAMachineOfTheOldClusterWentOverToIt() throws IOException {
    ModelMachine b = site.machine("b", prod).save();
    b.cluster = site.restored(point(site.latest()), 1_000);
    b.save();
    loseHead();
    requireSound(b);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void theRecordOfARestoredClusterOutlivesItsBackups(boolean wentBack) throws IOException {
    advance(a, 2);
    ModelCluster restored =
        site.restored(point(wentBack ? at(new Moment.AtRevision(3)) : site.latest()), 1_000);
    ModelMachine b = site.machine("b", site.write(restored, wentBack ? 0 : 1)).save();
    site.store.names("prod/b/(head|.*/base-|.*/segment-)").forEach(site.store::delete);

    assertThat(point(site.latest()).losses()).singleElement().asString().contains(b.history());
    assertThat(site.monitor().problems()).isEqualTo(point(site.latest()).losses());
    assertThat(Overview.faults(site.catalog(), site.now)).as("a base may be on its way").isEmpty();
    requireWhole(at(new Moment.AtRevision(5)), 5);

    site.pass(Duration.ofMinutes(11));
    assertThat(Overview.faults(site.catalog(), site.now)).hasSize(1);
    requireSound(a.save());
  }

  @Test
  void aSplitIsNotForgottenWithItsHead() throws IOException {
    prod.splits = List.of("m1 is at revision 72");
    a.save();
    loseHead();
    assertThat(point(site.latest()).losses())
        .singleElement()
        .asString()
        .contains("machine a saw a split");
    assertThat(site.monitor().problems()).isEqualTo(point(site.latest()).losses());
    requireWhole(at(new Moment.AtRevision(3)), 3);
    prod.splits = List.of();
    requireSound(a.save());
  }

  @Test
  void onlyAMachineThatRanSinceMakesUpForALostHead() throws IOException {
    ModelMachine b = site.machine("b", prod).save();
    site.pass(Duration.ofHours(1));
    advance(a, 1);
    loseHead();
    assertThat(point(site.latest()).losses()).hasSize(1);
    requireSound(b.save());
  }

  @Test
  void theFirstRunOfASecondMachineIsNoAlarmBeforeItsHead() throws IOException {
    site.pass(Duration.ofSeconds(29));
    ModelMachine b = advance(site.machine("b", prod), 1);
    site.store.delete("prod/b/head");
    requireSound(b);
  }

  @Test
  void aHeadThatWentWithARemovedHistoryIsNotMissed() throws IOException {
    String old = a.history();
    a.cluster = new ModelCluster(2);
    a.save();
    requireWhole(site.restore(new Moment.Latest(), Optional.of(old)), 3);
    remove(a.history());
    requireWhole(site.latest(), 3);
    assertThat(site.monitor().problems()).isEmpty();
    remove(old);
    assertThat(site.store.names("prod/")).isEmpty();
  }

  @Test
  void aMachineThatSeesNoSplitDoesNotMakeUpForTheHeadThatToldOfOne() throws IOException {
    ModelMachine b = site.machine("b", prod).save();
    prod.splits = List.of("m1 is at revision 72");
    a.save();
    prod.splits = List.of();
    loseHead();
    site.pass(Duration.ofHours(1));
    b.save();
    assertThat(point(site.latest()).losses()).singleElement().asString().contains("saw a split");
    assertThat(site.monitor().problems()).isEqualTo(point(site.latest()).losses());
    requireSound(a.save());
    loseHead();
    requireSound(b.save());
  }
}
