/// What an HTTP/1.1 client can ask of a member, apart from the JSON gateway, as routes of
/// `net.http`.
///
/// [HealthRoutes] answers with what [HealthChecks] find. [InfoRoutes] tells [Versions], variables
/// and threads; [PeerRoutes] is what other members probe. [LiveReadings] keeps the member's gauges
/// true.
///
/// Invariants: a route answers every request once; nothing here blocks the thread it is called on.
@NullMarked
package io.fireweed.server.http;

import org.jspecify.annotations.NullMarked;
