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

/// Lets an operator's command in a pod go before `fireweed node run`, and before an earlier
/// command.
///
/// Whoever acts holds the lock `.turn`. An operator who wants it holds the lock `.operator`, at
/// which the other gives up what it waits for. Both locks end with their process.
public record CommandTurn(Machine machine) {
  private static final String TURN = ".turn";
  private static final String OPERATOR = ".operator";
  private static final Duration PAUSE = Duration.ofMillis(100);

  /// Whoever acts holds the operator's lock for a moment whenever it tests it.
  private static final Duration TEST_LIMIT = Duration.ofSeconds(3);

  /// A command gives way only between two steps, and one step may build a whole db.
  private static final Duration STEP_LIMIT = Duration.ofMinutes(10);

  /// {@return the turn, once its holder has given it up} Outside a pod, this takes no lock.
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
  /// In a pod it gives way to the next command, because a command goes on when its
  /// `kubectl exec` is interrupted.
  public Waiter waiter(Duration limit, AdviceSink say) {
    return machine.isPod()
        ? new Waiter(limit, say, new GivingWay.Clock(this, ChronoUnit.FOREVER.getDuration()))
        : new Waiter(limit, say);
  }

  /// {@return the turn, unless an operator has it or wants it}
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

  /// Only the holder of the turn may ask, because asking takes the operator's lock for a moment.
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
