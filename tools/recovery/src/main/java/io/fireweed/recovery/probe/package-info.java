/// Asks running members who they are and how far they have come.
///
/// [ClientProbe] asks at the client ports, and [PeerProbe] at the peer ports of the members that
/// did not answer. [HashAgreement] checks that the members of a cluster have the same data. All of
/// them use [Network], which is [SocketNetwork] on a real machine. During a backup run,
/// [V2KeysNote] asks whether the cluster has keys of the v2 API.
@NullMarked
package io.fireweed.recovery.probe;

import org.jspecify.annotations.NullMarked;
