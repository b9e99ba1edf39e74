package io.fireweed.kubernetes.value;

import io.fireweed.format.fault.CorruptException;
import io.fireweed.format.wire.Bytes;
import java.util.Optional;

/// JSON that any program may have stored, such as Patroni's configuration.
public final class PlainJson {
  private PlainJson() {}

  /// {@return the object that a value is, if it is one within the limits}
  public static Optional<Node.Mapping> find(Bytes value) {
    if (value.length() > Budget.BYTES_MAX
        || value.findUtf8().filter(text -> text.stripLeading().startsWith("{")).isEmpty()) {
      return Optional.empty();
    }
    try {
      return JsonTree.read(value, new Budget(), 1) instanceof Node.Mapping object
          ? Optional.of(object)
          : Optional.empty();
    } catch (CorruptException other) {
      return Optional.empty();
    }
  }
}
