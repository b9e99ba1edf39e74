/// What an agent keeps in memory between its backup runs.
///
/// [AgentState] records from which head the open watch continues. It also holds the
/// [SpooledTickCopies] for a slow store, the [DeletionCounter], the [UserWatch], and the last
/// result of the [DivergenceSearch]. The clusters of an agent share the [SnapshotSlots].
@NullMarked
package io.fireweed.backup.state.agent;

import org.jspecify.annotations.NullMarked;
