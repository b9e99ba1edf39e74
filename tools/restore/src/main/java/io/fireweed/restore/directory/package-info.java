/// What the data directory of a dead member stands for, when a verb is pointed at it.
///
/// Read [DirectoryState]: it chooses the db that holds the newest state, and says with [Beyond]
/// what the log knows that this db does not. [LogTail] finds that out by applying the entries to a
/// draft that nobody keeps.
///
/// Callers: the verbs that take a directory for a db, and drills. Invariants: nothing is written; a
/// log that is absent or damaged is never taken for one that ends with the db.
@NullMarked
package io.fireweed.restore.directory;

import org.jspecify.annotations.NullMarked;
