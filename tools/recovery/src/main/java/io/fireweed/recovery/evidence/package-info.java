/// Finds out which writes exist in backups, spools, standbys and disk reports.
///
/// | question | decided by |
/// |---|---|
/// | Does a running cluster continue the backups? | [BackupLineage], which asks the next five |
/// | Which backups must the cluster continue? | [GenerationChoice] |
/// | Was the cluster restored from an outdated backup? | [OriginCheck] |
/// | Does the cluster have the last backed-up writes? | [BackupEndCheck] |
/// | Does a spool or a disk report have more than the cluster? | [WritesOutsideBackups] |
/// | Does the other repository contradict the cluster? | [OtherRepositoryCheck] |
/// | Does the standby have more than the cluster? | [StandbyCheck] |
/// | Without backups, is this the cluster that the machine remembers? | [CachedClusterState] |
/// | Has a newer cluster succeeded the backups? | [SuccessorSearch], [UnsavedClusters] |
/// | Do other backups have more than the restore point? | [LocalBackups], [RemoteBackups] |
/// | Did a disk report more writes to an earlier plan? | [EarlierReports] |
/// | Have old members run again since they were reported as stopped? | [RestartedMembers] |
/// | Are there keys of the v2 API, which no backup has? | [V2Keys] |
@NullMarked
package io.fireweed.recovery.evidence;

import org.jspecify.annotations.NullMarked;
