package io.fireweed.net;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.fixtures.Authority;
import io.fireweed.net.http.HttpAnswer;
import io.fireweed.net.http.HttpBody;
import io.fireweed.net.http.HttpRoutes;
import io.fireweed.net.http.RouteTable;
import io.fireweed.net.metrics.MetricRegistry;
import io.fireweed.net.metrics.MetricsPage;
import io.fireweed.net.metrics.ProcessMetrics;
import io.fireweed.net.port.ListeningPorts;
import io.fireweed.net.port.OfferedServices;
import io.fireweed.net.port.PortOptions;
import io.fireweed.net.tls.PortTlsOptions;
import io.fireweed.net.tls.TlsFiles;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// What a program that is no member builds from this module alone.
@Tag("formats")
class WithoutMemberTest {
  @Test
  void metricsHealthAndAPageAreServedOverTls(@TempDir Path directory) throws Exception {
    Authority authority = Authority.create(directory, "ca");
    Authority.Identity issued = authority.issueToServer(Authority.KeyForm.RSA_PKCS1);
    MetricRegistry registry = new MetricRegistry();
    ProcessMetrics.register(registry);
    registry.counters("backups_total", "Backups that were made.", "store").with("s3").add(7);
    RouteTable site =
        new RouteTable()
            .at("/metrics", new MetricsPage(registry))
            .at("/healthz", page(HttpAnswer.PLAIN, "ok"))
            .at("/", page("text/html", "<h1>covered</h1>"));
    PortOptions options =
        PortOptions.of(
            new PortUrl(PortUrl.Scheme.HTTPS, "127.0.0.1", 0),
            Optional.of(PortTlsOptions.of(issued.certificateFile(), issued.keyFile())));
    SSLContext tls = TlsFiles.trusting(authority.certificateFile()).readTrust().context(List.of());

    try (ListeningPorts ports = ListeningPorts.bind(options, List.of());
        HttpClient browser = HttpClient.newBuilder().sslContext(tls).build()) {
      ports.serve(new OfferedServices(List.of(), site, site));
      String root =
          "https://127.0.0.1:" + ((InetSocketAddress) ports.addresses().getFirst()).getPort();

      assertThat(get(browser, root + "/healthz")).isEqualTo("200 ok");
      assertThat(get(browser, root + "/")).isEqualTo("200 <h1>covered</h1>");
      assertThat(get(browser, root + "/v3/kv/range")).startsWith("404 ");
      assertThat(get(browser, root + "/metrics"))
          .contains("backups_total{store=\"s3\"} 7\n", "\nprocess_open_fds ")
          .doesNotContain("etcd_");
    }
  }

  private static HttpRoutes page(String type, String text) {
    return (_, reply) -> {
      reply.send(HttpAnswer.of(200, type, text));
      return HttpBody.ignored();
    };
  }

  private static String get(HttpClient browser, String url) throws Exception {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create(url)).timeout(Duration.ofMinutes(2)).build();
    HttpResponse<String> answer = browser.send(request, HttpResponse.BodyHandlers.ofString());
    return answer.statusCode() + " " + answer.body();
  }
}
