/// The revisions between two segments; `docs/repository.md` has the format.
///
/// A [Journal] holds what one lasting watch has told. From an [Anchor], where the saved history
/// ends, a [TickWriter] stores the rest as ticks, if the [TickClaim] is this machine's. [OwnTicks]
/// deletes them when segments have taken their place.
///
/// Callers: `archive.capture`, which talks to the cluster. Invariant: no segment, head or record
/// depends on a tick.
@NullMarked
package io.fireweed.archive.tick;

import org.jspecify.annotations.NullMarked;
