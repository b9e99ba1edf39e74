package io.fireweed.recovery.node;

import io.fireweed.format.disk.Disk;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.format.fault.UnavailableException;
import io.fireweed.format.wire.Bytes;
import io.fireweed.host.Retry;
import io.fireweed.host.Waiting;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/// Stops and starts this machine's member, by the commands of the configuration.
final class ShellProcess implements MemberProcess {
  private static final Duration STOP_LIMIT = Duration.ofMinutes(2);

  /// Asking for a member's locks while it takes them would fail its start, so that is done seldom.
  private static final Duration LOOK_INTERVAL = Duration.ofSeconds(30);

  private static final int SHOWN_BYTES = 1500;

  private final Machine machine;
  private final Disk disk;
  private final Directories directories;
  private final Patience patience;
  private Optional<Process> starting = Optional.empty();
  private long lookedNanos = System.nanoTime();
  private int missCount;

  ShellProcess(Machine machine, Disk disk, Directories directories, Patience patience) {
    this.disk = disk;
    this.machine = machine;
    this.directories = directories;
    this.patience = patience;
  }

  /// A command may fail because nothing runs, so that is only told.
  @Override
  public void stop() throws IOException {
    Process command = launch(machine.member().stop().orElseThrow(), ".stop.log");
    Retry retry = Retry.every(Duration.ofMillis(20)).within(STOP_LIMIT);
    while (command.isAlive() || directories.isInUse()) {
      if (retry.isOver()
          || (!command.isAlive() && command.exitValue() != 0 && directories.isInUse())) {
        command.destroy();
        throw new RefusedException(
            "member.stop expected to stop the member on "
                + machine.place().dataDir()
                + ", found that it has not"
                + output(".stop.log"),
            "stop it, or correct member.stop; then run the command again");
      }
      Waiting.pause(retry.nextPause());
    }
    if (command.exitValue() != 0) {
      patience.say(
          "warning: member.stop expected to end with 0, found "
              + command.exitValue()
              + "; going on, since no member runs on "
              + machine.place().dataDir()
              + output(".stop.log"));
    }
  }

  /// The command is not waited for: systemd's returns only with a quorum.
  @Override
  public void start() throws IOException {
    if (!directories.isInUse()) {
      patience.say("starting " + machine.name());
      starting = Optional.of(launch(machine.member().start().orElseThrow(), ".start.log"));
      lookedNanos = System.nanoTime();
    }
  }

  @Override
  public List<RunningMember> running() {
    return RunningMember.all();
  }

  @Override
  public void requireAlive() throws IOException {
    boolean hasFailed =
        starting.filter(command -> !command.isAlive() && command.exitValue() != 0).isPresent();
    if (hasFailed || System.nanoTime() - lookedNanos > LOOK_INTERVAL.toNanos()) {
      lookedNanos = System.nanoTime();
      starting = starting.filter(Process::isAlive);
      missCount = directories.isInUse() || starting.isPresent() ? 0 : missCount + 1;
      if (missCount >= (hasFailed ? 1 : 2)) {
        throw new UnavailableException(
            "member.start expected to start a member on "
                + machine.place().dataDir()
                + ", found none running"
                + output(".start.log"),
            "see its log (journalctl -u etcd), check its --data-dir and the owner of that; then run the command again. If the directory is damaged: fireweed node join --directory ignore");
      }
    }
  }

  /// Output goes to a file: a member that inherits a pipe would die with this command.
  private Process launch(String command, String log) throws IOException {
    Path file = machine.workFile(log);
    disk.delete(file);
    disk.create(file).close();
    ProcessBuilder builder =
        new ProcessBuilder("/bin/sh", "-c", command)
            .redirectErrorStream(true)
            .redirectOutput(file.toFile());
    builder.environment().putAll(machine.environment());
    Process process = builder.start();
    process.getOutputStream().close();
    return process;
  }

  private String output(String log) throws IOException {
    try (InputStream in = Files.newInputStream(machine.workFile(log))) {
      in.skipNBytes(Math.max(0, Files.size(machine.workFile(log)) - SHOWN_BYTES));
      return new String(in.readNBytes(SHOWN_BYTES), StandardCharsets.UTF_8)
          .lines()
          .map(line -> "\n  " + Bytes.ofUtf8(line))
          .collect(Collectors.joining());
    } catch (NoSuchFileException none) {
      return "";
    }
  }
}
