package io.fireweed.kubernetes.revival;

import io.fireweed.format.fault.Advice;
import io.fireweed.format.schema.KeyValue;
import io.fireweed.format.wire.Bytes;
import io.fireweed.kubernetes.key.ObjectKey;
import io.fireweed.kubernetes.meta.Metadata;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/// Compares the values that are about to be written with the existing objects of one tenant. The
/// API server would check these things, and does not see the writes.
public final class Hazards {
  private final Keyspace living;
  private final Map<String, ObjectKey> addresses = new TreeMap<>();
  private final KeyHazards keys;
  private final VersionHazards versions;
  private final Volumes volumes;
  private final Set<ObjectKey> namespaces = new LinkedHashSet<>();

  private final Displacement displacement;

  /// The objects that are written or deleted.
  private final Set<ObjectKey> touched = new HashSet<>();

  public Hazards(Keyspace living, PresentKeys present) {
    this.keys = new KeyHazards(living, present);
    this.versions = new VersionHazards(living, present);
    this.living = living;
    this.volumes = new Volumes(living);
    this.displacement = new Displacement(living, volumes);
  }

  /// @param value empty for a key that is deleted
  /// @param old what lives under that key
  public void note(ObjectKey name, Bytes value, Optional<KeyValue> old) {
    Bytes oldValue = old.map(KeyValue::value).orElse(Bytes.EMPTY);
    if (!Metadata.looksLikeObject(value) && !Metadata.looksLikeObject(oldValue)) {
      return;
    }
    old.ifPresent(row -> displacement.note(name, row, value));
    volumes.note(name, value, oldValue);
    touched.add(name);
    keys.note(name, value);
    versions.note(name, value);
    if (Metadata.find(value).isEmpty()) {
      return;
    }
    name.findNamespace().ifPresent(namespaces::add);
    if (name.is("services")) {
      addressesOf(name, value).forEach(address -> addresses.put(address, name));
    }
  }

  /// {@return what speaks against all that was noted}
  public List<Hazard> find() {
    List<Hazard> hazards = new ArrayList<>(displacement.find(touched));
    addTerminatingNamespaces(hazards);
    addTakenAddresses(hazards);
    hazards.addAll(volumes.find(touched));
    hazards.addAll(keys.find());
    hazards.addAll(versions.find(touched));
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
                    ObjectKey.findUnderAnyRoot(row.key()).orElseThrow().told()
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
              ObjectKey.findUnderAnyRoot(row.key())
                  .filter(holder -> !touched.contains(holder))
                  .ifPresent(holder -> addTakenAddresses(holder, row.value(), hazards)));
    }
  }

  private void addTakenAddresses(ObjectKey holder, Bytes service, List<Hazard> hazards) {
    for (String address : addressesOf(holder, service)) {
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

  /// {@return such as `ClusterIP 10.96.0.7` and `NodePort 30080`}
  private static Set<String> addressesOf(ObjectKey service, Bytes value) {
    Fields spec = Fields.of(service, value).at("spec");
    Set<String> all = new TreeSet<>();
    all.add("ClusterIP " + spec.text("clusterIP"));
    spec.items("clusterIPs").forEach(address -> all.add("ClusterIP " + address.text()));
    all.add("NodePort " + spec.number("healthCheckNodePort"));
    spec.items("ports").forEach(port -> all.add("NodePort " + port.number("nodePort")));
    all.removeAll(Set.of("NodePort 0", "ClusterIP ", "ClusterIP None"));
    return all;
  }

  /// {@return the hazard of an object that the API server cannot read}
  static Hazard unlistable(String evidence, ObjectKey example, Optional<Advice> remedy) {
    return new Hazard(
        Hazard.Weight.GRAVE,
        "%s; after this write, no %s could be listed".formatted(evidence, example.resource()),
        remedy);
  }

  static String told(ObjectKey name) {
    return name.told() + (name.namespace().isEmpty() ? "" : " in " + name.namespace());
  }
}
