package io.fireweed.undo.changes;

import io.fireweed.format.schema.KeyValue;

/// A row, with what the [Scan] and the [Grouping] know about it.
///
/// @param step has the state of the key before the row
/// @param hash that of the key
/// @param state that of the key after a put, or before a deletion
/// @param cause what else is being deleted, if the row deletes or marks an object
/// @param isRevived whether it brings back an object that was deleted or terminating
record Edit(
    Step step, long hash, Type type, KeyValue row, KeyState state, Cause cause, boolean isRevived) {
  enum Type {
    PUT,
    /// The put that sets a deletion timestamp.
    MARK,
    /// A later put of an object that is terminating.
    TOUCH,
    DELETE
  }

  /// The uids of the objects whose deletion takes another with it; 0 for none.
  ///
  /// @param container its namespace or definition
  record Cause(long container, long owner) {
    static final Cause NONE = new Cause(0, 0);
  }

  boolean isRemoval() {
    return type == Type.MARK || type == Type.DELETE;
  }

  boolean isCreation() {
    return type == Type.PUT && row.version() == 1;
  }

  Act.Effect effect() {
    if (isRemoval()) {
      return Act.Effect.DELETED;
    }
    return isCreation() ? Act.Effect.CREATED : Act.Effect.CHANGED;
  }
}
