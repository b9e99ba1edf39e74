package io.fireweed.recovery.diagnosis;

import io.fireweed.host.Reminder;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/// How long a [Survey] waits for its sources.
final class Patience {
  /// An operator gets a diagnosis within a minute, which includes the start of the program.
  private static final Duration LONGEST = Duration.ofSeconds(50);

  /// After this time, members that accept connections and give no answer count as hanging.
  private static final Duration FOR_MEMBERS = Duration.ofSeconds(40);

  /// Each further look gives a member this much more time than the look before.
  private static final Duration MORE_FOR_EACH_LOOK = Duration.ofSeconds(10);

  private static final Duration FOR_REPOSITORY = Duration.ofSeconds(35);
  private static final Duration FOR_ONE_CALL = Duration.ofMillis(4500);
  private static final Duration AT_A_GLANCE = Duration.ofSeconds(3);

  private final long beganNanos = System.nanoTime();
  private final Optional<Consumer<String>> operator;

  private Patience(Optional<Consumer<String>> operator) {
    this.operator = operator;
  }

  /// For a program that runs beside the member, and looks again later anyway.
  static Patience forGlance() {
    return new Patience(Optional.empty());
  }

  /// @param say takes the lines that say what the survey waits for
  static Patience forOperator(Consumer<String> say) {
    return new Patience(Optional.of(say));
  }

  static Duration forRepositoryAlone() {
    return LONGEST;
  }

  Duration forRepository() {
    return operator.isPresent() ? FOR_REPOSITORY : FOR_ONE_CALL;
  }

  Duration forFirstCall() {
    return FOR_ONE_CALL;
  }

  Duration forLaterCall() {
    return operator.isPresent() ? FOR_ONE_CALL : AT_A_GLANCE;
  }

  /// {@return the time that a member has for its answers, after so many looks without them}
  Duration forAnotherLook(int lookCount) {
    Duration left = FOR_MEMBERS.minus(elapsed());
    return Collections.max(
        List.of(
            FOR_ONE_CALL,
            Collections.min(List.of(left, MORE_FOR_EACH_LOOK.multipliedBy(lookCount)))));
  }

  /// {@return the limit for work that may be long, such as reading a db}
  Duration forWork() {
    Duration left = LONGEST.minus(elapsed());
    return operator.isPresent() && left.compareTo(AT_A_GLANCE) > 0 ? left : AT_A_GLANCE;
  }

  /// {@return whether the members are asked again if the diagnosis is not sure yet} They always get
  /// a second chance, because the first one may have gone into the start of this program.
  boolean allowsAnotherLook(int lookCount) {
    Duration limit = lookCount == 1 ? LONGEST.minus(FOR_ONE_CALL) : FOR_MEMBERS.minus(FOR_ONE_CALL);
    return operator.isPresent() && elapsed().compareTo(limit) < 0;
  }

  void announceAnotherLook() {
    operator.ifPresent(say -> say.accept("waiting for members that run, but have not answered"));
  }

  Reminder waiting(String what) {
    return new Reminder(operator.orElse(_ -> {}), what);
  }

  private Duration elapsed() {
    return Duration.ofNanos(System.nanoTime() - beganNanos);
  }
}
