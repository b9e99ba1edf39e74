/// Revisions outside a db.
///
/// A [Row] is one change. A [RowSource] gives them revision by revision, [DbRows] from a snapshot
/// and [SegmentReader] from a segment, which also holds [ClusterMetadata] as [SegmentMetadata],
/// with all of a [LeaseTable] or its changes. [Chain] links the rows. [RowLedger] keeps a few bytes
/// of each, enough to compute HashKV and to know which rows live. On the way, [ExcerptRows] marks
/// the rows of an [Excerpt], which a [KeyFilter] selects. [LastWrites] shows the last of them in a
/// head. [Ancestry] tells whether one db has gone on from another, by its rows, its [KeyLives] and
/// its [Users]. [LockNames] knows the keys of etcd's own locks.
@NullMarked
package io.fireweed.archive.rows;

import org.jspecify.annotations.NullMarked;
