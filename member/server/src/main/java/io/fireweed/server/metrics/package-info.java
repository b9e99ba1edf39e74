/// What a member measures, under the names, types, labels and buckets of etcd, so that its
/// dashboards and alerts work unchanged.
///
/// [Metrics] holds all of them, in groups, in one registry of `net.metrics`; there is one a member.
/// [CallMetrics] follows each gRPC call. [ProxyMetrics] are those of the proxy.
///
/// Invariants: what has no labels, and each method of gRPC, is present at 0 from the start.
@NullMarked
package io.fireweed.server.metrics;

import org.jspecify.annotations.NullMarked;
