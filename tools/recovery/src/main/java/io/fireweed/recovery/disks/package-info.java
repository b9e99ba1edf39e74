/// Answers whether this machine's directories hold writes that a target lacks. The target is a
/// running cluster, a restore point, a disk report, or the data directory itself.
///
/// 1. **Collect.** [Disks] gives a [SeenDirectory] for each directory.
/// 2. **Compare.** [WriteComparison] finds a [DiskLoss], which has the words for it. The target
///    supplies the revisions that it lacks, each range as a [Gap], and a comparison of the keys.
///    [PreRestoreDirectory] judges a directory whose revisions a restore has compacted.
/// 3. **Decide.** Each command chooses the directories, and what follows from a loss:
///
/// | command | target | decided by | a loss means |
/// |---|---|---|---|
/// | `node join`, `node start` | the [ClusterTarget] | [JoinCheck] | a refusal |
/// | `node start` without a quorum | the data directory | [MovedAside] | a refusal |
/// | a recovery, as it reports | the backups | [DiskReporter] | a report, or a refusal |
/// | a recovery, after that | its report | [ReportedDirectoryCheck] | a refusal |
/// | a recovery, as it builds | the [PointTarget] | [MissingWrites] | a warning |
///
/// A recovery reports the [OldDirectory], whose cluster [OldDirectoryCheck] must accept.
/// [NeighbourSearch] finds the member's other directories, and [NeighbourCheck] refuses to ignore a
/// newer one. [DeletedFiles] finds a member that runs without its files.
@NullMarked
package io.fireweed.recovery.disks;

import org.jspecify.annotations.NullMarked;
