/// Downloads a member's snapshot and opens it.
///
/// [SnapshotTurn] lets one machine download at a time. [GuardedDownload] cancels a stalled
/// transfer, and [DownloadedSnapshot] writes and verifies the file. [OpenedSnapshot] and
/// [ExtractClaim] answer questions about the snapshot's contents.
@NullMarked
package io.fireweed.backup.fetch.snapshot;

import org.jspecify.annotations.NullMarked;
