/// One agent for many clusters, and many tenants in one cluster, as `docs/backup/many-clusters.md`
/// describes them. A [FleetMachine] is the agent's machine.
@NullMarked
package io.fireweed.it.fleet;

import org.jspecify.annotations.NullMarked;
