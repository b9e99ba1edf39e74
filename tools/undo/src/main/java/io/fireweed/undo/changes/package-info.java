/// What happened in a period of a repository, and how to take a deletion back.
///
/// An [OpenTimeline] is the period. [Changes] turns it into each [Change] that a [ChangeFilter]
/// lets through, [ActWrites] finds each [Write] of an [Act], and [KeyLog] follows one key.
///
/// A [Scan] hears the rows, and remembers a [KeyState] for each key, since a tombstone has no
/// value. Each row then passes two steps:
///
/// 1. [Grouping] puts each deletion into a [Group], which ends as a [Deletion] with its [Undo].
///    [Bursts] knows which groups may still grow, and a [Cover] which keys they have.
/// 2. [Attribution] gets the row as an [Edit], with the cause that the grouping has found.
///    [ObjectDeeds] and [KeyDeeds] decide whether it is somebody's [Deed]. [HelmRuns], [Lanes] or
///    [KeyLanes] choose its [Draft], which ends as an [Act]. [ActEnds] finds out whether the
///    backups hold all of one act.
///
/// What grows with the period is in files: a [LongTable], a [ValueTable], the [ChangeSpool] and the
/// [WriteLog]. [SeenRoots] learns which keys are of Kubernetes, and [LeaseEnds] which leases were
/// revoked.
///
/// [ActWords] and [DeletionWords] describe the results, and [CommandWords] spells the commands that
/// take them back.
///
/// Callers: `cli`, `browse`. Invariants: every deletion that is not hidden is in exactly one group;
/// an act has the same name in every period and under every filter, except those of [SteadyKeys].
@NullMarked
package io.fireweed.undo.changes;

import org.jspecify.annotations.NullMarked;
