package io.fireweed.store.http;

import io.fireweed.format.fault.Fault;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;

/// A secret that ends, fetched anew some minutes before it does.
public final class Renewed<T> {
  private static final Duration AHEAD = Duration.ofMinutes(5);

  /// @param end [Instant#MAX] if it has none
  public record Lasting<T>(T secret, Instant end) {
    @Override
    public String toString() {
      return "a secret until " + end;
    }
  }

  private final Supplier<Lasting<T>> source;
  private Optional<Lasting<T>> held = Optional.empty();
  private Instant due = Instant.MIN;

  public Renewed(Supplier<Lasting<T>> source) {
    this.source = source;
  }

  /// Drops the secret if it is the one that a server has rejected, so that a new one is fetched.
  public synchronized void dropIf(Predicate<T> wasRejected) {
    if (held.map(Lasting::secret).filter(wasRejected).isPresent()) {
      held = Optional.empty();
      due = Instant.MIN;
    }
  }

  /// While the old one still holds, a source that fails stops nothing.
  public synchronized T get() {
    Instant now = Instant.now();
    if (!now.isBefore(due)) {
      try {
        held = Optional.of(source.get());
      } catch (Fault failure) {
        if (held.filter(old -> old.end().isAfter(now)).isEmpty()) {
          throw failure;
        }
      }
      Instant end = held.orElseThrow().end();
      // One that has less time left is not asked for at every request.
      due =
          end.minus(AHEAD).isAfter(now)
              ? end.minus(AHEAD)
              : now.plus(Duration.between(now, end).dividedBy(2));
    }
    return held.orElseThrow().secret();
  }
}
