package io.fireweed.archive.point;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.archive.catalog.Moment;
import io.fireweed.archive.catalog.Span;
import io.fireweed.archive.health.Gap;
import io.fireweed.archive.health.RestoreWindows;
import io.fireweed.archive.object.Label;
import io.fireweed.archive.point.ModelMachine.Run;
import io.fireweed.archive.point.ModelSite.Secrecy;
import io.fireweed.archive.retention.Expiry;
import io.fireweed.fixtures.GateCases;
import io.fireweed.format.wire.Bytes;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/// A bucket deletes or archives by age, and knows nothing of what a backup needs.
@Tag("backup")
class BucketRulesTest extends ModelScene {
  private enum Rule {
    DELETE,
    ARCHIVE
  }

  private void apply(Rule rule, List<String> names) {
    names.forEach(rule == Rule.DELETE ? site.store::delete : site.store::archive);
  }

  @ParameterizedTest
  @CsvSource({"DELETE, PLAIN", "DELETE, ENCRYPTED", "ARCHIVE, PLAIN", "ARCHIVE, ENCRYPTED"})
  @GateCases(1)
  void aRuleOfThreeDaysRaisesNoAlarmAndTakesNoRecord(Rule rule, Secrecy secrecy)
      throws IOException {
    begin(secrecy);
    ModelMachine b = site.machine("b", prod).save();
    ModelMachine gone = site.machine("gone", prod).save();
    Map<String, Bytes> records =
        site.store.names("^repository|/[ab]/.*history-").stream()
            .collect(Collectors.toMap(name -> name, site.store::content));
    for (int run = 0; run < 40; run++) {
      site.pass(Duration.ofHours(6));
      site.write(prod, 2);
      for (ModelMachine machine : run < 8 ? List.of(a, b, gone) : List.of(a, b)) {
        assertThat(machine.save(Run.WITH_BASE).renew()).isEmpty();
      }
      apply(rule, site.store.olderThan(Duration.ofDays(3)));
      requireSound(a);
    }
    assertThat(records)
        .hasSize(3)
        .allSatisfy((name, content) -> {
          assertThat(site.store.isOnline(name)).isTrue();
          assertThat(site.store.content(name)).isEqualTo(content);
        });
  }

  /// What the later one keeps for a comparison with the earlier one outlives the rest of it.
  @ParameterizedTest
  @EnumSource
  @GateCases(1)
  void machinesThatWereRetiredOneAfterTheOtherRaiseNoAlarm(Rule rule) throws IOException {
    List<ModelMachine> all =
        List.of(a, site.machine("later", prod).save(), site.machine("earlier", prod).save());
    for (int run = 0; run < 36; run++) {
      site.pass(Duration.ofHours(6));
      site.write(prod, 2);
      for (ModelMachine machine : all.subList(0, run < 3 ? 3 : run < 5 ? 2 : 1)) {
        assertThat(machine.save(Run.WITH_BASE).renew()).isEmpty();
      }
      apply(rule, site.store.olderThan(Duration.ofDays(3)));
      requireSound(a);
    }
  }

  @Test
  void aSegmentThatIsLeftOfARetiredMachineRaisesNoAlarm() throws IOException {
    ModelMachine gone = site.machine("gone", prod).save();
    site.write(prod, 2);
    gone.save();
    site.pass(Duration.ofDays(4));
    site.write(prod, 2);
    a.save(Run.WITH_BASE);
    site.write(prod, 2);
    a.save(Run.WITH_BASE);
    apply(Rule.DELETE, site.store.names("/gone/(head|.*base-)|/a/.*segment-"));
    requireSound(a);
  }

  @ParameterizedTest
  @EnumSource
  void theNextRunPutsLostRecordsBack(Rule rule) throws IOException {
    a.cluster = site.restored(point(site.latest()), 1_000);
    a.save().renew();
    List<String> records = site.store.names("history-|restore-");
    List<Bytes> contents = records.stream().map(site.store::content).toList();
    apply(rule, records);
    assertThat(site.monitor().problems()).isNotEmpty();
    assertThat(a.save().renew()).hasSize(3).allMatch(note -> note.contains("is written again"));
    assertThat(records.stream().map(site.store::content)).isEqualTo(contents);
    requireSound(a);
  }

  @ParameterizedTest
  @EnumSource
  void theStepsOfAPlanThatTheGuardReadsOutliveTheRule(Rule rule) throws IOException {
    Map<String, Bytes> needed =
        Stream.of("open voters lost.m2 point point.0a1b built.down in.report cancelled".split(" "))
            .collect(Collectors.toMap(BucketRulesTest::stepFile, this::putStep));
    Stream.of("report.m1", "down.m1").forEach(this::putStep);
    site.store.put(stepFile("in.m3"), Bytes.ofUtf8("damaged"));
    site.store.put("plans/slot-1", Bytes.EMPTY);
    for (int day = 0; day < 5; day++) {
      site.pass(Duration.ofDays(1));
      assertThat(a.save(Run.WITH_BASE).renew()).isEmpty();
      apply(rule, site.store.olderThan(Duration.ofDays(3)));
    }
    assertThat(site.store.names("^plans/").stream().filter(site.store::isOnline))
        .containsExactlyInAnyOrderElementsOf(needed.keySet());
    needed.forEach((name, content) -> assertThat(site.store.content(name)).isEqualTo(content));
  }

  @Test
  void aPlanThatWasJustOpenedIsLeftToItsMachines() {
    Stream.of("open", "point").forEach(this::putStep);
    site.pass(Duration.ofHours(1));
    assertThat(a.renew()).isEmpty();
    assertThat(site.store.olderThan(Duration.ofMinutes(1)))
        .contains(stepFile("open"), stepFile("point"));
  }

  private static String stepFile(String step) {
    return "plans/plan-0123456789abcdef-" + step + ".txt";
  }

  private Bytes putStep(String step) {
    Bytes content =
        Label.of("plan").with("step", step).with("opened", site.now).encode(site.writing.keys());
    site.store.put(stepFile(step), content);
    return content;
  }

  @Test
  void aHistoryThatWasRemovedStaysRemoved() throws IOException {
    String old = a.history();
    a.cluster = new ModelCluster(2);
    a.save().renew();
    Expiry expiry = new Expiry(site.catalog(), site.now);
    expiry.apply(expiry.planRemoval(site.catalog().folders().getFirst()));
    site.pass(Duration.ofDays(1));
    a.save().renew();
    assertThat(site.store.names(old)).isEmpty();
    requireSound(a);
  }

  @Test
  void aUsualRunCostsOneRequestAndAFailureIsOnlyANote() throws IOException {
    a.renew();
    site.store.requestCount = 0;
    assertThat(a.renew()).isEmpty();
    assertThat(site.store.requestCount).isOne();
    site.pass(Duration.ofDays(1));
    site.store.isReadOnly = true;
    assertThat(a.renew()).singleElement().asString().contains("the store is full");
    site.store.requestCount = 0;
    assertThat(a.renew()).isEmpty();
    assertThat(site.store.requestCount).isZero();
  }

  @Test
  void anArchivedBaseIsNotListedAsRestorable() throws IOException {
    startChain(a);
    advance(a, 1);
    site.store.archive(site.store.names("base").getFirst());
    RestoreWindows windows = site.monitor().entries().getFirst().windows();
    assertThat(windows.complete()).containsExactly(new Span(5, 6));
    assertThat(windows.holes()).extracting(Gap::kind).containsExactly(Gap.Kind.ARCHIVED);
    assertThat(at(new Moment.AtRevision(4)).toString()).contains("is archived");
    requireSound(a);
    site.store.archive(site.store.names("base").getLast());
    assertThat(site.monitor().problems()).anyMatch(text -> text.contains("archived"));
  }

  @Test
  void expirySparesWhatCanBeReadBeforeWhatIsArchived() throws IOException {
    advance(a, 1).save(Run.WITH_BASE);
    site.machine("gone", prod).save();
    apply(Rule.ARCHIVE, site.store.names("segment"));
    startChain(a);
    site.expireNow();
    requireSound(a);
  }

  @Test
  void aMachineThatIsWhollyArchivedStopsNothing() throws IOException {
    ModelMachine b = site.machine("b", prod).save();
    startChain(b);
    apply(Rule.ARCHIVE, site.store.names("^repository|/a/|base-0+1-|segment"));
    requireSound(b.save(Run.WITH_BASE));
  }
}
