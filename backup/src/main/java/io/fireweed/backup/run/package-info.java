/// The state of one backup run, which all of its parts share.
///
/// A [BackupRun] collects notes and problems, and stores through its [HistoryWriter]. Each attempt
/// begins with an [ObservedCluster]. [BaseFreshness] and [LeaseTtls] notice what changes without a
/// watch event, and [Backlog] chooses between a watch and a snapshot. [ImportedHistory] uses the
/// writer without a run, to store a snapshot that another tool has taken.
@NullMarked
package io.fireweed.backup.run;

import org.jspecify.annotations.NullMarked;
