package io.fireweed.agent;

import io.fireweed.agent.status.AgentAlarm;
import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.AdviceSink;
import io.fireweed.format.fault.Fault;
import io.fireweed.host.CallLog;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Remembers since when a repeated task has been failing, and why. It logs each type of failure at
/// most once a minute, and logs when the task works again.
final class FailureTracker {
  private static final Duration LOG_INTERVAL = Duration.ofMinutes(1);

  private final AdviceSink log;
  private final String task;
  private final LongSupplier nanoTime;
  private Optional<Exception> last = Optional.empty();
  private long sinceNanos;

  /// When each type of failure was last logged. One cause may alternate between two types.
  private final Map<Class<?>, Long> loggedNanos = new HashMap<>();

  /// @param task what the log calls the task, such as `the backup`
  FailureTracker(AdviceSink log, String task) {
    this(log, task, System::nanoTime);
  }

  FailureTracker(AdviceSink log, String task, LongSupplier nanoTime) {
    this.nanoTime = nanoTime;
    this.log = log;
    this.task = task;
  }

  synchronized void failed(Exception failure) {
    long now = nanoTime.getAsLong();
    if (last.isEmpty()) {
      sinceNanos = now;
      loggedNanos.clear();
    }
    Long logged = loggedNanos.get(failure.getClass());
    if (logged == null || now - logged > LOG_INTERVAL.toNanos()) {
      loggedNanos.put(failure.getClass(), now);
      log.accept(Advice.of("warning: " + task + " failed: ").and(describe(failure)));
      CallLog.explain(failure);
    }
    last = Optional.of(failure);
  }

  private static Advice describe(Exception failure) {
    String text = AgentAlarm.describe(failure);
    return switch (failure) {
      case Fault fault ->
          Advice.of(fault.code().map(code -> code.tag(text)).orElse(text))
              .and(fault.hint().map(hint -> Advice.of("\nhint: ").and(hint)).orElse(Advice.NONE));
      case IOException _, UncheckedIOException _ -> Advice.of(text);
      // Any other exception is a bug, and a bug report needs the place in the code.
      default ->
          Advice.of(
              Stream.of(failure.getStackTrace())
                  .limit(3)
                  .map(frame -> frame.getFileName() + ":" + frame.getLineNumber())
                  .collect(Collectors.joining(", ", text + " (at ", ")")));
    };
  }

  /// Notes a success, and returns true if the task had been failing.
  boolean succeeded() {
    return succeeded("");
  }

  /// @param suffix is appended to the log line "... works again"
  synchronized boolean succeeded(String suffix) {
    boolean hadFailed = last.isPresent();
    last = Optional.empty();
    if (hadFailed) {
      log.accept(task + " works again" + suffix);
    }
    return hadFailed;
  }

  /// {@return the last failure, if the task has been failing for at least `time`}
  synchronized Optional<Exception> findLasting(Duration time) {
    if (nanoTime.getAsLong() - sinceNanos < time.toNanos()) {
      return Optional.empty();
    }
    return last;
  }
}
