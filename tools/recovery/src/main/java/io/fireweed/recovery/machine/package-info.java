/// The machine that a command runs on, and what it remembers.
///
/// [Machine] is its configuration. [WorkFiles] and a [PodNote] outlive the loss of the data
/// directory, and [LastSeenMember] is what the backups remember after the loss of all disks.
/// [LocalQuota] finds the quota of the machine's member. A [Waiter] paces a command that polls.
@NullMarked
package io.fireweed.recovery.machine;

import org.jspecify.annotations.NullMarked;
