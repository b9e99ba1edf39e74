package io.fireweed.agent.monitor;

import io.fireweed.agent.status.AgentAlarm;
import io.fireweed.agent.status.Coverage;
import io.fireweed.agent.status.DrillRecord;
import io.fireweed.archive.object.DbUsage;
import io.fireweed.archive.object.EtcdWarning;
import io.fireweed.net.PortUrl;
import io.fireweed.net.http.HttpAnswer;
import io.fireweed.net.http.HttpBody;
import io.fireweed.net.http.RouteTable;
import io.fireweed.net.metrics.Counter;
import io.fireweed.net.metrics.Gauge;
import io.fireweed.net.metrics.MetricFamily;
import io.fireweed.net.metrics.MetricRegistry;
import io.fireweed.net.metrics.MetricsPage;
import io.fireweed.net.metrics.ProcessMetrics;
import io.fireweed.net.port.ConnectionLimits;
import io.fireweed.net.port.ListeningPorts;
import io.fireweed.net.port.PortOptions;
import io.fireweed.net.port.WebRules;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// Serves `/metrics` and `/healthz`. An unknown value has no series, because a zero would look like
/// a measurement.
public final class Metrics {
  private static final String PREFIX = "fireweed_";

  private final MetricRegistry registry = MetricRegistry.unlimited();
  private final Supplier<List<Coverage>> source;
  private final Supplier<Map<String, Map<Path, Instant>>> certificateEnds;
  private final InstantSource clock;

  /// The number of pinned bursts of deletions, by cluster and repository.
  private final Map<List<String>, Long> burstCounts = new ConcurrentHashMap<>();

  private final Map<MetricFamily<Gauge>, Function<Coverage, Optional<? extends Number>>> plain =
      new LinkedHashMap<>();
  private final MetricFamily<Gauge> revisions =
      registry.gauges(
          PREFIX + "point_revision",
          "The newest revision that is stored, complete or proven.",
          "cluster",
          "point",
          "repository");
  private final MetricFamily<Gauge> ages =
      registry.gauges(
          PREFIX + "point_age_seconds",
          "Since when writes may be missing from that point.",
          "cluster",
          "point",
          "repository");
  private final MetricFamily<Gauge> alarms =
      registry.gauges(
          PREFIX + "alarm",
          "1 while the alarm of that kind is raised.",
          "cluster",
          "kind",
          "repository");
  private final MetricFamily<Gauge> warnings =
      registry.gauges(
          PREFIX + "etcd_warning",
          "1 while there is a warning of that kind about etcd itself.",
          "cluster",
          "kind",
          "repository");
  private final MetricFamily<Gauge> expiries =
      registry.gauges(
          PREFIX + "certificate_expiry_timestamp_seconds",
          "When a certificate that is used on this machine stops being valid.",
          "cluster",
          "file");
  private final MetricFamily<Counter> bursts =
      registry.counters(
          PREFIX + "delete_bursts_total",
          "Bursts of deletes that were pinned.",
          "cluster",
          "repository");

  /// Both suppliers are called for each scrape, and must not block.
  ///
  /// @param certificateEnds supplies when the certificates expire, by cluster and file
  public Metrics(
      Supplier<List<Coverage>> source,
      Supplier<Map<String, Map<Path, Instant>>> certificateEnds,
      Notifier notifier,
      InstantSource clock) {
    this.certificateEnds = certificateEnds;
    this.source = source;
    this.clock = clock;
    ofCapture(
        "lag_seconds",
        "How long the oldest write that the store lacks may have waited.",
        capture -> seconds(capture.lag()));
    ofCapture(
        "lag_revisions",
        "Revisions that the cluster has and the store lacks.",
        Coverage.Capture::lagRevisions);
    ofCapture(
        "watching",
        "1 while a watch goes on from the saved history.",
        capture -> capture.isWatching() ? 1 : 0);
    ofCapture(
        "ticking",
        "1 while this agent is the one that writes ticks.",
        capture -> capture.isTicking() ? 1 : 0);
    ofCapture(
        "spool_bytes", "What waits on this machine for the store.", Coverage.Capture::spoolBytes);
    ofCapture(
        "differing_members",
        "Members whose HashKV differed at the last witness.",
        Coverage.Capture::differingCount);
    add(
        "holes",
        "Stretches of revisions that no machine has saved.",
        coverage -> Optional.of(coverage.holeCount()));
    add(
        "contradictions",
        "Histories that contradict the first.",
        coverage -> Optional.of(coverage.contradictionCount()));
    add(
        "pins",
        "Points that are kept from retention.",
        coverage -> Optional.of(coverage.pinCount()));
    add(
        "reach_seconds",
        "How far back from the newest point any moment can be restored.",
        coverage -> coverage.findReach().map(reach -> seconds(reach.length())));
    add(
        "base_age_seconds",
        "Since the last full snapshot.",
        coverage -> coverage.base().map(this::age));
    add(
        "copy_age_seconds",
        "Since the copy last had all segments of its source.",
        coverage -> coverage.copied().map(this::age));
    add(
        "standby_lag_seconds",
        "Since the standby last had all that the repository had.",
        coverage -> coverage.standby().map(mark -> age(mark.time())));
    add(
        "standby_revision",
        "The revision of the standby.",
        coverage -> coverage.standby().map(Coverage.Mark::revision));
    add(
        "db_size_bytes",
        "The size of the db of the member that is nearest to its quota.",
        coverage -> coverage.db().map(DbUsage::sizeBytes));
    add(
        "db_quota_bytes",
        "The quota of that member.",
        coverage -> coverage.db().flatMap(DbUsage::findQuotaBytes));
    ofDrill("age_seconds", "Since the last drill began.", drill -> age(drill.time()));
    ofDrill(
        "success",
        "1 if the last drill brought everything back.",
        drill -> drill.failure().isEmpty() ? 1 : 0);
    ofDrill("duration_seconds", "How long the last drill took.", drill -> seconds(drill.took()));
    ofDrill(
        "restore_seconds",
        "How long the last drill took until its member served.",
        drill -> seconds(drill.restoring()));
    ofDrill(
        "point_age_seconds",
        "How old the point of the last drill was.",
        drill -> seconds(drill.pointAge()));
    registry
        .followedCounter(
            PREFIX + "notify_failures_total", "Calls of the webhook and the heartbeat that failed.")
        .follow(notifier::failureCount);
    ProcessMetrics.register(registry);
    registry.beforeReading(this::fill);
  }

  private void add(String name, String help, Function<Coverage, Optional<? extends Number>> value) {
    plain.put(registry.gauges(PREFIX + name, help, "cluster", "repository"), value);
  }

  private void ofCapture(String name, String help, Function<Coverage.Capture, Number> value) {
    add(name, help, coverage -> coverage.capture().map(value));
  }

  private void ofDrill(String name, String help, Function<DrillRecord, Number> value) {
    add("drill_" + name, help, coverage -> coverage.drill().map(value));
  }

  public void countBurst(String cluster, String repository) {
    burstCounts.merge(List.of(cluster, repository), 1L, Long::sum);
  }

  private void fill() {
    Stream.concat(plain.keySet().stream(), Stream.of(revisions, ages, alarms, warnings, expiries))
        .forEach(MetricFamily::clear);
    bursts.clear();
    certificateEnds.get().forEach(this::fillExpiries);
    for (Coverage coverage : source.get()) {
      String cluster = coverage.cluster();
      String repository = coverage.repository();
      plain.forEach((family, value) ->
          value
              .apply(coverage)
              .ifPresent(known -> family.with(cluster, repository).set(known.doubleValue())));
      Map.of(
              "stored",
              coverage.stored(),
              "complete",
              coverage.complete(),
              "proven",
              coverage.proven())
          .forEach((point, mark) ->
              mark.ifPresent(known -> {
                revisions.with(cluster, point, repository).set((double) known.revision());
                ages.with(cluster, point, repository).set(age(known.time()));
              }));
      for (AgentAlarm.Kind kind : AgentAlarm.Kind.values()) {
        alarms
            .with(cluster, kind.word(), repository)
            .set(coverage.alarms().stream().anyMatch(alarm -> alarm.kind() == kind) ? 1 : 0);
      }
      for (EtcdWarning.Kind kind : EtcdWarning.Kind.values()) {
        warnings
            .with(cluster, kind.word(), repository)
            .set(coverage.warnings().stream().anyMatch(one -> one.kind() == kind) ? 1 : 0);
      }
      bursts
          .with(cluster, repository)
          .add(burstCounts.getOrDefault(List.of(cluster, repository), 0L));
    }
  }

  private void fillExpiries(String cluster, Map<Path, Instant> ends) {
    ends.forEach(
        (file, end) -> expiries.with(cluster, file.toString()).set((double) end.getEpochSecond()));
  }

  private double age(Instant time) {
    return Math.max(0, seconds(Duration.between(time, clock.instant())));
  }

  private static double seconds(Duration time) {
    return time.toMillis() / 1000.0;
  }

  /// Starts to serve both paths on one thread, and returns the port, which the caller closes.
  public ListeningPorts serve(PortUrl address) throws IOException {
    ListeningPorts port =
        ListeningPorts.bind(
            new PortOptions(
                List.of(),
                List.of(),
                List.of(address),
                Optional.empty(),
                ConnectionLimits.defaults(),
                WebRules.open(),
                PortOptions.SocketReuse.NONE,
                1),
            List.of());
    port.serveMonitoring(
        new RouteTable()
            .at("/metrics", new MetricsPage(registry))
            .at(
                "/healthz",
                (head, reply) -> {
                  reply.send(health(head.parameters("cluster")));
                  return HttpBody.ignored();
                }));
    return port;
  }

  /// {@return the answer to `/healthz`} It has only the kinds of the alarms, because their texts
  /// may name keys.
  ///
  /// @param wanted the names of the clusters to report on; empty for all
  private HttpAnswer health(List<String> wanted) {
    List<Coverage> all = source.get();
    if (!wanted.stream().allMatch(name -> all.stream().anyMatch(one -> isOf(one, name)))) {
      return HttpAnswer.error(404, "this agent has no cluster of that name");
    }
    if (all.isEmpty()) {
      return HttpAnswer.error(503, "this agent has no cluster");
    }
    List<String> lines =
        all.stream()
            .filter(one -> wanted.isEmpty() || wanted.stream().anyMatch(name -> isOf(one, name)))
            .flatMap(coverage ->
                troubles(coverage).stream()
                    .map(word -> coverage.cluster() + " " + coverage.repository() + " " + word))
            .distinct()
            .toList();
    return lines.isEmpty()
        ? HttpAnswer.of(200, HttpAnswer.PLAIN, "ok\n")
        : HttpAnswer.error(503, String.join("\n", lines));
  }

  /// A cluster that waits for its first backup has no alarm yet. It still counts as unhealthy,
  /// because nothing could be restored.
  private static List<String> troubles(Coverage coverage) {
    return coverage.alarms().isEmpty() && coverage.stored().isEmpty()
        ? List.of("starting")
        : coverage.alarms().stream().map(alarm -> alarm.kind().word()).toList();
  }

  private static boolean isOf(Coverage coverage, String cluster) {
    return coverage.cluster().equalsIgnoreCase(cluster);
  }

  /// {@return where the metrics of a listening address can be fetched}
  public static String describePlace(PortUrl address) {
    return address.isWildcard()
        ? "metrics at %s/metrics, and at every other address"
            .formatted(new PortUrl(address.scheme(), "localhost", address.port()))
        : "metrics at " + address + "/metrics";
  }
}
