/// Downloads a member's snapshot and opens it.
///
/// [SnapshotTurn] lets one machine download at a time. [GuardedSnapshot] cancels a stalled
/// transfer, and [LiveSnapshot] writes and verifies the file. [TakenSnapshot] and [ExtractClaim]
/// answer questions about its contents.
@NullMarked
package io.fireweed.backup.snapshot;

import org.jspecify.annotations.NullMarked;
