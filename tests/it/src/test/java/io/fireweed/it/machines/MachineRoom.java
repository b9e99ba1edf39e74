package io.fireweed.it.machines;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.fireweed.fixtures.ProgramRun;
import io.fireweed.it.Checkout;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/// The machines of one test. They end with this object, or at the latest with this JVM.
///
/// Each machine gets the processor time of five threads. Several of them starve the tests beside
/// them, so such a test says `@Isolated`.
///
/// `-Dmachines.save=DIR` keeps their disks at the end, also after a failure, and
/// `-Dmachines.load=DIR` starts from such disks. With `-Dmachines.keep=DIR` the machines live in
/// that folder and go on running for the next test, until `MACHINES=DIR .ci/machines down`.
public final class MachineRoom implements AutoCloseable {
  static final Duration PATIENCE = Duration.ofMinutes(15);

  private static final Optional<Path> KEPT =
      Optional.ofNullable(System.getProperty("machines.keep")).map(Path::of);

  private final Path folder;
  private final Thread endAtExit;

  /// The calling test is skipped where machines cannot run.
  public MachineRoom(Path folder) {
    this.folder = KEPT.orElse(folder);
    assumePossible("machines");
    endAtExit = new Thread(this::end);
    Runtime.getRuntime().addShutdownHook(endAtExit);
  }

  /// Skips the calling test, with the reason, if the `check` of a script in `.ci` fails.
  public void assumePossible(String script) {
    ProgramRun check = ProgramRun.of(commandLine(script, "check"), Map.of(), PATIENCE);
    assumeTrue(check.exitCode() == 0, check.err());
  }

  /// Runs a script of `.ci` for these machines. It must succeed.
  public void call(String script, String... arguments) {
    ProgramRun.of(commandLine(script, arguments), Map.of(), PATIENCE).requireSuccess();
  }

  /// {@return whether saved disks were named} Their machines then run.
  public boolean loadSaved() {
    Optional<String> saved = Optional.ofNullable(System.getProperty("machines.load"));
    saved.ifPresent(disks -> call("machines", "load", disks));
    return saved.isPresent();
  }

  public SystemdMachine machine(int number) {
    return new SystemdMachine(this, number);
  }

  /// {@return the folder that is `/mnt` on every machine}
  public Path shared() {
    return folder.resolve("shared");
  }

  List<String> commandLine(String script, String... arguments) {
    return Stream.concat(
            Stream.of(
                "env",
                "MACHINES=" + folder,
                Checkout.root().resolve(".ci").resolve(script).toString()),
            Stream.of(arguments))
        .toList();
  }

  private void end() {
    if (KEPT.isEmpty()) {
      call("machines", "down");
    }
  }

  @Override
  public void close() {
    try {
      Optional.ofNullable(System.getProperty("machines.save"))
          .ifPresent(disks -> call("machines", "save", disks));
    } finally {
      end();
      Runtime.getRuntime().removeShutdownHook(endAtExit);
    }
  }
}
