package io.fireweed.it.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.fireweed.backup.job.BackupReport;
import io.fireweed.client.ClientOptions;
import io.fireweed.fixtures.GateCases;
import io.fireweed.fixtures.ProgramRun;
import io.fireweed.fixtures.SeededRandom;
import io.fireweed.fixtures.TestTier;
import io.fireweed.format.disk.LocalDisk;
import io.fireweed.format.fault.Code;
import io.fireweed.it.cluster.Kind;
import io.fireweed.it.cluster.Member;
import io.fireweed.it.served.Ask;
import io.fireweed.it.served.WatchStream;
import io.fireweed.store.HookedStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/// A history ends when the cluster contradicts it, and only then.
@Tag("backup")
@Tag("gate")
@Execution(ExecutionMode.CONCURRENT)
class HistoriesIT {
  @TempDir Path folder;

  @Test
  @Tag("release")
  void aSecondMachineSkipsNoCheckOfAClusterThatWasNeverWrittenTo() throws IOException {
    try (Site site = new Site(folder, Kind.GO, 1)) {
      new Saver(folder, site.urls()).backup();
      Saver second = new Saver(folder, site.urls());
      second.id = "two";

      assertThat(second.command().requireSuccess().err()).doesNotContain(Code.CHECK_SKIPPED.tag());
    }
  }

  /// Just after a recovery, a member may tell its status before it serves reads.
  @Test
  @Tag("release")
  void newClusterIdIsAcceptedFromTheOnlyMemberThatServesReads() throws IOException {
    try (Site site = new Site(folder, Kind.GO, 3)) {
      Saver saver = new Saver(folder, site.urls());
      write(site, "a");
      String before = saver.backup().history();
      site.restore(saver, "@latest", List.of());
      site.lead(0);
      site.member(2).kill();
      try (Relay unready = new Relay(site.member(1))) {
        unready.broken.add("Range");
        saver.client = ClientOptions.of(site.urls().getFirst(), unready.urls().getFirst());

        BackupReport report = saver.backup();

        assertThat(report.history()).isNotEqualTo(before);
        assertThat(report.problems()).noneMatch(found -> found.code() == Code.MEMBERS_DIFFER);
      }
    }
  }

  /// The last saved revision is the same in both, and a compaction has changed the hash.
  @ParameterizedTest
  @CsvSource({"GO_3_4, abc, a!xcd....", "GO_FROM_3_5, az-, xz-!y....", "GO_3_4, az-, xz-!y...."})
  @Tag("release")
  void compactionUpToTheSavedRevisionHidesNoOtherKeys(
      @Kind.Named Kind kind, String before, String after) throws IOException {
    try (Site site = new Site(folder, kind, 1)) {
      Saver saver = new Saver(folder, site.urls());
      write(site, before);
      String real = saver.backup().history();
      site.lose();
      site.start();
      write(site, after);
      assertThat(saver.backup().problems()).singleElement().asString().contains(real);
      assertThat(saver.restore("@latest").exitCode()).isEqualTo(4);
    }
  }

  /// A bump leaves a row without a key, which no compaction removes and no range gives.
  @ParameterizedTest
  @MethodSource(Kind.EACH)
  @Tag("release")
  void aRestoredClusterStaysOneHistoryUnderCompactions(Kind kind) throws IOException {
    try (Site site = new Site(folder, kind, 1)) {
      Saver saver = new Saver(folder, site.urls());
      Saver other = new Saver(folder, site.urls());
      other.id = "two";
      write(site, "az");
      saver.backup();
      site.restore(saver, "@latest", "auto");
      Map<Saver, String> histories =
          Map.of(saver, saver.backup().history(), other, other.backup().history());

      SeededRandom.check(
          TestTier.rounds(8, 40),
          random -> {
            write(site, List.of("b", "z", "z-", "cd.").get(random.nextInt(4)));
            for (Saver machine : List.of(saver, other)) {
              BackupReport report =
                  (random.nextInt(4) == 0 ? machine.whenWitnessIsDue() : machine).backup();
              assertThat(report.problems()).isEmpty();
              assertThat(report.history()).isEqualTo(histories.get(machine));
            }
            long revision = site.client().revision();
            if (random.nextInt(4) == 0) {
              site.client().delete(Ask.delete("\0").setRangeEnd(ByteString.copyFromUtf8("\0")));
            }
            site.client().compact(revision);
          });

      saver.restore("@latest").requireSuccess();
      saver.read("verify", "").requireSuccess();
    }
  }

  @Test
  @Tag("release")
  void wipedClusterIsSavedAndToldInEveryRunUntilTheOldHistoriesAreRemoved() throws IOException {
    try (Site site = new Site(folder, Kind.GO, 1)) {
      Saver saver = new Saver(folder, site.urls());
      Saver other = new Saver(folder, site.urls());
      other.id = "two";
      write(site, "ab");
      List<String> old = List.of(saver.backup().history(), other.backup().history());
      site.lose();
      site.start();
      Saver late = new Saver(folder, site.urls());
      late.id = "three";

      for (Saver machine : List.of(saver, saver, other, late)) {
        ProgramRun run = machine.command();
        assertThat(run.exitCode()).as("%s", run).isEqualTo(3);
        assertThat(run.out()).contains("saved up to revision 1");
        assertThat(run.err()).contains(old).contains("revision 3").doesNotContain("corrupt");
      }
      expire(saver, String.join(",", old));
      for (Saver machine : List.of(saver, other, late)) {
        machine.command().requireSuccess();
      }
      saver.read("points", "", "--max-age", "1h").requireSuccess();
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"auto", "none"})
  @GateCases(1)
  void restoreAfterAWipeEndsTheComplaintOnEveryMachine(String bump) throws IOException {
    try (Site site = new Site(folder, Kind.GO, 1)) {
      Saver saver = new Saver(folder, site.urls());
      Saver other = new Saver(folder, site.urls());
      other.id = "two";
      write(site, "ab");
      saver.backup();
      other.backup();
      site.lose();
      site.start();
      assertThat(saver.command().exitCode()).isEqualTo(3);

      site.restore(saver, "@rev:3", bump);

      Saver late = new Saver(folder, site.urls());
      late.id = "three";
      for (Saver machine : List.of(other, saver, late)) {
        machine.command().requireSuccess();
      }
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"xyz", "xxx!"})
  @Tag("release")
  void clusterThatStartedEmptyUnderTheIdOfARestoreIsNotThatRestore(String after)
      throws IOException {
    try (Site site = new Site(folder, Kind.GO, 1)) {
      Saver saver = new Saver(folder, site.urls());
      write(site, "ab");
      String real = saver.backup().history();
      site.restore(saver, "@latest", "none");
      site.lose();
      site.start();
      write(site, after);
      assertThat(saver.backup().problems()).singleElement().asString().contains(real);
      assertThat(saver.restore("@latest").exitCode()).isEqualTo(4);
    }
  }

  @Test
  @Tag("release")
  void cloneThatDiffersOnlyInItsUsersIsRecordedWithTheNextWitness() throws IOException {
    try (Site site = new Site(folder, Kind.GO_FROM_3_5, 1)) {
      Saver saver = new Saver(folder, site.urls());
      Saver ofClone = new Saver(folder, site.urls());
      ofClone.id = "clone";
      write(site, "a");
      saver.backup();
      site.close();
      Path disk = site.member(0).directory();
      ProgramRun.of(List.of("cp", "-a", disk.toString(), disk + ".real"), Map.of(), Member.PATIENCE)
          .requireSuccess();
      site.start();
      site.etcdctl("user add tester:secret");
      String clone = ofClone.backup().history();
      site.lose();
      Files.move(Path.of(disk + ".real"), disk);
      site.start();

      assertThat(saver.whenWitnessIsDue().backup().problems())
          .singleElement()
          .asString()
          .contains(clone);
      assertThat(saver.restore("@latest").exitCode()).isEqualTo(4);
    }
  }

  /// Without the work directory the old rows tell: those of a base, or of a segment.
  @ParameterizedTest
  @CsvSource({"xyxy!, false, ''", "xycd!, true, ''", "xycd!, true, a", "xycd, true, ''"})
  @Tag("release")
  void removingTheBackupsOfAWipedClusterDoesNotMakeItTheOldOne(
      String after, boolean losesWork, String inBase) throws IOException {
    try (Site site = new Site(folder, Kind.GO, 1)) {
      Saver saver = new Saver(folder, site.urls());
      if (!inBase.isEmpty()) {
        write(site, inBase);
        saver.backup();
      }
      write(site, "ab".substring(inBase.length()));
      String real = saver.backup().history();
      site.lose();
      site.start();
      saver.backup();
      write(site, after + "....");
      expire(saver, saver.backup().history());
      if (losesWork) {
        new LocalDisk().deleteTree(saver.workDir);
      }

      assertThat(saver.backup().problems()).singleElement().asString().contains(real);

      assertThat(saver.read("points", "", "--max-age", "1h").exitCode()).isEqualTo(3);
      assertThat(saver.restore("@latest").exitCode()).isEqualTo(4);
    }
  }

  /// After a compaction the return does not show, until the hint has been followed.
  @ParameterizedTest
  @ValueSource(strings = {"c", "cd!"})
  @Tag("release")
  void clusterThatGetsItsDiskBackIsTheOldOneOnceTheEmptyHistoriesAreRemoved(String after)
      throws IOException {
    try (Site site = new Site(folder, Kind.GO, 1)) {
      Saver saver = new Saver(folder, site.urls());
      Saver other = new Saver(folder, site.urls());
      other.id = "two";
      write(site, "ab");
      String real = saver.backup().history();
      other.backup();
      site.close();
      Path disk = Files.move(site.member(0).directory(), folder.resolve("disk"));
      site.start();
      String empty = saver.backup().history() + "," + other.backup().history();
      site.lose();
      Files.move(disk, site.member(0).directory());
      site.start();
      write(site, after);

      for (Saver machine : List.of(saver, other)) {
        BackupReport report = machine.backup();
        String told = report.problems().getFirst().toString();
        if (after.endsWith("!")) {
          assertThat(told).contains(real, "fireweed accept");
        } else {
          assertThat(told).contains(empty.split(",")).doesNotContain(real);
        }
      }
      expire(saver, empty);

      assertThat(saver.backup().problems()).isEmpty();
      assertThat(other.backup().problems()).isEmpty();
      saver.read("points", "", "--max-age", "1h").requireSuccess();
      assertThat(saver.contents("@latest").pairs()).contains("a=1", "c=1");
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  @Tag("release")
  void aRepositoryThatLostAHistoryDoesNotHideAWipe(boolean isWiped) throws IOException {
    try (Site site = new Site(folder, Kind.GO, 1)) {
      Saver saver = new Saver(folder, site.urls());
      write(site, "ab");
      String lost = saver.backup().history();
      expire(saver, lost);
      if (isWiped) {
        site.lose();
        site.start();
      }
      write(site, "xyz");

      assertThat(saver.backup().problems())
          .hasSize(isWiped ? 1 : 0)
          .allMatch(problem -> problem.message().contains(lost));
      assertThat(saver.backup().problems()).isEmpty();
    }
  }

  private static void expire(Saver saver, String histories) throws IOException {
    saver.read("expire", "", "--history", histories, "--confirm").requireSuccess();
  }

  /// A letter puts that key, `-` deletes `z`, `.` only lengthens the log, and `!` compacts.
  private static void write(Site site, String steps) {
    for (char step : steps.toCharArray()) {
      switch (step) {
        case '.' -> site.client().delete(Ask.delete("none"));
        case '-' -> site.client().delete(Ask.delete("z"));
        case '!' -> site.client().compact(site.client().revision());
        default -> site.client().put(String.valueOf(step), "1");
      }
    }
  }

  @ParameterizedTest
  @MethodSource(Kind.EACH_RELEASE)
  @Tag("release")
  void cyclesOfRestoreAndBackupContinueEachOtherAndTellOldWatchers(Kind kind) throws IOException {
    try (Site site = new Site(folder, kind, 1)) {
      Saver saver = new Saver(folder, site.urls());
      List<String> pairs = new ArrayList<>();
      saver.backup();
      for (int cycle = 0; cycle < TestTier.rounds(2, 10); cycle++) {
        site.client().put("k" + cycle, "v");
        pairs.add("k" + cycle + "=v");
        BackupReport last = saver.whenWitnessIsDue().backup();
        assertThat(last.base()).as("%s", last).isEmpty();

        site.restore(saver, "@latest", "auto");

        try (WatchStream watch = site.client().watch()) {
          watch.created(Ask.watchPrefix("k").setStartRevision(last.revision() + 1));
          assertThat(watch.next().getCompactRevision()).isGreaterThan(last.revision());
        }
        assertThat(saver.backup().problems()).isEmpty();
        assertThat(saver.current().record().orElseThrow().continues()).contains(last.history());
        assertThat(saver.backup().base()).as("a watch tells nothing after a bump").isEmpty();
      }
      site.client().delete(Ask.delete("k0"));
      saver.backup();
      assertThat(saver.contents("@latest").pairs()).isEqualTo(pairs.subList(1, pairs.size()));
      assertThat(saver.metadata().members()).hasSize(1);
    }
  }

  @Test
  void cloneThatWasFurtherIsRememberedOnceProductionHasPassedItInAHole() throws IOException {
    try (Site production = new Site(folder, Kind.GO, 1)) {
      Saver saver = new Saver(folder, production.urls());
      Saver clone = new Saver(folder, production.urls());
      clone.id = "clone";
      write(production, "ab");
      clone.backup();
      write(production, "c");
      saver.backup();
      production.close();
      Path disk = production.member(0).directory();
      ProgramRun.of(List.of("cp", "-a", disk.toString(), disk + ".true"), Map.of(), Member.PATIENCE)
          .requireSuccess();
      production.start();
      write(production, "xyzw!");
      String cloned = clone.backup().history();
      production.lose();
      Files.move(Path.of(disk + ".true"), disk);
      production.start();

      assertThat(saver.whenWitnessIsDue().backup().problems())
          .singleElement()
          .asString()
          .contains(cloned);
      write(production, "defghi!");
      saver.backup();
      assertThat(saver.restore("@latest").exitCode()).isEqualTo(4);
      expire(saver, cloned);
      assertThat(saver.backup().problems()).isEmpty();
      assertThat(saver.contents("@latest").pairs()).contains("c=1", "i=1").doesNotContain("x=1");
    }
  }

  /// An error ends the run as a kill does: nothing more is written.
  private static void killAfter(Saver saver, String object) {
    AtomicInteger seen = new AtomicInteger();
    saver.store =
        HookedStore.calling(name -> {
          if (name.contains(object) && seen.incrementAndGet() == 2) {
            throw new UnknownError("killed");
          }
        });
    assertThatThrownBy(saver::backup).isInstanceOf(UnknownError.class);
    saver.store = UnaryOperator.identity();
  }

  @Test
  @Tag("release")
  void aSegmentOfAKilledRunShowsTheCopyThatLacksIt() throws IOException {
    try (Site site = new Site(folder, Kind.GO, 1)) {
      Saver saver = new Saver(folder, site.urls());
      write(site, "ab");
      String real = saver.backup().history();
      site.close();
      Path disk = site.member(0).directory();
      ProgramRun.of(List.of("cp", "-a", disk.toString(), disk + ".old"), Map.of(), Member.PATIENCE)
          .requireSuccess();
      site.start();
      write(site, "cde");
      killAfter(saver, "/segment-");
      site.lose();
      Files.move(Path.of(disk + ".old"), disk);
      site.start();

      assertThat(saver.backup().problems()).singleElement().asString().contains(real);

      saver.read("points", "", "--max-age", "1h").requireExit(3);
    }
  }

  @Test
  @Tag("release")
  void aChangeOfUsersThatAKilledRunHasNotedIsAnAlarm() throws IOException {
    try (Site site = new Site(folder, Kind.GO, 1)) {
      Saver saver = new Saver(folder, site.urls());
      saver.backup();
      site.etcdctl("user add bob:secret");
      write(site, "a");

      killAfter(saver, "/segment-");

      saver.restore("@latest").requireExit(3);
      saver.read("points", "", "--max-age", "1h").requireExit(3);
    }
  }

  @Test
  @Tag("release")
  void aRunThatIsKilledAfterItsRecordDoesNotUseUpTheNewsOfARestore() throws IOException {
    try (Site site = new Site(folder, Kind.GO, 1)) {
      Saver saver = new Saver(folder, site.urls());
      write(site, "a");
      saver.backup();
      Path out = folder.resolve("out");
      String member = site.member(0).name();
      saver
          .read(
              "restore",
              "@latest",
              "--members",
              member + "=" + site.member(0).place().peerUrl(),
              "--format",
              "3.4",
              "--output-dir",
              out.toString())
          .requireSuccess();
      write(site, "b");
      saver.backup();
      site.lose();
      Files.move(out.resolve(member), site.member(0).directory());
      site.start();

      killAfter(saver, "/history-");

      assertThat(saver.backup().problems().toString()).contains("went on after that restore");
    }
  }

  @Test
  @Tag("release")
  void aRevisionAfterAHoleTellsThatItsUsersAreLater() throws IOException {
    try (Site site = new Site(folder, Kind.GO, 1)) {
      Saver saver = new Saver(folder, site.urls());
      saver.backup();
      write(site, "ab!cd");
      site.etcdctl("user add late:secret");
      saver.backup();

      assertThat(saver.restore("@rev:4").requireExit(3).err()).contains("users or roles changed");
      saver.restore("@rev:5").requireSuccess();
    }
  }
}
