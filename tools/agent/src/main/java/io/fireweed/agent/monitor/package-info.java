/// How an agent tells others: [Metrics] for Prometheus, and a [Notifier] that sends each [Event] to
/// a webhook and calls the heartbeat. [AlarmWatch] turns changing coverage into events.
///
/// Invariant: no metric and no answer of `/healthz` holds a key.
@NullMarked
package io.fireweed.agent.monitor;

import org.jspecify.annotations.NullMarked;
