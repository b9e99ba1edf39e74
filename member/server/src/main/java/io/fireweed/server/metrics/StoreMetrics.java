package io.fireweed.server.metrics;

import io.fireweed.net.metrics.Counter;
import io.fireweed.net.metrics.Gauge;
import io.fireweed.net.metrics.MetricFamily;
import io.fireweed.net.metrics.MetricRegistry;

/// The store of the v2 API. There is none, so that nothing is ever read, written or watched there:
/// dashboards that draw it show a line at 0 and no gap.
final class StoreMetrics {
  private static final String STORE = "etcd_debugging_store_";

  private StoreMetrics() {}

  static void register(MetricRegistry registry) {
    String[] reads = {"get", "getRecursive"};
    String[] writes = {
      "create", "set", "update", "delete", "compareAndSwap", "compareAndDelete",
    };
    zero(registry.counters(STORE + "reads_total", "Reads of the v2 store.", "action"), reads);
    zero(registry.counters(STORE + "reads_failed_total", "Those that failed.", "action"), reads);
    zero(registry.counters(STORE + "writes_total", "Writes to the v2 store.", "action"), writes);
    zero(registry.counters(STORE + "writes_failed_total", "Those that failed.", "action"), writes);
    Counter _ = registry.counter(STORE + "expires_total", "Keys of the v2 store that expired.");
    Counter _ = registry.counter(STORE + "watch_requests_total", "Watches of the v2 store.");
    Gauge _ = registry.gauge(STORE + "watchers", "Watchers of the v2 store.");
  }

  private static void zero(MetricFamily<Counter> family, String[] actions) {
    for (String action : actions) {
      Counter _ = family.with(action);
    }
  }
}
