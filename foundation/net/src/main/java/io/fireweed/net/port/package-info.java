/// The ports where clients come in: gRPC and HTTP/1.1 on one port, plain or over TLS.
///
/// Reading order:
///
/// 1. [PortOptions]: on which addresses, with which certificates, [ConnectionLimits], [WebRules].
/// 2. [ListeningPorts]: binds them all, tells where they are, serves [OfferedServices] later, stops
///    gracefully.
/// 3. [ProtocolChooser]: what happens on a new connection: TLS, then the first bytes decide who
///    serves it. [GrpcInternals] is the one file that touches what gRPC calls internal.
/// 4. [HttpCalls]: HTTP/1.1 requests, past [WebAccess], to the routes, and answers back.
/// 5. [FrameGuard]: what gRPC's own limits do not cover.
/// 6. [SocketlessPort]: the same handlers without a socket, to load their classes early.
///
/// Who may call: whoever assembles a program that listens. Invariants: nothing here blocks a
/// network thread for longer than reading a few small files takes; every buffer that a client can
/// fill has a limit, and so has every wait for a client.
@NullMarked
package io.fireweed.net.port;

import org.jspecify.annotations.NullMarked;
