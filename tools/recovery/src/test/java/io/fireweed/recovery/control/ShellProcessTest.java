package io.fireweed.recovery.control;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fireweed.client.ClientOptions;
import io.fireweed.fixtures.Eventually;
import io.fireweed.format.disk.LocalDisk;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.format.fault.UnavailableException;
import io.fireweed.format.text.ShellWord;
import io.fireweed.recovery.directory.DiskDirectories;
import io.fireweed.recovery.machine.Machine;
import io.fireweed.recovery.machine.Waiter;
import io.fireweed.settings.Settings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A start command that runs an etcd on another directory, which may be a second etcd.
@Tag("recovery")
class ShellProcessTest {
  private static final Duration PATIENCE = Duration.ofMinutes(2);

  /// Has the name and the open db by which an etcd is recognized.
  private static final String ETCD =
      """
      #!/bin/sh
      sleep 300 &
      trap 'kill $!' TERM
      exec 3<events/member/snap/db
      echo $$ >pid.new; mv pid.new pid
      wait
      """;

  @TempDir Path folder;

  private final List<String> said = new ArrayList<>();
  private final Waiter waiter =
      new Waiter(Duration.ofDays(1), line -> said.add(line.text()), new SkippedTime());

  private static final class SkippedTime implements Waiter.Time {
    private long nanos;

    @Override
    public long nanos() {
      return nanos;
    }

    @Override
    public void pause(Duration length) {
      nanos += length.toNanos();
    }
  }

  @BeforeEach
  void install() throws IOException {
    Files.createFile(Files.createDirectories(folder.resolve("events/member/snap")).resolve("db"));
    Files.setPosixFilePermissions(
        Files.writeString(folder.resolve("etcd"), ETCD),
        PosixFilePermissions.fromString("rwx------"));
  }

  @AfterEach
  void endEtcd() throws IOException {
    findEtcd().ifPresent(ProcessHandle::destroy);
  }

  @Test
  void anEtcdElsewhereIsStoppedOnlyAtTheSecondLook() throws IOException {
    ShellProcess process = start("exec ./etcd");

    look(process);

    assertThatThrownBy(() -> look(process))
        .isInstanceOf(RefusedException.class)
        .hasMessageContainingAll("has started etcd on", "events", "stopped again");
    assertThat(folder.resolve("stopped")).exists();
  }

  @Test
  void aCommandThatMayStillStartTheMemberIsNotStopped() throws IOException {
    ShellProcess process = start("./etcd; true");

    for (int i = 0; i < 4; i++) {
      look(process);
    }

    assertThat(said).filteredOn(line -> line.contains("has started etcd on")).hasSize(1);
    assertThat(folder.resolve("stopped")).doesNotExist();
  }

  @Test
  void anEtcdThatRanBeforeTheStartIsNotBlamed() throws IOException {
    ShellProcess _ = start("exec ./etcd");
    ShellProcess process = start("true");

    Eventually.within(
        PATIENCE,
        said::toString,
        () -> {
          try {
            look(process);
            return false;
          } catch (UnavailableException absent) {
            return true;
          }
        });

    assertThat(folder.resolve("stopped")).doesNotExist();
  }

  private ShellProcess start(String command) throws IOException {
    String enter = "cd " + ShellWord.of(folder) + "; ";
    Machine machine =
        new Machine(
            "x",
            new Settings.Cluster("prod", ClientOptions.of("http://127.0.0.1:1")),
            new Settings.Member(
                "m1",
                folder.resolve("main"),
                Optional.empty(),
                Optional.of(enter + command),
                Optional.of(enter + "touch stopped"),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                List.of()),
            folder,
            Map.of());
    LocalDisk disk = new LocalDisk();
    ShellProcess process =
        new ShellProcess(machine, disk, new DiskDirectories(disk, machine.place()), waiter);
    process.start();
    Eventually.within(PATIENCE, said::toString, () -> findEtcd().isPresent());
    return process;
  }

  private void look(ShellProcess process) throws IOException {
    waiter.sleep(Duration.ofSeconds(31));
    process.requireAlive();
  }

  private Optional<ProcessHandle> findEtcd() throws IOException {
    Path pid = folder.resolve("pid");
    return Files.exists(pid)
        ? ProcessHandle.of(Long.parseLong(Files.readString(pid).strip()))
        : Optional.empty();
  }
}
