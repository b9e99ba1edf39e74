package io.fireweed.kubernetes.meta;

import io.fireweed.format.wire.Bytes;
import java.util.List;
import java.util.Optional;

/// Takes the owners out of a stored object, and puts them in again.
///
/// The garbage collector remembers which owners it has found absent, and deletes what names one of
/// them. It leaves an object without owners alone.
public final class Ownership {
  private Ownership() {}

  /// {@return the value without owners; as it is, if it is no object}
  public static Bytes without(Bytes value) {
    if (Metadata.find(value).filter(metadata -> !metadata.owners().isEmpty()).isEmpty()) {
      return value;
    }
    return Envelope.holds(value)
        ? Envelope.withOwnersOf(value, Bytes.EMPTY)
        : JsonMetadata.find(value).orElseThrow().withOwners(value, Bytes.ofUtf8("[]"));
  }

  /// {@return a living value with the owners of its original} Nothing if it has them all, has found
  /// another owner, or is another object.
  public static Optional<Bytes> findRestored(Bytes living, Bytes original) {
    if (!Metadata.isOneObject(living, original)
        || Envelope.holds(living) != Envelope.holds(original)) {
      return Optional.empty();
    }
    List<Metadata.Owner> now = Metadata.find(living).orElseThrow().owners();
    List<Metadata.Owner> then = Metadata.find(original).orElseThrow().owners();
    if (now.size() >= then.size() || !then.containsAll(now)) {
      return Optional.empty();
    }
    return Optional.of(
        Envelope.holds(living)
            ? Envelope.withOwnersOf(living, original)
            : JsonMetadata.find(living)
                .orElseThrow()
                .withOwners(living, JsonMetadata.find(original).orElseThrow().owners(original)));
  }
}
