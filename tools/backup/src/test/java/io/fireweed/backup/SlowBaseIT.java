package io.fireweed.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fireweed.archive.object.ObjectKind;
import io.fireweed.archive.object.Witness;
import io.fireweed.backup.job.BackupReport;
import io.fireweed.fixtures.Eventually;
import io.fireweed.format.fault.UnavailableException;
import io.fireweed.settings.Settings;
import io.fireweed.store.HookedStore;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/// Bases that take long to reach the store, or never do.
@Tag("backup")
@Tag("gate")
@Execution(ExecutionMode.CONCURRENT)
class SlowBaseIT {
  @TempDir Path folder;
  @AutoClose private EtcdSite site;
  private BackupMachine saver;

  /// Held while the test writes, so that no reading falls between its two revisions.
  private final Object gate = new Object();

  @BeforeEach
  void start() throws IOException {
    site = new EtcdSite(folder, "3.4", 1);
    saver = new BackupMachine(folder, site.urls());
    saver.schedule =
        new Settings.Schedule(
            Duration.ofSeconds(1), saver.schedule.full(), saver.schedule.witness());
    saver.clock =
        () -> {
          synchronized (gate) {
            return Instant.now();
          }
        };
    site.put("a", "1");
  }

  @Test
  void revisionsAreStoredWhileABaseIsOnItsWay() throws IOException {
    saver.backup();
    beforeTheBaseArrives(() -> writeAndCompactAfter(() -> saver.head().revision() == 4));
    assertThat(saver.whenBaseIsDue().backup().base()).isPresent();
    requireWholeWithoutAnotherBase();
  }

  @Test
  void revisionsWaitOnTheLocalDiskForTheFirstBase() throws IOException {
    beforeTheBaseArrives(() -> writeAndCompactAfter(() -> packedCount() >= 2));
    assertThat(saver.backup().revision()).isEqualTo(4);
    requireWholeWithoutAnotherBase();
  }

  @Test
  @Tag("release")
  void baseThatFailsLateLeavesTheRevisionsThatOvertookIt() throws IOException {
    saver.backup();
    beforeTheBaseArrives(() -> {
      writeAndCompactAfter(() -> saver.head().revision() == 4);
      throw new UnavailableException("too large");
    });
    assertThatThrownBy(saver.whenBaseIsDue()::backup)
        .hasMessageContaining("saved up to revision 4");
    requireWholeWithoutAnotherBase();
  }

  @Test
  @Tag("release")
  void storeThatRefusesBasesCostsNoSnapshotInEveryRunAndKeepsNoFolders() throws IOException {
    IntStream.range(0, 34).forEach(i -> site.put("k" + i, "v".repeat(1 << 20)));
    site.etcdctl("defrag");
    saver.clock = InstantSource.fixed(Instant.now());
    for (int i = 0; i < 3; i++) {
      beforeTheBaseArrives(() -> {
        throw new UnavailableException("too large");
      });
      assertThatThrownBy(saver::backup).hasMessageContaining("too large");
    }
    assertThatThrownBy(saver::backup).hasMessageContaining("the next is tried in");
    assertThat(saver.folders()).isEmpty();
    saver.ahead = Duration.ofMinutes(5);
    assertThat(saver.backup().base()).isPresent();
  }

  @Test
  void idleClusterIsHeardButItsWitnessIsStoredOnce() throws IOException {
    saver.backup();
    Instant before = saver.head().witnessed();
    assertThat(saver.whenWitnessIsDue().backup().stored())
        .extracting(object -> object.name().kind())
        .doesNotContain(ObjectKind.WITNESS);
    assertThat(saver.head().witnessed()).isAfter(before);
  }

  private void beforeTheBaseArrives(Runnable action) {
    AtomicBoolean isFirst = new AtomicBoolean(true);
    saver.store =
        HookedStore.calling(name -> {
          if (name.contains("/base-") && isFirst.getAndSet(false)) {
            action.run();
          }
        });
  }

  /// The store is held until revision 4 is safe, and then the cluster forgets those before it.
  private void writeAndCompactAfter(Callable<Boolean> isSaved) {
    synchronized (gate) {
      site.put("a", "2");
      site.put("a", "3");
    }
    Eventually.within(EtcdSite.PATIENCE, () -> "revision 4 is saved", isSaved::call);
    site.etcdctl("compact 4");
  }

  private long packedCount() throws IOException {
    try (Stream<Path> files = Files.walk(saver.workDir)) {
      return files.filter(file -> file.getFileName().toString().startsWith("object")).count();
    } catch (UncheckedIOException vanished) {
      return 0;
    }
  }

  private void requireWholeWithoutAnotherBase() throws IOException {
    site.put("b", "1");
    BackupReport next = saver.whenWitnessIsDue().backup();
    assertThat(next.base()).isEmpty();
    assertThat(next.stored().getLast().name().has(Witness.Verdict.ALONE)).as("compared").isTrue();
    assertThat(saver.pairsAt("@rev:3")).containsExactly("a=2");
    assertThat(saver.pairsAt("@latest")).contains("a=3", "b=1");
    saver.requireSoundRepository();
  }
}
