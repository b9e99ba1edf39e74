package io.fireweed.it.drill;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.fixtures.EachRelease;
import io.fireweed.fixtures.EtcdPrograms;
import io.fireweed.fixtures.Eventually;
import io.fireweed.fixtures.Fixtures;
import io.fireweed.fixtures.ProgramRun;
import io.fireweed.fixtures.ReleaseCases;
import io.fireweed.it.served.Subject;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardWatchEventKinds;
import java.nio.file.WatchService;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/// `fireweed drill` as a process: what it prints, how it ends, what it leaves.
@Tag("restore")
@Tag("release")
class DrillCommandIT {
  private static final Duration RUN_LIMIT = Duration.ofMinutes(4);
  private static final int INTERRUPTED = 143;
  private static final int KILLED = 137;

  @TempDir Path temporary;
  private Path work;

  @BeforeEach
  void makeWorkDirectory() throws IOException {
    work = Files.createDirectory(temporary.resolve("work"));
  }

  private List<String> command(String... words) {
    List<String> all = new ArrayList<>(List.of("drill", "--work-dir=" + work));
    all.addAll(List.of(words));
    return Programs.command("fireweed.Fireweed", all);
  }

  private ProgramRun drill(String... words) {
    return ProgramRun.of(command(words), Map.of(), RUN_LIMIT);
  }

  private static List<String> names(Path directory) throws IOException {
    try (Stream<Path> entries = Files.list(directory)) {
      return entries.map(path -> path.getFileName().toString()).sorted().toList();
    }
  }

  @Test
  void withoutEtcdTheFilesAreProvenAndTheRestIsSaidToBeSkipped() throws IOException {
    ProgramRun run = ProgramRun.of(command(), Map.of("PATH", ""), RUN_LIMIT);
    assertThat(run.exitCode()).as("%s", run).isZero();
    assertThat(run.err()).isEmpty();
    assertThat(run.out())
        .contains("skipped: no etcd on the PATH")
        .contains("PROVEN ON FILES")
        .contains("no etcd was started on them");
    assertThat(names(work)).isEmpty();
  }

  @Test
  void withoutAnythingElseOurOwnMembersAreLostAndBroughtBack() throws IOException {
    Path etcd = Subject.OURS.programs().etcd();
    List<String> command = new ArrayList<>(command("--load=1s"));
    command.add(1, "-Dfireweed.programs=" + Objects.requireNonNull(etcd.getParent()));
    ProgramRun run = ProgramRun.of(command, Map.of(), RUN_LIMIT);
    assertThat(run.exitCode()).as("%s", run).isZero();
    assertThat(run.err()).isEmpty();
    assertThat(run.out())
        .contains("three members of Fireweed's own server")
        .contains("etcd      3.7.5, " + etcd + ", Fireweed's own server")
        .doesNotContain("members of etcd", "healthy: etcd")
        .contains("writes acknowledged")
        .contains("destroy the three members")
        .contains("read back by API")
        .contains("verdict   PROVEN: three members were destroyed and brought back")
        .doesNotContain("skipped");
    assertThat(names(work)).isEmpty();
  }

  @Test
  void jsonTellsEveryStep() {
    ProgramRun run = drill("--etcd=none", "-w", "json");
    assertThat(run.exitCode()).as("%s", run).isZero();
    assertThat(run.out().lines()).hasSize(1);
    assertThat(run.out())
        .startsWith("{\"verdict\":\"proven_on_files\",\"source\":{\"origin\":\"built-in snapshot")
        .contains("\"revision\":70,\"compact_revision\":30,\"hashkv\":1430871226,")
        .contains("{\"step\":\"verify\",\"member\":\"\",\"result\":\"passed\",")
        .contains("{\"step\":\"read_files\",\"member\":\"m3\",\"result\":\"passed\",")
        .contains("{\"step\":\"start\",\"member\":\"\",\"result\":\"skipped\",")
        .doesNotContain("\"kept\"");
  }

  @ParameterizedTest
  @EachRelease
  void withEtcdEverythingIsProven(String release) throws IOException {
    EtcdPrograms programs = EtcdPrograms.assume(release);
    ProgramRun run = drill("--etcd=" + programs.etcd(), "--load=1s");
    assertThat(run.exitCode()).as("%s", run).isZero();
    assertThat(run.out())
        .contains("etcd      " + programs.version())
        .doesNotContain("own server")
        .contains("verdict   PROVEN: ")
        .doesNotContain("skipped");
    assertThat(names(work)).isEmpty();
  }

  @Test
  void whatIsKeptCanBeUsed() throws IOException {
    ProgramRun run = drill("--etcd=none", "--keep");
    assertThat(run.exitCode()).as("%s", run).isZero();
    Path kept = work.resolve(names(work).getFirst());
    assertThat(run.out()).contains("kept      " + kept);
    assertThat(names(kept.resolve("members"))).containsExactly("m1", "m2", "m3");
    Path db = kept.resolve("members/m2/member/snap/db");
    ProgramRun again = drill(db.toString(), "--etcd=none");
    assertThat(again.exitCode()).as("%s", again).isZero();
    assertThat(db).exists();
  }

  @Test
  void aDamagedSourceIsTold() throws IOException {
    Path source = Fixtures.copyFile("v34-snapshot.db", temporary.resolve("backup.db"));
    try (RandomAccessFile file = new RandomAccessFile(source.toFile(), "rw")) {
      file.seek(9000);
      file.write('X');
    }
    ProgramRun run = drill(source.toString());
    assertThat(run.exitCode()).isEqualTo(3);
    assertThat(run.out()).contains("sha256 expected ").contains("verdict   DAMAGED");
    assertThat(names(work)).isEmpty();
    Files.write(source, new byte[4096]);
    ProgramRun none = drill(source.toString());
    assertThat(none.exitCode()).isEqualTo(3);
    assertThat(none.err()).startsWith("Error: ").doesNotContain("\tat ");
  }

  @Test
  void whatIsNotThereIsNotFound() throws IOException {
    for (String word : List.of("no-such-file.db", "--etcd=/no/such/etcd")) {
      ProgramRun run = drill(word);
      assertThat(run.exitCode()).as("%s", run).isEqualTo(5);
      assertThat(run.err()).startsWith("Error: open ");
    }
    Path empty = Files.createDirectory(temporary.resolve("empty"));
    assertThat(drill(empty.toString()).exitCode()).isEqualTo(5);
    assertThat(names(work)).isEmpty();
  }

  @Test
  void aFullDiskLeavesNothing() throws IOException {
    ProgramRun mount =
        ProgramRun.of(
            List.of("mount", "-t", "tmpfs", "-o", "size=384k", "tmpfs", work.toString()),
            Map.of(),
            RUN_LIMIT);
    Assumptions.assumeTrue(mount.exitCode() == 0, "a tmpfs cannot be mounted here");
    try {
      ProgramRun run = drill("--etcd=none");
      assertThat(run.exitCode()).as("%s", run).isEqualTo(1);
      assertThat(run.err()).contains("No space left on device").doesNotContain("\tat ");
      assertThat(names(work)).isEmpty();
    } finally {
      ProgramRun.of(List.of("umount", work.toString()), Map.of(), RUN_LIMIT);
    }
  }

  /// The moment is that in which the members have been started, and others around it.
  @ParameterizedTest
  @ValueSource(longs = {-400, -100, 0, 100, 300, 1000})
  @ReleaseCases({1, 3, 6})
  void anInterruptedDrillLeavesNoProcessAndNoDirectory(long millisAfterStart) throws Exception {
    EtcdPrograms programs = EtcdPrograms.assumeAny().getFirst();
    List<String> command = command("--etcd=" + programs.etcd());
    Path output = temporary.resolve("output");
    Process process =
        new ProcessBuilder(command)
            .redirectErrorStream(true)
            .redirectOutput(output.toFile())
            .start();
    if (millisAfterStart < 0) {
      Thread.sleep(500 + millisAfterStart);
    } else {
      Eventually.within(
          RUN_LIMIT, () -> "etcd started", () -> !members().isEmpty() || !process.isAlive());
      Thread.sleep(millisAfterStart);
    }
    process.destroy();
    assertThat(process.waitFor(30, TimeUnit.SECONDS)).isTrue();
    assertThat(process.exitValue()).isIn(INTERRUPTED, millisAfterStart > 0 ? 0 : INTERRUPTED);
    requireNoProcess();
    assertThat(names(work)).isEmpty();
    if (process.exitValue() != 0) {
      assertThat(Files.readString(output)).doesNotContain("Error");
    }
  }

  @Test
  void aDrillThatIsInterruptedWhileItMakesItsDirectoryRemovesIt() throws Exception {
    try (WatchService watcher = work.getFileSystem().newWatchService()) {
      work.register(watcher, StandardWatchEventKinds.ENTRY_CREATE);
      Process process =
          new ProcessBuilder(command("--etcd=none"))
              .redirectErrorStream(true)
              .redirectOutput(temporary.resolve("output").toFile())
              .start();
      boolean hasBegun = watcher.poll(RUN_LIMIT.toSeconds(), TimeUnit.SECONDS) != null;
      process.destroy();

      assertThat(process.waitFor(RUN_LIMIT)).isTrue();
      assertThat(hasBegun).isTrue();
      assertThat(names(work)).isEmpty();
    }
  }

  @Test
  void aKilledDrillLeavesNoProcessAndTheNextRemovesItsFiles() throws Exception {
    EtcdPrograms programs = EtcdPrograms.assumeAny().getFirst();
    Process process =
        new ProcessBuilder(command("--etcd=" + programs.etcd()))
            .redirectErrorStream(true)
            .redirectOutput(temporary.resolve("output").toFile())
            .start();
    Eventually.within(RUN_LIMIT, () -> "three members", () -> members().size() >= 3);
    process.destroyForcibly();
    assertThat(process.waitFor(30, TimeUnit.SECONDS)).isTrue();
    assertThat(process.exitValue()).isEqualTo(KILLED);
    try {
      requireNoProcess();
    } finally {
      members().forEach(pid -> ProcessHandle.of(pid).ifPresent(ProcessHandle::destroyForcibly));
    }
    assertThat(names(work)).hasSize(1);
    assertThat(drill("--etcd=none").exitCode()).isZero();
    assertThat(names(work)).isEmpty();
  }

  @ParameterizedTest
  @EnumSource(names = {"OURS", "ETCD_3_4", "ETCD_3_5", "ETCD_3_6", "ETCD_3_7"})
  @ReleaseCases({1, 5})
  void theMembersListenOnlyInAFolderThatNobodyElseCanEnter(Subject subject) throws Exception {
    Process process =
        new ProcessBuilder(command("--etcd=" + subject.programs().etcd(), "--load=10m"))
            .redirectErrorStream(true)
            .redirectOutput(temporary.resolve("output").toFile())
            .start();
    List<Path> folders = new ArrayList<>();
    try {
      Eventually.within(RUN_LIMIT, () -> "six listeners", () -> listeners().size() >= 6);
      assertThat(listeners()).allMatch(line -> line.matches("u_str .* m\\d:23(79|80) .*"));
      for (long pid : members()) {
        Path folder = Path.of("/proc/" + pid + "/cwd").toRealPath();
        assertThat(names(folder)).contains("m1:2379", "m3:2380");
        assertThat(Files.getAttribute(folder, "unix:mode")).isEqualTo(040700);
        folders.add(folder);
      }
    } finally {
      process.destroy();
      assertThat(process.waitFor(RUN_LIMIT)).isTrue();
    }
    assertThat(folders).isNotEmpty().noneMatch(Files::exists);
  }

  /// {@return a line of `ss` for each port and socket on which a member listens}
  private List<String> listeners() {
    List<Long> members = members();
    return ProgramRun.of(List.of("ss", "-Hlptx"), Map.of(), RUN_LIMIT)
        .out()
        .lines()
        .filter(line -> line.contains(" LISTEN "))
        .filter(line -> members.stream().anyMatch(pid -> line.contains("pid=" + pid + ",")))
        .toList();
  }

  private void requireNoProcess() {
    Eventually.within(RUN_LIMIT, () -> "no process, found " + members(), () -> members().isEmpty());
  }

  /// {@return the processes whose command names the work directory}
  private List<Long> members() {
    try (Stream<ProcessHandle> all = ProcessHandle.allProcesses()) {
      return all.filter(handle ->
              handle
                  .info()
                  .arguments()
                  .map(words -> Stream.of(words).anyMatch(this::isDataDir))
                  .orElse(false))
          .map(ProcessHandle::pid)
          .toList();
    }
  }

  private boolean isDataDir(String word) {
    return word.startsWith("--data-dir=" + work);
  }
}
