package io.fireweed.it.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fireweed.api.rpc.TxnRequest;
import io.fireweed.archive.object.Alarm;
import io.fireweed.archive.object.ObjectKind;
import io.fireweed.backup.job.BackupReport;
import io.fireweed.client.ClientOptions;
import io.fireweed.fixtures.Eventually;
import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.Fault;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.format.fault.UnavailableException;
import io.fireweed.it.cluster.Kind;
import io.fireweed.it.cluster.Member;
import io.fireweed.it.fault.SmallDisk;
import io.fireweed.it.served.Ask;
import io.fireweed.store.HookedStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongPredicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// What the backup spares the cluster.
@Tag("backup")
@Tag("gate")
@Execution(ExecutionMode.CONCURRENT)
class HarmIT {
  @TempDir Path folder;
  @AutoClose private Site site;
  @AutoClose private Relay relay;
  private Saver saver;

  @BeforeEach
  void start() throws IOException {
    site = new Site(folder, Kind.GO, 1);
    relay = new Relay(site);
    saver = new Saver(folder, relay.urls());
  }

  @Test
  @Tag("release")
  void memberNeedNotCutAResponseOfSomeMegabytesIntoFragments() throws IOException {
    saver.backup();
    IntStream.range(0, 3).forEach(_ -> site.client().put("a", "v".repeat(1 << 20)));
    List<Integer> eventCounts = new CopyOnWriteArrayList<>();
    relay.watch =
        told -> {
          eventCounts.add(told.getEventsCount());
          return List.of(told);
        };

    saver.backup();

    assertThat(eventCounts).containsExactly(0, 3);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  @Tag("release")
  void largeRevisionIsReadOnce(boolean isInABase) throws IOException {
    putKeys(2000, 10);
    saver.backup();
    site.client().delete(Ask.deletePrefix("k"));
    (isInABase ? saver.whenBaseIsDue() : saver).backup();
    AtomicInteger events = new AtomicInteger();
    relay.watch =
        told -> {
          events.addAndGet(told.getEventsCount());
          return List.of(told);
        };

    saver.backup();
    site.client().put("a", "1");
    saver.backup();

    assertThat(events).hasValue(1);
    assertThat(saver.contents("@latest").pairs()).containsExactly("a=1");
  }

  @Test
  @Tag("release")
  void deletionOfVeryManyKeysIsNotAskedForInFragments() throws IOException {
    putKeys(12_000, 800);
    saver.backup();
    site.client().delete(Ask.deletePrefix("k"));
    AtomicInteger fragments = new AtomicInteger();
    relay.watch =
        told -> {
          fragments.addAndGet(told.getFragment() ? 1 : 0);
          return List.of(told);
        };

    assertThat(saver.backup().base()).isEmpty();

    assertThat(fragments).hasValue(0);
    assertThat(saver.contents("@latest").pairs()).isEmpty();
  }

  private void putKeys(int count, int keyBytes) {
    for (int first = 0; first < count; first += 125) {
      TxnRequest.Builder txn = Ask.txn();
      for (int i = first; i < first + 125; i++) {
        txn.addSuccess(Ask.op(Ask.put("k" + i + "x".repeat(keyBytes), "")));
      }
      site.client().txn(txn);
    }
  }

  /// A member counts its pages when it commits, which a write brings about.
  private void awaitUsedBytes(LongPredicate isReached) {
    Eventually.within(
        Member.PATIENCE,
        site.member(0)::lastWords,
        () ->
            site.client().put("tick", "") > 0
                && isReached.test(site.client().status().getDbSizeInUse()));
  }

  @Test
  @Tag("release")
  void manyNewLeasesAreReadFromASnapshot() throws IOException {
    saver.backup();
    site.grant(2500, 900);
    Saver other = new Saver(folder, relay.urls());
    other.id = "two";

    assertThat(saver.backup().base()).isEmpty();
    assertThat(saver.contents("@latest").leases()).hasSize(2500).containsEntry(2500L, 900L);
    other.backup();

    assertThat(relay.count("LeaseTimeToLive")).isZero();
  }

  @Test
  @Tag("release")
  void baseThatIsOnlyOldAndFailsIsNotAskedForInEveryRun() throws IOException {
    saver.backup();
    relay.broken.add("Snapshot");
    assertThatThrownBy(saver.whenBaseIsDue()::backup).hasMessageContaining("broken by the test");
    relay.broken.clear();

    assertThat(saver.backup().base()).isEmpty();

    saver.ahead = saver.ahead.plusMinutes(10);
    assertThat(saver.backup().base()).isPresent();
  }

  @Test
  void machineWaitsWhileAnotherTakesItsSnapshot() throws Exception {
    Saver other = new Saver(folder, relay.urls());
    other.id = "two";
    // So that the turn cannot run out, however slow this machine is.
    saver.clock = InstantSource.fixed(Instant.now());
    other.clock = saver.clock;
    AtomicInteger looks = new AtomicInteger();
    other.store =
        real ->
            new HookedStore(
                real, _ -> {}, name -> looks.addAndGet(name.contains("/turns/") ? 1 : 0) >= 0);
    FutureTask<BackupReport> second = new FutureTask<>(other::backup);
    AtomicInteger together = new AtomicInteger();
    relay.beforeNext(
        "Snapshot",
        () -> {
          Thread.ofPlatform().start(second);
          Eventually.within(
              Member.PATIENCE, () -> "three looks at the turn", () -> looks.get() >= 3);
          together.set(relay.count("Snapshot"));
        });

    saver.backup();

    assertThat(second.get().base()).isPresent();
    assertThat(together).hasValue(1);
  }

  @Test
  void withoutRoomNoSnapshotIsAskedForWhileSegmentsAndWitnessesGoOn() throws IOException {
    try (SmallDisk _ = SmallDisk.assume(saver.workDir, "66m")) {
      saver.backup();
      Files.write(saver.workDir.resolve("filler"), new byte[3 << 20]);
      site.client().put("a", "1");

      assertThatThrownBy(saver.whenBaseIsDue()::backup)
          .isInstanceOf(RefusedException.class)
          .hasMessageContainingAll("not enough space", "saved up to revision 2");

      assertThat(relay.count("Snapshot")).isOne();
      assertThat(saver.current().all(ObjectKind.WITNESS).getLast().to()).isEqualTo(2);
    }
  }

  @Test
  void storeThatIsDownCostsNoSnapshotAndLetsNothingPileUp() throws IOException {
    saver.backup();
    saver.store =
        HookedStore.calling(_ -> {
          throw new UnavailableException("down");
        });
    Set<Long> fileCounts = new HashSet<>();
    for (int i = 0; i < 3; i++) {
      site.client().put("a", "v" + i);
      assertThatThrownBy(saver.whenBaseIsDue()::backup)
          .hasMessageContaining("down; saved up to revision 1 of");
      try (Stream<Path> files = Files.walk(saver.workDir)) {
        fileCounts.add(files.count());
      }
    }

    assertThat(fileCounts).hasSize(1);
    assertThat(relay.count("Snapshot")).isOne();
  }

  @Test
  @Tag("release")
  void aLargeWatchThatOnlyLackOfRoomCausesIsTold() throws IOException {
    saver.client = ClientOptions.of(site.urls().getFirst());
    try (SmallDisk _ = SmallDisk.assume(saver.workDir, "150m")) {
      saver.backup();
      IntStream.range(0, 54).forEach(_ -> site.client().put("a", "v".repeat(1_400_000)));
      awaitUsedBytes(bytes -> bytes > 75_000_000);

      assertThat(saver.backup().notes())
          .map(Advice::text)
          .anyMatch(note -> note.contains("no room for a snapshot"));
    }
  }

  @Test
  void diskThatIsUnmountedDuringARunGetsNoNewRepositoryInItsPlace() throws IOException {
    saver.backup();
    Path mountPoint = folder.resolve("repo");
    relay.beforeNext(
        "Status",
        () ->
            assertThatCode(
                    () -> {
                      Files.move(mountPoint, folder.resolve("disk"));
                      Files.createDirectory(mountPoint);
                    })
                .doesNotThrowAnyException());

    for (int run = 0; run < 2; run++) {
      assertThatThrownBy(saver::backup)
          .isInstanceOfSatisfying(
              Fault.class, fault -> assertThat(fault.code()).contains(Code.BACKUPS_NOT_FOUND));
      assertThat(mountPoint).isEmptyDirectory();
    }
  }

  @Test
  @Tag("release")
  void aRunWithoutRoomForItsBaseStillChecksTheSettings() throws IOException {
    try (SmallDisk _ = SmallDisk.assume(saver.workDir, "66m")) {
      saver.backup();
      Files.write(saver.workDir.resolve("filler"), new byte[3 << 20]);
      saver.inspection = (head, _) -> head.withAlarms(Alarm.Kind.SETTING, List.of("mistyped"));

      assertThatThrownBy(saver.whenBaseIsDue()::backup).hasMessageContaining("not enough space");

      assertThat(saver.head().alarms()).contains(new Alarm(Alarm.Kind.SETTING, "mistyped"));
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aCheckOfTheSettingsThatFailsKeepsNoRunFromSaving(boolean isInMappedFile) throws IOException {
    long revision = site.client().put("a", "1");
    saver.inspection =
        (_, _) -> {
          if (isInMappedFile) {
            throw new InternalError("the disk is gone");
          }
          throw new IOException("the disk is gone");
        };

    assertThat(saver.backup().revision()).isEqualTo(revision);

    assertThat(saver.read("points", "", "--max-age", "1h").requireExit(3).err())
        .contains("could not be checked", "the disk is gone");
  }

  /// The first call is held until a second comes. Alone, it would time out and be repeated.
  @Test
  void severalLeasesAreAskedForAtOnce() throws IOException {
    saver.backup();
    site.grant(100, 900);
    String call = "LeaseTimeToLive";
    relay.beforeNext(
        call,
        () ->
            Eventually.within(
                Duration.ofMinutes(2), () -> "a second", () -> relay.count(call) > 1));

    saver.backup();

    assertThat(relay.count(call)).isEqualTo(100);
    assertThat(saver.contents("@latest").leases()).hasSize(100);
  }
}
