/// Finds members that serve another cluster than the one that was saved.
///
/// [SplitCheck] compares all members that it can reach, and raises the alarm. [RefusedLogins] and
/// [MembershipCheck] cover members that deny access or are silent.
@NullMarked
package io.fireweed.backup.check.split;

import org.jspecify.annotations.NullMarked;
