/// Writes the db of a point: step 7 of reading a point.
///
/// [PointWriter] returns a [BuiltPoint]. [PointDb] makes its db, either by [DbChanges] to the
/// unpacked base or as a new file; [SizeRule] decides which. [SmallBuckets] supplies everything but
/// the keys. [QuotaCheck] warns if the db is near its quota.
///
/// [MovingDb] advances an existing db from its [Checkpoint] to a later point.
@NullMarked
package io.fireweed.archive.point.write;

import org.jspecify.annotations.NullMarked;
