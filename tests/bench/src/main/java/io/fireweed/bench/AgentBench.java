package io.fireweed.bench;

import io.fireweed.bench.member.BusyCluster;
import io.fireweed.fixtures.FaultyProxy;
import io.fireweed.fixtures.FreePorts;
import io.fireweed.fixtures.StoreServer;
import io.fireweed.host.Waiting;
import io.fireweed.settings.Settings;
import io.fireweed.testkit.GeneratedHistory;
import io.fireweed.testkit.GeneratedObjects;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.DoubleSupplier;

/// How far the agent is behind, and what it costs; `docs/internals/benchmarks.md` has the figures.
///
/// Each figure is taken over windows of 30 seconds. The lag is measured with one member, so that
/// all fits into two cores. The agent that keeps a standby also backs up, and its memory includes
/// the mapped db.
final class AgentBench {
  /// The last three run only when they are named; `flat` takes half an hour.
  static final List<String> PARTS =
      List.of("lag", "cost", "latency", "idle", "flat", "visitor", "standby");

  private static final int KEYS = 100_000;
  private static final int RATE = BusyCluster.WRITES_PER_SECOND;

  /// One segment's time, so that each window has one step, run or copy.
  private static final int WINDOW_SECONDS = (int) Settings.Schedule.USUAL.every().toSeconds();

  private static final Duration STORE_DELAY = Duration.ofMillis(50);

  /// A HashKV halts its member's writes, and for long if the machine has dropped the db's pages.
  private static final String MEMORY_LOCKED = "--experimental-memory-mlock";

  private final Installation installation;
  private final int rounds;
  private GeneratedHistory history = new GeneratedHistory(KEYS);

  /// @param rounds how many windows each figure has
  AgentBench(Path root, Path work, int rounds) {
    this.installation = new Installation(root, work);
    this.rounds = rounds;
  }

  /// Prints tables in Markdown.
  void run(List<String> parts) throws IOException {
    IO.println(
        "Members of etcd %s; encrypted; windows of %d s."
            .formatted(Installation.goPrograms().version(), WINDOW_SECONDS));
    for (String part : parts) {
      switch (part) {
        case "lag" -> lag();
        case "cost" -> cost();
        case "latency" -> latency();
        case "idle" -> idle();
        case "flat" -> flat();
        case "visitor" -> visitor();
        case "standby" -> standby();
        default -> throw new IllegalArgumentException(part);
      }
    }
    installation.remove("");
  }

  private BusyCluster begin(int memberCount) throws IOException {
    installation.remove("");
    Files.createDirectories(installation.folder());
    history = new GeneratedHistory(KEYS);
    return installation.startCluster(memberCount, history, KEYS, MEMORY_LOCKED);
  }

  private String configure(String location, BusyCluster cluster, String more) throws IOException {
    return installation.configure(
        location,
        cluster.endpoints(),
        installation.encryption() + "backup: {work-dir: state}\n" + more);
  }

  private void lag() throws IOException {
    IO.println("\n| store | writes/s | reached | median lag, ms | p99 | most |");
    IO.println("|---|" + "---:|".repeat(5));
    // Three members, S3's server and the writer do not fit into two cores at the highest rate.
    try (BusyCluster cluster = begin(1)) {
      lag("`file:`", cluster, configure("file:store", cluster, ""), "store");
    }
    try (BusyCluster cluster = begin(1);
        StoreServer server = StoreServer.s3Proxy(installation.folder().resolve("s3"));
        FaultyProxy far = new FaultyProxy(server.port())) {
      far.treat(_ -> new FaultyProxy.Delay(STORE_DELAY));
      StringBuilder lines = new StringBuilder("environment:\n");
      server
          .environment()
          .forEach((name, value) -> lines.append("  %s: \"%s\"\n".formatted(name, value)));
      lag(
          "S3, 50 ms away",
          cluster,
          configure(server.location("store", far.port()), cluster, lines.toString()),
          "s3/data/" + StoreServer.BUCKET + "/store");
    }
  }

  private void lag(String store, BusyCluster cluster, String configuration, String folder)
      throws IOException {
    try (AgentProcess _ = new AgentProcess(installation, configuration)) {
      cluster.write(RATE * WINDOW_SECONDS / 2, history::nextPut);
      for (int rate : List.of(100, 1_000, 5_000)) {
        lagRow(store, cluster, folder, rate);
      }
    }
  }

  /// The visitor asks for the newest moment and the newest changes without a pause.
  private void visitor() throws IOException {
    IO.println("\n| the agent's page | writes/s | reached | median lag, ms | p99 | most |");
    IO.println("|---|" + "---:|".repeat(5));
    try (BusyCluster cluster = begin(1);
        AgentProcess agent =
            new AgentProcess(
                installation,
                configure("file:store", cluster, "ui: {listen: " + FreePorts.one() + "}\n"));
        PageClient page = agent.visit();
        ExecutorService visitors = Executors.newFixedThreadPool(2)) {
      cluster.write(RATE * WINDOW_SECONDS / 2, history::nextPut);
      lagRow("nobody looks", cluster, "store", RATE);
      AtomicBoolean isOver = new AtomicBoolean();
      List<Future<Integer>> visits = new ArrayList<>();
      for (String question : List.of("moment?at=latest&n=", "activity?fresh=")) {
        visits.add(
            visitors.submit(
                () -> {
                  int count = 0;
                  while (!isOver.get()) {
                    String _ = page.ask(question + count++);
                  }
                  return count;
                }));
      }
      try {
        lagRow("a visitor", cluster, "store", RATE);
      } finally {
        isOver.set(true);
      }
      IO.println(
          "\nThe visitor opened "
              + visits.getFirst().get()
              + " moments, and read the changes "
              + visits.getLast().get()
              + " times.");
    } catch (InterruptedException | ExecutionException failure) {
      throw new IOException(failure);
    }
  }

  /// One agent backs up a million keys, and keeps their standby too.
  private void standby() throws IOException {
    IO.println(
        "\n| writes/s | the standby behind the store: median, ms | most | % of a core | resident MB |");
    IO.println("|" + "---:|".repeat(5));
    installation.remove("");
    Files.createDirectories(installation.folder());
    int keys = 1_000_000;
    history = new GeneratedHistory(keys, GeneratedObjects.SMALL);
    try (BusyCluster cluster = installation.startCluster(1, history, keys, MEMORY_LOCKED);
        AgentProcess agent =
            new AgentProcess(
                installation, configure("file:store", cluster, "standby: {dir: standby}\n"));
        StandbyArrivals kept = new StandbyArrivals(installation.folder().resolve("standby"))) {
      for (int rate : List.of(1_000, 5_000)) {
        try (Arrivals arrivals = new Arrivals(historyIn("store"))) {
          Duration before = agent.cpu();
          long start = System.nanoTime();
          double _ =
              cluster.write(
                  rate * WINDOW_SECONDS * rounds, rate, history::nextPut, arrivals::acknowledged);
          double share = 100.0 * agent.cpu().minus(before).toNanos() / (System.nanoTime() - start);
          double[] lags = kept.lagsBehind(arrivals.stored());
          IO.println(
              "| %,d | %.0f | %.0f | %.0f | %.0f |"
                  .formatted(
                      rate,
                      lags[lags.length / 2],
                      lags[lags.length - 1],
                      share,
                      agent.residentMegabytes()));
        }
      }
    }
  }

  private Path historyIn(String store) throws IOException {
    return installation.files(store).keySet().stream()
        .filter(file -> String.valueOf(file.getFileName()).startsWith("base-"))
        .findFirst()
        .orElseThrow()
        .resolveSibling("");
  }

  private void lagRow(String store, BusyCluster cluster, String folder, int rate)
      throws IOException {
    try (Arrivals arrivals = new Arrivals(historyIn(folder))) {
      long start = System.nanoTime();
      int count = rate * WINDOW_SECONDS * rounds;
      double _ = cluster.write(count, rate, history::nextPut, arrivals::acknowledged);
      double reached = count * 1e9 / (System.nanoTime() - start);
      double[] lags = arrivals.lags();
      IO.println(
          "| %s | %,d | %,.0f | %.0f | %.0f | %.0f |"
              .formatted(
                  store,
                  rate,
                  reached,
                  lags[lags.length / 2],
                  lags[lags.length * 99 / 100],
                  lags[lags.length - 1]));
    }
  }

  private interface Beside {
    /// {@return the processor time that it took in one window}
    Duration run() throws IOException;
  }

  private void cost() throws IOException {
    IO.println(
        "\n| three members, 1,000 writes/s | % of a core | resident MB | etcd's % of a core | p99 of puts, ms | range |");
    IO.println("|---|" + "---:|".repeat(5));
    try (BusyCluster cluster = begin(3)) {
      String configuration = configure("file:store", cluster, "");
      cluster.write(RATE * WINDOW_SECONDS / 3, history::nextPut);
      row("no backup", cluster, () -> Duration.ZERO, () -> 0);
      try (AgentProcess agent = new AgentProcess(installation, configuration)) {
        cluster.write(3 * RATE * WINDOW_SECONDS, history::nextPut);
        row(
            "the agent",
            cluster,
            () -> {
              Duration before = agent.cpu();
              Waiting.pause(Duration.ofSeconds(WINDOW_SECONDS));
              return agent.cpu().minus(before);
            },
            agent::residentMegabytes);
      }
      row("no backup, again", cluster, () -> Duration.ZERO, () -> 0);
      cluster.compact();
      Sample _ = installation.fireweed("backup", "-c", configuration);
      List<Sample> runs = new ArrayList<>();
      cluster.write(RATE * WINDOW_SECONDS, history::nextPut);
      row(
          "the timer",
          cluster,
          () -> {
            runs.add(installation.fireweed("backup", "-c", configuration));
            return runs.getLast().cpu();
          },
          () -> runs.getLast().residentBytes() / 1e6);
      row(
          "`etcdctl snapshot save`, `rclone copy`",
          cluster,
          () -> {
            runs.add(installation.copySnapshot(cluster, "copies"));
            return runs.getLast().cpu();
          },
          () -> runs.getLast().residentBytes() / 1e6);
    }
  }

  private void row(String name, BusyCluster cluster, Beside beside, DoubleSupplier resident)
      throws IOException {
    double[] p99Millis = new double[rounds];
    Duration own = Duration.ZERO;
    Duration members = cluster.cpu();
    try (ExecutorService other = Executors.newSingleThreadExecutor()) {
      for (int round = 0; round < rounds; round++) {
        Future<Duration> running = other.submit(beside::run);
        p99Millis[round] = cluster.write(RATE * WINDOW_SECONDS, history::nextPut) / 1e3;
        own = own.plus(Waiting.on(running));
      }
    }
    Arrays.sort(p99Millis);
    IO.println(
        "| %s | %.1f | %.0f | %.0f | %.1f | %.1f–%.1f |"
            .formatted(
                name,
                percent(own, rounds),
                resident.getAsDouble(),
                percent(cluster.cpu().minus(members), rounds),
                p99Millis[rounds / 2],
                p99Millis[0],
                p99Millis[rounds - 1]));
  }

  private static double percent(Duration cpu, int windowCount) {
    return cpu.toMillis() / 10.0 / WINDOW_SECONDS / windowCount;
  }

  /// The p99 drifts with the machine and the age of a cluster, by far more than the agent adds. So
  /// two equal clusters take turns, of which one has an agent.
  private void latency() throws IOException {
    Installation other =
        new Installation(installation.root(), installation.folder().resolve("twin"));
    GeneratedHistory twinHistory = new GeneratedHistory(KEYS);
    double[] with = new double[rounds];
    double[] without = new double[rounds];
    try (BusyCluster cluster = begin(1)) {
      Files.createDirectories(other.folder());
      try (BusyCluster twin = other.startCluster(1, twinHistory, KEYS, MEMORY_LOCKED);
          AgentProcess _ = new AgentProcess(installation, configure("file:store", cluster, ""))) {
        // The first two rounds only warm up.
        for (int round = -2; round < rounds; round++) {
          with[Math.max(0, round)] = cluster.write(RATE * WINDOW_SECONDS, history::nextPut) / 1e3;
          without[Math.max(0, round)] =
              twin.write(RATE * WINDOW_SECONDS, twinHistory::nextPut) / 1e3;
        }
      }
    }
    Arrays.sort(with);
    Arrays.sort(without);
    IO.println(
        "\nThe p99 of puts: %.1f ms (%.1f–%.1f) with the agent, %.1f ms (%.1f–%.1f) without."
            .formatted(
                with[rounds / 2],
                with[0],
                with[rounds - 1],
                without[rounds / 2],
                without[0],
                without[rounds - 1]));
  }

  private void idle() throws IOException {
    try (BusyCluster cluster = begin(3);
        AgentProcess agent = new AgentProcess(installation, configure("file:store", cluster, ""))) {
      // What runs once a second is compiled only after some minutes.
      Waiting.pause(Duration.ofMinutes(8));
      Duration before = agent.cpu();
      Waiting.pause(Duration.ofSeconds((long) rounds * WINDOW_SECONDS));
      IO.println(
          "\nIdle: %.2f %% of a core, %.0f MB resident."
              .formatted(percent(agent.cpu().minus(before), rounds), agent.residentMegabytes()));
    }
  }

  /// Compacted as Kubernetes does it: every five minutes, to the revision of five minutes before.
  private void flat() throws IOException {
    IO.println("\n| minute at 1,000 writes/s | % of a core | resident MB, median | most |");
    IO.println("|---:|---:|---:|---:|");
    int windowCount = 10;
    try (BusyCluster cluster = begin(1);
        AgentProcess agent = new AgentProcess(installation, configure("file:store", cluster, ""))) {
      for (int minute = 5; minute <= 30; minute += 5) {
        long revision = history.revision();
        Duration before = agent.cpu();
        double[] resident = new double[windowCount * WINDOW_SECONDS / 5];
        for (int i = 0; i < resident.length; i++) {
          cluster.write(5 * RATE, history::nextPut);
          resident[i] = agent.residentMegabytes();
        }
        Arrays.sort(resident);
        IO.println(
            "| %d | %.1f | %.0f | %.0f |"
                .formatted(
                    minute,
                    percent(agent.cpu().minus(before), windowCount),
                    resident[resident.length / 2],
                    resident[resident.length - 1]));
        cluster.compact(revision);
      }
    }
  }
}
