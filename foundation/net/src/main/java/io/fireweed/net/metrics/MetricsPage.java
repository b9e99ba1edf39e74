package io.fireweed.net.metrics;

import io.fireweed.net.http.HttpAnswer;
import io.fireweed.net.http.HttpBody;
import io.fireweed.net.http.HttpHead;
import io.fireweed.net.http.HttpReply;
import io.fireweed.net.http.HttpRoutes;

/// The page that Prometheus scrapes. It counts its own answers, as the handler of Go's library
/// does.
public final class MetricsPage implements HttpRoutes {
  private static final String HANDLER = "promhttp_metric_handler_requests_";

  private final MetricRegistry registry;
  private final Gauge inFlight;
  private final Counter answered;

  public MetricsPage(MetricRegistry registry) {
    this.registry = registry;
    MetricFamily<Counter> total =
        registry.counters(HANDLER + "total", "Answers with metrics.", "code");
    for (String code : new String[] {"500", "503"}) {
      Counter _ = total.with(code);
    }
    answered = total.with("200");
    inFlight = registry.gauge(HANDLER + "in_flight", "Metrics that are being written.");
  }

  @Override
  public HttpBody begin(HttpHead head, HttpReply reply) {
    reply.send(HttpAnswer.of(200, ExpositionText.CONTENT_TYPE, text()));
    return HttpBody.ignored();
  }

  /// {@return everything in the text format of Prometheus}
  public byte[] text() {
    inFlight.add(1);
    try {
      return registry.text();
    } finally {
      inFlight.add(-1);
      answered.increment();
    }
  }
}
