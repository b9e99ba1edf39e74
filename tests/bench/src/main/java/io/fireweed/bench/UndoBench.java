package io.fireweed.bench;

import static io.fireweed.bench.CommandData.numbered;
import static io.fireweed.bench.CommandData.put;

import io.fireweed.api.rpc.PutRequest;
import io.fireweed.bench.member.BusyCluster;
import io.fireweed.fixtures.LoggedProcess;
import io.fireweed.host.Waiting;
import io.fireweed.testkit.GeneratedHistory;
import io.fireweed.testkit.SnapshotGenerator;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.FutureTask;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// How long it takes to serve a point, and to put 100,000 keys back; `docs/internals/benchmarks.md`
/// has the figures.
final class UndoBench {
  private static final int KEYS = 100_000;
  private static final int VALUE_BYTES = 1_000;
  private static final int OTHER_PUTS_PER_SECOND = 200;
  private static final List<String> PREFIXES = List.of("/shop/", "/registry/configmaps/shop/");

  private final Installation installation;
  private final int rounds;

  UndoBench(Path root, Path work, int rounds) {
    this.installation = new Installation(root, work);
    this.rounds = rounds;
  }

  private interface Job {
    Sample run() throws IOException;
  }

  /// Prints a table in Markdown.
  void run() throws IOException {
    installation.remove("");
    Files.createDirectories(installation.folder());
    IO.println("| job | seconds | range | heap MiB |\n|---|---:|---:|---:|");
    SnapshotGenerator.writeSnapshot(
        installation.folder().resolve("served.db"),
        new GeneratedHistory(KEYS),
        100 * GeneratedHistory.PUTS_PER_MEGABYTE);
    row(
        "`serve`, %d MB, until `etcdctl get` has its answer"
            .formatted(installation.folder().resolve("served.db").toFile().length() / 1_000_000),
        this::serve);
    for (String prefix : PREFIXES) {
      for (String left : List.of("cluster", "store", "state")) {
        installation.remove(left);
      }
      try (BusyCluster cluster = installation.startCluster(3, new GeneratedHistory(1), 1)) {
        putBack(cluster, prefix);
      }
    }
    installation.remove("");
  }

  private void putBack(BusyCluster cluster, String prefix) throws IOException {
    String configuration =
        installation.configure(
            "file:store",
            cluster.endpoints(),
            installation.encryption() + "backup: {same-disk: accept, work-dir: state}\n");
    String value = "{\"metadata\":{\"uid\":\"%d\"},\"data\":\"" + "v".repeat(VALUE_BYTES) + "\"}";
    cluster.writeInBulk(KEYS, numbered(i -> put(prefix + i, value.formatted(i))));
    Sample _ = installation.fireweed("backup", "-c", configuration);
    row(
        "`put-back --prefix " + prefix + "`",
        () -> {
          Sample _ = etcdctl(cluster.endpoints(), "del", "--prefix", prefix);
          Sample sample =
              besideOtherClient(
                  cluster,
                  () -> installation.fireweed("verify", "@latest", "-c", configuration),
                  () ->
                      installation.fireweed(
                          "put-back",
                          "@latest",
                          "--prefix",
                          prefix,
                          "-c",
                          configuration,
                          "--confirm"));
          installation.requireSaid("done: " + KEYS + " written");
          return sample;
        });
  }

  /// Runs a job, and prints how long the puts of another client took before it and beside it.
  ///
  /// @param bystander asks nothing of the cluster, and so shows what the shared cores alone cost
  private static Sample besideOtherClient(BusyCluster cluster, Job bystander, Job job)
      throws IOException {
    Supplier<PutRequest> puts = numbered(i -> put("/other/" + i % 100, "value"));
    // The first puts wait for the deletion, and for this JVM's compiler.
    double _ = cluster.write(3 * OTHER_PUTS_PER_SECOND, OTHER_PUTS_PER_SECOND, puts, _ -> {});
    double calm = cluster.write(10 * OTHER_PUTS_PER_SECOND, OTHER_PUTS_PER_SECOND, puts, _ -> {});
    double shared = beside(cluster, puts, bystander).p99Micros();
    Beside loaded = beside(cluster, puts, job);
    System.err.printf(
        "p99 of another client's puts: %.1f ms alone, %.1f beside verify, %.1f beside put-back%n",
        calm / 1e3, shared / 1e3, loaded.p99Micros() / 1e3);
    return loaded.job();
  }

  private record Beside(Sample job, double p99Micros) {}

  private static Beside beside(BusyCluster cluster, Supplier<PutRequest> puts, Job job)
      throws IOException {
    FutureTask<Sample> running = new FutureTask<>(job::run);
    Thread.ofPlatform().start(running);
    BusyCluster.Waits waits =
        cluster.writeWhile(_ -> !running.isDone(), OTHER_PUTS_PER_SECOND, puts, _ -> {});
    return new Beside(Waiting.on(running), waits.p99Micros());
  }

  private Sample serve() throws IOException {
    long start = System.nanoTime();
    installation.remove("serve.log");
    List<String> command =
        List.of(
            installation.root().resolve("bin/fireweed").toString(),
            "serve",
            "served.db",
            "--listen",
            "unix:past.sock");
    try (LoggedProcess serving =
        LoggedProcess.start(
            command, installation.folder().resolve("serve.log"), installation.folder(), Map.of())) {
      serving.awaitLog("etcdctl --endpoints");
      Sample _ =
          etcdctl(
              "unix://" + installation.folder().resolve("past.sock"),
              "get",
              "--prefix",
              "",
              "--limit=1");
      Duration wall = Duration.ofNanos(System.nanoTime() - start);
      serving.stop();
      return new Sample(wall, Duration.ZERO, 0, 0, 0);
    }
  }

  private Sample etcdctl(String endpoints, String... words) throws IOException {
    return installation.run(
        Stream.concat(
                Stream.of(
                    Installation.goPrograms().etcdctl().toString(),
                    "--endpoints=" + endpoints,
                    "--command-timeout=1m"),
                Stream.of(words))
            .toList());
  }

  private void row(String name, Job job) throws IOException {
    double[] seconds = new double[rounds];
    for (int round = 0; round < rounds; round++) {
      seconds[round] = job.run().wall().toMillis() / 1e3;
    }
    Arrays.sort(seconds);
    IO.println(
        "| %s | %.1f | %.1f–%.1f | %s |"
            .formatted(
                name,
                seconds[rounds / 2],
                seconds[0],
                seconds[rounds - 1],
                name.contains("put-back") ? installation.heapMebibytes() : ""));
  }
}
