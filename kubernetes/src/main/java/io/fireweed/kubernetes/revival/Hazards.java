package io.fireweed.kubernetes.revival;

import io.fireweed.format.schema.KeyValue;
import io.fireweed.format.wire.Bytes;
import io.fireweed.kubernetes.key.ObjectKey;
import io.fireweed.kubernetes.meta.Claims;
import io.fireweed.kubernetes.meta.Encryption;
import io.fireweed.kubernetes.meta.Metadata;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/// Holds the values that are about to be written against the living cluster. The API server would
/// check these things, and does not see the writes.
public final class Hazards {
  private record Cipher(Bytes resourcePrefix, Encryption encryption) {}

  private record Binding(ObjectKey claim, String claimUid, ObjectKey volume) {}

  private final Keyspace living;
  private final Map<String, ObjectKey> addresses = new TreeMap<>();
  private final Map<Cipher, ObjectKey> ciphers = new LinkedHashMap<>();
  private final List<Binding> bindings = new ArrayList<>();
  private final Set<ObjectKey> namespaces = new LinkedHashSet<>();

  private final Displacement displacement;

  /// The objects that are written or deleted.
  private final Set<ObjectKey> touched = new HashSet<>();

  public Hazards(Keyspace living) {
    this.living = living;
    this.displacement = new Displacement(living);
  }

  /// @param value empty for a key that is deleted
  /// @param old what lives under that key
  public void note(Bytes key, Bytes value, Optional<KeyValue> old) {
    ObjectKey.find(key)
        .ifPresent(
            name -> {
              old.ifPresent(row -> displacement.note(name, row, value));
              if (Stream.concat(Stream.of(value), old.map(KeyValue::value).stream())
                  .anyMatch(Metadata::looksLikeObject)) {
                note(name, value);
              }
            });
  }

  private void note(ObjectKey name, Bytes value) {
    touched.add(name);
    Encryption.find(value)
        .ifPresent(
            encryption -> ciphers.putIfAbsent(new Cipher(name.resourcePrefix(), encryption), name));
    Optional<Metadata> metadata = Metadata.find(value);
    if (metadata.isEmpty()) {
      return;
    }
    name.findNamespace().ifPresent(namespaces::add);
    if (name.is("services")) {
      Claims.addresses(value).forEach(address -> addresses.put(address, name));
    } else if (name.is("persistentvolumeclaims")) {
      Claims.findVolume(value)
          .ifPresent(
              volume ->
                  bindings.add(
                      new Binding(
                          name, metadata.get().uid(), name.sibling("persistentvolumes", volume))));
    }
  }

  /// {@return what speaks against all that was noted}
  public List<Hazard> find() {
    List<Hazard> hazards = new ArrayList<>(displacement.find(touched));
    addTerminatingNamespaces(hazards);
    addTakenAddresses(hazards);
    bindings.stream()
        .filter(binding -> !touched.contains(binding.volume()))
        .forEach(binding -> findLostVolume(binding).ifPresent(hazards::add));
    ciphers.forEach((cipher, example) -> findUnusedKey(cipher, example).ifPresent(hazards::add));
    return hazards;
  }

  private void addTerminatingNamespaces(List<Hazard> hazards) {
    living.find(
        namespaces.stream().filter(name -> !touched.contains(name)).map(ObjectKey::key).toList(),
        row -> {
          if (Metadata.find(row.value()).filter(Metadata::isTerminating).isPresent()) {
            hazards.add(
                new Hazard(
                    Hazard.Weight.OBSTACLE,
                    ObjectKey.find(row.key()).orElseThrow().told()
                        + " is terminating, and what is written into it will be deleted"));
          }
        });
  }

  private void addTakenAddresses(List<Hazard> hazards) {
    for (Bytes prefix :
        addresses.values().stream().map(ObjectKey::resourcePrefix).distinct().toList()) {
      living.forEach(
          prefix,
          row ->
              ObjectKey.find(row.key())
                  .filter(holder -> !touched.contains(holder))
                  .ifPresent(holder -> addTakenAddresses(holder, row.value(), hazards)));
    }
  }

  private void addTakenAddresses(ObjectKey holder, Bytes service, List<Hazard> hazards) {
    for (String address : Claims.addresses(service)) {
      ObjectKey former = addresses.get(address);
      if (former != null) {
        hazards.add(
            new Hazard(
                Hazard.Weight.GRAVE,
                "%s of %s was taken by %s, and both would have it"
                    .formatted(address, told(former), told(holder))));
      }
    }
  }

  private Optional<Hazard> findLostVolume(Binding binding) {
    Optional<KeyValue> volume = living.find(binding.volume().key());
    if (volume.isPresent()
        && Claims.findClaim(volume.get().value())
            .orElse(binding.claimUid())
            .equals(binding.claimUid())) {
      return Optional.empty();
    }
    return Optional.of(
        new Hazard(
            Hazard.Weight.WARNING,
            "%s %s, so %s will be Lost"
                .formatted(
                    binding.volume().told(),
                    volume.isEmpty() ? "is gone" : "is bound to another claim",
                    told(binding.claim()))));
  }

  /// One value that the API server cannot decrypt makes every list of its resource fail.
  private Optional<Hazard> findUnusedKey(Cipher cipher, ObjectKey example) {
    Set<Optional<Encryption>> used = new HashSet<>();
    living.scan(
        cipher.resourcePrefix(),
        row -> {
          used.add(Encryption.find(row.value()));
          return !used.contains(Optional.of(cipher.encryption()));
        });
    if (used.contains(Optional.of(cipher.encryption()))) {
      return Optional.empty();
    }
    return Optional.of(
        new Hazard(
            used.isEmpty() ? Hazard.Weight.WARNING : Hazard.Weight.GRAVE,
            "%s is encrypted with the %s key %s, which none of the living %s uses; if the API server no longer has that key, it cannot list them at all"
                .formatted(
                    told(example),
                    cipher.encryption().provider(),
                    cipher.encryption().keyName(),
                    example.resource())));
  }

  static String told(ObjectKey name) {
    return name.told() + (name.namespace().isEmpty() ? "" : " in " + name.namespace());
  }
}
