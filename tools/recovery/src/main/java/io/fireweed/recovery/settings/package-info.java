/// Checks that the configuration describes this machine and its member.
///
/// A copied or mistyped configuration would let a machine report another member as stopped, or
/// overlook the directory with the last writes.
///
/// | when | checked by |
/// |---|---|
/// | when the agent, `backup` or `doctor` reads a configuration | [OwnClusterCheck] |
/// | in each backup run, and in `doctor` | [SettingsCheck], [MemberCheck], [SettingAlarms] |
/// | at the same times, for a cluster of one member | [SameDiskCheck] |
/// | at the same times, after a recovery without some machines | [LeftOutMembers], [MissingMembers] |
/// | at the same times, after members were removed | [RemovedAddresses] and [ForcedOutMembers], with [LoggedRemovals] |
/// | at the same times, for the members' peer URLs | [PeerUrlCheck] |
/// | before a command acts for a member | [IdentityCheck], with [DirectoryCheck] and [Mounts] |
/// | on a machine that takes the place of another | [NewAddress]; [PortCensus] if it is blank |
/// | when a machine enters a plan | [PlanRole], with [MovedMember] and [MemberHosts] |
///
/// A wrong setting raises an alarm, but does not change the exit code of `backup`, because
/// everything was saved. The endpoint of a member that is long gone counts as a wrong setting,
/// because it would hold up a recovery.
///
/// The checks read the open files of etcd's process, because unit files do not show its flags
/// reliably. They never run `member.start` or `member.stop`, and never stop an empty cluster, which
/// may have accepted writes.
@NullMarked
package io.fireweed.recovery.settings;

import org.jspecify.annotations.NullMarked;
