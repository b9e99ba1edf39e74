package io.fireweed.archive.point;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.archive.catalog.Moment;
import io.fireweed.archive.object.Label;
import io.fireweed.archive.object.ObjectKind;
import io.fireweed.archive.object.ObjectName;
import io.fireweed.archive.object.Tips;
import io.fireweed.archive.point.ModelMachine.Run;
import io.fireweed.archive.point.ModelSite.Answer;
import io.fireweed.archive.point.ModelSite.Secrecy;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/// That two folders cannot be compared never makes them one line.
@Tag("backup")
class ClonesTest extends ModelScene {
  @Test
  void aBranchThatCannotBeReadStaysWholeWhenItsFolderExpires() throws IOException {
    begin(ModelSite.Secrecy.ENCRYPTED);
    ModelMachine twin = site.machine("a", prod.cloned());
    twin.head = a.head;
    advance(advance(a, 1), 1);
    List<String> branch = site.store.names(a.path());
    site.sources.put(a.path(), twin.cluster);
    advance(twin, 4);
    startChain(twin);
    site.expireNow();
    assertThat(site.store.names(a.path())).containsAll(branch);
  }

  private ModelMachine cloneThatWritesDifferently() throws IOException {
    ModelMachine staging = site.machine("staging", prod.cloned()).save();
    advance(a, 2);
    return advance(staging, 4);
  }

  @ParameterizedTest
  @EnumSource
  void expiryDoesNotMakeACloneTheLatest(Secrecy secrecy) throws IOException {
    begin(secrecy);
    ModelMachine staging = cloneThatWritesDifferently();
    for (int i = 0; i < 3; i++) {
      assertThat(refusal(site.latest())).contains("2 histories that contradict each other");
      assertThat(site.points().problems()).singleElement().asString().contains("a copy of it");
      startChain(staging);
      site.expireNow();
    }
    assertThat(site.store.names("staging/.*base")).hasSize(1);
    requireWhole(site.restore(new Moment.Latest(), Optional.of(a.history())), 5);
  }

  @Test
  void lostRowsAreNoAgreementEvenOnceExpiryHasPassedThem() throws IOException {
    ModelMachine staging = cloneThatWritesDifferently();
    site.store.names("staging/.*segment").forEach(site.store::delete);
    startChain(staging);
    site.expireNow();
    assertThat(refusal(site.latest())).contains("may contradict", "the rows of revision 5");
    assertThat(site.monitor().problems()).anyMatch(text -> text.contains("rows of revision 5"));
  }

  @Test
  void aThirdMachineMakesUpForLostRows() throws IOException {
    ModelMachine b = site.machine("b", prod).save();
    ModelMachine c = site.machine("c", prod).save();
    advance(a, 2);
    advance(b, 2);
    site.store.names("/b/.*segment").forEach(site.store::delete);
    advance(c, 0);
    startChain(b);
    requireSound(c.save());
  }

  @Test
  void aThirdMachineThatHasNotComparedTheRowsDoesNot() throws IOException {
    ModelMachine staging =
        advance(site.machine("staging", prod.cloned()).save(), 4).save(Run.WITH_BASE);
    site.store.names("staging/.*segment").forEach(site.store::delete);
    site.machine("third", staging.cluster).save();
    a.clockError = Duration.ofHours(-3);
    advance(a, 1);
    assertThat(refusal(site.latest())).contains("the rows of revision 4");
  }

  @ParameterizedTest
  @ValueSource(ints = {1, Tips.MAX_COUNT - 2, Tips.MAX_COUNT - 1})
  void aMonitorWithoutAnIdentityNoticesACloneAtOnce(int lead) throws IOException {
    begin(Secrecy.ENCRYPTED);
    ModelMachine staging = site.machine("staging", prod.cloned()).save();
    advance(a, 2);
    advance(staging, 2 + lead).save(Run.WITH_BASE);
    assertThat(site.monitor().problems()).singleElement().asString().contains("a copy of it");
  }

  @Test
  void tipsOutlastLaterRunsAHoleAndAnEarlierRelease() throws IOException {
    begin(Secrecy.ENCRYPTED);
    ModelMachine staging = advance(cloneThatWritesDifferently(), 1);
    startChain(staging);
    site.write(staging.cluster, 3).compact();
    staging.save();
    site.write(staging.cluster, 2);
    staging.saveAsEarlierRelease();
    assertThat(site.monitor().problems()).singleElement().asString().contains("a copy of it");
    advance(staging, 1);
    assertThat(site.monitor().problems()).singleElement().asString().contains("a copy of it");
  }

  @Test
  void tipsThatAnEarlierReleaseLeftBehindContradictNothing() throws IOException {
    begin(Secrecy.ENCRYPTED);
    ModelMachine b = site.machine("b", prod).save();
    advance(a, 3);
    advance(b, 1);
    site.write(prod, 1);
    a.saveAsEarlierRelease();
    requireSound(a);
    requireSound(advance(a, 2));
    requireSound(advance(b, 1));
  }

  @Test
  void aCloneThatIsFurtherThanItsTipsReachIsNoticedWithinMinutes() throws IOException {
    begin(Secrecy.ENCRYPTED);
    advance(cloneThatWritesDifferently(), Tips.MAX_COUNT - 2);
    assertThat(site.monitor().problems()).isEmpty();
    site.pass(Duration.ofSeconds(61));
    a.save();
    assertThat(site.monitor().problems()).singleElement().asString().contains("two clusters");
  }

  @Test
  void aCloneOfAClusterThatStaysIdleIsNotItsFuture() throws IOException {
    ModelMachine staging = advance(site.machine("staging", prod.cloned()).save(), 4);
    site.pass(Duration.ofSeconds(61));
    a.save();
    startChain(staging);
    site.expireNow();
    assertThat(refusal(site.latest())).contains("machine a found revision 3");
  }

  @Test
  void theNameOfACommonAncestorStandsForNeitherClone() throws IOException {
    ModelMachine b = site.machine("b", prod).save();
    advance(site.machine("staging", prod.cloned()).save(), 4);
    advance(b, 2);
    assertThat(point(site.restore(new Moment.Latest(), Optional.of(a.history()))).revision())
        .isEqualTo(3);
  }

  @Test
  void whatACloneFoundAtItsStartSaysNothingOfLaterWrites() throws IOException {
    site.machine("staging", site.write(prod.cloned(), 4)).save();
    advance(a, 1);
    // Clocks may differ by the one second between the runs, so staging may still be this cluster.
    Answer.Point early = point(site.restore(new Moment.Latest(), Optional.of(a.history())));
    assertThat(early.revision()).isEqualTo(4);
    assertThat(early.losses()).singleElement().asString().contains("has saved up to revision 7");
    a.save();
    requireWhole(site.restore(new Moment.Latest(), Optional.of(a.history())), 4);
  }

  @Test
  void expiryKeepsBothClonesThatWroteOneFolder() throws IOException {
    ModelMachine twin = site.machine("a", prod.cloned());
    twin.head = a.head;
    advance(a, 2);
    site.sources.put(a.path(), twin.cluster);
    startChain(advance(twin, 4));
    site.expireNow();
    assertThat(refusal(site.latest())).contains(a.history() + ".");
  }

  @Test
  void aWipeShowsWhileOnlyItsRecordIsLeft() throws IOException {
    ModelMachine b = site.machine("b", new ModelCluster(1)).save();
    site.store.names("/b/(head|.*base)").forEach(site.store::delete);
    assertThat(refusal(site.latest())).contains(b.history());
  }

  @ParameterizedTest
  @EnumSource
  void aMachineThatIsGoneCostsOneSegmentAndNoAlarm(Secrecy secrecy) throws IOException {
    begin(secrecy);
    ModelMachine b = site.machine("b", prod).save();
    advance(a, 2);
    for (int i = 0; i < 3; i++) {
      startChain(advance(b, 1));
      site.expireNow();
      requireSound(b);
    }
    assertThat(site.store.names("/b/.*(base|segment)")).hasSize(2);
  }

  @Test
  void whatAnExpiryTookThatSparedNothingIsNotMissed() throws IOException {
    ModelMachine b = site.machine("b", prod).save();
    advance(a, 2);
    startChain(advance(b, 1));
    ObjectName _ =
        site.writing.put(b.path(), Label.of(ObjectKind.EXPIRY, 3, 8, 1, site.now).with("until", 4));
    site.store.names("/b/.*(segment|base-0+1-)").forEach(site.store::delete);
    for (int i = 0; i < 3; i++) {
      requireSound(b.save());
      startChain(b);
      site.expireNow();
      site.pass(Duration.ofDays(2));
    }
  }

  private void passInAHole(int count) throws IOException {
    site.write(prod, count).compact();
    a.save();
  }

  @Test
  void aPointOfACloneThatProductionPassedInAHoleSaysSo() throws IOException {
    ModelMachine clone = advance(site.machine("clone", prod.cloned()).save(), 5);
    site.pass(Duration.ofMinutes(2));
    a.save();
    refusal(site.latest());
    passInAHole(12);
    Moment moment = new Moment.AtRevision(7);
    assertThat(point(at(moment)).losses())
        .singleElement()
        .asString()
        .contains("machine a has a hole", "--history " + clone.history());
    requireWhole(site.restore(moment, Optional.of(clone.history())), 7);
    assertThat(site.restore(moment, Optional.of(a.history()))).isInstanceOf(Answer.Failed.class);
    requireWhole(at(new Moment.AtRevision(3)), 3);
  }

  @ParameterizedTest
  @EnumSource
  void aCloneThatPassesProductionInAHoleIsRefusedFromProductionsNextRunOn(Secrecy secrecy)
      throws IOException {
    begin(secrecy);
    ModelMachine clone = site.machine("clone", prod.cloned()).save();
    advance(a, 2);
    site.write(clone.cluster, 12).compact();
    clone.save();
    site.pass(Duration.ofSeconds(1));
    a.save();
    assertThat(refusal(site.latest())).contains("machine a found revision 5");
    assertThat(site.monitor().problems()).singleElement().asString().contains("two clusters");
  }

  @Test
  void aHoleAfterAMachineIsGoneIsNoAlarmForTheNewestPoint() throws IOException {
    advance(site.machine("gone", prod).save(), 5);
    passInAHole(7);
    requireSound(a);
  }

  @Test
  void aMachineThatWasComparedAfterAHoleFillsIt() throws IOException {
    ModelMachine b = site.machine("b", prod).save();
    advance(site.machine("gone", prod).save(), 5);
    advance(b, 2);
    prod.compact();
    advance(a, 1);
    b.save();
    for (long revision = 3; revision <= prod.revision; revision++) {
      requireWhole(at(new Moment.AtRevision(revision)), revision);
    }
  }

  private void changeUsers(ModelMachine machine, int authRevision, String digest)
      throws IOException {
    machine.cluster.accounts = "revision:" + authRevision + ":on";
    machine.cluster.roster = Optional.of(digest);
    machine.save();
  }

  @ParameterizedTest
  @EnumSource
  void aCloneWithOtherUsersAtTheSameAuthRevisionIsAnotherLine(Secrecy secrecy) throws IOException {
    begin(secrecy);
    ModelMachine clone = site.machine("clone", prod.cloned());
    changeUsers(a, 5, "aa");
    changeUsers(clone, 5, "bb");

    assertThat(refusal(site.latest())).contains(clone.history());
    assertThat(site.monitor().problems()).singleElement().asString().contains("a copy of it");
  }

  @Test
  void aMachineThatHasNotSeenAChangeOfUsersYetIsNoClone() throws IOException {
    ModelMachine b = site.machine("b", prod);
    changeUsers(a, 5, "aa");
    requireSound(b.save());
    prod.index++;
    changeUsers(a, 6, "bb");
    requireSound(a);
    requireSound(b.save());
  }

  @Test
  void aCloneThatDiffersOnlyInItsUsersIsAnotherLine() throws IOException {
    prod.accounts = "revision:5:on";
    a.save();
    ModelMachine clone = site.machine("clone", prod.cloned());
    clone.cluster.accounts = "revision:6:on";
    clone.save();
    advance(a, 1);
    assertThat(refusal(at(new Moment.AtRevision(3)))).contains(clone.history());
  }
}
