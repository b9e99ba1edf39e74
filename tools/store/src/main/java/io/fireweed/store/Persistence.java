package io.fireweed.store;

import java.util.function.Consumer;

/// Which requests wait for minutes for a store that fails, where all others give up in seconds.
///
/// @param say takes a line for the operator when a wait begins, from any thread
public record Persistence(Scope scope, Consumer<String> say) {
  /// For a check, whose caller asks again.
  public static final Persistence NONE = new Persistence(Scope.NOTHING, _ -> {});

  /// What is worth waiting for. A store that has never answered is not.
  public enum Scope {
    NOTHING,
    /// What would begin again at its first byte: a large upload, and reading it back.
    LARGE_OBJECTS,
    /// Every download too, since a person waits for all of them.
    DOWNLOADS,
    /// Lists and small writes too, for a command that does not ask again by itself.
    EVERYTHING
  }
}
