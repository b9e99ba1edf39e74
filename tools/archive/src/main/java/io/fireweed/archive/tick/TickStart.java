package io.fireweed.archive.tick;

import io.fireweed.archive.object.Head;
import java.util.Set;
import java.util.SortedMap;

/// Where a machine's saved history ends, and the watch that is known to go on from there.
///
/// @param ticks those in the place that has the head's objects: the store, or the spool
/// @param member at which the watch is
public record TickStart(
    OwnTicks ticks, Head head, WatchBuffer buffer, long member, LeaseTimes leases) {
  /// Asks the cluster, briefly.
  @FunctionalInterface
  public interface LeaseTimes {
    /// {@return the granted seconds of some leases, as far as they can be had at once} It may add
    /// those that an earlier call had to leave out.
    SortedMap<Long, Long> of(Set<Long> ids);
  }
}
