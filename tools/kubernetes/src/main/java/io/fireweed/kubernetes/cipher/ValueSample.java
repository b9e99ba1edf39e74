package io.fireweed.kubernetes.cipher;

import io.fireweed.format.wire.Bytes;
import io.fireweed.kubernetes.key.ObjectKey;
import io.fireweed.kubernetes.meta.Encryption;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/// A few of the values of each resource and key.
///
/// Two keys may have had one name. So the sample has the first value, the last, and some that are
/// spread evenly between them, in the order in which they were added.
public final class ValueSample {
  private static final int MAX_SPREAD = 16;

  /// Far above the resources of a cluster times its keys.
  private static final int MAX_GROUPS = 2000;

  /// Beyond this, a group keeps only its first and last value.
  private static final long MAX_BYTES = 16 << 20;

  private final Map<Kind, Group> groups = new LinkedHashMap<>();
  private long keptBytes;

  private record Kind(Optional<Bytes> resource, Encryption encryption) {}

  private final class Group {
    private final List<EncryptedValue> spread = new ArrayList<>();
    private EncryptedValue last;
    private long count;
    private long stride = 1;

    Group(EncryptedValue first) {
      last = first;
    }

    void add(EncryptedValue value) {
      last = value;
      if (count++ % stride != 0 || (keptBytes > MAX_BYTES && !spread.isEmpty())) {
        return;
      }
      spread.add(value);
      keptBytes += value.value().length();
      if (spread.size() == MAX_SPREAD) {
        for (int i = MAX_SPREAD - 1; i > 0; i -= 2) {
          keptBytes -= spread.remove(i).value().length();
        }
        stride *= 2;
      }
    }
  }

  public void add(EncryptedValue value) {
    Kind kind = new Kind(value.findName().map(ObjectKey::resourcePrefix), value.encryption());
    if (groups.size() < MAX_GROUPS || groups.containsKey(kind)) {
      groups.computeIfAbsent(kind, _ -> new Group(value)).add(value);
    }
  }

  public List<EncryptedValue> values() {
    return groups.values().stream()
        .flatMap(group -> Stream.concat(group.spread.stream(), Stream.of(group.last)).distinct())
        .toList();
  }
}
