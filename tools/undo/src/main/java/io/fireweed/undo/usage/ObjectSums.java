package io.fireweed.undo.usage;

import io.fireweed.archive.point.replay.Scratch;
import io.fireweed.format.wire.Bytes;
import io.fireweed.host.Progress;
import io.fireweed.kubernetes.key.ObjectKey;
import java.io.IOException;
import java.util.Arrays;
import java.util.Optional;
import java.util.function.Function;

/// Adds up keys by their Kubernetes kind, and by their namespace. Each key counts once in both.
final class ObjectSums {
  private static final long MEMORY_BYTES = 4 << 20;
  private static final Bytes OTHER_KEYS = Bytes.ofUtf8("(other keys)");
  private static final String CLUSTER_WIDE = "(cluster-wide)";

  private final Function<Bytes, Optional<ObjectKey>> objects;
  private final int limit;
  private final SortedCounts kinds;
  private final SortedCounts namespaces;

  // The last key up to the first byte of its name. Its neighbours need not be parsed again.
  private Bytes stem = Bytes.EMPTY;
  private Bytes kind = OTHER_KEYS;
  private Bytes namespace = OTHER_KEYS;

  /// @param objects gives what a key says, if it is an object's
  ObjectSums(
      Scratch scratch, Function<Bytes, Optional<ObjectKey>> objects, int limit, Progress progress)
      throws IOException {
    this.objects = objects;
    this.limit = limit;
    this.kinds =
        new SortedCounts(scratch.fresh("usage-kinds"), MEMORY_BYTES, ObjectSums::join, progress);
    this.namespaces =
        new SortedCounts(
            scratch.fresh("usage-namespaces"), MEMORY_BYTES, ObjectSums::join, progress);
  }

  void add(Share key) throws IOException {
    Bytes next = stemOf(key.name());
    if (!next.equals(stem)) {
      Optional<ObjectKey> object = objects.apply(key.name());
      stem = object.filter(ObjectKey::isNamespace).isPresent() ? Bytes.EMPTY : next;
      kind = object.map(ObjectSums::kindOf).orElse(OTHER_KEYS);
      namespace = object.map(ObjectSums::namespaceOf).orElse(OTHER_KEYS);
    }
    kinds.add(kind, key.amounts().toCounts());
    namespaces.add(namespace, key.amounts().toCounts());
  }

  Leaders finishKinds() throws IOException {
    return rank(kinds);
  }

  Leaders finishNamespaces() throws IOException {
    return rank(namespaces);
  }

  private Leaders rank(SortedCounts groups) throws IOException {
    Ranking ranking = new Ranking(limit, Amounts::writtenBytes);
    groups.drain((name, counts) -> ranking.offer(new Share(name, Amounts.ofCounts(counts))));
    return ranking.leaders();
  }

  private static Bytes stemOf(Bytes key) {
    int nameAt = key.length();
    while (nameAt > 0 && key.at(nameAt - 1) != '/') {
      nameAt--;
    }
    return key.slice(0, Math.min(nameAt + 1, key.length()));
  }

  private static Bytes kindOf(ObjectKey object) {
    return Bytes.ofUtf8(object.resource() + (object.group().isEmpty() ? "" : "." + object.group()));
  }

  /// A namespace counts in itself, as it does for a filter.
  private static Bytes namespaceOf(ObjectKey object) {
    if (object.isNamespace()) {
      return Bytes.ofUtf8(object.name());
    }
    return Bytes.ofUtf8(object.namespace().isEmpty() ? CLUSTER_WIDE : object.namespace());
  }

  private static void join(long[] into, long[] other) {
    Arrays.setAll(into, i -> into[i] + other[i]);
  }
}
