package io.fireweed.bench;

import io.fireweed.bench.member.BusyCluster;
import io.fireweed.fixtures.StoreServer;
import io.fireweed.host.Waiting;
import io.fireweed.settings.Settings;
import io.fireweed.testkit.GeneratedHistory;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.ToDoubleFunction;
import java.util.stream.Stream;

/// Runs of `fireweed backup` beside three of Go's members, in turns with a copied snapshot and with
/// no backup at all.
final class BackupRounds {
  private static final int KEYS = 100_000;
  private static final Settings.Schedule SCHEDULE = Settings.Schedule.USUAL;
  private static final int WRITES =
      (int) SCHEDULE.every().toSeconds() * BusyCluster.WRITES_PER_SECOND;
  private static final String STORE = "store";

  /// In the order of a round: a backup saves the writes of the step before it.
  private enum Step {
    BASE("`backup`: a base", 0),
    IDLE("`backup`: nothing new", 0),
    NONE("no backup", WRITES),
    SEGMENT("`backup`: 30,000 revisions", WRITES),
    WITNESS("`backup`: 30,000 revisions and a witness", WRITES),
    ALONE("`backup`: 30,000 revisions", 0),
    COPY("`etcdctl snapshot save`, `rclone copy`", WRITES);

    private final String title;
    private final int writeCount;

    Step(String title, int writeCount) {
      this.title = title;
      this.writeCount = writeCount;
    }
  }

  private record Cost(
      Sample run,
      long objectCount,
      long storedBytes,
      Duration etcdCpu,
      long sentBytes,
      double p99Micros) {}

  private final Installation installation;
  private final String encryption;
  private final GeneratedHistory history = new GeneratedHistory(KEYS);
  private final Map<Step, List<Cost>> costs = new EnumMap<>(Step.class);

  BackupRounds(Installation installation) throws IOException {
    this.installation = installation;
    this.encryption = installation.encryption();
  }

  /// Prints the steps, and the day that follows from them.
  void run(int rounds) throws IOException {
    StoreServer.assumeProgram("rclone");
    try (BusyCluster cluster = installation.startCluster(3, history, KEYS)) {
      long firstBytes = cluster.dbBytes();
      installation.fireweed("init", "-c", configure(cluster, "1h"));
      cluster.write(WRITES / 10, history::nextPut);
      for (int round = 0; round < rounds; round++) {
        // Beyond what was saved, so that the next backup takes a base.
        cluster.compact();
        for (Step step : Step.values()) {
          costs.computeIfAbsent(step, _ -> new ArrayList<>()).add(measure(cluster, step));
        }
        installation.remove(STORE + "/copies");
      }
      IO.println(
          "Three members of etcd %s; the db grew from %,.0f to %,.0f MB.\n"
              .formatted(
                  Installation.goPrograms().version(), firstBytes / 1e6, cluster.dbBytes() / 1e6));
    }
    printSteps();
    printDay();
  }

  private Cost measure(BusyCluster cluster, Step step) throws IOException {
    int objectCount = installation.files(STORE).size();
    long storedBytes = installation.sizeBytes(STORE);
    long sentBytes = cluster.sentBytes();
    Duration cpu = cluster.cpu();
    try (ExecutorService other = Executors.newSingleThreadExecutor()) {
      Future<Sample> running = other.submit(() -> perform(cluster, step));
      double p99Micros =
          step.writeCount == 0 ? 0 : cluster.write(step.writeCount, history::nextPut);
      return new Cost(
          Waiting.on(running),
          installation.files(STORE).size() - objectCount,
          installation.sizeBytes(STORE) - storedBytes,
          cluster.cpu().minus(cpu),
          cluster.sentBytes() - sentBytes,
          p99Micros);
    }
  }

  private Sample perform(BusyCluster cluster, Step step) throws IOException {
    return switch (step) {
      case NONE -> new Sample(Duration.ZERO, Duration.ZERO, 0, 0, 0);
      case BASE, IDLE, SEGMENT, ALONE ->
          installation.fireweed("backup", "-c", configure(cluster, "1h"));
      case WITNESS -> installation.fireweed("backup", "-c", configure(cluster, "1s"));
      case COPY -> installation.copySnapshot(cluster, STORE + "/copies");
    };
  }

  private String configure(BusyCluster cluster, String witness) throws IOException {
    return installation.configure(
        "file:" + STORE + "/repository",
        cluster.endpoints(),
        encryption + "backup: {same-disk: accept, work-dir: state, witness: " + witness + "}\n");
  }

  private void printSteps() {
    IO.println(
        "| run | writes/s meanwhile | seconds | CPU s | stored MB | etcd's CPU s | etcd sent MB | p99 of writes, ms |");
    IO.println("|---|" + "---:|".repeat(7));
    for (Step step :
        Stream.of(Step.values())
            .sorted(Comparator.comparing(one -> one.writeCount == 0))
            .toList()) {
      IO.println(
          "| %s | %,d | %.2f | %.2f | %.1f | %.2f | %.1f | %s |"
              .formatted(
                  step.title,
                  step.writeCount / SCHEDULE.every().toSeconds(),
                  median(step, cost -> cost.run().wall().toMillis() / 1e3),
                  median(step, cost -> cost.run().cpu().toMillis() / 1e3),
                  median(step, Cost::storedBytes) / 1e6,
                  median(step, cost -> cost.etcdCpu().toMillis() / 1e3),
                  median(step, Cost::sentBytes) / 1e6,
                  step.writeCount == 0
                      ? ""
                      : "%.0f".formatted(median(step, Cost::p99Micros) / 1e3)));
    }
  }

  private void printDay() {
    Duration day = Duration.ofDays(1);
    long runs = day.dividedBy(SCHEDULE.every());
    // A witness is due one run early.
    long witnesses = day.dividedBy(SCHEDULE.witness().minus(SCHEDULE.every()));
    IO.println("\n| a day, computed from these runs | objects | stored GB | CPU minutes |");
    IO.println("|---|---:|---:|---:|");
    printSum(
        "`backup`",
        Map.of(
            Step.SEGMENT,
            runs - witnesses,
            Step.WITNESS,
            witnesses,
            Step.BASE,
            day.dividedBy(SCHEDULE.full())));
    printSum(Step.COPY.title, Map.of(Step.COPY, runs));
    IO.println("");
  }

  private void printSum(String title, Map<Step, Long> counts) {
    IO.println(
        "| %s | %,.0f | %,.1f | %,.0f |"
            .formatted(
                title,
                sum(counts, Cost::objectCount),
                sum(counts, Cost::storedBytes) / 1e9,
                sum(counts, cost -> cost.run().cpu().toMillis() / 60e3)));
  }

  private double sum(Map<Step, Long> counts, ToDoubleFunction<Cost> figure) {
    return counts.entrySet().stream()
        .mapToDouble(count -> count.getValue() * median(count.getKey(), figure))
        .sum();
  }

  private double median(Step step, ToDoubleFunction<Cost> figure) {
    double[] sorted =
        costs.getOrDefault(step, List.of()).stream().mapToDouble(figure).sorted().toArray();
    return (sorted[(sorted.length - 1) / 2] + sorted[sorted.length / 2]) / 2;
  }
}
