package io.fireweed.archive.timeline;

import io.fireweed.archive.object.EndedLeases;
import io.fireweed.archive.rows.ClusterMetadata;
import io.fireweed.archive.rows.LeaseTable;
import io.fireweed.archive.rows.SegmentMetadata;
import java.util.Map;
import java.util.OptionalLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The leases that were still alive after the last row of a base or segment. There can be millions,
/// so they are decoded only when first needed.
public final class LaterLeases {
  private final Supplier<LeaseTable> source;

  /// Whether the source has only the leases that changed or that the rows name. Such a source has
  /// every ended lease whose keys the rows delete, so any other lease is alive.
  private final boolean isOfChanges;

  private final Map<Long, Long> glimpsed;
  private @Nullable LeaseTable stored;

  private LaterLeases(Supplier<LeaseTable> source, boolean isOfChanges, Map<Long, Long> glimpsed) {
    this.source = source;
    this.isOfChanges = isOfChanges;
    this.glimpsed = glimpsed;
  }

  public static LaterLeases none() {
    return new LaterLeases(() -> LeaseTable.EMPTY, false, Map.of());
  }

  static LaterLeases inBase(Supplier<ClusterMetadata> metadata) {
    return new LaterLeases(() -> metadata.get().leases(), false, Map.of());
  }

  static LaterLeases inSegment(SegmentMetadata metadata, EndedLeases ended) {
    return new LaterLeases(metadata::leases, !metadata.hasAllLeases(), ended.seconds());
  }

  /// A tick has only cached TTLs, and those leases may have ended since.
  static LaterLeases inTick(SegmentMetadata metadata) {
    return new LaterLeases(() -> LeaseTable.EMPTY, false, metadata.leases());
  }

  /// @param id 0 for a key without a lease
  public boolean has(long id) {
    return findSeconds(id).isPresent() || (isOfChanges && id != 0 && !stored().containsKey(id));
  }

  /// {@return the granted TTL of a lease that the rows name, if it was still alive}
  public OptionalLong findSeconds(long id) {
    long seconds = id == 0 ? LeaseTable.ENDED : stored().secondsOf(id);
    return seconds == LeaseTable.ENDED ? OptionalLong.empty() : OptionalLong.of(seconds);
  }

  private LeaseTable stored() {
    if (stored == null) {
      stored = source.get();
    }
    return stored;
  }

  /// {@return by id, the granted TTLs of further leases that an agent saw, and that may have ended}
  public Map<Long, Long> glimpsed() {
    return glimpsed;
  }
}
