package io.fireweed.archive.point;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.archive.catalog.Moment;
import io.fireweed.archive.health.Alarms;
import io.fireweed.archive.health.Overview;
import io.fireweed.archive.object.Alarm;
import io.fireweed.archive.object.BaseUsers;
import io.fireweed.archive.object.Head;
import io.fireweed.archive.point.ModelMachine.Run;
import io.fireweed.format.wire.Bytes;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// What `points --max-age` and a restore make of what heads say.
@Tag("backup")
class MonitoringTest extends ModelScene {
  private static void raise(ModelMachine machine, Alarm.Kind kind) {
    machine.publish(machine.head.orElseThrow().withAlarms(kind, List.of("it is " + kind.word())));
  }

  @ParameterizedTest
  @EnumSource
  void anAlarmCountsWithMaxAgeOnly(Alarm.Kind kind) throws IOException {
    raise(a, kind);
    assertThat(site.monitor().problems())
        .singleElement()
        .asString()
        .contains("machine a: ", "it is " + kind.word());
    Overview plain = Overview.of(site.catalog(), site.now, Optional.empty());
    assertThat(plain.problems()).isEmpty();
    assertThat(plain.alarms()).hasSize(1);
  }

  @Test
  void theAlarmOfAMachineThatIsGoneIsToldAndNotCounted() throws IOException {
    ModelMachine b = site.machine("b", prod).save();
    raise(a, Alarm.Kind.SETTING);
    site.pass(Duration.ofMinutes(11));
    requireSound(b.save());
    assertThat(site.monitor().alarms())
        .extracting(Alarms.Reported::standing)
        .containsExactly(Alarms.Standing.LEFT_BEHIND);
    a.save(Run.FAILING);
    assertThat(site.monitor().problems()).hasSize(1);
  }

  @Test
  void theAlarmOfAReplacedHistoryEndsWithTheRestore() throws IOException {
    raise(a, Alarm.Kind.STALE);
    requireSound(site.machine("b", site.restored(point(site.latest()), 1_000)).save());
    assertThat(site.monitor().alarms()).hasSize(1);
  }

  @Test
  void aRepositoryIsSharedOnceASecondMachineSavesToIt() throws IOException {
    raise(a, Alarm.Kind.UNSHARED);
    requireSound(site.machine("b", prod).save());
  }

  @Test
  void aSplitIsALossOfTheNewestPointHoweverLongAgo() throws IOException {
    Moment early = site.mark();
    prod.splits = List.of("m1 is at revision 72");
    advance(a, 1);
    Moment late = site.mark();
    site.pass(Duration.ofDays(9));
    for (Moment newest : List.of(new Moment.Latest(), late)) {
      assertThat(point(at(newest)).losses())
          .singleElement()
          .asString()
          .contains("was split", "revision 72");
    }
    requireWhole(at(early), 3);
    requireWhole(at(new Moment.AtRevision(4)), 4);
  }

  @Test
  void aSplitThatAGoneMachineSawEndsWhenOthersHaveGoneOn() throws IOException {
    ModelMachine b = site.machine("b", prod).save();
    raise(a, Alarm.Kind.SPLIT);
    advance(b, 1);
    assertThat(point(site.latest()).losses()).hasSize(1);
    site.pass(Duration.ofMinutes(11));
    requireSound(b.save());
  }

  @Test
  void revisionsThatWereSeenAndNotSavedAreAnAlarm() throws IOException {
    site.write(prod, 1);
    a.save(Run.FAILING);
    assertThat(site.monitor().problems()).isNotEmpty().isEqualTo(point(site.latest()).losses());
  }

  @Test
  void usersThatWereSeenAndNotSavedAreAnAlarm() throws IOException {
    prod.accounts = "without fired";
    a.save(Run.FAILING);
    assertThat(site.monitor().problems()).isNotEmpty().isEqualTo(point(site.latest()).losses());
  }

  @Test
  void usersThatAMachineSawBeyondWhatItSavedAreMissed() throws IOException {
    ModelMachine b = site.machine("b", prod).save();
    advance(a, 1);
    prod.accounts = "without fired";
    prod.index++;
    b.save(Run.FAILING);
    assertThat(site.monitor().problems()).isNotEmpty().isEqualTo(point(site.latest()).losses());
  }

  @Test
  void anEmptyFileIsNoBackup() throws IOException {
    advance(a, 1);
    site.store.put(site.store.names("segment").getFirst(), Bytes.EMPTY);
    assertThat(site.monitor().problems()).singleElement().asString().contains("only up to 3");
  }

  @ParameterizedTest
  @EnumSource(names = {"SETTING", "UNSHARED", "FILES"})
  void whatIsWrongOnAMachineIsNoFaultOfTheBackups(Alarm.Kind kind) throws IOException {
    raise(a, kind);
    assertThat(Overview.faults(site.catalog(), site.now)).isEmpty();
  }

  @Test
  void whatARunIsStillSavingIsAFaultOnlyOnceItHasFailedOrStopped() throws IOException {
    Head head = a.head.orElseThrow();
    a.publish(head.seeing(9, head.appliedIndex() + 9, head.accountsSeen()));
    requireFaultOnlyLater();
    a.publish(head.seeing(3, head.appliedIndex() + 1, "without fired"));
    raise(a, Alarm.Kind.STALE);
    requireFaultOnlyLater();

    String path = site.catalog().folders().getFirst().headPath();
    site.store.put(
        path,
        a.head.orElseThrow().label(site.now, "no room").encode(site.catalog().repository().keys()));
    assertThat(Overview.faults(site.catalog(), site.now)).hasSize(2);
  }

  private void requireFaultOnlyLater() throws IOException {
    assertThat(Overview.faults(site.catalog(), site.now)).isEmpty();
    assertThat(Overview.faults(site.catalog(), site.now.plus(Duration.ofHours(1)))).isNotEmpty();
  }

  @Test
  void aBaseThatIsNeededIsExcusedForTenMinutes() throws IOException {
    for (int minutes = 0; minutes <= 12; minutes += 6) {
      a.publish(a.head.orElseThrow().needingBase(List.of("a base is needed"), site.now));
      assertThat(Overview.ofAnyAge(site.catalog(), site.now).lastingProblems(site.now))
          .hasSize(minutes < 10 ? 0 : 1);
      site.pass(Duration.ofMinutes(6));
    }
  }

  @Test
  void theFirstHeadOfAMachineIsAwaitedForTenMinutes() throws IOException {
    site.catalog().repository().store().delete(site.catalog().folders().getFirst().headPath());
    assertThat(Overview.faults(site.catalog(), site.now)).isEmpty();
    site.pass(Duration.ofMinutes(11));
    assertThat(Overview.faults(site.catalog(), site.now))
        .singleElement()
        .asString()
        .contains("no head");
  }

  /// Its run read the users, waited for its turn while they changed, and then took the base.
  @Test
  void aBaseWithLaterUsersThanItsRunSawIsNoOtherCluster() throws IOException {
    ModelMachine b = site.machine("b", prod).save();
    advance(a, 1);
    Head other = b.head.orElseThrow();
    b.publish(other.seeing(other.revision(), other.appliedIndex(), "revision:3:off"));
    Head own = a.head.orElseThrow();
    Head stale = own.seeing(own.revision(), own.appliedIndex(), "revision:2:off");

    a.publish(stale);
    assertThat(site.monitor().generations()).hasSize(2);
    a.publish(Head.of(new BaseUsers(3, own.appliedIndex()).into(stale.label(site.now, ""))));
    assertThat(site.monitor().generations()).hasSize(1);
  }
}
