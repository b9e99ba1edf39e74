/// `./dev cluster-faults`: etcd's failure modes, on real members under load.
///
/// [ClusterFaults] plays each [Row] with each [Mix] of members on a [Site], whose members have a
/// [Host] each. A [Round] has [Traffic], [Watcher]s and a verdict around one failure, out of
/// [ProcessFailures], [NetworkFailures], [MachineFailures] and [Mistakes]; [Controls] must be found
/// out. A [Tally] adds the rounds up.
@NullMarked
package io.fireweed.it.failure;

import org.jspecify.annotations.NullMarked;
