package io.fireweed.archive.point;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fireweed.archive.catalog.Catalog;
import io.fireweed.archive.catalog.Moment;
import io.fireweed.archive.copy.Copier;
import io.fireweed.archive.copy.CopyState;
import io.fireweed.archive.copy.KnownCopy;
import io.fireweed.archive.copy.PlainCopy;
import io.fireweed.archive.copy.SourceAlarm;
import io.fireweed.archive.object.Head;
import io.fireweed.archive.object.Keys;
import io.fireweed.archive.object.Label;
import io.fireweed.archive.object.ObjectKind;
import io.fireweed.archive.pin.Pin;
import io.fireweed.archive.pin.Pins;
import io.fireweed.archive.retention.Keep;
import io.fireweed.fixtures.SeededRandom;
import io.fireweed.fixtures.TestTier;
import io.fireweed.format.wire.Bytes;
import io.fireweed.host.Progress;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/// The copier on the model of a repository.
@Tag("backup")
class CopierPropertyTest {
  private static final Duration DAY = Duration.ofDays(1);

  @TempDir Path folder;
  private CopyScene scene;
  private ModelSite site;
  private ModelMachine a;

  /// What somebody with a machine's keys may do, and the words of the alarm, if it shows.
  enum Change {
    EMPTIED("gone"),
    SEGMENT_DELETED("is gone"),
    HEAD_DELETED("head is gone"),
    OVERWRITTEN("overwritten"),
    OVERWRITTEN_AT_THE_SAME_SIZE("overwritten"),
    DAMAGED_BEFORE_THE_COPY("damaged"),
    OLDER_HEAD("set back"),
    HEAD_OF_A_LATER_FORMAT("format"),
    UNSEALED_HEAD("other keys"),
    SECOND_HISTORY_RECORD("second record"),
    MALFORMED_RESTORE("damaged"),
    EMPTIED_CLUSTER("contradicts"),
    EXPIRY_OF_EVERYTHING("the only snapshot is gone"),
    FLOOD_OF_BASES(""),
    EXPIRY_AT_ONCE("1 of 2 snapshots is gone"),
    RESTORE(""),
    HOLE(""),
    PIN_PLAN_ACCEPTANCE_AND_FLAGS(""),
    RECORDS_OF_A_COPIER("");

    private final String alarm;

    Change(String alarm) {
      this.alarm = alarm;
    }
  }

  @BeforeEach
  void begin() throws IOException {
    if (scene != null) {
      scene.close();
    }
    scene = new CopyScene(folder);
    site = scene.site;
    a = scene.a;
  }

  @AfterEach
  void end() throws IOException {
    scene.close();
  }

  @Test
  void ordinaryOperationRaisesNoAlarmAndEachFileStaysForItsTime() {
    SeededRandom.check(
        TestTier.rounds(1, 10),
        random -> {
          begin();
          List<ModelMachine> machines =
              new ArrayList<>(List.of(a, site.machine("b", a.cluster).save()));
          Map<String, Instant> lastInSource = new HashMap<>();
          long deletedCount = 0;
          for (int step = 0; step < 16; step++) {
            site.pass(Duration.ofHours(random.nextInt(18, 30)));
            switch (step < 3 ? 0 : random.nextInt(8)) {
              case 1 -> {
                ModelCluster restored = site.restored(ModelScene.point(site.latest()), 1000);
                machines.forEach(machine -> machine.cluster = restored);
              }
              case 2 -> machines.set(1, site.machine("new" + step, a.cluster));
              case 3 -> scene.restart();
              default -> {
                site.write(a.cluster, 1);
                a.tick();
                assertThat(scene.copier.follow(scene.route)).isFalse();
              }
            }
            for (ModelMachine machine : machines) {
              machine.save(ModelMachine.Run.WITH_BASE).renew();
              assertThat(scene.copier.follow(scene.route)).isFalse();
            }
            a.cluster.compact();
            scene.advance(a);
            site.expire(1, change -> change);
            assertThat(scene.copier.follow(scene.route)).isFalse();
            assertThat(scene.copy.store.names("")).containsAll(site.store.names("^(?!.*/tick-)"));
            scene.requireNoAlarm();
            assertThat(scene.expiries()).isEmpty();
            deletedCount += scene.expireCopy();
            site.store.names("^(?!.*/tick-)").forEach(name -> lastInSource.put(name, site.now));
            lastInSource.values().removeIf(time -> time.plus(CopyScene.KEEP).isBefore(site.now));
            assertThat(scene.copy.store.names("")).containsAll(lastInSource.keySet());
          }
          assertThat(deletedCount).isPositive();
          ModelScene.requireWhole(scene.latest(scene.copy), a.cluster.revision);
          scene.copy.now = site.now;
          assertThat(scene.copy.monitor().problems()).isEmpty();
        });
  }

  @Test
  void anInterruptionAtAnyWriteLeavesARestorableCopyAndTheNextRoundGoesOn() throws IOException {
    long before = a.cluster.revision;
    scene.startChain(a);
    scene.advance(site.machine("b", a.cluster).save());
    scene.advance(a);
    interruptEachChange(
        scene::compare,
        () ->
            assertThat(ModelScene.point(scene.latest(scene.copy)).revision())
                .isGreaterThanOrEqualTo(before));
    assertThat(CopyScene.files(scene.copy)).isEqualTo(CopyScene.files(site));
  }

  @Test
  void theFirstCopyAndAPlainCopyGoOnAfterAnInterruptionAtAnyWrite() throws IOException {
    for (Step step :
        List.<Step>of(scene::compare, () -> PlainCopy.ofEverything(scene.route, Progress.NONE))) {
      scene.copy.store.names("").forEach(scene.copy.store::delete);
      interruptEachChange(
          step,
          () -> assertThat(scene.copy.catalog().folders()).allMatch(one -> one.gone().isEmpty()));
      assertThat(CopyScene.files(scene.copy)).isEqualTo(CopyScene.files(site));
    }
  }

  @Test
  void anInterruptionDoesNotHideAnEmptiedCluster() throws IOException {
    make(Change.EMPTIED_CLUSTER);
    interruptEachChange(scene::compare, () -> assertThat(scene.compare()).contains("contradicts"));
  }

  @Test
  void nothingIsDeletedEarlyOrDuringAnAlarmAndADeletionMayBeInterrupted() throws IOException {
    String first = site.store.names("/base-").getFirst();
    make(Change.FLOOD_OF_BASES);
    scene.requireNoAlarm();
    assertThat(scene.expireCopy()).isZero();
    site.pass(CopyScene.KEEP.minusMillis(1));
    assertThat(scene.expireCopy()).isZero();
    site.store.delete("prod/a/head");
    assertThat(scene.compare()).contains("is gone");
    site.pass(DAY.multipliedBy(100));
    a.save();
    assertThat(scene.compare()).contains("is gone");
    assertThat(scene.expireCopy()).isZero();
    scene.copier.acknowledge(scene.route, Progress.NONE);
    interruptEachChange(
        scene::expireCopy,
        () -> ModelScene.requireWhole(scene.latest(scene.copy), a.cluster.revision));
    assertThat(scene.copy.store.exists(first)).isFalse();
    assertThatThrownBy(() ->
            PlainCopy.before(
                Instant.EPOCH, scene.route(scene.copy, scene.emptySite()), Progress.NONE))
        .hasMessageContaining("only after");
  }

  @ParameterizedTest
  @EnumSource
  void nothingInTheSourceTakesAnEarlierPointAway(Change change) throws IOException {
    Map<String, Bytes> before = CopyScene.files(scene.copy);
    long revision = a.cluster.revision;
    String history = a.history();
    Instant time = site.mark().time();
    make(change);
    scene.copier.follow(scene.route);
    assertThat(scene.compare())
        .contains(change.alarm)
        .matches(text -> text.isEmpty() == change.alarm.isEmpty());
    scene.copier.acknowledge(scene.route, Progress.NONE);
    for (int day = 0; day < CopyScene.KEEP.toDays(); day++) {
      assertThat(scene.copier.follow(scene.route)).isFalse();
      scene.requireNoAlarm();
      assertThat(scene.expireCopy()).isZero();
      site.pass(DAY);
    }
    assertThat(
            ModelScene.point(
                    scene.restore(
                        scene.copy, new Moment.AtRevision(revision), Optional.of(history)))
                .revision())
        .isEqualTo(revision);
    ModelSite fresh = scene.emptySite();
    assertThat(PlainCopy.before(time, scene.route(scene.copy, fresh), Progress.NONE).problem())
        .isEmpty();
    assertThat(CopyScene.files(fresh)).isEqualTo(before);
  }

  private void make(Change change) throws IOException {
    AgingStore store = site.store;
    Keys keys = site.writing.keys();
    String segment = store.names("/segment-").getLast();
    String headPath = "prod/a/head";
    Label head = a.head.orElseThrow().label(site.now, "");
    switch (change) {
      case EMPTIED -> store.names("").forEach(store::delete);
      case SEGMENT_DELETED -> store.delete(segment);
      case HEAD_DELETED -> store.delete(headPath);
      case OVERWRITTEN -> store.names("").forEach(name -> store.put(name, Bytes.ofUtf8("rubbish")));
      case OVERWRITTEN_AT_THE_SAME_SIZE ->
          store.put(segment, Bytes.of(new byte[store.content(segment).length()]));
      case DAMAGED_BEFORE_THE_COPY -> {
        scene.advance(a);
        store.put(store.names("/segment-").getLast(), Bytes.EMPTY);
      }
      case OLDER_HEAD -> store.put(headPath, head.with("to", 3).encode(keys));
      case HEAD_OF_A_LATER_FORMAT -> store.put(headPath, head.inFormat(2).encode(keys));
      case UNSEALED_HEAD -> store.put(headPath, head.encode(Keys.NONE));
      case SECOND_HISTORY_RECORD ->
          site.writing.put(a.path(), site.records.get(a.path()).label().with("cluster-id", 9));
      case MALFORMED_RESTORE ->
          site.writing.put(a.path(), Label.of(ObjectKind.RESTORE, 1, 9, 0, site.now));
      case EMPTIED_CLUSTER -> {
        a.cluster = new ModelCluster(1);
        a.save();
      }
      case EXPIRY_OF_EVERYTHING -> {
        site.writing.put(
            a.path(), Label.of(ObjectKind.EXPIRY, 0, 999, 0, Instant.EPOCH).with("until", 999));
        store.names("/(base|segment)-").forEach(store::delete);
      }
      case FLOOD_OF_BASES -> {
        for (int i = 0; i < 5; i++) {
          scene.startChain(a);
        }
        site.expire(1, due -> due);
        site.pass(DAY);
        site.expire(1, due -> due);
      }
      case EXPIRY_AT_ONCE -> {
        scene.startChain(a);
        site.expireNow();
      }
      case RESTORE -> {
        a.cluster =
            site.restored(
                ModelScene.point(site.restore(new Moment.AtRevision(3), Optional.empty())), 1000);
        a.save();
      }
      case HOLE ->
          site.writing.put(
              a.path(), Label.of(ObjectKind.HOLE, 1, 5, 1, site.now).with("cause", "forged"));
      case PIN_PLAN_ACCEPTANCE_AND_FLAGS -> {
        new Pins(site.writing)
            .add(
                new Pin(
                    "prod",
                    "old",
                    Pin.Maker.OPERATOR,
                    a.history(),
                    3,
                    site.now,
                    Optional.of(site.now),
                    List.of()));
        store.put("plans/plan-01-open.txt", Label.of("plan").encode(keys));
        store.put(
            "prod/accepted/acceptance-1.txt",
            Label.of("acceptance")
                .with("serial", 1)
                .with("time", site.now)
                .with("cluster-id", 1)
                .with("history", a.history())
                .with("gives-up", a.history() + " 999 " + site.now.toEpochMilli())
                .encode(keys));
        List.of(Catalog.ENDED, Catalog.SPLIT)
            .forEach(flag -> store.put(a.path() + flag, Bytes.EMPTY));
      }
      case RECORDS_OF_A_COPIER ->
          List.of(".copier/head", ".copier/alarm", "prod/drills/drill-1-a.txt")
              .forEach(name -> store.put(name, Bytes.EMPTY));
    }
  }

  @Test
  void onlyTicksInAHoleOrAtTheEndOfAHistoryAreCopied() throws IOException {
    site.write(a.cluster, 1);
    assertThat(a.tick()).isNotEmpty();
    scene.requireNoAlarm();
    scene.advance(a);
    site.write(a.cluster, 1);
    List<String> inHole = a.tick();
    a.kill();
    site.write(a.cluster, 3).compact();
    a.save();
    site.write(a.cluster, 1);
    a.tick();
    scene.copier.follow(scene.route);
    assertThat(scene.copy.store.names("/tick-")).isNotEmpty().isEqualTo(inHole);
    ModelSite moved = scene.emptySite();
    PlainCopy.ofEverything(scene.route(site, moved), Progress.NONE);
    assertThat(CopyScene.files(moved)).isEqualTo(CopyScene.files(site));
    site.pass(Duration.ofMinutes(2));
    scene.copier.follow(scene.route);
    ModelScene.requireWhole(scene.latest(scene.copy), a.cluster.revision);
  }

  @Test
  void segmentsDoNotWaitForALargeBase() throws IOException {
    Head head = a.head.orElseThrow();
    Label label =
        head.position()
            .into(
                Label.of(ObjectKind.BASE, 1, head.revision(), head.newest().serial() + 1, site.now))
            .with("member", 1)
            .with("accounts", "none");
    byte[] body = new byte[(1 << 20) + 1];
    new Random(1).nextBytes(body);
    a.publish(
        head.after(
            site.writing.put(a.path(), label, new ByteArrayInputStream(body), site.scratch).name(),
            label));
    scene.advance(a);
    assertThat(scene.copier.follow(scene.route)).isTrue();
    assertThat(scene.copy.store.names("/base-")).hasSize(1);
    ModelScene.requireWhole(scene.latest(scene.copy), a.cluster.revision);
    scene.requireNoAlarm();
    assertThat(CopyScene.files(scene.copy)).isEqualTo(CopyScene.files(site));
  }

  @ParameterizedTest
  @ValueSource(ints = {6, 8})
  void aHistoryMayBeRemovedOnceItsMachineHasRetired(int days) throws IOException {
    site.machine("b", a.cluster).save();
    scene.requireNoAlarm();
    site.pass(DAY.multipliedBy(days));
    scene.startChain(a);
    site.store.names("^prod/b/").forEach(site.store::delete);
    assertThat(scene.compare().isEmpty()).isEqualTo(days > 7);
  }

  @Test
  void whatTheCopyHasLostOrTruncatedIsCopiedAgain() throws IOException {
    scene.copy.store.delete(site.store.names("/base-").getFirst());
    scene.copy.store.put(site.store.names("/segment-").getFirst(), Bytes.EMPTY);
    assertThat(scene.copier.follow(scene.route)).isTrue();
    scene.requireNoAlarm();
    assertThat(CopyScene.files(scene.copy)).isEqualTo(CopyScene.files(site));
  }

  @Test
  void aLossIsDatedBeforeWhatCameWithItAndCountsAgainOnceItWasMended() throws IOException {
    String segment = site.store.names("/segment-").getFirst();
    for (int round = 0; round < 2; round++) {
      scene.advance(a);
      site.store.delete(segment);
      scene.copier.follow(scene.route);
      assertThat(SourceAlarm.find(scene.copy.store).map(SourceAlarm::time)).contains(site.now);
      scene.copier.acknowledge(scene.route, Progress.NONE);
      site.store.put(segment, scene.copy.store.content(segment));
      scene.requireNoAlarm();
    }
  }

  @Test
  void theAlarmCountsSnapshotsAndIsShort() throws IOException {
    for (int i = 0; i < 4; i++) {
      scene.startChain(a);
    }
    scene.requireNoAlarm();
    site.expireNow();
    assertThat(scene.compare()).contains("4 of 5 snapshots are gone").hasSizeLessThan(200);
  }

  @Test
  void theAlarmHasTheTimeOfTheLatestLossAndRemembersTheFirst() {
    SeededRandom.check(
        TestTier.rounds(3, 30),
        random -> {
          begin();
          Map<String, Bytes> taken = CopyScene.files(site);
          boolean isUnmounted = random.nextBoolean();
          if (!isUnmounted) {
            taken.keySet().retainAll(List.of(site.store.names("/segment-").getFirst()));
          }
          taken.keySet().forEach(site.store::delete);
          scene.follow();
          Instant first = scene.alarm().time();
          if (isUnmounted) {
            taken.forEach(site.store::put);
          }
          for (int step = random.nextInt(1, 4); step > 0; step--) {
            site.pass(Duration.ofMinutes(isUnmounted ? random.nextInt(1, 9) : 1500));
            scene.advance(a);
            scene.follow();
            if (random.nextBoolean()) {
              scene.restart();
              scene.compare();
            }
            assertThat(scene.alarm().time()).isEqualTo(first);
          }
          site.pass(Duration.ofMinutes(1));
          make(Change.EMPTIED);
          Instant later = site.now;
          scene.follow();
          site.pass(DAY);
          assertThat(scene.compare()).contains("noticed at " + later, "snapshot", first.toString());
          ModelSite fresh = scene.emptySite();
          assertThat(
                  PlainCopy.before(
                          scene.alarm().time(), scene.route(scene.copy, fresh), Progress.NONE)
                      .notes())
              .isEmpty();
          ModelScene.requireWhole(scene.latest(fresh), a.cluster.revision);
        });
  }

  @Test
  void aLossThatGoesOnKeepsTheTimeOfItsBeginning() throws IOException {
    scene.startChain(a);
    scene.requireNoAlarm();
    Instant first = site.now;
    for (String base : site.store.names("/base-")) {
      site.store.delete(base);
      scene.follow();
      site.pass(Duration.ofMinutes(10));
    }
    assertThat(scene.alarm().time()).isEqualTo(first);
    assertThat(scene.alarm().text()).isEqualTo("2 of 2 snapshots are gone");
  }

  @Test
  void anAlarmOfAnEarlierReleaseKeepsItsTimeUntilMoreIsLost() throws IOException {
    make(Change.SEGMENT_DELETED);
    scene.follow();
    Instant first = scene.alarm().time();
    scene.copy.store.names("^.copier/reported/").forEach(scene.copy.store::delete);
    site.pass(DAY);
    scene.compare();
    assertThat(scene.alarm().time()).isEqualTo(first);
    site.store.names("/base-").forEach(site.store::delete);
    assertThat(scene.copier.follow(scene.route)).isTrue();
    assertThat(scene.alarm().time()).isEqualTo(site.now);
  }

  @Test
  void aCopyBeforeATimeSaysWhichWritesItLeavesOut() throws IOException {
    long revision = a.cluster.revision;
    ModelMachine b = site.machine("b", a.cluster).save();
    scene.requireNoAlarm();
    Instant time = site.mark().time();
    site.write(a.cluster, 82);
    a.save();
    b.save();
    scene.requireNoAlarm();
    assertThat(
            PlainCopy.before(time, scene.route(scene.copy, scene.emptySite()), Progress.NONE)
                .notes())
        .singleElement()
        .asString()
        .contains("82 writes", "ends at revision " + revision, "revision " + (revision + 82));
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "^[^.]"})
  void anAgentNeverBeginsACopyWhereItHasHadOne(String deleted) throws IOException {
    Step restart =
        () ->
            scene.copier =
                new Copier(() -> site.now, new KnownCopy(folder, "s3://vault?lock=a", "source"));
    restart.run();
    scene.requireNoAlarm();
    scene.copy.store.names(deleted).forEach(scene.copy.store::delete);
    List<String> left = scene.copy.store.names("");
    for (int start = 0; start < 2; start++) {
      assertThatThrownBy(scene::compare).hasMessageContaining("is gone, or was emptied");
      assertThatThrownBy(scene::follow).hasMessageContaining("is gone, or was emptied");
      restart.run();
    }
    assertThat(scene.copy.store.names("")).isEqualTo(left);
  }

  @ParameterizedTest
  @CsvSource({
    "s3://vault?endpoint=a, true",
    "s3://vault?lock=compliance&endpoint=a&profile=b, true",
    "s3://vault?endpoint=b, false",
    "s3://vault/new?endpoint=a, false"
  })
  void aCopyIsKnownByItsPlaceAndServer(String location, boolean isKnown) throws IOException {
    new KnownCopy(folder, "s3://vault?endpoint=a&lock=governance", "source").remember();
    assertThat(
            new KnownCopy(folder, location, "source")
                .isGone(scene.emptySite().store, Optional.empty()))
        .isEqualTo(isKnown);
  }

  @Tag("release")
  @Test
  void aSteadyKeepNeverWarnsHoweverRarelyTheCopierLooks() {
    SeededRandom.check(
        TestTier.rounds(1, 12),
        random -> {
          begin();
          List<ModelMachine> machines = List.of(a, site.machine("b", a.cluster).save());
          Duration within = Duration.ofDays(random.nextInt(4));
          Keep keep =
              new Keep(within, random.nextInt(1, 4), 0, random.nextInt(3), random.nextInt(2), 0, 0);
          int hours = random.nextInt(4, 13);
          int rarity = random.nextInt(1, 8);
          for (int step = 0; step < 20; step++) {
            site.pass(Duration.ofMinutes(60L * hours + random.nextInt(-30, 30)));
            scene.advance(a);
            for (ModelMachine machine : machines) {
              machine.save().save(ModelMachine.Run.WITH_BASE);
            }
            scene.expireSource(keep);
            if (random.nextInt(rarity) == 0) {
              scene.requireNoAlarm();
              assertThat(scene.expiries()).as("%s, every %d hours", keep, hours).isEmpty();
              scene.expireCopy();
            }
          }
        });
  }

  /// What an operator does about the warning of a large expiry.
  enum Reaction {
    NONE,
    ACKNOWLEDGES,
    BRINGS_BACK
  }

  @ParameterizedTest
  @EnumSource
  void aWrongScriptWarnsOnceWithTheDayOnWhichTheCopyFollows(Reaction reaction) throws IOException {
    long first = a.cluster.revision;
    takeSnapshots(4, DAY);
    List<String> bases = site.store.names("/base-");
    expireOnTwoDays(1);
    assertThat(scene.expiries()).hasSize(1);
    Instant due = site.now.plus(CopyScene.KEEP);
    assertThat(scene.expiries().getFirst().finding("vault", CopyScene.KEEP).printed().text())
        .contains(
            "4 of 5 snapshots",
            "from " + LocalDate.ofInstant(due, ZoneOffset.UTC) + " on",
            "fireweed copy vault source --everything");
    switch (reaction) {
      case NONE -> {}
      case ACKNOWLEDGES -> scene.copier.acknowledge(scene.route, Progress.NONE);
      case BRINGS_BACK ->
          assertThat(PlainCopy.ofEverything(scene.route(scene.copy, site), Progress.NONE).problem())
              .isEmpty();
    }
    for (int day = 0; day < 6; day++) {
      scene.restart();
      scene.requireNoAlarm();
      boolean isKept = scene.copy.store.names("/base-").equals(bases);
      assertThat(isKept || !site.now.isBefore(due)).isTrue();
      assertThat(scene.expiries()).hasSize(isKept && reaction == Reaction.NONE ? 1 : 0);
      scene.expireCopy();
      site.pass(DAY);
    }
    assertThat(scene.copy.store.names("/base-")).hasSize(reaction == Reaction.BRINGS_BACK ? 5 : 1);
    if (reaction == Reaction.BRINGS_BACK) {
      scene.expireSource(new Keep(5, 0, 0, 0, 0, 0));
      assertThat(
              ModelScene.point(site.restore(new Moment.AtRevision(first), Optional.empty()))
                  .revision())
          .isEqualTo(first);
    }
  }

  @ParameterizedTest
  @CsvSource({"2, 1, false", "3, 1, true", "7, 5, false", "7, 4, true"})
  void anExpiryIsLargeFromThreeSnapshotsAndOverHalfOfTheTime(int further, int kept, boolean isLarge)
      throws IOException {
    takeSnapshots(further, DAY);
    expireOnTwoDays(kept);
    assertThat(scene.expiries()).hasSize(isLarge ? 1 : 0);
  }

  @Test
  void anExpiryIsNotLargeWhileAnotherMachineCoversTheTime() throws IOException {
    ModelMachine b = site.machine("b", a.cluster).save();
    for (int day = 0; day < 4; day++) {
      site.pass(DAY);
      scene.advance(b);
      a.save().save(ModelMachine.Run.WITH_BASE);
    }
    expireOnTwoDays(1);
    assertThat(site.store.names("^prod/a/.*/base-")).hasSize(1);
    assertThat(scene.expiries()).isEmpty();
  }

  private void takeSnapshots(int count, Duration pause) throws IOException {
    for (int i = 0; i < count; i++) {
      site.pass(pause);
      scene.startChain(a);
    }
    scene.requireNoAlarm();
  }

  private void expireOnTwoDays(int last) throws IOException {
    site.expire(last, change -> change);
    scene.requireNoAlarm();
    site.pass(DAY);
    site.expire(last, change -> change);
    scene.requireNoAlarm();
  }

  @ParameterizedTest
  @EnumSource(names = {"EXPIRY_AT_ONCE", "EMPTIED"})
  void whatIsAcknowledgedAsLostStaysUntilTheDayThatIsGiven(Change change) throws IOException {
    takeSnapshots(1, DAY);
    expireOnTwoDays(1);
    scene.expireCopy();
    site.pass(CopyScene.KEEP.minus(DAY));
    takeSnapshots(1, Duration.ZERO);
    make(change);
    scene.compare();
    List<String> lost = new ArrayList<>(scene.copy.store.names("/(base|segment)-"));
    if (change == Change.EXPIRY_AT_ONCE) {
      // The first chain has expired in the ordinary way.
      lost = scene.copy.store.names("/base-").subList(1, 3);
    }
    Instant due = site.now.plus(CopyScene.KEEP);
    assertThat(scene.copier.acknowledge(scene.route, CopyScene.KEEP, Progress.NONE).notes())
        .anyMatch(
            note -> note.contains("From " + LocalDate.ofInstant(due, ZoneOffset.UTC) + " on"));
    for (int day = 0; day < CopyScene.KEEP.toDays(); day++) {
      scene.requireNoAlarm();
      scene.expireCopy();
      assertThat(scene.copy.store.names("")).containsAll(lost);
      site.pass(DAY);
    }
  }

  @Test
  void theCopyKnowsOfARestoreBeforeItHasBackupsOfTheNewCluster() throws IOException {
    site.pass(Duration.ofSeconds(5));
    site.restored(ModelScene.point(site.latest()), 1000);
    scene.follow();
    assertThat(CopyState.find(scene.copy.store).orElseThrow().restores())
        .isEqualTo(Map.of("prod", site.now));
  }

  @Test
  void aRestoreFromTheCopyRaisesNoAlarm() throws IOException {
    scene.requireNoAlarm();
    site.pass(Duration.ofSeconds(5));
    site.restored(ModelScene.point(site.latest()), 1000);
    String record = site.store.names("/restore-").getFirst();
    try (InputStream content = site.store.open(record)) {
      scene.copy.store.put(record, Bytes.of(content.readAllBytes()));
    }
    site.store.delete(record);
    scene.requireNoAlarm();
  }

  @Test
  void theRecordOfARestoreThatBackupsContinueMustNotBeLost() throws IOException {
    site.pass(Duration.ofSeconds(5));
    site.machine("b", site.restored(ModelScene.point(site.latest()), 1000)).save();
    scene.requireNoAlarm();
    site.store.delete(site.store.names("/restore-").getFirst());
    assertThat(scene.compare()).isNotEmpty();
  }

  @Test
  void aBaseFarAheadHidesNoSegment() throws IOException {
    site.writing.put(
        a.path(),
        Label.of(ObjectKind.BASE, 999, 999, 999, site.now),
        InputStream.nullInputStream(),
        site.scratch);
    for (int round = 0; round < 3; round++) {
      scene.advance(a);
      scene.copier.follow(scene.route);
    }
    assertThat(CopyScene.files(scene.copy)).isEqualTo(CopyScene.files(site));
  }

  private interface Step {
    void run() throws IOException;
  }

  /// Fails the step at each of its changes in turn. Repeating it must always give the same files.
  private void interruptEachChange(Step step, Step check) throws IOException {
    AgingStore store = scene.copy.store;
    Map<String, Bytes> start =
        store.names("").stream().collect(Collectors.toMap(name -> name, store::content));
    scene.restart();
    step.run();
    int changeCount = Integer.MAX_VALUE - scene.changesLeft;
    assertThat(changeCount).isGreaterThan(2);
    Map<String, Bytes> end = CopyScene.files(scene.copy);
    for (int allowed = 0; allowed < changeCount; allowed++) {
      store.names("").forEach(store::delete);
      start.forEach(store::put);
      scene.restart();
      scene.changesLeft = allowed;
      assertThatThrownBy(step::run).hasMessage("interrupted");
      scene.restart();
      check.run();
      step.run();
      assertThat(CopyScene.files(scene.copy)).as("after %d changes", allowed).isEqualTo(end);
    }
  }
}
