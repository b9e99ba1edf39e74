package io.fireweed.kubernetes.revival;

import io.fireweed.format.wire.Bytes;
import io.fireweed.kubernetes.key.ObjectKey;
import io.fireweed.kubernetes.meta.Metadata;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/// Who belongs to whom in a point. It holds the keys of owners and dependants, and no values.
final class Family {
  /// A tenant that began as a copy of another has the same UIDs.
  private record Uid(String tenant, String uid) {}

  private final Map<Uid, List<Bytes>> dependants = new HashMap<>();
  private final Map<Uid, Bytes> owners = new HashMap<>();

  /// The keys of what is in each namespace, and of the objects of each CRD, by the key of that.
  private final Map<Bytes, List<Bytes>> contents = new HashMap<>();

  /// @param gates the namespaces and CRDs whose contents will be asked for
  Family(Keyspace past, Set<String> tenants, Set<Bytes> gates) {
    past.forEachObject(
        tenants,
        (name, row) -> {
          if (name.is("events")) {
            return;
          }
          Stream.concat(name.findNamespace().stream(), name.findDefinition().stream())
              .map(ObjectKey::key)
              .filter(gates::contains)
              .forEach(
                  gate -> contents.computeIfAbsent(gate, _ -> new ArrayList<>()).add(row.key()));
          for (Metadata.Owner owner :
              Metadata.find(row.value()).map(Metadata::owners).orElse(List.of())) {
            dependants
                .computeIfAbsent(new Uid(name.tenant(), owner.uid()), _ -> new ArrayList<>())
                .add(row.key());
          }
        });
    past.forEachObject(
        tenants,
        (name, row) ->
            Metadata.find(row.value())
                .map(metadata -> new Uid(name.tenant(), metadata.uid()))
                .filter(dependants::containsKey)
                .ifPresent(uid -> owners.put(uid, row.key())));
  }

  List<Bytes> dependants(Candidate owner) {
    return owner
        .metadata
        .map(metadata -> dependants.get(new Uid(owner.name.tenant(), metadata.uid())))
        .orElse(List.of());
  }

  List<Bytes> contents(Candidate gate) {
    return contents.getOrDefault(gate.key, List.of());
  }

  /// {@return the keys of those of its owners that the point has}
  List<Bytes> owners(Candidate dependant) {
    return dependant.owners().stream()
        .flatMap(
            owner -> Stream.ofNullable(owners.get(new Uid(dependant.name.tenant(), owner.uid()))))
        .toList();
  }
}
