package io.fireweed.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.fixtures.Eventually;
import io.fireweed.fixtures.OwnJvm;
import io.fireweed.fixtures.ProgramRun;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// Runs [EightCalls] and looks at what it did besides.
final class ColdProcess {
  private static final Duration PATIENCE = Duration.ofMinutes(3);

  private ColdProcess() {}

  static void isSilentAndLeavesNothing(ObjectStoreContract test, String... foreignClasses)
      throws IOException {
    Path temporary = Files.createDirectory(test.scratch.resolve("temporary"));
    Path classes = test.scratch.resolve("classes");
    Path children = test.scratch.resolve("children");
    List<String> command = new ArrayList<>(OwnJvm.command());
    command.addAll(
        List.of(
            "-XX:TieredStopAtLevel=1",
            "-Djava.io.tmpdir=" + temporary,
            "-Xlog:class+load:file=" + classes,
            // As the launchers do.
            "-Dslf4j.provider=org.slf4j.helpers.NOP_FallbackServiceProvider",
            "-Dslf4j.internal.verbosity=WARN",
            "-cp",
            OwnJvm.classPath(),
            EightCalls.class.getName(),
            test.store.location(),
            children.toString()));
    // A store must not depend on the folder that TMPDIR names.
    ProgramRun run =
        ProgramRun.of(command, test.with("TMPDIR", temporary + "/none"), PATIENCE).requireSuccess();
    assertThat(run.out() + run.err()).isEmpty();
    assertThat(temporary).isEmptyDirectory();
    assertThat(Files.readAllLines(classes))
        .noneMatch(line -> Stream.of(foreignClasses).anyMatch(line::contains));
    for (String pid : Files.readAllLines(children)) {
      Eventually.within(
          PATIENCE,
          () -> "the end of process " + pid,
          () ->
              ProcessHandle.of(Long.parseLong(pid))
                  .flatMap(child -> child.info().command())
                  .isEmpty());
    }
  }
}
