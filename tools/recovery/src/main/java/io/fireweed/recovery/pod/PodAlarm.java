package io.fireweed.recovery.pod;

import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.Finding;
import java.time.Duration;
import java.util.Optional;
import java.util.function.LongSupplier;

/// Decides when a pod that does not serve raises an alarm. Ordinary restarts, elections and joins
/// raise none. This class is thread-safe.
final class PodAlarm {
  /// A member that is merely not ready raises the alarm only after this multiple of `patience`.
  private static final int PATIENCE_FACTOR = 10;

  private final Duration patience;
  private final LongSupplier nanoTime;
  private Optional<Finding> reason = Optional.empty();
  private long unwellSinceNanos;
  private long causeSinceNanos;
  private Optional<Finding> raised = Optional.empty();

  /// @param patience how long one cause may last without an alarm
  PodAlarm(Duration patience, LongSupplier nanoTime) {
    this.patience = patience;
    this.nanoTime = nanoTime;
  }

  synchronized void note(Finding next) {
    if (reason.isEmpty()) {
      unwellSinceNanos = nanoTime.getAsLong();
    }
    if (reason.filter(last -> last.code() == next.code()).isEmpty()) {
      causeSinceNanos = nanoTime.getAsLong();
    }
    reason = Optional.of(next);
  }

  synchronized void clear() {
    reason = Optional.empty();
    raised = Optional.empty();
  }

  /// {@return the alarm, if it is raised} It stays raised until [#clear], but its reason may
  /// change.
  synchronized Optional<Finding> find() {
    if (reason.filter(this::isDue).isPresent()) {
      raised = reason;
    }
    return raised;
  }

  /// A reason whose hint is a command must itself have lasted for `patience`. Otherwise a short
  /// election during some other trouble would advise a recovery.
  private boolean isDue(Finding current) {
    long now = nanoTime.getAsLong();
    if (raised.isEmpty() && now - unwellSinceNanos >= PATIENCE_FACTOR * patience.toNanos()) {
      return true;
    }
    return current.code() == Code.MEMBER_NOT_READY
        ? raised.isPresent()
        : now - causeSinceNanos >= patience.toNanos();
  }
}
