/// Checks that a running cluster continues what was saved. Nothing here writes to a repository.
///
/// Start at [SameClusterCheck], which lists the questions in their order. [Continuity] compares
/// counters, hashes and revisions with a head, and [HistoryEnds] compares a snapshot with any
/// history. [HeadCheck] and [SnapshotCheck] offer these comparisons to commands that make no
/// backup. The other classes each hold one kind of evidence.
@NullMarked
package io.fireweed.backup.check.continuity;

import org.jspecify.annotations.NullMarked;
