/// What happened in a period of a repository, and how to take a deletion back.
///
/// An [OpenTimeline] is the period. [Changes] turns it into each [Change] that a [ChangeFilter]
/// lets through; [KeyLog] follows one key.
///
/// A [Scan] hears the rows. It remembers a [KeyState] for each key, since a tombstone has no value,
/// and has [Grouping] put each deletion into a [Group], which ends as a [Deletion] with its [Undo].
/// [Bursts] knows which groups may still grow, and a [Cover] which keys they have. What grows with
/// the period is in files: a [LongTable], the [ChangeSpool].
///
/// [SeenRoots] learns which keys are of Kubernetes, and [LeaseEnds] which leases were revoked.
///
/// [DeletionWords] tells a deletion, and [CommandWords] spells the command that takes it back.
///
/// Callers: `cli`, `browse`. Invariant: every deletion that is not hidden is in exactly one group.
@NullMarked
package io.fireweed.undo.changes;

import org.jspecify.annotations.NullMarked;
