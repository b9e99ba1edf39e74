/// A folder in which another tool keeps snapshots, as a source of points.
///
/// | type | job |
/// |---|---|
/// | [LocationSearch] | decides whether a location is such a folder, or one file in it |
/// | [FileNames] | tells snapshots from side files and unfinished files |
/// | [NamedTime] | reads the time in a name |
/// | [SnapshotFolder], [Series], [ListedFile] | the listing, and which file a moment means |
/// | [FolderReader] | downloads, decrypts, unpacks and checks files; gives a [TakenFile] |
/// | [FolderAudit] | verifies every file |
///
/// Callers: `restore.point`, the agent and the command line. Invariants: a folder is only read, and
/// a listing downloads nothing.
@NullMarked
package io.fireweed.restore.folder;

import org.jspecify.annotations.NullMarked;
