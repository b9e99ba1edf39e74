/// Asks running members who they are and how far they have come.
///
/// [ClientProbe] asks at client ports, and [PeerProbe] at the peer ports of those that did not
/// answer. [HashAgreement] checks that the members of a cluster have the same data. All go through
/// [Network], which is [SocketNetwork] on a real machine. [V2KeysNote] asks in a backup run
/// whether there are keys of the v2 API.
@NullMarked
package io.fireweed.recovery.probe;

import org.jspecify.annotations.NullMarked;
