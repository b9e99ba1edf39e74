/// Reads and replaces the directories of this machine's member.
///
/// Checks use the interface [Directories], so that a model can stand in for [DiskDirectories]. A
/// directory's state is described by its [RaftPosition] and its [Revisions]. [NearbyDirectories],
/// [StrayDb] and [LinkTargets] find data that is not where the configuration expects it.
/// [Ownership] gives new files the owner of the files that they replace.
@NullMarked
package io.fireweed.recovery.directory;

import org.jspecify.annotations.NullMarked;
