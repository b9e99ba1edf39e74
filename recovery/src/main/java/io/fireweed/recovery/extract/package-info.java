/// Any point as a plain snapshot, for the restore commands of other programs.
///
/// | type | job |
/// |---|---|
/// | [Extraction] | the way in: a point and a [KeySelection] in, an [ExtractReport] out |
/// | [SnapshotWriter] | writes a [Cut] of a db, and reads it back: a [WrittenSnapshot] |
/// | [KeptRows], [NeededLeases] | which rows of the buckets `key` and `lease` that holds |
///
/// Callers: the command `extract`, and `recovery.serve`. Invariants: nothing is printed; the point
/// is only read, but for the record of a bump; the output appears whole or not at all, and replaces
/// nothing; its revision is never below the point's.
@NullMarked
package io.fireweed.recovery.extract;

import org.jspecify.annotations.NullMarked;
