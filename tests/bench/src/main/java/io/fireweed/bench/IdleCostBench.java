package io.fireweed.bench;

import io.fireweed.archive.object.Keys;
import io.fireweed.archive.object.ObjectName;
import io.fireweed.fixtures.ClusterPlan;
import io.fireweed.fixtures.ControlPlane;
import io.fireweed.fixtures.EtcdCluster;
import io.fireweed.fixtures.Eventually;
import io.fireweed.fixtures.FaultyProxy;
import io.fireweed.fixtures.StoreServer;
import io.fireweed.host.Waiting;
import io.fireweed.restore.repository.MonthlyUse;
import io.fireweed.settings.KeepSettings;
import io.fireweed.settings.WritingKeys;
import io.fireweed.setup.discover.ConfigurationDraft;
import io.fireweed.store.ObjectStore;
import io.fireweed.store.open.Stores;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// Measures what three agents beside an idle control plane cost, and how soon a real change is in
/// the store.
///
/// A proxy before MinIO counts the agents' requests, with one new ConfigMap a minute. Those are too
/// few for a percentile, so more changes follow when the count has ended.
final class IdleCostBench {
  static final Map<String, Integer> USUAL = Map.of("seconds", 600, "changes", 100);

  private static final Duration PATIENCE = Duration.ofMinutes(4);
  private static final Pattern REVISION = Pattern.compile("\"resourceVersion\": ?\"(\\d+)\"");

  private final Installation installation;
  private final Duration counted;
  private final int laterChangeCount;
  private final List<Long> arrivalMillis = new ArrayList<>();

  IdleCostBench(Installation installation, Arguments given) {
    this.installation = installation;
    this.counted = Duration.ofSeconds(given.number("seconds"));
    this.laterChangeCount = given.number("changes");
  }

  void run() throws IOException {
    installation.remove("");
    Path folder = Files.createDirectories(installation.folder());
    try (EtcdCluster cluster =
            EtcdCluster.start(Installation.goPrograms(), ClusterPlan.of(3), folder);
        StoreServer server = StoreServer.plainMinio(folder.resolve("store"));
        FaultyProxy counter = new FaultyProxy(server.port());
        ObjectStore store = Stores.open(server.location("repo"), server.environment());
        ControlPlane plane = ControlPlane.start(folder.resolve("plane"))) {
      String endpoints = String.join(",", cluster.clientUrls());
      plane.idleOn(endpoints);
      String settings = settings(server.location("repo", counter.port()), endpoints, server);
      try (AgentProcess _ = startAgent("m1", settings);
          AgentProcess _ = startAgent("m2", settings);
          AgentProcess _ = startAgent("m3", settings)) {
        // The first lists and the choice of one writer do not recur.
        Waiting.sleep(Duration.ofSeconds(12));
        count(plane, store, counter);
        timeArrivals(plane, store);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("interrupted", e);
    }
    installation.remove("");
  }

  private static String settings(String repository, String endpoints, StoreServer server)
      throws IOException {
    return String.join(
        "\n",
        "repository: '" + repository + "'",
        "cluster: {name: prod, endpoints: '" + endpoints + "'}",
        "backup: {work-dir: state, may-wait: " + ConfigurationDraft.KUBERNETES_HEARTBEATS + "}",
        "files: [fireweed.yaml]",
        KeepSettings.USUAL,
        server.environmentSetting(),
        new WritingKeys(List.of(Keys.newPair().recipient()), Keys.newLinkKey()).yaml());
  }

  private AgentProcess startAgent(String name, String settings) throws IOException {
    Path home = Files.createDirectories(installation.folder().resolve("machine-" + name));
    Files.writeString(home.resolve("fireweed.yaml"), "machine-id: " + name + "\n" + settings);
    return new AgentProcess(new Installation(installation.root(), home), "fireweed.yaml");
  }

  private void count(ControlPlane plane, ObjectStore store, FaultyProxy counter)
      throws IOException, InterruptedException {
    int before = counter.requests().size();
    long began = System.nanoTime();
    for (long seconds = 0; seconds < counted.toSeconds(); seconds += 60) {
      change(plane, store);
      Waiting.sleep(
          Duration.ofSeconds(Math.min(seconds + 60, counted.toSeconds()))
              .minusNanos(System.nanoTime() - began));
    }
    List<FaultyProxy.Request> requests = counter.requests().stream().skip(before).toList();
    IO.println(
        "| requests in "
            + counted.toSeconds()
            + " s | PUT and LIST | GET and HEAD | dollars a month |\n|---|---:|---:|---:|");
    requests.stream()
        .collect(Collectors.groupingBy(IdleCostBench::subject, TreeMap::new, Collectors.toList()))
        .forEach(this::printRow);
    printRow("all", requests);
  }

  private static String subject(FaultyProxy.Request request) {
    if (isList(request)) {
      return "listings";
    }
    if (request.target().endsWith("/turns/ticks")) {
      return "upload lease";
    }
    return request.target().contains("/tick-") ? "ticks" : "segments, status files and hash checks";
  }

  private static boolean isList(FaultyProxy.Request request) {
    return request.target().contains("list-type=");
  }

  private void printRow(String subject, List<FaultyProxy.Request> requests) {
    long writes =
        requests.stream().filter(one -> isList(one) || one.method().matches("PUT|POST")).count();
    long reads =
        requests.stream().filter(one -> !isList(one) && one.method().matches("GET|HEAD")).count();
    IO.println(
        String.format(
            Locale.ROOT,
            "| %s | %d | %d | %.2f |",
            subject,
            writes,
            reads,
            new MonthlyUse.Traffic(writes, reads, 0).dollars()
                * Duration.ofDays(30).dividedBy(counted)));
  }

  private void timeArrivals(ControlPlane plane, ObjectStore store)
      throws IOException, InterruptedException {
    Random random = new Random(1);
    for (int i = 0; i < laterChangeCount; i++) {
      // Each change comes at another moment between two ticks.
      Waiting.sleep(Duration.ofMillis(random.nextInt(500)));
      change(plane, store);
    }
    List<Long> sorted = arrivalMillis.stream().sorted().toList();
    IO.println(
        String.format(
            Locale.ROOT,
            "%d real changes were listed after: median %d ms, p99 %d ms, longest %d ms",
            sorted.size(),
            sorted.get(sorted.size() / 2),
            sorted.get(Math.ceilDiv(sorted.size() * 99, 100) - 1),
            sorted.getLast()));
  }

  /// Creates a ConfigMap, and waits until the store lists its revision.
  private void change(ControlPlane plane, ObjectStore store)
      throws IOException, InterruptedException {
    String answer =
        plane
            .post(
                "/api/v1/namespaces/default/configmaps",
                "{\"metadata\": {\"generateName\": \"change-\"}}")
            .body();
    long acknowledged = System.nanoTime();
    Matcher found = REVISION.matcher(answer);
    if (!found.find()) {
      throw new IOException("expected a new ConfigMap, found " + answer);
    }
    long revision = Long.parseLong(found.group(1));
    Eventually.within(
        PATIENCE,
        () -> "revision " + revision + " in the store",
        () ->
            store.list("prod/").stream()
                .flatMap(entry ->
                    ObjectName.parse(entry.name().substring(entry.name().lastIndexOf('/') + 1))
                        .stream())
                .anyMatch(name -> name.to() >= revision));
    arrivalMillis.add(Duration.ofNanos(System.nanoTime() - acknowledged).toMillis());
  }
}
