/// Checks that the configuration describes this machine and its member.
///
/// A copied or mistyped configuration would let a machine report another member as stopped, or
/// overlook the directory with the last writes.
///
/// | when | checked by |
/// |---|---|
/// | in each backup run, and in `doctor` | [SettingsCheck], with [MemberCheck] and [SettingAlarms]
/// |
/// | the same, after a recovery without some machines | [LeftOutMembers] |
/// | before a command acts for a member | [IdentityCheck], with [DirectoryCheck] and [Mounts] |
/// | when a machine enters a plan | [PlanRole], with [MovedMember] and [MemberHosts] |
@NullMarked
package io.fireweed.recovery.settings;

import org.jspecify.annotations.NullMarked;
