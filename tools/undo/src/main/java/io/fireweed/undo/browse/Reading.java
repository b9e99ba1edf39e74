package io.fireweed.undo.browse;

import io.fireweed.archive.health.Gap;
import io.fireweed.undo.changes.Activity;
import io.fireweed.undo.changes.Deletion;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/// What the rows of a period tell.
///
/// @param until later changes were not read
/// @param isToEnd whether there were none
/// @param deletions the largest, in no order
/// @param droppedCount how many smaller ones are left out
/// @param warnings what is missing or in doubt
public record Reading(
    Instant until,
    boolean isToEnd,
    Activity activity,
    List<Deletion> deletions,
    long droppedCount,
    List<Gap> gaps,
    List<String> warnings) {
  /// From so many keys on, a deletion stands out.
  private static final int BURST_KEYS = 20;

  /// The one that matters least comes first.
  public static final Comparator<Deletion> WEIGHT =
      Comparator.comparing(Reading::isBurst)
          .thenComparingLong(deletion -> deletion.keyCount() + deletion.terminatingCount())
          .thenComparingLong(Deletion::lastRevision);

  public Reading {
    deletions = List.copyOf(deletions);
    gaps = List.copyOf(gaps);
    warnings = List.copyOf(warnings);
  }

  /// {@return whether a deletion is large or far-reaching}
  public static boolean isBurst(Deletion deletion) {
    return deletion.kind() == Deletion.Kind.NAMESPACE
        || deletion.kind() == Deletion.Kind.DEFINITION
        || deletion.keyCount() + deletion.terminatingCount() >= BURST_KEYS;
  }

  /// {@return the folder that held its keys}
  public static Place placeOf(Deletion deletion) {
    Optional<Place.Kind> kind = deletion.findObject().map(Place::kindOf);
    return switch (deletion.kind()) {
      case NAMESPACE, OBJECT, OBJECTS ->
          new Place.Namespace(kind.map(Place.Kind::namespace).orElse(""));
      case DEFINITION -> new Place.Objects();
      case TRANSACTION, BURST, LEASE -> Place.folderOf(deletion.cover().commonPrefix());
    };
  }
}
