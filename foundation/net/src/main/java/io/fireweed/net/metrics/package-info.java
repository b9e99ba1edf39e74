/// Measuring, and the text of Prometheus as Go's library writes it.
///
/// Reading order:
///
/// 1. [MetricRegistry]: makes metrics and keeps them by name. [MetricsPage] serves them.
/// 2. [Counter], [Gauge], [Histogram]: what is recorded into, by any thread, without locks.
/// 3. [MetricFamily]: series of one name that differ in their labels.
/// 4. [ProcessMetrics]: memory, files and time of this process.
///
/// The text is written here and not by the usual library for Java, because that refuses names that
/// etcd has: gauges and histograms that end in `_total`, counters that do not.
///
/// Invariant: what has no labels is present at 0 from the start.
@NullMarked
package io.fireweed.net.metrics;

import org.jspecify.annotations.NullMarked;
