/// One machine's part in bringing a cluster back; `docs/recover.md` is the manual.
///
/// [NodeRecovery] goes through a plan on a [Machine], as its [Orders] say. [Drafting] makes the
/// plan from the [Backups]. [OldQuorum] decides by a [RollCall] whether anything may be stopped,
/// [Remains] reports what the disk holds, [Directories] puts a new member in its place,
/// [MemberProcess] stops and starts it. [Joining] enters a cluster that runs. [Agreement] finds out
/// whether all are in and equal, [Guard] keeps an old member from starting. [Patience] is how all
/// of them wait.
///
/// [Gathering] is the half before the point is fixed, [Rebuilding] the half after. [Seat] says who
/// this machine is in a plan, [Pulse] whether backups still see a quorum, and [OldDirectory] that
/// no write on its disk is passed over. [Door] waits until clients may come in.
@NullMarked
package io.fireweed.recovery.node;

import org.jspecify.annotations.NullMarked;
