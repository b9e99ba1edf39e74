package io.fireweed.kubernetes.revival;

import io.fireweed.format.schema.KeyValue;
import io.fireweed.format.wire.Bytes;
import io.fireweed.kubernetes.key.ObjectKey;
import io.fireweed.kubernetes.meta.Metadata;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;

/// The keys of a point, or of a living cluster.
public interface Keyspace {
  /// Hands over those of some keys that exist.
  void find(List<Bytes> keys, Consumer<KeyValue> found);

  /// Hands over the keys with a prefix, in their order, for as long as `goesOn` says so.
  void scan(Bytes prefix, Predicate<KeyValue> goesOn);

  default Optional<KeyValue> find(Bytes key) {
    List<KeyValue> found = new ArrayList<>();
    find(List.of(key), found::add);
    return found.stream().findFirst();
  }

  default void forEach(Bytes prefix, Consumer<KeyValue> each) {
    scan(
        prefix,
        row -> {
          each.accept(row);
          return true;
        });
  }

  /// Hands over the objects of some tenants, and none of a tenant whose root lies within theirs.
  default void forEachObject(Set<String> tenants, BiConsumer<ObjectKey, KeyValue> each) {
    for (String tenant : tenants) {
      for (Bytes root : ObjectKey.rootsOf(tenant)) {
        forEach(
            root,
            row ->
                ObjectKey.findUnderAnyRoot(row.key())
                    .filter(name -> name.tenant().equals(tenant))
                    .ifPresent(name -> each.accept(name, row)));
      }
    }
  }

  /// {@return whether an API server keeps its objects under the root of a key}
  default boolean hasRootOf(ObjectKey name) {
    AtomicBoolean isRoot = new AtomicBoolean(name.hasUsualRoot());
    if (!isRoot.get()) {
      scan(
          name.sibling("namespaces", "").key(),
          first -> {
            isRoot.set(Metadata.looksLikeObject(first.value()));
            return false;
          });
    }
    return isRoot.get();
  }

  /// {@return whether a row is an object of an API server} Others, such as Calico, store values of
  /// the same form under roots of their own.
  default boolean isObject(ObjectKey name, Bytes value) {
    return Metadata.looksLikeObject(value) && (name.isBuiltIn() || hasRootOf(name));
  }
}
