/// Asks running members who they are and how far they have come.
///
/// [MemberRound] asks all members at their client ports, through a [Network], which is
/// [SocketNetwork] on a real machine. A [ClientProbe] is such a round over all members that can be
/// found, and [PeerProbe] adds those that answer only at their peer ports. [HashAgreement] checks
/// that the members of a cluster have the same data. During a backup run, [V2KeysNote] asks whether
/// the cluster has keys of the v2 API.
@NullMarked
package io.fireweed.recovery.probe;

import org.jspecify.annotations.NullMarked;
