package io.fireweed.undo.changes;

import io.fireweed.archive.timeline.WriteTime;
import io.fireweed.format.wire.Bytes;
import io.fireweed.kubernetes.author.Version;
import io.fireweed.kubernetes.key.ObjectKey;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/// An [Act] that may still grow.
final class Draft {
  private static final int MAX_ITEMS = 10;

  final long name;
  final WriteTime seen;
  final boolean isPutBack;
  String manager;
  Optional<Act.Helm> helm = Optional.empty();
  long lastRevision;
  WriteTime lastSeen;

  /// The name of the first act of the script to which it may belong, if a backup has cut that.
  long script;

  /// Whether it is that of one of the [SteadyKeys].
  boolean isOfSteadyKey;

  /// Whether it has deleted an object, whose dependants may follow much later.
  boolean hasRemovedObjects;

  /// Whether it has its place among the changes that are shown.
  boolean isPlaced;

  private final Act.Item origin;
  private final List<Act.Item> first = new ArrayList<>();
  private final Map<String, Act.KindCount> kinds = new LinkedHashMap<>();
  private final Set<String> namespaces = new LinkedHashSet<>();
  private final FieldSums fields = new FieldSums();
  private long createdCount;
  private long changedCount;
  private long deletedCount;
  private long consequenceCount;
  private long unselectedCount;
  private Bytes commonPrefix = Bytes.EMPTY;

  Draft(Deed deed) {
    this.name = deed.edit().step().revision();
    this.seen = deed.stamp().best();
    this.lastSeen = seen;
    this.script = name;
    this.isPutBack = deed.isPutBack();
    this.manager = isPutBack ? "" : deed.manager();
    this.origin = new Act.Item(deed.edit().step().key(), deed.effect());
  }

  /// {@return whether a write counts for it} Half of a Helm action would be of no use.
  boolean selects(Step step) {
    return step.isSelected() || helm.isPresent();
  }

  /// Counts a key.
  ///
  /// @param known what this act has done to the key, unless another has written it since
  /// @return what it has done to the key in all
  Act.Effect add(Deed deed, Optional<Act.Effect> known) {
    Step step = deed.edit().step();
    Optional<Act.Effect> earlier =
        isOfSteadyKey ? first.stream().findFirst().map(Act.Item::effect) : known;
    Act.Effect effect = earlier.filter(_ -> !deed.edit().isRemoval()).orElse(deed.effect());
    if (!selects(step)) {
      unselectedCount += earlier.isEmpty() ? 1 : 0;
      return effect;
    }
    count(effect, 1);
    earlier.ifPresentOrElse(was -> count(was, -1), () -> note(deed));
    first.replaceAll(
        item -> item.key().equals(step.key()) ? new Act.Item(item.key(), effect) : item);
    // Each plain key has a path of its own, so none can add to a sum once the list is full.
    if (step.object().isPresent() || !fields.hasMore()) {
      deed.fields().get().forEach(fields::add);
    }
    return effect;
  }

  /// Takes over a later act of the same key.
  void addAll(Draft later) {
    fields.addAll(later.fields);
  }

  long selectedCount() {
    return createdCount + changedCount + deletedCount;
  }

  long keyCount() {
    return selectedCount() + unselectedCount;
  }

  boolean hasPutOneKey() {
    return keyCount() == 1 && deletedCount == 0;
  }

  void addConsequence(Step step) {
    consequenceCount += selects(step) ? 1 : 0;
  }

  private void count(Act.Effect effect, int more) {
    switch (effect) {
      case CREATED -> createdCount += more;
      case CHANGED -> changedCount += more;
      case DELETED -> deletedCount += more;
    }
  }

  private void note(Deed deed) {
    Step step = deed.edit().step();
    commonPrefix = first.isEmpty() ? step.key() : Cover.common(commonPrefix, step.key());
    if (first.size() < MAX_ITEMS) {
      first.add(new Act.Item(step.key(), deed.effect()));
    }
    if (step.object().isPresent()) {
      ObjectKey object = step.object().get();
      String kind = deed.version().map(Version::kind).orElseGet(() -> guessKind(object));
      kinds.merge(
          object.group() + "/" + object.resource(),
          new Act.KindCount(kind, object.resource(), 1),
          (sum, _) -> new Act.KindCount(sum.kind(), sum.resource(), sum.count() + 1));
      if (!object.namespace().isEmpty()) {
        namespaces.add(object.namespace());
      }
    }
  }

  private static String guessKind(ObjectKey object) {
    String word = object.told().split("[./]", 2)[0];
    return word.isEmpty()
        ? word
        : word.substring(0, 1).toUpperCase(Locale.ROOT) + word.substring(1);
  }

  Act end() {
    return new Act(
        name,
        lastRevision,
        seen,
        lastSeen,
        manager,
        helm,
        isPutBack,
        new Act.Extent(
            first.isEmpty() ? List.of(origin) : first,
            createdCount,
            changedCount,
            deletedCount,
            List.copyOf(kinds.values()),
            namespaces.stream().limit(2).toList(),
            namespaces.size(),
            commonPrefix,
            consequenceCount,
            unselectedCount),
        fields.fields(),
        fields.hasMore());
  }
}
