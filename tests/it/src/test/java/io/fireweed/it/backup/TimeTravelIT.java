package io.fireweed.it.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.archive.catalog.Catalog;
import io.fireweed.archive.health.Overview;
import io.fireweed.archive.object.Head;
import io.fireweed.archive.object.Keys;
import io.fireweed.archive.object.Repository;
import io.fireweed.archive.object.Tips;
import io.fireweed.fixtures.Eventually;
import io.fireweed.fixtures.LoggedProcess;
import io.fireweed.fixtures.ProgramRun;
import io.fireweed.format.disk.LocalDisk;
import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.Code;
import io.fireweed.it.cluster.Kind;
import io.fireweed.it.cluster.Member;
import io.fireweed.it.served.Ask;
import io.fireweed.store.ObjectStore;
import io.fireweed.store.open.Stores;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Clusters that come back: old ones, rehearsals, and machines that were set back to a snapshot.
///
/// One member plays them all, from copies of its disk.
@Tag("backup")
@Tag("release")
@Execution(ExecutionMode.CONCURRENT)
class TimeTravelIT {
  @TempDir Path folder;
  private Site site;
  private Saver saver;
  private String real;
  private int restoreCount;

  @BeforeEach
  void begin() throws IOException {
    site = new Site(folder, Kind.GO, 1);
    saver = machine("one");
    write("ab");
  }

  @AfterEach
  void end() {
    site.close();
  }

  private Saver machine(String id) throws IOException {
    Saver machine = new Saver(folder, site.urls());
    machine.id = id;
    return machine;
  }

  /// A letter puts that key, `-` deletes `b`, `.` only lengthens the log, and `!` compacts.
  private void write(String steps) {
    for (char step : steps.toCharArray()) {
      switch (step) {
        case '.' -> site.client().delete(Ask.delete("none"));
        case '-' -> site.client().delete(Ask.delete("b"));
        case '!' -> site.client().compact(site.client().revision());
        default -> site.client().put(String.valueOf(step), "1");
      }
    }
  }

  private Path copy(Path source) throws IOException {
    Path copy = Files.createTempDirectory(folder, "copy").resolve("all");
    copy(source, copy);
    return copy;
  }

  private static void copy(Path source, Path target) throws IOException {
    new LocalDisk().deleteTree(target);
    ProgramRun.of(
            List.of("cp", "-a", source.toString(), target.toString()), Map.of(), Member.PATIENCE)
        .requireSuccess();
  }

  private Path disk() throws IOException {
    site.close();
    Path copy = copy(site.member(0).directory());
    site.start();
    return copy;
  }

  private void run(Path disk) throws IOException {
    site.close();
    copy(disk, site.member(0).directory());
    site.start();
  }

  /// Each makes a cluster with an id of its own.
  private void restore(String moment, String... more) throws IOException {
    site.restore(
        saver,
        moment,
        Stream.concat(Stream.of("--token", "t" + ++restoreCount), Stream.of(more)).toList());
  }

  /// {@return the disk of a cluster that is restored now, while the running one goes on}
  private Path restored(String moment) throws IOException {
    Path running = disk();
    restore(moment);
    Path restored = disk();
    run(running);
    return restored;
  }

  /// Its runs have no identity; its commands have.
  private void encrypt(Saver... machines) throws IOException {
    Keys.Pair pair = Keys.newPair();
    String link = Keys.newLinkKey();
    Path kit = Files.writeString(folder.resolve("kit"), pair.identity());
    for (Saver machine : machines) {
      machine.keys = Keys.NONE.withRecipient(pair.recipient(), "test").withSecrets(link, "test");
      machine.settings =
          "encryption: {recipients: [" + pair.recipient() + "], link-key: " + link + "}";
      machine.environment = Map.of("FIREWEED_IDENTITY", kit.toString());
    }
  }

  /// An agent stores two writes after the first backup as ticks, and is killed.
  private void leaveInTicks(String two) throws IOException {
    saver.backupSettings = ", every: 1h";
    Map<String, String> withIdentity = saver.environment;
    saver.environment = Map.of();
    try (LoggedProcess killed = saver.agentProcess()) {
      killed.awaitLog("revision 3");
      write(two);
      killed.await(Member.PATIENCE, "ticks", () -> saver.current().lastRevision() == 5);
    }
    saver.environment = withIdentity;
  }

  /// As the head of an earlier release.
  private void forgetLastWrites() throws IOException {
    Head head = saver.head().withLastWrites(List.of());
    Files.write(
        folder.resolve("repo/prod").resolve(saver.id).resolve(Head.NAME),
        head.label(head.written(), "").encode(saver.keys).toArray());
  }

  private void expire(String history) throws IOException {
    saver.read("expire", "", "--history", history, "--confirm").requireSuccess();
  }

  private static String told(Saver machine) throws IOException {
    return machine.backup().problems().stream()
        .map(finding -> finding.printed())
        .map(Advice::text)
        .toList()
        .toString();
  }

  private static void requireQuiet(Saver machine) throws IOException {
    assertThat(machine.backup().problems()).isEmpty();
  }

  @Test
  void aRestoredClusterIsToldWhatItLacksAndHowToFetchIt() throws IOException {
    real = saver.backup().history();
    Path early = restored("@latest");
    write("c");
    saver.backup();
    run(early);
    ProgramRun run = machine("new").command();
    assertThat(run.exitCode()).isEqualTo(3);
    assertThat(run.err())
        .contains(
            "up to revision 4",
            "restored from revision 3",
            "fireweed serve",
            "--history " + real,
            "fireweed accept")
        .doesNotContain("no recorded restore", "if it was wiped");
  }

  @Test
  void aReplacedClusterThatReturnsIsSavedAndToldOnBothSides() throws IOException {
    real = saver.backup().history();
    Path old = disk();
    restore("@latest");
    Saver fresh = machine("new");
    requireQuiet(fresh);
    requireQuiet(fresh.whenWitnessIsDue());
    Path restored = disk();

    run(old);
    write("c");
    saver.ahead = Duration.ofMinutes(2);
    for (int run = 0; run < 2; run++) {
      assertThat(told(saver))
          .contains(fresh.head().history(), "was restored to take its place")
          .doesNotContain("clone");
    }
    assertThat(saver.head().revision()).isEqualTo(4);
    assertThat(saver.read("verify", "").exitCode()).isEqualTo(3);
    saver.read("verify", "", "--history", real).requireSuccess();

    run(restored);
    assertThat(told(fresh.whenWitnessIsDue())).contains(real);
    Files.move(folder.resolve("repo/prod/one"), folder.resolve("kept"));
    requireQuiet(fresh);
    saver.read("verify", "").requireSuccess();
  }

  /// The cluster is behind what was saved, or has passed it before its first run.
  @ParameterizedTest
  @CsvSource({"'', true", "xyz, true", "xyz, false"})
  void aMachineThatIsSetBackWithItsWorkDirectoryDoesNotGoOnUnnoticed(
      String after, boolean removesWipe) throws IOException {
    encrypt(saver);
    real = saver.backup().history();
    Path disk = disk();
    Path work = copy(saver.workDir);
    write("cd");
    saver.backup();
    site.lose();
    site.start();
    String wiped = saver.backup().history();
    if (removesWipe) {
      expire(wiped);
    }
    copy(work, saver.workDir);
    run(disk);
    write(after);
    for (int run = 0; run < 2; run++) {
      assertThat(told(saver)).contains(Code.CLUSTER_CONTRADICTS_BACKUPS.tag(), real);
    }
  }

  @Test
  void aSpoolThatPassesWhatWasSavedDoesNotHideIt() throws IOException {
    encrypt(saver);
    saver.backupSettings = ", every: 1s";
    saver.environment = Map.of();
    saver.command().requireSuccess();
    real = saver.head().history();
    Path disk = disk();
    Path work = copy(saver.workDir);
    write("cd");
    saver.command().requireSuccess();
    copy(work, saver.workDir);
    run(disk);
    write("xyz....");
    Path away = Files.move(folder.resolve("repo"), folder.resolve("away"));
    try (RunningAgent agent = saver.agent()) {
      Eventually.within(
          Member.PATIENCE,
          agent::log,
          () -> {
            try (Stream<Path> all = Files.walk(saver.workDir)) {
              return all.anyMatch(file -> file.toString().matches(".*/spool/.*/head"));
            } catch (UncheckedIOException moved) {
              return false;
            }
          });
    }
    Files.move(away, folder.resolve("repo"));
    assertThat(saver.command().err())
        .contains(Code.CLUSTER_CONTRADICTS_BACKUPS.tag(), "history " + real);
  }

  @Test
  void aRehearsalOfAPointBeforeAnEarlierRestoreDoesNotReplaceProduction() throws IOException {
    saver.backup();
    restore("@latest");
    real = saver.backup().history();
    Path rehearsal = restored("@rev:2");
    write("c");
    saver.backup();
    run(rehearsal);
    assertThat(told(machine("lab"))).contains(real);
    assertThat(saver.restore("@latest").exitCode()).isEqualTo(4);
  }

  @Test
  void aSecondRehearsalDoesNotReplaceProduction() throws IOException {
    real = saver.backup().history();
    Saver lab = machine("lab");
    for (String moment : List.of("@rev:3", "@rev:2")) {
      Path running = disk();
      restore(moment, "--history", real);
      Path rehearsal = disk();
      run(running);
      write("c");
      saver.backup();
      running = disk();
      run(rehearsal);
      write(moment.endsWith("3") ? "xyz" : "");
      assertThat(told(lab)).contains(Code.CLUSTER_CONTRADICTS_BACKUPS.tag(), "history " + real);
      run(running);
    }
  }

  @Test
  void writesAfterTheRestoreOfAnEarlierPointAreShownForADay() throws IOException {
    real = saver.backup().history();
    Path monday = restored("@rev:2");
    write("c");
    saver.backup();
    run(monday);
    assertThat(told(saver)).contains("went on after that restore", "@rev:4");
    requireQuiet(saver);
    ProgramRun points = saver.read("points", "", "--max-age", "1h");
    assertThat(points.exitCode()).isEqualTo(3);
    assertThat(points.err()).contains("went on after that restore", "@rev:4");
    assertThat(saver.read("ls", "@latest").err()).contains("went on after that restore");
    saver.read("verify", "").requireSuccess();
    saver.read("get", "@rev:4", "c", "--history", real).requireSuccess();
    try (ObjectStore store = Stores.open(saver.location, Map.of())) {
      Catalog catalog = Catalog.read(new Repository(store, Keys.NONE), "");
      assertThat(Overview.ofAnyAge(catalog, Instant.now().plus(Duration.ofHours(25))).problems())
          .isEmpty();
    }
  }

  @Test
  void goingBackFromAClusterThatHasStoppedIsNoAlarm() throws IOException {
    saver.backup();
    restore("@rev:2");
    requireQuiet(saver);
    saver.read("points", "", "--max-age", "1h").requireSuccess();
  }

  /// Only a key of the last segment but one survives in the cluster that went on.
  @ParameterizedTest
  @CsvSource({"true, false", "true, true", "false, false", "false, true"})
  void rowsThatSurviveAHoleAreCompared(boolean isForced, boolean isEncrypted) throws IOException {
    Saver late = machine("late");
    if (isEncrypted) {
      encrypt(saver, late);
    }
    saver.backup();
    late.backup();
    Path disk = disk();
    write("c");
    saver.backup();
    write("d");
    real = saver.backup().history();
    if (isForced) {
      run(disk);
      write("xd");
    }
    write("ddd!");
    assertThat(told(late).contains(real)).isEqualTo(isForced);
    assertThat(late.restore("@latest").exitCode()).isEqualTo(isForced ? 4 : 0);
    if (!isForced) {
      late.restore("@rev:3").requireSuccess();
    }
  }

  @ParameterizedTest
  @CsvSource({"true, false", "true, true", "false, false", "false, true"})
  void rowsThatSurviveAHoleInTheOwnFolderAreCompared(boolean isSetBack, boolean isEncrypted)
      throws IOException {
    if (isEncrypted) {
      encrypt(saver);
    }
    saver.backup();
    Path disk = disk();
    Path work = copy(saver.workDir);
    write("cd");
    saver.backup();
    copy(work, saver.workDir);
    if (isSetBack) {
      run(disk);
      write("xy");
    }
    write("efg....!");
    assertThat(saver.backup().problems().isEmpty()).isEqualTo(!isSetBack);
    assertThat(saver.restore("@latest").exitCode()).isEqualTo(isSetBack ? 4 : 0);
  }

  /// The copy has no row of its own from before the hole, only some that were changed since.
  @ParameterizedTest
  @CsvSource({"a, b, false", "-, a, false", "-, b, false", "a, b, true", "-, a, true"})
  void lostUpdatesAndDeletionsShowAfterAHole(String lost, String beat, boolean isEncrypted)
      throws IOException {
    Saver late = machine("late");
    if (isEncrypted) {
      encrypt(saver, late);
    }
    saver.backup();
    late.backup();
    Path disk = disk();
    write(lost);
    real = saver.backup().history();
    run(disk);
    write(beat.repeat(4) + "!");

    assertThat(told(late)).contains(real);
    write("ab!");
    late.backup();
    assertThat(late.restore("@latest").exitCode()).isEqualTo(4);
    late.environment = Map.of();
    assertThat(late.read("points", "", "--max-age", "1h").exitCode()).isEqualTo(3);
  }

  /// No compaction makes a hole, and the tips of the two heads are too far apart.
  @ParameterizedTest
  @CsvSource({"true", "false"})
  void theEndOfAMachineThatIsGoneIsComparedWithoutTheIdentity(boolean isSetBack)
      throws IOException {
    Saver gone = machine("gone");
    encrypt(saver, gone);
    saver.backup();
    Path disk = disk();
    write("cd");
    real = gone.backup().history();
    if (isSetBack) {
      run(disk);
    }
    write("x".repeat(Tips.MAX_COUNT + 9));
    saver.environment = Map.of();

    assertThat(told(saver.whenWitnessIsDue()).contains(real)).isEqualTo(isSetBack);
    assertThat(told(saver.whenWitnessIsDue()).contains(real)).isEqualTo(isSetBack);
    assertThat(saver.read("points", "", "--max-age", "1h").out().contains("conflict"))
        .isEqualTo(isSetBack);
  }

  @ParameterizedTest
  @CsvSource({
    "one, true, false", "one, true, true", "one, false, false", "one, false, true",
    "late, true, false", "late, true, true", "late, false, false", "late, false, true",
    "new, true, false", "new, true, true", "new, false, false"
  })
  void ticksThatEndInAHoleAreCompared(String id, boolean isSetBack, boolean isEncrypted)
      throws IOException {
    Saver next = machine(id);
    if (isEncrypted) {
      encrypt(saver, next);
    }
    real = saver.backup().history();
    if (id.equals("late")) {
      next.backup();
    }
    Path disk = disk();
    leaveInTicks("ac");
    if (isSetBack) {
      run(disk);
    }
    write("xxxx....!");

    assertThat(told(next).contains(Code.CLUSTER_CONTRADICTS_BACKUPS.tag()))
        .isEqualTo(isSetBack && !isEncrypted);
    assertThat(next.restore("@latest").exitCode()).isEqualTo(isSetBack ? 4 : 0);
  }

  @Test
  void aCopyThatEndsWithTheSameRowDoesNotReplaceTheTicks() throws IOException {
    real = saver.backup().history();
    Path disk = disk();
    leaveInTicks("cd");
    run(disk);
    write("xd....");

    assertThat(told(saver)).contains(Code.CLUSTER_CONTRADICTS_BACKUPS.tag(), "history " + real);
    saver.read("get", "@rev:5", "c", "--history", real).requireSuccess();
  }

  @Test
  void aReaderTellsAWipedClusterByTheKeysThatItHasCreated() throws IOException {
    Saver next = machine("new");
    encrypt(saver, next);
    saver.backup();
    forgetLastWrites();
    site.lose();
    site.start();
    write("z".repeat(12) + "!");
    requireQuiet(next);

    assertThat(next.restore("@latest").exitCode()).isEqualTo(4);
  }

  @Test
  void aRehearsalWhoseClockIsAheadDoesNotReplaceAnIdleCluster() throws IOException {
    saver.backup();
    Path running = disk();
    restore("@latest");
    write("x");
    Saver lab = machine("lab");
    lab.ahead = Duration.ofHours(2);
    lab.backup();
    run(running);

    assertThat(told(saver.whenWitnessIsDue())).contains(Code.SEVERAL_HISTORIES.tag());
    assertThat(saver.restore("@latest").exitCode()).isEqualTo(4);
  }

  @ParameterizedTest
  @CsvSource({"c, true", "c, false", "'', false"})
  void writesThatOnlyANewMachineSavedAfterTheRestoreAreTold(String writes, boolean goesOver)
      throws IOException {
    saver.backup();
    Path early = restored("@latest");
    write(writes);
    Saver next = machine("next");
    real = next.backup().history();
    run(early);

    String told = told(goesOver ? next : machine("new"));
    if (writes.isEmpty()) {
      assertThat(told).isEqualTo("[]");
    } else {
      assertThat(told).contains(real);
    }
    assertThat(saver.read("points", "", "--max-age", "1h").exitCode())
        .isEqualTo(writes.isEmpty() ? 0 : 3);
  }

  @Test
  void aWipedClusterWithTheOldIdThatWroteAfterTheRestoreIsReplacedByItsOwnMachine()
      throws IOException {
    saver.backup();
    Path early = restored("@latest");
    site.lose();
    site.start();
    write("wxyz");
    Saver wiped = machine("wiped");
    String written = wiped.backup().history();
    run(early);
    Saver next = machine("new");
    assertThat(told(next)).contains(written);
    requireQuiet(wiped);
    requireQuiet(next);
  }

  @ParameterizedTest
  @CsvSource({"''", "d"})
  void goingBackIsNoAlarmInARepositoryThatHadSavedMore(String after) throws IOException {
    Saver far = machine("one");
    far.location = "file:" + folder.resolve("far");
    saver.backup();
    write("c");
    far.backup();
    Path monday = restored("@rev:2");
    write(after);
    far.backup();
    run(monday);

    saver.second = Optional.of(far.location);
    saver.workDir = far.workDir;
    ProgramRun run = saver.command();
    assertThat(run.exitCode()).as("%s", run).isEqualTo(after.isEmpty() ? 0 : 3);
    assertThat(far.read("points", "", "--max-age", "1h").exitCode()).isEqualTo(run.exitCode());
  }
}
