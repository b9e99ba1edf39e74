/// Lists a repository, and groups its histories into clusters. These are the first two steps of
/// reading a point; `archive.point` has the others.
///
/// A history is the series of backups that one machine has made of one cluster, and a [Folder]
/// lists its objects. A [ClusterGeneration] is all histories of the same cluster. A restore, a wipe
/// or a clone begins another generation. A [Moment] is what follows the `@` in `REPO@latest`.
///
/// **1. List.** [CatalogReader] makes a [Catalog] of folders. For speed, a [ShortListing] skips
/// each old [UnlistedChain] by its [SkippedNames], except for the [NeededChains].
///
/// **2. Group.** [ClusterGenerations] is the entry to this step.
///
/// - [HistoryComparison] decides whether two folders hold the same cluster. It compares their rows
///   at their [CommonRevision], and their times with [Clocks]. Retention keeps the
///   [ComparisonEvidence].
/// - [HistoryGrouping] forms generations from those verdicts. [UnlinkedHistories] finds the folders
///   that could not be compared, for a later [SurvivingRowCheck].
/// - [Replacements] knows which generations a restore or the operator's [Acceptance] has replaced.
/// - [GenerationChooser] chooses the generation for a moment, but not yet the revision. It refuses
///   with a [GenerationConflict] if several could be meant, and [GenerationDoubts] has the
///   warnings.
///
/// The later steps ask these classes about the result:
///
/// | question | class |
/// |---|---|
/// | Which base and segments lead to a revision? | [ChainIndex], which finds a [BackupChain] |
/// | Which ticks follow, and can they be trusted? | [TickRun], [TickDisputes] |
/// | Which cluster may a restored cluster replace? | [Predecessor] |
/// | What do messages call a machine? | [MachineTitle] |
@NullMarked
package io.fireweed.archive.catalog;

import org.jspecify.annotations.NullMarked;
