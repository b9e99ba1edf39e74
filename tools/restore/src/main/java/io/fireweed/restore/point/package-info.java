/// A POINT, from its name to a db that can be believed: looked into, verified or restored.
///
/// | type | job |
/// |---|---|
/// | [PointName] | what a word names: a file, a data directory, or a moment of a location |
/// | [PointOpener] | the way in: gives an [OpenPoint], a [PointVerification], a [RepositoryPoint] |
/// | [ExcerptOpener] | one point or a [PointPair] with only some keys, such as [ObjectKeys] |
/// | [PointRestore] | new members from a point; [RestoreSource] is what it reads |
/// | [RepositoryRestore] | bump, token, members and record of any restore from a repository |
/// | [KnownRevision] | what the bump of a file must go beyond |
/// | [PointCheck] | what the newest point lacks of the [LaterWrites] within reach |
/// | [BackupLag] | whether the backups have stopped while their cluster goes on |
/// | [OtherWrites] | whether evidence that is not later has gone another way |
/// | [BackCheck] | turns [BackOptions] and what happened after a point into [BackDecisions] |
/// | [EarlierRestore] | a recorded restore that a call repeats, and whose keys it must match |
/// | [PointRemark], [PointListener] | what an operator should know, told as it is found |
/// | [UnpackingDisk], [ScratchFolders] | packed snapshots, and where temporary files go |
///
/// Callers: the command line, and `recovery.node`. Invariants: nothing is printed; what is named is
/// only read, but for the record of a restore; nothing stays behind in the scratch folders. A point
/// that is known to lack something opens all the same, and says so.
@NullMarked
package io.fireweed.restore.point;

import org.jspecify.annotations.NullMarked;
