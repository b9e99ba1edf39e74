package io.fireweed.archive.timeline;

import io.fireweed.archive.object.EndedLeases;
import io.fireweed.archive.rows.ClusterMetadata;
import java.util.Map;
import java.util.OptionalLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The leases that were still alive after the last row of a base or segment. There can be millions,
/// so they are decoded only when first needed.
public final class LaterLeases {
  private final Supplier<Map<Long, Long>> source;
  private final Map<Long, Long> glimpsed;
  private @Nullable Map<Long, Long> alive;

  private LaterLeases(Supplier<Map<Long, Long>> source, Map<Long, Long> glimpsed) {
    this.source = source;
    this.glimpsed = glimpsed;
  }

  public static LaterLeases none() {
    return new LaterLeases(Map::of, Map.of());
  }

  static LaterLeases inBase(Supplier<ClusterMetadata> metadata) {
    return new LaterLeases(() -> metadata.get().leases(), Map.of());
  }

  static LaterLeases inSegment(Supplier<ClusterMetadata> metadata, EndedLeases ended) {
    return new LaterLeases(() -> metadata.get().leases(), ended.seconds());
  }

  /// A tick has only cached TTLs, and those leases may have ended since.
  static LaterLeases inTick(ClusterMetadata metadata) {
    return new LaterLeases(Map::of, metadata.leases());
  }

  /// @param id 0 for a key without a lease
  public boolean has(long id) {
    return findSeconds(id).isPresent();
  }

  /// {@return the granted TTL of a lease that was still alive}
  public OptionalLong findSeconds(long id) {
    if (id == 0) {
      return OptionalLong.empty();
    }
    if (alive == null) {
      alive = source.get();
    }
    Long seconds = alive.get(id);
    return seconds == null ? OptionalLong.empty() : OptionalLong.of(seconds);
  }

  /// {@return by id, the granted TTLs of further leases that an agent saw, and that may have ended}
  public Map<Long, Long> glimpsed() {
    return glimpsed;
  }
}
