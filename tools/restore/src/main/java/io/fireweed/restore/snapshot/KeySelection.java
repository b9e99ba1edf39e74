package io.fireweed.restore.snapshot;

import io.fireweed.format.wire.Bytes;
import io.fireweed.kubernetes.key.ObjectFilter;
import io.fireweed.storage.mvcc.KeyRange;
import java.util.List;

/// Which keys a snapshot is to hold: those that pass both tests.
///
/// @param prefixes a key begins with one of them; none for any key
/// @param objects [ObjectFilter#ALL] for any key, also those that are not of Kubernetes
public record KeySelection(List<Bytes> prefixes, ObjectFilter objects) {
  public static final KeySelection ALL = new KeySelection(List.of(), ObjectFilter.ALL);

  public KeySelection {
    prefixes = List.copyOf(prefixes);
  }

  public boolean isAll() {
    return prefixes.isEmpty() && objects.isAll();
  }

  public boolean matches(Bytes key) {
    return (prefixes.isEmpty() || prefixes.stream().anyMatch(key::startsWith))
        && (objects.isAll() || objects.matches(key));
  }

  /// {@return a range outside of which no key matches}
  KeyRange range() {
    Bytes common = prefixes.isEmpty() ? Bytes.EMPTY : prefixes.getFirst();
    for (Bytes prefix : prefixes) {
      long differs = common.segment().mismatch(prefix.segment());
      common = differs < 0 ? common : common.slice(0, (int) differs);
    }
    return KeyRange.ofPrefix(common);
  }
}
