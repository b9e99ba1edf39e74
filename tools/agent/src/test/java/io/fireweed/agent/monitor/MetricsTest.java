package io.fireweed.agent.monitor;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.agent.status.AgentAlarm;
import io.fireweed.agent.status.Coverage;
import io.fireweed.agent.status.RepositoryFacts;
import io.fireweed.fixtures.FreePorts;
import io.fireweed.net.PortUrl;
import io.fireweed.net.port.ListeningPorts;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("backup")
class MetricsTest {
  private final List<Coverage> clusters = new CopyOnWriteArrayList<>();
  private final PortUrl address = new PortUrl(PortUrl.Scheme.HTTP, "127.0.0.1", FreePorts.one());

  @Test
  void eachOfManyClustersHasItsAlarmsAndItsHealthUntilItIsRemoved() throws IOException {
    for (int i = 0; i < 200; i++) {
      clusters.add(covered("c" + i));
    }
    clusters.add(
        RepositoryFacts.nothing("last", "repo")
            .with(List.of(new AgentAlarm(AgentAlarm.Kind.BEHIND, "", ""))));
    try (Notifier notifier = new Notifier("machine", () -> null, _ -> {});
        ListeningPorts _ =
            new Metrics(() -> clusters, Map::of, notifier, InstantSource.system()).serve(address)) {
      assertThat(get("/metrics").lines())
          .contains("fireweed_alarm{cluster=\"last\",kind=\"behind\",repository=\"repo\"} 1");
      assertThat(get("/healthz")).startsWith("503 last repo behind");
      assertThat(get("/healthz?cluster=Last")).startsWith("503 last repo behind");
      assertThat(get("/healthz?cluster=c7")).isEqualTo("200 ok\n");

      clusters.removeLast();
      assertThat(get("/metrics").lines()).noneMatch(line -> line.contains("\"last\""));
      assertThat(get("/healthz?cluster=last")).startsWith("404 ");
      assertThat(get("/healthz")).isEqualTo("200 ok\n");

      clusters.add(RepositoryFacts.nothing("waiting", "repo"));
      assertThat(get("/healthz?cluster=waiting")).startsWith("503 waiting repo starting");

      clusters.clear();
      assertThat(get("/healthz")).startsWith("503 ");
    }
  }

  private static Coverage covered(String cluster) {
    Optional<Coverage.Mark> mark = Optional.of(new Coverage.Mark(2, Instant.EPOCH));
    return new Coverage(
        cluster,
        "repo",
        mark,
        mark,
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        0,
        0,
        0,
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        List.of(),
        List.of());
  }

  private String get(String path) throws IOException {
    HttpURLConnection call =
        (HttpURLConnection) URI.create(address + path).toURL().openConnection(Proxy.NO_PROXY);
    int status = call.getResponseCode();
    try (InputStream body = status == 200 ? call.getInputStream() : call.getErrorStream()) {
      return status + " " + new String(body.readAllBytes(), StandardCharsets.UTF_8);
    }
  }

  @Test
  void theLogNamesAUrlThatCanBeCalled() {
    for (String host : List.of("", "0.0.0.0", "::")) {
      assertThat(Metrics.describePlace(new PortUrl(PortUrl.Scheme.HTTP, host, 9479)))
          .isEqualTo("metrics at http://localhost:9479/metrics, and at every other address");
    }
    assertThat(Metrics.describePlace(new PortUrl(PortUrl.Scheme.HTTP, "10.0.0.1", 9479)))
        .isEqualTo("metrics at http://10.0.0.1:9479/metrics");
  }
}
