package io.fireweed.archive.store;

import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/// The environment that a store was given. An empty variable counts as not set.
record Variables(Map<String, String> values) {
  /// {@return the first of them that is set}
  Optional<String> find(String... names) {
    return Stream.of(names)
        .map(name -> values.getOrDefault(name, "").strip())
        .filter(value -> !value.isEmpty())
        .findFirst();
  }

  @Override
  public String toString() {
    return values.keySet().toString();
  }
}
