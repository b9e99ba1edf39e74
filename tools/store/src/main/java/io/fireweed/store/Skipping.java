package io.fireweed.store;

import java.util.Optional;

/// Tells a store which ranges of names its caller does not need, while a list is being made.
///
/// It may learn from the names that it is asked about, which come in any order and more than once.
/// A name that it has skipped once stays skipped.
@FunctionalInterface
public interface Skipping {
  Skipping NOTHING = (_, _) -> Optional.empty();

  /// {@return if a file is not needed, a later name in its folder up to which no file is needed}
  ///
  /// @param folder empty, or ending with `/`
  Optional<String> findEnd(String folder, String file);

  /// {@return the same for whole names, with their folder}
  default Optional<String> findEnd(String name) {
    String folder = name.substring(0, name.lastIndexOf('/') + 1);
    return findEnd(folder, name.substring(folder.length())).map(folder::concat);
  }
}
