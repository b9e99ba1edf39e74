package io.fireweed.server.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.fixtures.Eventually;
import io.fireweed.fixtures.RawHttp2;
import io.fireweed.net.PortUrl;
import io.fireweed.net.http.RouteTable;
import io.fireweed.net.port.ListeningPorts;
import io.fireweed.net.port.OfferedServices;
import io.fireweed.net.port.PortOptions;
import io.fireweed.server.gateway.TinyServices;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A client that goes without a word, as a killed one does.
@Tag("server")
class LostConnectionTest {
  private static final Duration LIMIT = Duration.ofMinutes(1);
  private static final String WATCH =
      "grpc_method=\"Watch\",grpc_service=\"etcdserverpb.Watch\",grpc_type=\"bidi_stream\"}";

  /// Etcd's alert for failed calls counts `Unavailable`.
  @Test
  void itsWatchCountsAsCanceled() throws Exception {
    Metrics metrics = Metrics.basic();
    TinyServices services = new TinyServices();
    metrics.calls().know(services.all());
    PortOptions options =
        PortOptions.of(new PortUrl(PortUrl.Scheme.HTTP, "127.0.0.1", 0), Optional.empty());
    try (ListeningPorts port = ListeningPorts.bind(options, List.of(metrics.calls()))) {
      port.serve(new OfferedServices(services.all(), new RouteTable(), new RouteTable()));
      int number = ((InetSocketAddress) port.addresses().getFirst()).getPort();
      try (RawHttp2 client = new RawHttp2(number)) {
        assertThat(client.call(1, "/etcdserverpb.Watch/Watch")).isTrue();
        await(metrics, "grpc_server_started_total{" + WATCH + " 1");
      }
      await(metrics, "grpc_server_handled_total{grpc_code=\"Canceled\"," + WATCH + " 1");
      assertThat(text(metrics))
          .contains("grpc_server_handled_total{grpc_code=\"Unavailable\"," + WATCH + " 0");
    }
  }

  private static void await(Metrics metrics, String line) {
    Eventually.within(LIMIT, () -> text(metrics), () -> text(metrics).contains(line));
  }

  private static String text(Metrics metrics) {
    return new String(metrics.page().text(), StandardCharsets.UTF_8);
  }
}
