/// Keeps a db at the newest point of a cluster, so that a recovery need not build it.
///
/// A [Standby] advances the db in its [StandbyFolder], while [BaseReader] reads new bases in the
/// background. A recovery uses that db through [FromStandby]. [StandbyPoint] says how far the db
/// has come, since it may hold writes that the repository has lost.
@NullMarked
package io.fireweed.archive.standby;

import org.jspecify.annotations.NullMarked;
