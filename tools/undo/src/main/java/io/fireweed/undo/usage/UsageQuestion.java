package io.fireweed.undo.usage;

import io.fireweed.format.wire.Bytes;
import io.fireweed.kubernetes.key.ObjectFilter;
import java.time.Duration;
import java.util.List;

/// Which keys are counted, and how they are listed.
///
/// @param prefixes a key must begin with one of them, if there are any
/// @param separator ends each part of a key
/// @param depth how many parts a listed prefix has at most
/// @param limit how many entries a list has at most
public record UsageQuestion(
    List<Bytes> prefixes, ObjectFilter objects, byte separator, int depth, int limit) {
  public static final int MAX_DEPTH = 16;
  public static final int MAX_LIMIT = 1000;
  public static final int USUAL_LIMIT = 10;
  public static final Duration USUAL_SPAN = Duration.ofHours(1);

  public UsageQuestion {
    prefixes = List.copyOf(prefixes);
    if (depth < 1 || depth > MAX_DEPTH || limit < 1 || limit > MAX_LIMIT) {
      throw new IllegalArgumentException("depth " + depth + ", limit " + limit);
    }
  }

  boolean selects(Bytes key) {
    return (prefixes.isEmpty() || prefixes.stream().anyMatch(key::startsWith))
        && (objects.isAll() || objects.matches(key));
  }
}
