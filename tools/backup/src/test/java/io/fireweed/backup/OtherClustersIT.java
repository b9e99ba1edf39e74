package io.fireweed.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.archive.object.Head;
import io.fireweed.archive.object.Keys;
import io.fireweed.backup.job.RecoveryRecords;
import io.fireweed.fixtures.Eventually;
import io.fireweed.format.disk.LocalDisk;
import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.UnavailableException;
import io.fireweed.store.HookedStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/// Which problem a run reports when a cluster was wiped, replaced or set back, and that it reports
/// none when only the machine has changed.
@Tag("backup")
@Tag("release")
@Execution(ExecutionMode.CONCURRENT)
class OtherClustersIT {
  @TempDir Path folder;
  @AutoClose private EtcdSite site;
  private BackupMachine saver;

  @BeforeEach
  void begin() throws IOException {
    site = new EtcdSite(folder, "3.4", 1);
    saver = machine("one");
    site.write("ab");
  }

  @Test
  void aClusterThatAPlanHasReplacedIsToldUntilThePlanIsGivenUp() throws IOException {
    AtomicBoolean isReplaced = new AtomicBoolean();
    AtomicBoolean isAway = new AtomicBoolean();
    saver.elsewhere =
        new RecoveryRecords() {
          @Override
          public boolean isRecovered(long clusterId, Duration patience, Instant now) {
            assertThat(patience).isLessThan(Duration.ofSeconds(3));
            if (isAway.get()) {
              throw new UnavailableException("no list", "wait");
            }
            return isReplaced.get();
          }

          @Override
          public List<Restored> restores(long clusterId) {
            return List.of();
          }
        };
    requireQuiet(saver);
    isReplaced.set(true);
    assertThat(told(saver.whenWitnessIsDue())).contains("recovery plan");
    assertThat(told(saver)).contains("recovery plan");
    isAway.set(true);
    assertThat(told(saver)).contains("recovery plan");
    assertThat(told(saver)).contains("recovery plan");
    isAway.set(false);
    isReplaced.set(false);
    requireQuiet(saver);
  }

  @Test
  void anIdleRunListsNothingUnlessTheLastListHasFailed() throws IOException {
    saver.backup();
    AtomicInteger listed = new AtomicInteger();
    AtomicBoolean fails = new AtomicBoolean(true);
    saver.store =
        store ->
            new HookedStore(
                store,
                _ -> {},
                name -> {
                  if (name.equals("prod/one/head") && listed.incrementAndGet() > 0 && fails.get()) {
                    throw new UnavailableException("no list", "wait");
                  }
                  return true;
                });
    assertThat(saver.whenWitnessIsDue().backup().notes().toString()).contains("no list");
    fails.set(false);
    for (int expected : List.of(1, 0)) {
      listed.set(0);
      requireQuiet(saver);
      assertThat(listed).hasValue(expected);
    }
  }

  @Test
  void aWorkDirectoryThatIsSetBackAloneIsNoAlarm() throws IOException {
    encrypt(saver);
    saver.backup();
    Path work = folder.resolve("earlier-work");
    EtcdSite.copyTree(saver.workDir, work);
    site.write("cd");
    saver.backup();
    EtcdSite.copyTree(work, saver.workDir);
    Files.delete(folder.resolve("repo/prod/one/head"));
    site.write("e");
    requireQuiet(saver);
    requireQuiet(saver.whenWitnessIsDue());
    assertThat(saver.pairsAt("@latest")).hasSize(5);
  }

  @Test
  void whatTheStoresHeadHasSeenCounts() throws IOException {
    String real = saver.backup().history();
    Path file = folder.resolve("repo/prod/one/head");
    Head head = saver.head();
    Files.write(
        file,
        head.seeing(9, head.appliedIndex(), head.accountsSeen())
            .label(head.written(), "")
            .encode(Keys.NONE)
            .toArray());
    assertThat(told(saver)).contains(real);
  }

  @Test
  void aWipedClusterWithoutAnOldRowShowsByTheKeysThatItHasCreated() throws IOException {
    String real = saver.backup().history();
    site.write("c");
    saver.backup();
    site.lose();
    site.start();
    new LocalDisk().deleteTree(saver.workDir);
    site.write("z".repeat(12) + "!");

    assertThat(told(saver)).contains(Code.CLUSTER_CONTRADICTS_BACKUPS.tag(), "history " + real);
  }

  @Test
  void aWipedClusterIsNoticedAfterTheWorkDirectoryWasMoved() throws IOException {
    String real = saver.backup().history();
    new LocalDisk().deleteTree(saver.workDir);
    site.write("c");
    requireQuiet(saver);
    site.lose();
    site.start();
    site.write("xyz".repeat(4) + "!");

    assertThat(told(saver)).contains(Code.CLUSTER_CONTRADICTS_BACKUPS.tag(), "history " + real);
  }

  @Test
  void aNewMachineWithoutTheIdentityTellsAWipedCluster() throws IOException {
    BackupMachine next = machine("new");
    encrypt(saver, next);
    String real = saver.backup().history();
    site.lose();
    site.start();
    site.write("z".repeat(12) + "!");

    assertThat(told(next)).contains(Code.CLUSTER_CONTRADICTS_BACKUPS.tag(), "history " + real);
  }

  /// No run asks so large a db for its hash, and the last saved revision is the same in both.
  @Test
  void aLargeClusterWhosePastHasChangedIsAnotherOne() throws IOException {
    String value = "v".repeat(1 << 20);
    IntStream.range(0, 34).forEach(i -> site.put("large" + i, value));
    Path disk = site.copyDisk();
    site.write("cd");
    String real = saver.backup().history();
    site.runOn(disk);
    site.write("xd....");
    saver.whenWitnessIsDue().backup();
    assertThat(told(saver)).contains(Code.CLUSTER_CONTRADICTS_BACKUPS.tag(), "history " + real);
  }

  @Test
  void aClusterThatALivingMachineVouchesForWasNotForced() throws IOException {
    site.close();
    site = new EtcdSite(folder, "3.4", 2);
    List<BackupMachine> machines = new ArrayList<>();
    for (String id : List.of("off", "retired", "living")) {
      machines.add(new BackupMachine(folder, site.urls().subList(0, 1)));
      machines.getLast().id = id;
      site.write("aaa");
      machines.getLast().backup();
    }
    site.lead(0);
    String removal = "member remove " + Long.toHexString(site.id(1));
    // Members must have been connected for some seconds.
    Eventually.within(
        EtcdSite.PATIENCE,
        site.member(0)::logText,
        () -> site.member(0).etcdctl(removal.split(" ", -1)).exitCode() == 0);
    site.write("!");
    requireQuiet(machines.getFirst());
  }

  private BackupMachine machine(String id) throws IOException {
    BackupMachine machine = new BackupMachine(folder, site.urls());
    machine.id = id;
    return machine;
  }

  private static void encrypt(BackupMachine... machines) {
    Keys.Pair pair = Keys.newPair();
    String link = Keys.newLinkKey();
    for (BackupMachine machine : machines) {
      machine.keys = Keys.NONE.withRecipient(pair.recipient(), "test").withSecrets(link, "test");
      machine.identity = Optional.of(pair.identity());
    }
  }

  private static String told(BackupMachine machine) throws IOException {
    return machine.backup().problems().stream()
        .map(finding -> finding.printed())
        .map(Advice::text)
        .toList()
        .toString();
  }

  private static void requireQuiet(BackupMachine machine) throws IOException {
    assertThat(machine.backup().problems()).isEmpty();
  }
}
