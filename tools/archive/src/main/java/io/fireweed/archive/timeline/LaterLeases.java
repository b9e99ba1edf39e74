package io.fireweed.archive.timeline;

import io.fireweed.archive.rows.ClusterMetadata;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The leases that were still alive after the last row of a base or segment. There can be millions,
/// so they are decoded only when first needed.
public final class LaterLeases {
  private final Supplier<Map<Long, Long>> source;
  private @Nullable Set<Long> ids;

  private LaterLeases(Supplier<Map<Long, Long>> source) {
    this.source = source;
  }

  public static LaterLeases none() {
    return new LaterLeases(Map::of);
  }

  static LaterLeases in(Supplier<ClusterMetadata> metadata) {
    return new LaterLeases(() -> metadata.get().leases());
  }

  /// @param id 0 for a key without a lease
  public boolean has(long id) {
    if (id == 0) {
      return false;
    }
    if (ids == null) {
      ids = source.get().keySet();
    }
    return ids.contains(id);
  }
}
