package io.fireweed.archive.timeline;

import io.fireweed.archive.catalog.ChainIndex;
import io.fireweed.archive.catalog.Folder;
import io.fireweed.archive.object.Head;
import io.fireweed.archive.object.ObjectKind;
import io.fireweed.archive.object.ObjectName;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/// A base, segment or tick, as a source of all rows of the revisions after `from` and up to `to`.
///
/// @param isDisputed whether the next witness of the object's chain had another hash
record SourceObject(Folder folder, ObjectName name, boolean isDisputed) {
  long from() {
    return name.from();
  }

  long to() {
    return name.to();
  }

  boolean isBase() {
    return name.kind() == ObjectKind.BASE;
  }

  boolean isTick() {
    return name.kind() == ObjectKind.TICK;
  }

  /// {@return the object's path in the store}
  String path() {
    return folder.path() + name;
  }

  boolean isBeside(SourceObject other) {
    return folder.path().equals(other.folder.path());
  }

  /// {@return the objects of a folder that belong to its history}
  ///
  /// A segment belongs if links lead to it from a base, or from it to a base or to the head. So the
  /// segments after a lost segment count, and a segment that was copied from another history does
  /// not.
  static List<SourceObject> of(Folder folder) {
    Set<ObjectName> linked = new HashSet<>(new ChainIndex(folder).objects());
    Set<ObjectName.Joint> reachable = new HashSet<>();
    folder.all(ObjectKind.BASE).forEach(base -> reachable.add(base.end()));
    folder.head().map(Head::newest).ifPresent(name -> reachable.addAll(ends(name)));
    for (ObjectName segment : folder.all(ObjectKind.SEGMENT).reversed()) {
      if (reachable.contains(segment.end())) {
        linked.add(segment);
        reachable.add(segment.start());
      }
    }
    Set<ObjectName> disputed = folder.disputed();
    return folder.objects().descendingKeySet().stream()
        .filter(name -> name.kind() == ObjectKind.TICK || linked.contains(name))
        .map(name -> new SourceObject(folder, name, disputed.contains(name)))
        .toList();
  }

  /// {@return the joints that the head confirms} They include the start of its newest segment,
  /// since that segment may be lost.
  private static List<ObjectName.Joint> ends(ObjectName newest) {
    return newest.kind() == ObjectKind.SEGMENT
        ? List.of(newest.start(), newest.end())
        : List.of(newest.end());
  }
}
