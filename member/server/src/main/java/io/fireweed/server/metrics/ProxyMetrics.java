package io.fireweed.server.metrics;

import io.fireweed.net.metrics.Counter;
import io.fireweed.net.metrics.Gauge;
import io.fireweed.net.metrics.MetricRegistry;
import io.fireweed.net.metrics.ProcessMetrics;

/// What a gRPC proxy tells of itself.
public final class ProxyMetrics {
  private final MetricRegistry registry = new MetricRegistry();
  private final CallMetrics calls =
      CallMetrics.in(registry, NetworkMetrics.in(new MetricRegistry()), CallMetrics.Detail.BASIC);
  private final Gauge sharedWatches =
      registry.gauge(
          "etcd_grpc_proxy_watchers_coalescing_total",
          "Watches that need no watch of their own at a member.");
  private final Counter sharedEvents =
      registry.counter(
          "etcd_grpc_proxy_events_coalescing_total", "Watch responses that members were spared.");

  public ProxyMetrics() {
    ProcessMetrics.register(registry);
  }

  public CallMetrics calls() {
    return calls;
  }

  public Gauge sharedWatches() {
    return sharedWatches;
  }

  public Counter sharedEvents() {
    return sharedEvents;
  }

  /// {@return all of them as Prometheus reads them}
  public byte[] text() {
    return registry.text();
  }
}
