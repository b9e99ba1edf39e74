/// What an agent remembers between its backup steps.
///
/// [AgentState] records from which head the open watch continues. It also holds the [SpareTicks]
/// for a slow store, the [DeletionCounter], and the last result of the [DivergenceSearch].
/// The clusters of an agent share the [SnapshotSlots].
@NullMarked
package io.fireweed.backup.continuous;

import org.jspecify.annotations.NullMarked;
