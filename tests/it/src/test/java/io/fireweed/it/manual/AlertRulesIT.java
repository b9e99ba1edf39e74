package io.fireweed.it.manual;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.agent.status.AgentAlarm;
import io.fireweed.fixtures.ProgramRun;
import io.fireweed.it.Page;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// `promtool test rules` over two agents of one cluster, of which the first has some trouble.
///
/// Series are in promtool's notation, with a sample a minute; `1x9` is ten ones.
@Tag("manual")
@Tag("gate")
class AlertRulesIT {
  private static final String UP = "up{job=\"fireweed\",instance=\"m1\"}";
  private static final String STARTED = UP.replace("up", "process_start_time_seconds");
  private static final String FAILURES = UP.replace("up", "fireweed_notify_failures_total");
  private static final String BURSTS = series("delete_bursts_total", "");

  @TempDir Path folder;
  private final StringBuilder cases = new StringBuilder();
  private final Set<String> fired = new TreeSet<>();

  @Test
  void eachRuleFiresForItsTroubleAndNoOtherDoes() throws IOException {
    Monitoring.assume("promtool");
    expect("an idle cluster of one member", well());
    assertThat(alertsByKind("alarm"))
        .containsOnlyKeys(Stream.of(AgentAlarm.Kind.values()).map(AgentAlarm.Kind::word).toList());
    for (String metric : List.of("alarm", "etcd_warning")) {
      alertsByKind(metric)
          .forEach((kind, alert) -> expect(kind, with(ofKind(metric, kind), "0x9 1x20"), alert));
    }
    expect("an alarm that has ended", with(alarm(AgentAlarm.Kind.BEHIND), "1x25 0x4"));
    expect("an alarm of a moment", with(alarm(AgentAlarm.Kind.BEHIND), "0x29 1"));
    Map<String, String> both = with(alarm(AgentAlarm.Kind.HOLE), "1x30");
    both.put(alarm(AgentAlarm.Kind.HOLE).replace("m1", "m2"), "1x30");
    expect("one alert for what both agents see", both, "Hole");

    expect("a burst", with(BURSTS, "0x25 1x4"), "DeleteBurst");
    expect("a burst long ago, and a restart", with(BURSTS, "0x4 1x20 0x4"));
    expect("a db at 80 percent", with(series("db_size_bytes", ""), "800x30"), "QuotaNearlyFull");
    expect("restarts", with(STARTED, "1x20 2+1x9"), "AgentRestarting");
    expect("one restart", with(STARTED, "1x25 2x4"));
    expect("a webhook that is away", with(FAILURES, "0+1x30"), "NotifyFailing");
    expect("one failed call", with(FAILURES, "0x21 1x8"), "NotifyFailing");
    expect("a failed call long ago", with(FAILURES, "0x4 1x25"));
    Map<String, String> early = with(FAILURES, "_x25 1x5");
    early.put(STARTED, "_x25 1490x5");
    expect("a call that failed before the first scrape", early, "NotifyFailing");

    expect("a dead agent", with(UP, "1x25 0x4"), "AgentDown");
    expect("one failed scrape", with(UP, "1x29 0"));
    expect("an agent that was taken away", ended(name -> name.contains("m1")));
    expect("a cluster that no agent has", ended(name -> name.contains("prod")), "ClusterUnwatched");
    expect("no target", Map.of(), "AgentAbsent");

    assertThat(fired).containsExactlyInAnyOrderElementsOf(Monitoring.alerts());
    Path file =
        Files.writeString(
            folder.resolve("cases.yaml"),
            "rule_files: ['%s']\nevaluation_interval: 1m\ntests:\n%s"
                .formatted(Monitoring.RULES, cases));
    ProgramRun.of(
            List.of("promtool", "test", "rules", file.toString()), Map.of(), Duration.ofMinutes(5))
        .requireSuccess();
  }

  @Test
  void theManualListsWhatRulesAndDashboardUse() throws IOException {
    assertThat(Monitoring.metrics()).isNotEmpty().isSubsetOf(Monitoring.documentedMetrics());
    Stream<String> listed =
        Page.of("docs/reference/metrics-and-alarms.md").table("| alert |").stream()
            .map(row -> Page.code(row.getFirst()).getFirst());
    assertThat(
            Stream.concat(
                listed, alertsByKind("alarm").values().stream().map(name -> "Fireweed" + name)))
        .containsExactlyInAnyOrderElementsOf(Monitoring.alerts());
  }

  /// {@return the alerts that stand for one kind of a metric, without the prefix of their names}
  private static Map<String, String> alertsByKind(String metric) throws IOException {
    return Pattern.compile(
            "alert: Fireweed(\\w+)\n +expr: .*fireweed_" + metric + "\\{kind=\"(\\w+)\"}\\)? == 1")
        .matcher(Files.readString(Monitoring.RULES))
        .results()
        .collect(Collectors.toMap(rule -> rule.group(2), rule -> rule.group(1)));
  }

  /// After half an hour these alerts fire, each once, and no others.
  private void expect(String name, Map<String, String> series, String... alerts) {
    cases.append("- name: %s\n  interval: 1m\n  input_series:\n".formatted(name));
    series.forEach(
        (one, values) -> cases.append("  - {series: '%s', values: '%s'}\n".formatted(one, values)));
    cases.append(
        """
          promql_expr_test:
          - expr: count by (alertname) (ALERTS{alertstate="firing"})
            eval_time: 30m
            exp_samples:
        """);
    for (String alert : alerts) {
      fired.add("Fireweed" + alert);
      cases.append("    - {labels: '{alertname=\"Fireweed%s\"}', value: 1}\n".formatted(alert));
    }
  }

  /// Nothing is written, so the base grows old; nothing is proven or drilled.
  private static Map<String, String> well() {
    Map<String, String> first = new TreeMap<>();
    first.put(UP, "1x30");
    first.put(STARTED, "1x30");
    first.put(FAILURES, "0x30");
    first.put(BURSTS, "0x30");
    first.put(series("db_size_bytes", ""), "799x30");
    first.put(series("db_quota_bytes", ""), "1000x30");
    first.put(series("ticking", ""), "0x30");
    first.put(series("base_age_seconds", ""), "900000+60x30");
    first.put(series("point_revision", ",point=\"stored\""), "7x30");
    Stream.of(AgentAlarm.Kind.values()).forEach(kind -> first.put(alarm(kind), "0x30"));
    Map<String, String> both = new TreeMap<>(first);
    first.forEach((name, values) -> both.put(name.replace("m1", "m2"), values));
    return both;
  }

  private static Map<String, String> with(String name, String values) {
    Map<String, String> series = well();
    series.put(name, values);
    return series;
  }

  private static Map<String, String> ended(Predicate<String> which) {
    Map<String, String> series = well();
    series.replaceAll(
        (name, values) -> which.test(name) ? values.replace("x30", "x20 stale") : values);
    return series;
  }

  private static String alarm(AgentAlarm.Kind kind) {
    return ofKind("alarm", kind.word());
  }

  private static String ofKind(String metric, String kind) {
    return series(metric, ",kind=\"" + kind + "\"");
  }

  private static String series(String name, String labels) {
    return "fireweed_%s{job=\"fireweed\",instance=\"m1\",cluster=\"prod\",repository=\"r\"%s}"
        .formatted(name, labels);
  }
}
