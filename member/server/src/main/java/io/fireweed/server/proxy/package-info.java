/// What stands between clients and members: [TcpGateway] passes bytes on, [GrpcProxy] calls.
///
/// Reading order:
///
/// 1. [ProxyOptions], [GrpcProxy]: what is served, and where.
/// 2. [Upstream], [EndpointResolver], [UpstreamTls], [ProxyIdentity]: the way to the members.
/// 3. [Relay]: one call passed on, as [Namespace] and [OrderedReads] change it.
/// 4. [SharedWatches], [WatchSession], [ClientWatch], [WatchFeed]: many watches served by one.
/// 5. [Roster]: the proxies as members. [ProxyRoutes]: metrics and health. [CallLog].
///
/// Who may call: the program `etcd`. Invariants: members alone decide who may do what, and nothing
/// is held without a limit for a client that does not read.
@NullMarked
package io.fireweed.server.proxy;

import org.jspecify.annotations.NullMarked;
