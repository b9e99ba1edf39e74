package io.fireweed.undo.changes;

import io.fireweed.format.wire.Bytes;
import io.fireweed.kubernetes.key.CompactionKey;
import io.fireweed.kubernetes.key.ObjectFilter;
import io.fireweed.kubernetes.key.ObjectKey;
import java.util.List;
import java.util.Optional;

/// Which changes to show. A deletion of Kubernetes is shown whole if one of its keys is selected,
/// since that key cannot come back without the rest.
///
/// @param prefixes a key must begin with one of them; none for all keys
public record ChangeFilter(List<Bytes> prefixes, ObjectFilter objects, Events events, Noise noise) {
  public ChangeFilter {
    prefixes = List.copyOf(prefixes);
  }

  /// Which kinds of [Change] are listed, besides gaps and restores.
  public enum Events {
    ACTS,
    ACTS_AND_DELETIONS,
    EVERYTHING,
    PUTS_AND_DELETIONS,
    DELETIONS;

    boolean hasActs() {
      return this == ACTS || this == ACTS_AND_DELETIONS || this == EVERYTHING;
    }

    boolean hasPuts() {
      return this == EVERYTHING || this == PUTS_AND_DELETIONS;
    }

    boolean hasDeletions() {
      return this != ACTS;
    }
  }

  /// What changes all the time: the leases, events, IP addresses and [CompactionKey] of Kubernetes,
  /// and keys that go with the [ordinary end][LeaseEnds] of their etcd lease.
  public enum Noise {
    /// Unless the filter names its kind.
    HIDDEN,
    SHOWN
  }

  boolean selectsAll() {
    return prefixes.isEmpty() && objects.isAll();
  }

  /// {@return whether it selects an object by its kind or name, and not only among others}
  public boolean names(ObjectKey object) {
    return !(objects.kinds().isEmpty() && objects.names().isEmpty()) && objects.matches(object);
  }

  public boolean selects(Bytes key, Optional<ObjectKey> object) {
    return (prefixes.isEmpty() || prefixes.stream().anyMatch(key::startsWith))
        && (objects.isAll() || object.map(objects::matches).orElseGet(() -> objects.matches(key)));
  }

  /// The API server makes and removes the address of a Service by itself.
  static boolean isNoise(ObjectKey object) {
    return object.isNoise() || object.is("ipaddresses");
  }

  boolean hides(Bytes key, Optional<ObjectKey> object) {
    return noise == Noise.HIDDEN
        && object
            .map(name -> isNoise(name) && (objects.kinds().isEmpty() || !objects.matches(name)))
            .orElseGet(() -> key.equals(CompactionKey.BYTES));
  }

  boolean hidesEndedLeases() {
    return noise == Noise.HIDDEN && objects.kinds().isEmpty();
  }
}
