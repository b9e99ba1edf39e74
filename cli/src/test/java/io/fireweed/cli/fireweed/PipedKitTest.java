package io.fireweed.cli.fireweed;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.fixtures.Fixtures;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/// A recovery kit that comes from a password manager, and never lies on a disk.
@Tag("restore")
@Execution(ExecutionMode.CONCURRENT)
class PipedKitTest {
  @TempDir Path folder;
  private Path repository;
  private String kit;

  @BeforeEach
  void saveOneKeyEncrypted() throws IOException {
    repository = folder.resolve("repo");
    kit = FireweedRun.of("init", repository, "--encrypt").requireExit(0).out();
    Path snapshot = Fixtures.copyFile("v34-snapshot.db", folder.resolve("db"));
    FireweedRun.piping(kit, "import", snapshot, repository, "--cluster", "prod", "-i", "-")
        .requireExit(0);
  }

  @Test
  void standardInputIsReadOnceForTwoPoints() {
    String point = repository + "@latest";

    FireweedRun.piping(kit, "diff", point, point, "--identity", "-").requireExit(0);

    assertThat(FireweedRun.piping("", "ls", point, "--identity", "-").requireExit(4).err())
        .contains("standard input has no AGE-SECRET-KEY");
  }

  @Tag("release")
  @Test
  @Timeout(value = 3, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
  void aPipeIsOpenedOnce() throws Exception {
    Path pipe = folder.resolve("pipe");
    BackedUp.shell("mkfifo " + pipe);
    FutureTask<Path> writer = new FutureTask<>(() -> Files.writeString(pipe, kit));
    Thread.ofPlatform().daemon().start(writer);
    String point = repository + "@latest";

    FireweedRun.of("diff", point, point, "--identity", pipe).requireExit(0);

    assertThat(writer.get()).isEqualTo(pipe);
  }

  @Test
  void adviceSaysKitInPlaceOfThePipe() {
    FireweedRun doctor =
        FireweedRun.piping(kit, "doctor", "-c", folder.resolve("none.yaml"), "-i", "-")
            .requireExit(5);

    assertThat(doctor.out())
        .startsWith("problem  reinstalled: ")
        .contains("backups  safe up to revision ", " --identity KIT\n")
        .doesNotContain("--identity -");
  }

  @Test
  void aPipeIsRefusedWhereItsPathWouldBeStored() {
    Path configuration = folder.resolve("fireweed.yaml");

    assertThat(
            List.of(
                FireweedRun.piping(
                    kit,
                    "init",
                    folder.resolve("copy"),
                    "--copy-from",
                    repository,
                    "-c",
                    configuration,
                    "-i",
                    "-"),
                FireweedRun.piping(
                    kit, "init", "--watch", repository, "-c", configuration, "-i", "-")))
        .allSatisfy(run -> assertThat(run.requireExit(2).err()).contains("cannot be a pipe"));
    assertThat(configuration).doesNotExist();
  }
}
