/// Reads the repositories for a recovery.
///
/// [BackupView] is the repository that a command uses, and [Backups] builds restore points from it.
/// [OtherRepository] is the second repository of the configuration, which is never waited for long.
/// [TimedRead] opens a repository for a single question, with a time limit.
///
/// | question | answered by |
/// |---|---|
/// | has a backup just seen a quorum? | [BackupReads] |
/// | where have members run before? | [FormerAddresses] |
/// | which machines still make backups? | [RecentHeads] |
/// | is the cluster saved under another name? | [OtherClusterNames], [SavedName] |
/// | which recoveries have there been? | [SavedPlans] |
/// | may a repository be made without encryption? | [PlainConsent] |
@NullMarked
package io.fireweed.recovery.saved;

import org.jspecify.annotations.NullMarked;
