package io.fireweed.it.manual;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.fixtures.LoggedProcess;
import io.fireweed.it.Page;
import io.fireweed.it.cluster.Kind;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The guides to monitoring and pins, with `fireweed run` beside Debian's etcd.
@Tag("manual")
@Tag("release")
class AgentPageIT {
  private static final Page WRITTEN =
      Page.ofAll("docs/backup/monitoring.md", "docs/backup/retention.md");
  private static final String PROMETHEUS = "127.0.0.1:9090";

  private final Path folder;
  private final Operator operator;
  private final Page page;

  AgentPageIT(@TempDir Path folder) {
    this.folder = folder;
    this.operator = new Operator(folder);
    this.page =
        new Page(
            WRITTEN.name(),
            WRITTEN
                .text()
                .replace("/mnt/", folder + "/")
                .replace("/usr/share/fireweed/alerts.yaml", Monitoring.RULES.toString())
                .replaceAll("(?m)^fireweed (status|pin)", "$0 -c fireweed.yaml"));
  }

  @AfterEach
  void end() {
    operator.close();
  }

  @Test
  void statusAndPinsWorkOnAnEncryptedRepository() throws Exception {
    start(1, "", "");
    assertThat(operator.follow(page, "Check the status"))
        .contains("covered, says this machine's agent", "stored    revision 2,", "never drilled");
    assertThat(operator.follow(page, "Pins")).contains("before-upgrade", "greeting");
    assertThat(operator.type("fireweed points -c fireweed.yaml")).doesNotContain("before-upgrade");
  }

  @Test
  void prometheusScrapesAllThatIsListedAndAlertsWhenItShould() throws Exception {
    Monitoring.assume("prometheus");
    start(
        2,
        listing("Prometheus")
            + "drill: {every: 10m, etcd: "
            + Kind.GO.programs().etcd()
            + "}\npins: {deletes: 3}\nstandby: {dir: standby}\n",
        "--encrypt=false");
    Files.writeString(
        folder.resolve("prometheus.yml"),
        "global: {scrape_interval: 2s, evaluation_interval: 2s}\n"
            + listing("Alerts and dashboard"));
    String command = "prometheus --config.file=prometheus.yml --web.listen-address=" + PROMETHEUS;
    try (LoggedProcess prometheus =
        LoggedProcess.start(
            List.of(
                (operator.addresses().here(command) + " --storage.tsdb.path=series")
                    .split(" ", -1)),
            folder.resolve("prometheus.log"),
            folder,
            Map.of())) {
      prometheus.awaitLog("Server is ready");
      awaitSeries("fireweed_drill_success == 1");
      awaitSeries("fireweed_standby_revision");
      assertThat(Monitoring.metricsIn(query("{job=\"fireweed\"}")))
          .containsAll(Monitoring.documentedMetrics())
          .containsAll(Monitoring.metrics());
      operator.await("every rule is evaluated", () -> !get("rules").contains("\"unknown\""));
      assertThat(get("rules")).contains(Monitoring.alerts()).doesNotContain("\"health\":\"err\"");
      awaitSeries("absent(ALERTS)");
      for (String panel : Monitoring.queries()) {
        // Only the panel of the raised alarms is empty while all is well.
        awaitSeries(panel.replace("> 0", "== 0"));
      }

      operator.type("for key in a b c; do etcdctl put /shop/$key 1; done");
      operator.type("etcdctl del --prefix /shop/");
      operator.type("fireweed backup -c fireweed.yaml");
      awaitSeries(
          "ALERTS{alertname=\"FireweedDeleteBurst\",alertstate=\"firing\",cluster=\"prod\"}");
      operator.agent().close();
      awaitSeries("ALERTS{alertname=\"FireweedAgentDown\"}");
    }
  }

  private void start(int memberCount, String settings, String encryption) throws Exception {
    operator.install(Kind.GO, Kind.GO);
    operator.found(memberCount);
    operator.type("etcdctl put greeting hello");
    operator.install(Kind.GO, Kind.OURS);
    Files.writeString(
        folder.resolve("fireweed.yaml"),
        operator
                .addresses()
                .here(
                    """
                    repository: file:backup/etcd
                    cluster: {name: prod, endpoints: ['http://10.0.0.1:2379']}
                    machine-id: m1
                    backup: {same-disk: accept, work-dir: state}
                    """)
            + settings);
    operator.type("fireweed init -c fireweed.yaml --output recovery-kit.txt " + encryption);
    operator.type("systemctl enable --now fireweed-agent");
    operator.await(
        "the cluster is covered",
        () -> operator.attempt("fireweed status -c fireweed.yaml").out().contains(": covered"));
  }

  private String listing(String heading) {
    String from = page.text().substring(page.text().indexOf("# " + heading));
    return operator.addresses().here(new Page(page.name(), from).listing("yaml"));
  }

  private void awaitSeries(String expression) {
    operator.await(expression, () -> query(expression).contains("\"value\""));
  }

  private String query(String expression) {
    return get("query -G --data-urlencode 'query=" + expression + "'");
  }

  private String get(String call) {
    return operator
        .attempt("curl -fsS http://" + PROMETHEUS + "/api/v1/" + call)
        .requireSuccess()
        .out();
  }
}
