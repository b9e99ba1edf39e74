/// Makes a snapshot the first backup of a cluster, from which a recovery can build that cluster.
///
/// A [PointImport] opens the point, has `restore.snapshot` write it as a clean snapshot, and has
/// `backup.save.write.ImportedHistory` store that. It returns an [ImportReport].
///
/// Callers: the command `import`. Invariants: nothing is printed; the point is only read; a cluster
/// that has backups is left as it is.
@NullMarked
package io.fireweed.restore.imports;

import org.jspecify.annotations.NullMarked;
