package io.fireweed.recovery.putback;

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
    // A reversal may remove what the put-back itself has created.
    return now.lease() != 0
        && wish.target()
            .map(target -> target.lease() != now.lease())
            .orElse(!(wish.condition() instanceof Wish.Condition.Written));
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
                + " held by another living lease than at that point; a client that loses such a key can lose its lock or its leadership"));
  }
}
