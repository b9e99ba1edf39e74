package io.fireweed.recovery.machine;

import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.AdviceSink;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.Finding;
import io.fireweed.format.fault.UnavailableException;
import io.fireweed.host.Reminder;
import io.fireweed.host.Waiting;
import java.io.IOException;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/// Paces a command that polls, enforces its timeout, and prints what it waits for. The pauses grow
/// with the length of the wait, and a long wait is printed again every [Reminder#INTERVAL].
public final class Waiter {
  private static final Duration SHORTEST_PAUSE = Duration.ofMillis(100);
  private static final Duration LONGEST_PAUSE = Duration.ofSeconds(5);

  private final Duration limit;
  private final AdviceSink say;
  private final Consumer<Finding> warn;
  private final Time time;
  private final long beganNanos;
  private final Set<String> warnings = ConcurrentHashMap.newKeySet();
  private Watch watch = () -> {};
  private Advice awaited = Advice.NONE;
  private long awaitedNanos;
  private long saidNanos;

  /// Throws if what is awaited can no longer happen.
  public interface Watch {
    void look() throws IOException;
  }

  /// A monotonic clock.
  public interface Time {
    long nanos();

    void pause(Duration length) throws IOException;
  }

  private record SystemTime() implements Time {
    @Override
    public long nanos() {
      return System.nanoTime();
    }

    @Override
    public void pause(Duration length) throws IOException {
      Waiting.pause(length);
    }
  }

  /// @param limit the timeout of the whole command
  /// @param say takes a line for the operator
  public Waiter(Duration limit, AdviceSink say) {
    this(limit, say, new SystemTime());
  }

  public Waiter(Duration limit, AdviceSink say, Time time) {
    this(limit, say, finding -> say.accept(finding.asWarning()), time);
  }

  private Waiter(Duration limit, AdviceSink say, Consumer<Finding> warn, Time time) {
    this.warn = warn;
    this.limit = limit;
    this.say = say;
    this.time = time;
    this.beganNanos = time.nanos();
  }

  /// {@return a waiter that never waits and prints nothing, but hands its warnings over}
  public static Waiter collecting(Consumer<Finding> warnings) {
    return new Waiter(Duration.ZERO, _ -> {}, warnings, new SystemTime());
  }

  /// {@return a waiter whose timeout begins now, and which does not repeat this waiter's warnings}
  public Waiter restarted() {
    Waiter next = new Waiter(limit, say, warn, time);
    next.warnings.addAll(warnings);
    return next;
  }

  /// Has every later pause begin with that look.
  public void watch(Watch look) {
    watch = look;
  }

  /// {@return how long the command has run}
  public Duration elapsed() {
    return Duration.ofNanos(time.nanos() - beganNanos);
  }

  /// Sleeps without regard to the timeout.
  public void sleep(Duration length) throws IOException {
    time.pause(length);
  }

  public void say(String line) {
    say.accept(line);
  }

  public void say(Advice line) {
    say.accept(line);
  }

  /// Prints a warning, unless it has been printed before.
  public void warn(Code code, String text) {
    warn(code, Advice.of(text));
  }

  public void warn(Code code, Advice text) {
    warn(new Finding(code, text, Advice.NONE));
  }

  /// Prints a warning with its hint, unless it has been printed before.
  public void warn(Finding warning) {
    if (warnings.add(warning.message())) {
      warn.accept(warning);
    }
  }

  /// Warns that a safety check could not run.
  public void warnSkipped(String text) {
    warn(Code.CHECK_SKIPPED, text);
  }

  public boolean isTimedOut() {
    return elapsed().compareTo(limit) >= 0;
  }

  /// Pauses before the caller polls again.
  ///
  /// @throws UnavailableException if the timeout has expired
  public void pause(String what) throws IOException {
    pause(Code.WAITING_FOR_MACHINES, what);
  }

  public void pause(Advice what) throws IOException {
    pause(Code.WAITING_FOR_MACHINES, what);
  }

  /// Pauses for a known cause. The code is printed, and is also the code of the exception at the
  /// timeout.
  public void pause(Code code, String what) throws IOException {
    pause(code, Advice.of(what));
  }

  public void pause(Code code, Advice what) throws IOException {
    pause(code, what, Advice.of("; all machines: ").run("fireweed recover status"));
  }

  /// Pauses in a command that follows no plan, so that the hint at the timeout does not refer to a
  /// plan.
  public void pauseWithoutPlan(Code code, String what) throws IOException {
    pauseWithoutPlan(code, Advice.of(what));
  }

  public void pauseWithoutPlan(Code code, Advice what) throws IOException {
    pause(code, what, Advice.NONE);
  }

  private void pause(Code code, Advice what, Advice more) throws IOException {
    watch.look();
    if (isTimedOut()) {
      throw new UnavailableException(
          code,
          Advice.of("--timeout is over while waiting ").and(what),
          Advice.of("run the same command again to go on").and(more).and(diagnosisFor(code, what)));
    }
    if (!what.equals(awaited)) {
      awaited = what;
      awaitedNanos = time.nanos();
      saidNanos = awaitedNanos;
      say(code.tag(Advice.of("waiting ").and(what)));
    } else if (time.nanos() - saidNanos >= Reminder.INTERVAL.toNanos()) {
      saidNanos = time.nanos();
      say(code.tag(Advice.of("still waiting ").and(what)).and(diagnosisFor(code, what)));
    }
    time.pause(
        Duration.ofNanos(
            Math.clamp(
                (time.nanos() - awaitedNanos) / 8,
                SHORTEST_PAUSE.toNanos(),
                LONGEST_PAUSE.toNanos())));
  }

  /// A wait for members may have a lasting cause, which `doctor` finds.
  private static Advice diagnosisFor(Code code, Advice what) {
    boolean hasAdvice = what.parts().stream().anyMatch(Advice.Command.class::isInstance);
    return !hasAdvice && (code == Code.NO_QUORUM || code == Code.MEMBER_NOT_READY)
        ? Advice.of("; to see what is wrong: ").run("fireweed doctor")
        : Advice.NONE;
  }
}
