package io.fireweed.undo.revert;

import io.fireweed.format.schema.KeyValue;
import io.fireweed.format.wire.Bytes;
import io.fireweed.kubernetes.key.ObjectFilter;
import io.fireweed.kubernetes.key.ObjectKey;
import io.fireweed.kubernetes.meta.Metadata;
import io.fireweed.kubernetes.revert.Structures;
import io.fireweed.kubernetes.revival.Keyspace;
import io.fireweed.undo.changes.Act;
import io.fireweed.undo.changes.ActWrites;
import io.fireweed.undo.changes.ChangeFilter;
import io.fireweed.undo.changes.CommandWords;
import io.fireweed.undo.changes.Write;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/// The keys that somebody's own writes have touched. What Kubernetes deleted in consequence is not
/// among them, because it comes back with its owner. It is if nothing else of a change is selected.
final class Touches {
  private static final int SAMPLE_KEYS = 64;
  private static final int MAX_NAMESPACES = 10;

  private final ActWrites change;
  private final Keyspace living;
  private final Set<Long> skippedActs;
  private final Set<Long> actsWithOnlyConsequences;
  private final Map<Bytes, Integer> writeCounts = new HashMap<>();
  private final Map<String, Boolean> isApiRoot = new HashMap<>();
  private final List<Touch> objects = new ArrayList<>();
  private final List<Bytes> plainSample = new ArrayList<>();
  private Bytes plainPrefix = Bytes.EMPTY;
  private long firstRevision = Long.MAX_VALUE;

  /// The first revision in which a single change deleted a plain key.
  private long firstDeletion = Long.MAX_VALUE;

  Touches(ActWrites change, List<HelmRollback> rollbacks, Keyspace living) throws IOException {
    this.change = change;
    this.living = living;
    this.skippedActs =
        rollbacks.stream().flatMap(one -> one.acts().stream()).collect(Collectors.toSet());
    this.actsWithOnlyConsequences =
        change.acts().stream()
            .filter(act -> act.helm().isEmpty() && act.extent().count() == 0)
            .map(Act::name)
            .collect(Collectors.toSet());
    forEachOwn(write -> {
      writeCounts.merge(write.key(), 1, Integer::sum);
      firstRevision = Math.min(firstRevision, beginning(write));
      if (change.isOfOneAct() && write.after().isEmpty() && findObject(write).isEmpty()) {
        firstDeletion = Math.min(firstDeletion, write.revision());
      }
    });
    forEach(this::sort);
  }

  boolean isEmpty() {
    return writeCounts.isEmpty();
  }

  /// {@return the last revision before the first write}
  long revisionBefore() {
    return firstRevision - 1;
  }

  /// {@return whether a key was created in a later revision than a deletion that is taken back} The
  /// grouping is a guess, and such a key may be the work of a program that has simply gone on.
  boolean isCreatedAfterDeletion(Touch touch) {
    return touch.before().isEmpty()
        && touch.after().filter(row -> row.createRevision() > firstDeletion).isPresent();
  }

  List<Touch> objects() {
    return objects;
  }

  /// {@return a few of the plain keys}
  List<Bytes> plainSample() {
    return plainSample;
  }

  void forEachPlain(Consumer<Touch> sink) throws IOException {
    if (!plainSample.isEmpty()) {
      forEach(touch -> {
        if (touch.object().isEmpty()) {
          sink.accept(touch);
        }
      });
    }
  }

  /// {@return a filter that selects all these keys, and few others}
  ChangeFilter cover() {
    boolean hasPrefix =
        objects.isEmpty() && !plainPrefix.isEmpty() && CommandWords.isPlain(plainPrefix);
    List<String> namespaces =
        objects.stream()
            .flatMap(touch -> touch.object().stream())
            .map(name -> name.isNamespace() ? name.name() : name.namespace())
            .distinct()
            .sorted()
            .toList();
    boolean hasNamespaces =
        plainSample.isEmpty() && !namespaces.contains("") && namespaces.size() <= MAX_NAMESPACES;
    return new ChangeFilter(
        hasPrefix ? List.of(plainPrefix) : List.of(),
        hasNamespaces ? new ObjectFilter(namespaces, List.of(), List.of(), "") : ObjectFilter.ALL,
        ChangeFilter.Events.ACTS,
        ChangeFilter.Noise.HIDDEN);
  }

  /// The owner with which an object went has gone earlier, and may lie outside the period.
  private static long beginning(Write write) {
    return write.role() == Write.Role.OWN ? write.revision() : write.act();
  }

  private void sort(Touch touch) {
    if (touch.object().isEmpty()) {
      plainPrefix = plainSample.isEmpty() ? touch.key() : shared(plainPrefix, touch.key());
      if (plainSample.size() < SAMPLE_KEYS) {
        plainSample.add(touch.key());
      }
    } else if (!isApiServersOwn(touch.object().get())) {
      objects.add(touch);
    }
  }

  static boolean isApiServersOwn(ObjectKey name) {
    return name.isOutsideApi() || name.is("ipaddresses") || name.is("events");
  }

  private static Bytes shared(Bytes one, Bytes other) {
    int length = 0;
    while (length < Math.min(one.length(), other.length()) && one.at(length) == other.at(length)) {
      length++;
    }
    return one.slice(0, length);
  }

  /// Hands over each key at its last write, so that only the values of unfinished keys are held.
  private void forEach(Consumer<Touch> sink) throws IOException {
    Map<Bytes, List<Write>> open = new HashMap<>();
    Map<Bytes, Integer> seenCounts = new HashMap<>();
    forEachOwn(write -> {
      Bytes key = write.key();
      List<Write> writes = open.computeIfAbsent(key, _ -> new ArrayList<>());
      Optional<ObjectKey> object = findObject(write);
      if (object.isEmpty() && writes.size() > 1) {
        writes.removeLast();
      }
      writes.add(write);
      if (seenCounts.merge(key, 1, Integer::sum).equals(writeCounts.get(key))) {
        open.remove(key);
        seenCounts.remove(key);
        sink.accept(new Touch(object, writes, Structures.DIVISIBLE));
      }
    });
  }

  private Optional<ObjectKey> findObject(Write write) {
    Bytes value = write.after().or(write::before).map(KeyValue::value).orElse(Bytes.EMPTY);
    return Metadata.findKey(write.key(), value)
        .filter(_ -> Metadata.looksLikeObject(value))
        .filter(name ->
            name.isBuiltIn()
                || isApiRoot.computeIfAbsent(name.root(), _ -> living.hasRootOf(name)));
  }

  private void forEachOwn(Consumer<Write> sink) throws IOException {
    change.forEach(write -> {
      if ((write.role() == Write.Role.OWN || actsWithOnlyConsequences.contains(write.act()))
          && !skippedActs.contains(write.act())) {
        sink.accept(write);
      }
    });
  }
}
