/// A folder in which another tool keeps snapshots, as a source of points. Names and the times of
/// the store propose a file, and the content decides.
///
/// | type | job |
/// |---|---|
/// | [LocationSearch] | decides whether a location is such a folder, or one file in it |
/// | [FolderListing], [NamePattern] | select the part of a listing that counts |
/// | [FileNames] | tells snapshots from side files and unfinished files |
/// | [NameShape], [Series] | group the files by their names |
/// | [NamedTime], [FileTimes], [Schedule] | work out when each [ListedFile] was taken |
/// | [SnapshotFolder] | the listing, and which files a moment may mean |
/// | [FolderReader], [FileTrials] | download, decrypt, unpack and check an [OpenedFile] |
/// | [ArchivedMember] | what the log in the archive of a data directory adds to its db |
/// | [ClusterTraits], [OldestKeys], [RowSample] | what a [SeenFile] shows of its cluster |
/// | [OneClusterCheck] | tells one cluster, also a restored one, from two |
/// | [FileChooser], [Doubts], [SeveralClusters] | choose the [TakenFile], or refuse |
/// | [FollowedCluster] | keeps a watcher with one cluster |
/// | [FolderAudit] | verifies every file |
///
/// Callers: `restore.point`, the agent and the command line. Invariants: a folder is only read, and
/// a listing downloads nothing.
@NullMarked
package io.fireweed.restore.folder;

import org.jspecify.annotations.NullMarked;
