package io.fireweed.bench.member;

import io.fireweed.fixtures.ClusterPlan;
import io.fireweed.fixtures.EtcdPrograms;
import io.fireweed.fixtures.RealEtcd;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// How a new member and `etcdctl` start, beside Go's, in turns; and the member's first puts.
public final class StartBench {
  private static final int CALLS = 5;
  private static final int SECONDS_OF_PUTS = 3;
  private static final Duration LIMIT = Duration.ofMinutes(2);

  private final Path installation;
  private final Path work;
  private final int rounds;
  private final Map<String, Map<String, List<Double>>> rows = new LinkedHashMap<>();

  /// Measures the programs in `installation/bin`: those of a package, or of a checkout.
  public StartBench(Path installation, Path work, int rounds) {
    this.installation = installation;
    this.work = work;
    this.rounds = rounds;
  }

  /// Prints a table in Markdown.
  public void run() throws IOException {
    if (!Files.isExecutable(installation.resolve("bin/etcd"))) {
      throw new IOException("no bin/etcd in " + installation + "; hint: ./dev bench start");
    }
    List<EtcdPrograms> all = Contender.programs(installation);
    for (int round = 0; round <= rounds; round++) {
      for (EtcdPrograms programs : all) {
        measure(programs);
      }
      if (round == 0) { // it only warms up
        rows.clear();
      }
    }
    IO.println("Medians (least to most) of %d rounds in turns.\n".formatted(rounds));
    print("what", all.stream().map(EtcdPrograms::version));
    IO.println("|---|" + "---:|".repeat(all.size()));
    rows.forEach((row, values) -> print(row, values.values().stream().map(StartBench::summary)));
  }

  private void measure(EtcdPrograms programs) throws IOException {
    Path folder = Files.createTempDirectory(Files.createDirectories(work), "member");
    ClusterPlan plan = ClusterPlan.of(1);
    long start = System.nanoTime();
    try (RealEtcd server =
        RealEtcd.launch(
            programs, plan, plan.members().getFirst(), folder.resolve("data"), List.of())) {
      // The log is asked, because a request would add its own work.
      while (!server.logText().contains("ready to serve client requests")) {
        if (!server.isAlive() || System.nanoTime() - start > LIMIT.toNanos()) {
          throw new IOException("the member did not become ready: " + server.logText());
        }
        Load.pause(Duration.ofMillis(5));
      }
      add("new member ready, ms", programs, (System.nanoTime() - start) / 1e6);
      Duration cpu =
          ProcessHandle.of(server.pid()).flatMap(p -> p.info().totalCpuDuration()).orElseThrow();
      add("its processor time, ms", programs, cpu.toNanos() / 1e6);
      measureClients(server);
    } finally {
      try (Stream<Path> files = Files.walk(folder)) {
        for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
          Files.delete(file);
        }
      }
    }
  }

  private void measureClients(RealEtcd server) throws IOException {
    try (Contender contender = new Contender(server)) {
      for (int call = 0; call < CALLS; call++) {
        long start = System.nanoTime();
        contender.etcdctl(List.of("get", "key"), LIMIT);
        add("`etcdctl get`, ms", server.programs(), (System.nanoTime() - start) / 1e6);
      }
      int second = 0;
      for (double puts : new NewServer(contender).putsBySecond(SECONDS_OF_PUTS)) {
        second++;
        add("puts in second " + second, server.programs(), puts);
      }
    }
  }

  private void add(String row, EtcdPrograms programs, double value) {
    rows.computeIfAbsent(row, _ -> new LinkedHashMap<>())
        .computeIfAbsent(programs.version(), _ -> new ArrayList<>())
        .add(value);
  }

  private static String summary(List<Double> values) {
    List<Double> sorted = values.stream().sorted().toList();
    return "%,.0f (%,.0f to %,.0f)"
        .formatted(sorted.get(sorted.size() / 2), sorted.getFirst(), sorted.getLast());
  }

  private static void print(String row, Stream<String> cells) {
    IO.println("| " + row + " | " + String.join(" | ", cells.toList()) + " |");
  }
}
