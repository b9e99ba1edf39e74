package io.fireweed.undo.changes;

import java.util.Optional;

/// A [Deletion] that may still grow.
final class Group {
  final long id;
  final long before;
  final Deletion.Beginning beginning;
  final Step first;
  Deletion.Kind kind;

  /// The last that went by itself, and not because of another.
  Step lastRoot;

  long keyCount;
  long terminatingCount;
  long lastRevision;
  Cover cover = Cover.NONE;

  /// How many of the keys that went by themselves have not come back.
  long missingCount;

  /// The last revision at which one of them came back.
  long returned;

  Optional<Deletion.Revoked> revoked = Optional.empty();

  /// Whether it has its place among the changes that are shown.
  boolean isPlaced;

  Group(long id, Deletion.Kind kind, Step first, long before, Deletion.Beginning beginning) {
    this.id = id;
    this.kind = kind;
    this.first = first;
    this.lastRoot = first;
    this.before = before;
    this.beginning = beginning;
    this.lastRevision = first.revision();
  }

  Deletion end() {
    return new Deletion(
        kind,
        first.key(),
        keyCount,
        terminatingCount,
        before,
        beginning,
        lastRevision,
        first.seen(),
        cover,
        (kind == Deletion.Kind.OBJECT || kind == Deletion.Kind.OBJECTS)
            && first.state().isAutomatic(),
        first.state().uid() != 0,
        missingCount == 0 ? returned : 0,
        revoked,
        Optional.empty());
  }
}
