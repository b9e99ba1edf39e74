package io.fireweed.kubernetes.revival;

import io.fireweed.format.schema.KeyValue;
import io.fireweed.format.wire.Bytes;
import io.fireweed.kubernetes.key.ObjectKey;
import io.fireweed.kubernetes.meta.Metadata;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.stream.Stream;

/// Who belongs to whom in a point. It holds the keys of owners and dependants, and no values.
final class Family {
  private final Map<String, List<Bytes>> dependants = new HashMap<>();
  private final Map<String, Bytes> owners = new HashMap<>();

  /// The keys of what is in each namespace, and of the objects of each CRD, by the key of that.
  private final Map<Bytes, List<Bytes>> contents = new HashMap<>();

  /// @param gates the namespaces and CRDs whose contents will be asked for
  Family(Keyspace past, Set<Bytes> gates) {
    forEachObject(
        past,
        (name, row) -> {
          Stream.concat(name.findNamespace().stream(), name.findDefinition().stream())
              .map(ObjectKey::key)
              .filter(gates::contains)
              .forEach(
                  gate -> contents.computeIfAbsent(gate, _ -> new ArrayList<>()).add(row.key()));
          for (Metadata.Owner owner :
              Metadata.find(row.value()).map(Metadata::owners).orElse(List.of())) {
            dependants.computeIfAbsent(owner.uid(), _ -> new ArrayList<>()).add(row.key());
          }
        });
    forEachObject(
        past,
        (_, row) ->
            Metadata.find(row.value())
                .map(Metadata::uid)
                .filter(dependants::containsKey)
                .ifPresent(uid -> owners.put(uid, row.key())));
  }

  private static void forEachObject(Keyspace past, BiConsumer<ObjectKey, KeyValue> each) {
    for (Bytes root : ObjectKey.ROOTS) {
      past.forEach(
          root,
          row ->
              ObjectKey.find(row.key())
                  .filter(name -> !name.is("events"))
                  .ifPresent(name -> each.accept(name, row)));
    }
  }

  List<Bytes> dependants(Candidate owner) {
    return owner.metadata.map(metadata -> dependants.get(metadata.uid())).orElse(List.of());
  }

  List<Bytes> contents(Candidate gate) {
    return contents.getOrDefault(gate.key, List.of());
  }

  /// {@return the keys of those of its owners that the point has}
  List<Bytes> owners(Candidate dependant) {
    return dependant.owners().stream()
        .flatMap(owner -> Stream.ofNullable(owners.get(owner.uid())))
        .toList();
  }
}
