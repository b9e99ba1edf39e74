/// Whole members in virtual time, from a seed.
///
/// [WholeCluster#run] drives members as they run, without a thread of their own: the pieces of
/// their loop by `TurnedLoop`, log and state on a `VirtualDisk` whose power fails before any event,
/// messages and snapshots through `WholeNetwork`. `WholeClients` write, read and doubt. The package
/// `sim` looks at the consensus core alone, and harder.
///
/// Invariants: no clock, no thread, one generator; the same seed, size and time give the same
/// digest. Called by the tests of this module and by `./dev sim --members N`.
@NullMarked
package io.fireweed.testkit.members;

import org.jspecify.annotations.NullMarked;
