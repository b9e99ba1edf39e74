package io.fireweed.it.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.fireweed.cli.fireweed.Fireweed;
import io.fireweed.fixtures.Eventually;
import io.fireweed.fixtures.OwnJvm;
import io.fireweed.fixtures.ProgramRun;
import io.fireweed.fixtures.Unencrypted;
import io.fireweed.format.fault.Code;
import io.fireweed.it.cluster.Kind;
import io.fireweed.it.fault.SmallDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/// A work directory that is full, or that two users write to.
@Tag("backup")
@Tag("release")
@Execution(ExecutionMode.CONCURRENT)
@Timeout(600)
class WorkDirectoryIT {
  private static final int USER = 4321;
  @TempDir Path folder;

  @BeforeEach
  void needsRoot() throws IOException {
    assumeTrue(Files.getAttribute(folder, "unix:uid").equals(0), "needs root");
  }

  private static List<Path> tree(Path top) throws IOException {
    try (Stream<Path> all = Files.walk(top)) {
      return all.toList();
    }
  }

  private static void requireUsers(Path top) throws IOException {
    for (Path path : tree(top)) {
      assertThat(Files.getAttribute(path, "unix:uid")).as(path.toString()).isEqualTo(USER);
    }
  }

  private static Path job(Saver saver) throws IOException {
    return tree(saver.workDir).get(1);
  }

  @Test
  void whatRootWritesBelongsToTheOwnerOfTheDirectory() throws IOException {
    try (Site site = new Site(folder, Kind.GO, 1)) {
      Saver saver = new Saver(folder, site.urls());
      site.client().put("a", "1");
      saver.backup();
      // Now the directory is as an earlier release left it.
      Files.setAttribute(saver.workDir, "unix:uid", USER);
      long revision = site.client().put("a", "2");
      saver.backup();
      requireUsers(saver.workDir);

      Path standby =
          Files.setAttribute(Files.createDirectory(folder.resolve("standby")), "unix:uid", USER);
      saver.settings = "standby: {dir: '" + standby + "'}";
      try (RunningAgent agent = saver.agent()) {
        agent.awaitWatching(revision);
        Eventually.within(
            Duration.ofMinutes(3), agent::log, () -> Files.exists(standby.resolve("prod/mark")));
        Files.move(folder.resolve("repo"), folder.resolve("away"));
        site.client().put("a", "3");
        Path spool = job(saver).resolve("spool/prod");
        Eventually.within(Duration.ofMinutes(3), agent::log, () -> Files.exists(spool));
      }
      requireUsers(saver.workDir);
      requireUsers(standby);
    }
  }

  /// Root without capabilities is refused as any user is, but can still read the class path.
  private static ProgramRun backUpUnprivileged(Saver saver) throws IOException {
    List<String> command =
        new ArrayList<>(List.of("env", "setpriv", "--bounding-set=-all", "--inh-caps=-all"));
    command.addAll(OwnJvm.command());
    command.addAll(
        List.of(
            "-XX:TieredStopAtLevel=1",
            "-cp",
            OwnJvm.classPath(),
            Fireweed.class.getName(),
            "backup",
            "-c",
            saver.configuration()));
    ProgramRun run = ProgramRun.of(command, Unencrypted.VARIABLES, Duration.ofMinutes(5));
    assumeTrue(!run.err().contains("setpriv"), "setpriv does not work here");
    return run;
  }

  @Test
  void filesThatAnotherUserLeftDoNotStopBackups() throws IOException {
    try (Site site = new Site(folder, Kind.GO, 1)) {
      Saver saver = new Saver(folder, site.urls());
      site.client().put("a", "1");
      saver.backup();
      Path job = job(saver);
      for (Path file : tree(job)) {
        if (Files.isRegularFile(file) && !file.endsWith("lock")) {
          Files.setAttribute(file, "unix:uid", USER);
        }
      }
      site.client().put("a", "2");
      ProgramRun run = backUpUnprivileged(saver).requireSuccess();
      assertThat(run.out() + run.err()).contains("another user left files");
      assertThat(saver.contents("@latest").pairs()).containsExactly("a=2");
      assertThat(saver.folders()).hasSize(1);

      Files.setAttribute(job, "unix:uid", USER);
      assertThat(backUpUnprivileged(saver).err())
          .contains("work directory", "permission denied", "chown -hR")
          .doesNotContain("Exception");
    }
  }

  @Test
  void aFullDiskIsNotBlamedOnTheStore() throws IOException {
    try (Site site = new Site(folder, Kind.GO, 1);
        SmallDisk _ = SmallDisk.assume(folder.resolve("small"), "80m")) {
      Saver saver = new Saver(folder, site.urls());
      saver.workDir = folder.resolve("small");
      Path ballast = saver.workDir.resolve("ballast");
      try (RunningAgent agent = saver.agent()) {
        agent.awaitWatching(site.client().put("a", "1"));
        // What the agent deletes meanwhile would make room again.
        Eventually.within(
            Duration.ofMinutes(3),
            agent::log,
            () -> {
              fill(ballast);
              site.client().put("a", "2");
              return agent.log().contains("alarm failing");
            });
        assertThat(saver.command().err()).contains("backup.work-dir");
        assertThat(agent.log())
            .contains("backup.work-dir")
            .doesNotContain(Code.STORAGE_UNREACHABLE.tag(), "Exception");
        Files.delete(ballast);
        agent.await(RunningAgent.stored(site.client().put("a", "3")));
      }
      fill(ballast);
      assertThat(saver.command().err()).contains("backup.work-dir");
    }
  }

  private static void fill(Path ballast) {
    assertThatThrownBy(
            () -> {
              for (int mebibytes = 0; mebibytes < 100; mebibytes++) {
                Files.write(
                    ballast,
                    new byte[1 << 20],
                    StandardOpenOption.CREATE,
                    StandardOpenOption.APPEND);
              }
            })
        .isInstanceOf(IOException.class);
  }
}
