package io.fireweed.agent;

import io.fireweed.agent.status.Trouble;
import io.fireweed.format.fault.Fault;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/// Work that is tried again and again: since when it fails, and why. The log hears of a failure
/// once a minute.
final class Failing {
  private static final Duration REPEAT = Duration.ofMinutes(1);

  private final Consumer<String> log;
  private final String what;
  private Optional<Exception> last = Optional.empty();
  private long sinceNanos;
  private long toldNanos;

  /// @param what fails, such as `the backup`
  Failing(Consumer<String> log, String what) {
    this.log = log;
    this.what = what;
  }

  synchronized void failed(Exception failure) {
    long now = System.nanoTime();
    if (last.isEmpty()) {
      sinceNanos = now;
    }
    if (last.filter(before -> before.getClass().equals(failure.getClass())).isEmpty()
        || now - toldNanos > REPEAT.toNanos()) {
      toldNanos = now;
      log.accept(
          "warning: "
              + what
              + " failed: "
              + Trouble.told(failure)
              + (failure instanceof Fault fault
                  ? fault.hint().map(hint -> "\nhint: " + hint).orElse("")
                  : failure instanceof IOException
                      ? ""
                      : " at " + Stream.of(failure.getStackTrace()).limit(3).toList()));
    }
    last = Optional.of(failure);
  }

  /// {@return whether it had failed before}
  boolean succeeded() {
    return succeeded("");
  }

  /// @param reservation what the log hears besides
  synchronized boolean succeeded(String reservation) {
    boolean hadFailed = last.isPresent();
    last = Optional.empty();
    if (hadFailed) {
      log.accept(what + " works again" + reservation);
    }
    return hadFailed;
  }

  /// {@return the last failure, if nothing has succeeded for so long}
  synchronized Optional<Exception> findLasting(Duration time) {
    return last.filter(_ -> System.nanoTime() - sinceNanos >= time.toNanos());
  }
}
