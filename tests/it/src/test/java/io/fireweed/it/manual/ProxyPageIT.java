package io.fireweed.it.manual;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.it.Page;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The commands of `docs/server/proxies.md`. Proxies run on the first machine, so the member is the
/// second.
@Tag("manual")
@Tag("release")
class ProxyPageIT {
  private static final Page PAGE = Page.of("docs/server/proxies.md");

  @Test
  void writesAndMetricsGetThrough(@TempDir Path folder) throws Exception {
    Samples.certificates(folder, "peer-ca", "peer");
    Samples.certificates(folder, "metrics-ca", "metrics");
    try (Operator operator = new Operator(folder)) {
      operator.configure(
          2,
          "m2=http://10.0.0.2:2380",
          "ETCD_LISTEN_METRICS_URLS=https://10.0.0.1:9978",
          "ETCD_CERT_FILE=peer.crt",
          "ETCD_KEY_FILE=peer.key",
          "ETCD_TRUSTED_CA_FILE=peer-ca.crt");
      operator.type(2, "systemctl start etcd");
      String read = "etcdctl --endpoints 10.0.0.2:2379 get through";

      operator.follow(PAGE, "Gateway");
      assertThat(operator.type(read)).contains("gateway");
      operator.follow(PAGE, "gRPC proxy");
      assertThat(operator.type(read)).contains("grpc-proxy");
      operator.follow(PAGE, "Metrics and health");
      String scrape = "curl -fsS --cacert metrics-ca.crt --cert metrics.crt --key metrics.key";
      assertThat(operator.type(scrape + " https://10.0.0.1:9979/metrics"))
          .contains("etcd_server_has_leader 1");
    }
  }
}
