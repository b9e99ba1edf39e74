package io.fireweed.kubernetes.value;

import io.fireweed.format.fault.CorruptException;
import io.fireweed.format.wire.Bytes;
import io.fireweed.kubernetes.key.ObjectKey;
import io.fireweed.kubernetes.meta.Encryption;
import java.util.Optional;

/// The forms of a [StoredValue].
enum Encoding {
  PROTOBUF,
  ENCRYPTED,
  JSON,
  CBOR;

  /// The API server writes one of these two fields first.
  private static final Bytes KIND_FIRST = Bytes.ofUtf8("{\"kind\":\"");

  private static final Bytes VERSION_FIRST = Bytes.ofUtf8("{\"apiVersion\":\"");

  /// A Secret is hidden under any key.
  static final Bytes SECRET_FIRST = Bytes.ofUtf8("{\"kind\":\"Secret\",\"apiVersion\":\"v1\"");

  static Optional<Encoding> find(Bytes key, Bytes value) {
    if (value.startsWith(Envelope.MAGIC)) {
      return Optional.of(PROTOBUF);
    }
    if (value.startsWith(Encryption.MAGIC)) {
      return Optional.of(ENCRYPTED);
    }
    boolean isJson = !value.isEmpty() && value.at(0) == '{';
    return (isJson || value.startsWith(CborTree.MAGIC))
            && (ObjectKey.findLikely(key).isPresent() || value.startsWith(SECRET_FIRST))
        ? Optional.of(isJson ? JSON : CBOR)
        : Optional.empty();
  }

  /// {@return nothing for JSON or CBOR that is no object of Kubernetes}
  ///
  /// @throws CorruptException if it is damaged, or beyond the limits
  Optional<StoredValue> read(Bytes value) {
    return switch (this) {
      case ENCRYPTED -> Optional.of(encrypted(value));
      case PROTOBUF -> Optional.of(Envelope.read(bounded(value)));
      case CBOR -> object(CborTree.read(bounded(value)));
      case JSON -> json(value);
    };
  }

  private static Optional<StoredValue> json(Bytes value) {
    try {
      return object(JsonTree.read(bounded(value), new Budget(), 1));
    } catch (CorruptException damage) {
      if (value.startsWith(KIND_FIRST) || value.startsWith(VERSION_FIRST)) {
        throw damage;
      }
      return Optional.empty();
    }
  }

  private static Optional<StoredValue> object(Node tree) {
    return tree instanceof Node.Mapping object && object.findText("apiVersion").isPresent()
        ? object.findText("kind").map(kind -> new StoredValue.Decoded(kind, object))
        : Optional.empty();
  }

  private static Bytes bounded(Bytes value) {
    if (value.length() > Budget.BYTES_MAX) {
      throw new CorruptException(
          "the value has "
              + value.length()
              + " bytes, and at most "
              + Budget.BYTES_MAX
              + " bytes are decoded");
    }
    return value;
  }

  private static StoredValue encrypted(Bytes value) {
    return Encryption.find(value)
        .map(found -> new StoredValue.Encrypted(found.provider(), found.keyName()))
        .orElseThrow(
            () -> new CorruptException("k8s:enc: is not followed by PROVIDER:VERSION:KEY:"));
  }
}
