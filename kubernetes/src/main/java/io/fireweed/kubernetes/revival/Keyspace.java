package io.fireweed.kubernetes.revival;

import io.fireweed.format.schema.KeyValue;
import io.fireweed.format.wire.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;

/// The keys of a point, or of a living cluster.
public interface Keyspace {
  /// Hands over those of some keys that exist.
  void find(List<Bytes> keys, Consumer<KeyValue> found);

  /// Hands over the keys with a prefix, in their order, for as long as `goesOn` says so.
  void scan(Bytes prefix, Predicate<KeyValue> goesOn);

  default Optional<KeyValue> find(Bytes key) {
    List<KeyValue> found = new ArrayList<>();
    find(List.of(key), found::add);
    return found.stream().findFirst();
  }

  default void forEach(Bytes prefix, Consumer<KeyValue> each) {
    scan(
        prefix,
        row -> {
          each.accept(row);
          return true;
        });
  }
}
