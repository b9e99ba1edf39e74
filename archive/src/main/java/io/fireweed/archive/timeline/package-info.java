/// The rows of a repository between two moments, with their times, without building a db.
///
/// A [Timeline] turns a [Period] into a [Stretch] for each cluster that went on from a restore of
/// the one before. A [Walk] follows a stretch from [Piece] to piece, as a [Sweep] offers them and
/// [Downloads] fetches them, and hands a [RowListener] each row with when it was [Seen], by the
/// [Times] that names and labels have. It tells each [Gap] and [Restoration] in its place;
/// [Findings] keeps what was damaged. [LaterLeases] are those that have outlived the rows.
///
/// An [Outline] reads no rows: it has a [Lane] for each line, dated by a [RevisionClock].
@NullMarked
package io.fireweed.archive.timeline;

import org.jspecify.annotations.NullMarked;
