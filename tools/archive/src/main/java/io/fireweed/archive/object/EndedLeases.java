package io.fireweed.archive.object;

import java.time.Duration;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/// The long leases that keys of a segment had, and that ended before its metadata was read. An
/// agent has seen their TTLs, and the segment's label keeps them, so that its ticks can go.
///
/// @param seconds the granted TTLs by id
public record EndedLeases(SortedMap<Long, Long> seconds) {
  /// The most that a label holds, in at most 50 KiB.
  public static final int MAX_COUNT = 1000;

  private static final String FIELD = "ended-lease";

  /// Shorter leases show that a client is alive, and end all the time.
  private static final Duration SHORTEST = Duration.ofMinutes(10);

  public EndedLeases {
    seconds = Collections.unmodifiableSortedMap(new TreeMap<>(seconds));
  }

  /// {@return whether a lease with this TTL is meant to keep its keys for a while}
  public static boolean isLong(long ttlSeconds) {
    return ttlSeconds >= SHORTEST.toSeconds();
  }

  /// Ignores a line of another form, because these notes may be missing anyway.
  public static EndedLeases of(Label segment) {
    SortedMap<Long, Long> seconds = new TreeMap<>();
    for (String line : segment.all(FIELD)) {
      if (line.matches("[0-9a-f]{1,16} \\d{1,15}")) {
        String[] parts = line.split(" ");
        seconds.put(Long.parseUnsignedLong(parts[0], 16), Long.parseLong(parts[1]));
      }
    }
    return new EndedLeases(seconds);
  }

  /// {@return a segment's label with these leases}
  public Label into(Label segment) {
    return segment.withAll(
        FIELD,
        seconds.entrySet().stream()
            .limit(MAX_COUNT)
            .map(lease -> Long.toHexString(lease.getKey()) + " " + lease.getValue())
            .toList());
  }
}
