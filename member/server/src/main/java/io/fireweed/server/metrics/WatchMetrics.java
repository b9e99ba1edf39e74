package io.fireweed.server.metrics;

import io.fireweed.net.metrics.Counter;
import io.fireweed.net.metrics.Histogram;
import io.fireweed.net.metrics.MetricRegistry;

/// How long it takes to hand over to the network what watchers are told.
///
/// @param events seconds for all events of one answer
/// @param event the same for each of them
/// @param control seconds for an answer that says of a watch that it is there, or no longer
/// @param progress seconds for an answer that tells of progress
/// @param failures streams that were ended because an answer could not be sent
public record WatchMetrics(
    Histogram events, Histogram event, Histogram control, Histogram progress, Counter failures) {
  private static final String LOOP = "etcd_debugging_server_watch_send_loop_";

  static WatchMetrics in(MetricRegistry registry, NetworkMetrics network) {
    return new WatchMetrics(
        registry.histogram(
            LOOP + "watch_stream_duration_seconds",
            "How long it takes to send the events of an answer.",
            Buckets.disk()),
        registry.histogram(
            LOOP + "watch_stream_duration_per_event_seconds",
            "The same for each event.",
            Buckets.disk()),
        registry.histogram(
            LOOP + "control_stream_duration_seconds",
            "How long it takes to tell that a watch is there or gone.",
            Buckets.disk()),
        registry.histogram(
            LOOP + "progress_duration_seconds",
            "How long it takes to tell of progress.",
            Buckets.disk()),
        network.streamFailures().with("watch", "send"));
  }
}
