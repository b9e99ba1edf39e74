/// The keys of etcd's old API, out of what members left. Which entries count is decided by
/// `restore.salvage`; here `.snap` files take the place of its dbs.
///
/// | class | job |
/// |---|---|
/// | [FlatDisk], [RunningDisk] | directories that salvage would not open |
/// | [TreeRecovery], [RecoveredTree] | the tree as of the last entry, and what it is worth |
/// | [SnapKinship] | whether a `.snap` file belongs to the logs |
/// | [LoggedMembers] | the members in that tree, for a db whose rows are outdated |
/// | [SourceFiles] | where no result may be written |
/// | [TreeTime], [TreeAccounts] | the moment from which times to live count; users and roles |
/// | [KeyMapping], [KeyMigration], [V3State] | the tree as v3 keys in a snapshot |
/// | [LegacyBackup] | a data directory for `--force-new-cluster` |
@NullMarked
package io.fireweed.restore.v2;

import org.jspecify.annotations.NullMarked;
