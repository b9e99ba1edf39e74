package io.fireweed.undo.changes;

import io.fireweed.archive.timeline.WriteTime;
import io.fireweed.format.wire.Bytes;
import io.fireweed.kubernetes.key.HelmRecord;
import java.util.List;
import java.util.Optional;

/// One thing that somebody did, which the manual calls a change. [ActWords] describes it.
///
/// @param name its first revision, whatever the period and the filter were; for a key that is
///   rewritten all the time, its first in the period
/// @param lastRevision that of its last write, or of the last deletion that followed from it
/// @param seen when it began
/// @param lastSeen when its last revision was written
/// @param manager the field manager, as Kubernetes has recorded it; empty if there is none
/// @param isPutBack whether it wrote earlier versions of objects
/// @param fields the most frequent first
/// @param hasMoreFields whether further fields have changed
public record Act(
    long name,
    long lastRevision,
    WriteTime seen,
    WriteTime lastSeen,
    String manager,
    Optional<Helm> helm,
    boolean isPutBack,
    Extent extent,
    List<Field> fields,
    boolean hasMoreFields)
    implements Change {
  public Act {
    fields = List.copyOf(fields);
  }

  /// What was done to a release.
  ///
  /// @param record the one that it created, or else the first that it wrote
  public record Helm(Action action, HelmRecord record) {}

  /// A command of Helm.
  public enum Action {
    INSTALL,
    /// Also a rollback, and an install over a kept history, if the record is encrypted.
    UPGRADE,
    ROLLBACK,
    UNINSTALL,
    /// Only records were written or deleted, as by `helm test` or by hand.
    OTHER
  }

  /// What an act did to a key.
  public enum Effect {
    CREATED,
    CHANGED,
    DELETED
  }

  /// The keys that the filter selects, each counted once. A Helm action is selected whole, and the
  /// records of its release are not counted.
  ///
  /// @param first the first few; if only consequences are selected, the key that caused them
  /// @param kinds in the order of their first writes; none for plain keys
  /// @param namespaces the first two
  /// @param commonPrefix what all keys begin with
  /// @param consequenceCount how many objects Kubernetes deleted because of it
  /// @param unselectedCount how many of its own keys the filter does not select
  public record Extent(
      List<Item> first,
      long createdCount,
      long changedCount,
      long deletedCount,
      List<KindCount> kinds,
      List<String> namespaces,
      long namespaceCount,
      Bytes commonPrefix,
      long consequenceCount,
      long unselectedCount) {
    public Extent {
      first = List.copyOf(first);
      kinds = List.copyOf(kinds);
      namespaces = List.copyOf(namespaces);
    }

    public long count() {
      return createdCount + changedCount + deletedCount;
    }
  }

  public record Item(Bytes key, Effect effect) {}

  /// @param kind such as `NetworkPolicy`
  /// @param resource such as `networkpolicies`
  public record KindCount(String kind, String resource, long count) {}

  /// A field that has changed in one or more objects, or the value of a plain key. The texts are
  /// short, and fit for a terminal.
  ///
  /// @param before in the first of those objects; nothing if the field was added
  /// @param after nothing if the field was removed
  /// @param isUniform whether all of them have these two values
  public record Field(
      String path,
      Optional<String> before,
      Optional<String> after,
      long count,
      boolean isUniform) {}
}
