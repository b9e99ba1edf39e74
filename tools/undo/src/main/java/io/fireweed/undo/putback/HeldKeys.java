package io.fireweed.undo.putback;

import io.fireweed.format.fault.Advice;
import io.fireweed.format.schema.KeyValue;
import io.fireweed.format.text.Humanize;
import io.fireweed.format.wire.Bytes;
import io.fireweed.kubernetes.revival.Hazard;
import java.util.Optional;

/// The keys that a plan would take from the leases that hold them now. Such a key is usually a
/// lock, and its holder is alive: a key exists only as long as its lease.
final class HeldKeys {
  private Bytes first = Bytes.EMPTY;
  private long count;

  /// {@return whether carrying out a wish takes its key from a lease}
  static boolean isTaken(Wish wish, KeyValue now) {
    long wanted = wish.target().map(Wish.Content::lease).orElse(0L);
    // A reversal may take away a lease that the put-back gave to a key which had none.
    boolean isReversal = isReversed(wish.condition(), now);
    return now.lease() != 0 && now.lease() != wanted && !(isReversal && wanted == 0);
  }

  /// {@return whether the key still has what the reversed put-back has written}
  private static boolean isReversed(Wish.Condition condition, KeyValue now) {
    return switch (condition) {
      case Wish.Condition.Written written -> written.is(now.value());
      case Wish.Condition.Any(Optional<Wish.Condition.Written> written) ->
          written.filter(own -> own.is(now.value())).isPresent();
      case Wish.Condition.Seen _, Wish.Condition.Missing _ -> false;
    };
  }

  /// {@return the reason that the preview shows beside the key}
  String add(KeyValue now) {
    if (count++ == 0) {
      first = now.key();
    }
    return "held by the living lease " + Long.toHexString(now.lease());
  }

  Optional<Hazard> findHazard() {
    if (count == 0) {
      return Optional.empty();
    }
    return Optional.of(
        new Hazard(
            Hazard.Weight.GRAVE,
            first.toUtf8()
                + (count == 1 ? " is" : " and " + Humanize.count(count - 1, "more key") + " are")
                + " held by another living lease than at that point; a client that loses such a key can lose its lock or its leadership",
            Optional.of(
                Advice.of(
                    "to leave such keys alone, select the other keys with --key or a narrower --prefix"))));
  }
}
