package io.fireweed.recovery.pod;

import io.fireweed.format.disk.Disk;
import io.fireweed.format.disk.DiskFile;
import io.fireweed.format.disk.LocalDisk;
import io.fireweed.format.disk.LockMode;
import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.AdviceSink;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.host.Retry;
import io.fireweed.recovery.machine.Machine;
import io.fireweed.recovery.machine.Waiter;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Optional;

/// Lets only one command act in a pod at a time. An operator's command takes precedence over
/// `fireweed node run`, and over an earlier command.
///
/// The command that acts holds the lock `.turn`. An operator's command that wants the turn takes
/// the lock `.operator`. The acting command tests that lock whenever it pauses, and gives way if
/// the lock is taken. Both locks are released when their process exits.
public record CommandTurn(Machine machine) {
  private static final String TURN = ".turn";
  private static final String OPERATOR = ".operator";
  private static final Duration PAUSE = Duration.ofMillis(100);

  /// How long an operator's command tries to get the lock `.operator`. The acting command holds
  /// that lock for a moment each time it tests it.
  private static final Duration TEST_LIMIT = Duration.ofSeconds(3);

  /// A command gives way only between two steps, and one step may build a whole db.
  private static final Duration STEP_LIMIT = Duration.ofMinutes(10);

  /// Waits until the acting command has given way, and takes the turn. Outside a pod, this takes no
  /// lock.
  public Closeable takeForOperator() throws IOException {
    if (!machine.isPod()) {
      return () -> {};
    }
    try (Closeable _ = await(OPERATOR, TEST_LIMIT)) {
      return await(TURN, STEP_LIMIT);
    }
  }

  /// {@return the waiter for an operator's command that has the turn}
  ///
  /// In a pod, this waiter gives way to the operator's next command, because a command keeps
  /// running when its `kubectl exec` is interrupted.
  public Waiter waiter(Duration limit, AdviceSink say) {
    return machine.isPod()
        ? new Waiter(limit, say, new GivingWay.Clock(this, ChronoUnit.FOREVER.getDuration()))
        : new Waiter(limit, say);
  }

  /// {@return the turn, unless an operator's command has it or is waiting for it}
  Optional<Closeable> tryForLoop() throws IOException {
    Optional<Closeable> turn = tryLock(TURN);
    boolean mayKeep = false;
    try {
      mayKeep = turn.isPresent() && !isWantedByOperator();
      return mayKeep ? turn : Optional.empty();
    } finally {
      if (turn.isPresent() && !mayKeep) {
        turn.get().close();
      }
    }
  }

  /// Only the holder of the turn may call this, because the test takes the lock `.operator` for a
  /// moment, and any other caller would mistake that for an operator.
  boolean isWantedByOperator() throws IOException {
    Optional<Closeable> free = tryLock(OPERATOR);
    if (free.isPresent()) {
      free.get().close();
    }
    return free.isEmpty();
  }

  private Closeable await(String ending, Duration limit) throws IOException {
    Retry retry = Retry.every(PAUSE).within(limit);
    do {
      Optional<Closeable> lock = tryLock(ending);
      if (lock.isPresent()) {
        return lock.get();
      }
    } while (retry.again());
    throw new RefusedException(
        Code.ALREADY_RUNNING,
        "another fireweed node command is running in this pod",
        Advice.of("let it finish; to see what it waits for: ").run("fireweed recover status"));
  }

  private Optional<Closeable> tryLock(String ending) throws IOException {
    Disk disk = new LocalDisk();
    Path path = machine.workFile(ending);
    if (!disk.exists(path)) {
      disk.createDirectories(machine.workDir());
      Files.write(path, new byte[0]);
    }
    DiskFile file = disk.openWrite(path);
    try {
      file.lock(LockMode.EXCLUSIVE);
      return Optional.of(file::close);
    } catch (RefusedException held) {
      file.close();
      return Optional.empty();
    }
  }
}
