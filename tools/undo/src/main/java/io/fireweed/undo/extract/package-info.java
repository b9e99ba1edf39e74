/// Any point as a plain snapshot, for the restore commands of other programs.
///
/// An [Extraction] opens the point, has `restore.snapshot` write the selected keys, and returns an
/// [ExtractReport].
///
/// Callers: the command `extract`. Invariants: nothing is printed; the point is only read, but for
/// the record of a bump; the output appears whole or not at all, and replaces nothing; its revision
/// is never below the point's.
@NullMarked
package io.fireweed.undo.extract;

import org.jspecify.annotations.NullMarked;
