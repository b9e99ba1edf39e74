package io.fireweed.undo.changes;

import io.fireweed.archive.timeline.WriteTime;
import io.fireweed.format.wire.Bytes;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.function.Predicate;

/// The groups that a deletion may join because it follows them closely.
///
/// A key joins only a group that began after its last write. So the revision before a group has the
/// last value of each of its keys.
final class Bursts {
  private static final long MAX_PAUSE_MILLIS = 5000;

  /// Where no agent has watched, a pause is also measured in revisions.
  private static final long MAX_PAUSE_REVISIONS = 1000;

  private static final int MAX_PLACES = 1000;
  private static final int MAX_GROUPS_A_PLACE = 8;

  /// Objects that the filter selects do not join those that it does not, and objects that
  /// Kubernetes creates and deletes by itself do not join others.
  private record Place(Bytes prefix, boolean isSelected, boolean isAutomatic) {}

  /// In each, the one that grew last comes last.
  private final SequencedMap<Place, List<Group>> recent = new LinkedHashMap<>(16, 0.75f, true);

  /// {@return the group that a deletion goes on with}
  ///
  /// @param written the revision of the last put of any of its keys
  Optional<Group> find(Step step, long written, Predicate<Group> isOpen) {
    Group best = null;
    int bestLength = -1;
    for (Group group : recent.getOrDefault(place(step), List.of())) {
      Bytes last = group.lastRoot.key();
      int length = Math.min(Cover.commonLength(last, step.key()), directoryLength(step.key()));
      boolean isBeside = length == directoryLength(step.key()) && length == directoryLength(last);
      if ((length > bestLength
              || (length == bestLength && best != null && group.keyCount >= best.keyCount))
          && written <= group.before
          // A script that walks a tree takes its keys in order.
          && (isBeside || last.compareTo(step.key()) < 0)
          && isSoonAfter(group.lastRoot, step)
          && isOpen.test(group)) {
        best = group;
        bestLength = length;
      }
    }
    return Optional.ofNullable(best);
  }

  /// Lets later deletions follow the last root of a group.
  void offer(Group group) {
    List<Group> groups = recent.computeIfAbsent(place(group.lastRoot), _ -> new ArrayList<>());
    groups.remove(group);
    groups.add(group);
    if (groups.size() > MAX_GROUPS_A_PLACE) {
      // Single deletions of other writers must not push out a burst that is under way.
      groups.remove(
          groups.subList(0, MAX_GROUPS_A_PLACE).stream()
              .min(
                  Comparator.comparing(
                      (Group one) -> one.keyCount > 1 && isSoonAfter(one.lastRoot, group.lastRoot)))
              .orElseThrow());
    }
    if (recent.size() > MAX_PLACES) {
      recent.pollFirstEntry();
    }
  }

  void clear() {
    recent.clear();
  }

  private static boolean isSoonAfter(Step earlier, Step later) {
    WriteTime one = earlier.seen();
    WriteTime other = later.seen();
    if (one.isExact() && other.isExact()) {
      return other.byMillis() - one.byMillis() <= MAX_PAUSE_MILLIS;
    }
    return later.revision() - earlier.revision() <= MAX_PAUSE_REVISIONS
        && (one.byMillis() == 0 || other.afterMillis() - one.byMillis() <= MAX_PAUSE_MILLIS);
  }

  /// {@return for an object its resource and namespace; for another key its top folder}
  private static Place place(Step step) {
    Bytes key = step.key();
    return new Place(
        step.object().isPresent() ? key.slice(0, directoryLength(key)) : topFolder(key),
        step.object().isPresent() && step.isSelected(),
        step.state().isAutomatic());
  }

  /// {@return the first folder of a key, or else its first byte}
  static Bytes topFolder(Bytes key) {
    for (int i = 1; i < key.length(); i++) {
      if (key.at(i) == '/') {
        return key.slice(0, i + 1);
      }
    }
    return key.slice(0, Math.min(1, key.length()));
  }

  static int directoryLength(Bytes key) {
    int length = key.length();
    while (length > 0 && key.at(length - 1) != '/') {
      length--;
    }
    return length;
  }
}
