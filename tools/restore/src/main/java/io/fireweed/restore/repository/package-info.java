/// A REPO as a whole: [OpenRepository] finds and opens it, [StoreProbe] tries its store, and
/// [RepositoryAudit] reads all that it holds.
///
/// Callers: the command line, and `restore.point`. Invariant: nothing is printed. [MonthlyUse]
/// estimates what it costs, and [RetentionNotes] what its policy keeps. [DirectoryCopies] explains
/// a location that holds data directories instead.
@NullMarked
package io.fireweed.restore.repository;

import org.jspecify.annotations.NullMarked;
