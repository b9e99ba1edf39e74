/// How an agent reports to other systems. [Metrics] serves Prometheus, and a [Notifier] sends each
/// [Event] to a webhook and calls the heartbeat URL. [AlarmWatch] turns changes of the status into
/// events.
///
/// Invariant: no metric and no answer of `/healthz` contains an etcd key.
@NullMarked
package io.fireweed.agent.monitor;

import org.jspecify.annotations.NullMarked;
