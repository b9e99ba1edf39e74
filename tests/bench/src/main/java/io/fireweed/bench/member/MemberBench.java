package io.fireweed.bench.member;

import io.fireweed.fixtures.ClusterPlan;
import io.fireweed.fixtures.EtcdPrograms;
import io.fireweed.format.disk.LocalDisk;
import io.fireweed.testkit.SnapshotGenerator;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/// `./dev bench member [ROUNDS [SECONDS [ROW...]]]`.
///
/// Rows are the words of [#rows], `idle`, `new`, `memory` and `big`; without any, all of them.
///
/// One driver calls both members over eight gRPC connections, and each client has one call in
/// flight. The first round only warms up. Streams go through grpc-java, and all other calls through
/// `bench.http2`. `FIREWEED_INSTALLATION` names an unpacked package to run in place of the
/// checkout.
public final class MemberBench {
  private static final Duration WARM_UP = Duration.ofSeconds(4);
  private static final Set<String> APART = Set.of("new", "memory", "big");
  private static final int FIRST_EVENTS = 4;
  private static final int FIRST_SECONDS = 5;
  private static final long MEMORY_PUTS = 600_000;

  private final Path root;
  private final Path work;
  private final int rounds;
  private final Duration span;
  private final List<String> chosen;
  private final List<Contender> contenders = new ArrayList<>();

  /// @param rounds of which the median is taken
  /// @param span of one row in one round
  /// @param chosen rows, or none for all
  public MemberBench(Path root, Path work, int rounds, Duration span, List<String> chosen) {
    this.root = root;
    this.work = work;
    this.rounds = rounds;
    this.span = span;
    this.chosen = List.copyOf(chosen);
  }

  private record Row(String name, Comparison.Job<Contender> job) {}

  private Row load(String name, String method, java.util.function.IntFunction<byte[]> requests) {
    int clients = Integer.parseInt(name.substring(name.lastIndexOf('-') + 1));
    return new Row(name, c -> new Load(c, method, requests).run(clients, span));
  }

  private List<Row> rows() {
    List<Row> rows = new ArrayList<>();
    for (int clients : List.of(1, 64, 512)) {
      rows.add(load("put-" + clients, "KV/Put", Requests::put));
    }
    for (int clients : List.of(1, 64, 512)) {
      rows.add(load("get-" + clients, "KV/Range", Requests::get));
    }
    for (int clients : List.of(1, 64, 512)) {
      rows.add(load("serializable-get-" + clients, "KV/Range", Requests::serializableGet));
    }
    rows.add(load("txn-1", "KV/Txn", Requests::txn));
    rows.add(load("txn-64", "KV/Txn", Requests::txn));
    rows.add(load("range-1000-keys-1", "KV/Range", Requests::range));
    rows.add(load("range-1000-keys-16", "KV/Range", Requests::range));
    rows.add(new Row("lease-keep-alive-64", c -> new LeaseLoad(c).run(64, span)));
    rows.add(new Row("watch-1000-on-one-key", c -> new WatchLoad(c).oneKey(1_000, span)));
    rows.add(new Row("watch-10000-keys", c -> new WatchLoad(c).manyKeys(10_000, span)));
    return rows;
  }

  private boolean wanted(String row) {
    return chosen.isEmpty() || chosen.stream().anyMatch(row::startsWith);
  }

  /// Runs everything and prints Markdown.
  public void run() throws IOException {
    if (Files.exists(work)) {
      new LocalDisk().deleteTree(work);
    }
    Files.createDirectories(work);
    if (wanted("new")) {
      beginnings();
    }
    if (wanted("memory")) {
      memory();
    }
    if (chosen.isEmpty() || !APART.containsAll(chosen)) {
      try {
        small();
      } finally {
        closeAll();
      }
    }
    if (wanted("big")) {
      try {
        big();
      } finally {
        closeAll();
      }
    }
  }

  private void closeAll() {
    contenders.forEach(Contender::close);
    contenders.clear();
  }

  private void small() throws IOException {
    for (EtcdPrograms programs : Contender.programs(root)) {
      Path directory = work.resolve(programs.version());
      contenders.add(Contender.start(programs, directory));
    }
    if (wanted("idle")) {
      idle();
    }
    for (Contender contender : contenders) {
      for (int i = 0; i < Requests.READ_KEYS; i++) {
        contender.driver().ask(Driver.unary("KV/Put"), Requests.put("read", i));
      }
      new Load(contender, "KV/Put", Requests::put).run(64, WARM_UP);
      new Load(contender, "KV/Range", Requests::get).run(64, WARM_UP);
    }
    Comparison<Contender> table = new Comparison<>(contenders, rounds, span);
    for (Row row : rows()) {
      if (wanted(row.name())) {
        table.row(row.name(), row.job());
      }
    }
  }

  /// Go's first: the driver must not be the one that warms up.
  private void beginnings() throws IOException {
    for (int round = 0; round <= rounds; round++) {
      for (EtcdPrograms programs : Contender.programs(root).reversed()) {
        Path directory = work.resolve("new-%d-%s".formatted(round, programs.version()));
        try (Contender contender = Contender.start(programs, directory)) {
          NewServer server = new NewServer(contender);
          List<Double> events = server.firstEvents(FIRST_EVENTS);
          List<Double> puts = server.putsBySecond(FIRST_SECONDS);
          if (round > 0) {
            IO.println(
                "new, %s: a watch after %.0f ms, first events after %s ms, puts by second %s"
                    .formatted(
                        contender.name(),
                        events.getFirst(),
                        rounded(events.subList(1, events.size())),
                        rounded(puts)));
          }
        }
      }
    }
  }

  private static List<Long> rounded(List<Double> values) {
    return values.stream().map(Math::round).toList();
  }

  private void memory() throws IOException {
    for (EtcdPrograms programs : Contender.programs(root)) {
      Path directory = work.resolve("memory-" + programs.version());
      try (Contender contender = Contender.start(programs, directory)) {
        NewServer.Memory memory = new NewServer(contender).memory(MEMORY_PUTS);
        IO.println(
            "memory, %s: %,d MiB resident after %,d puts in %d s, %,d MiB a minute later, of which %,d MiB no mapped file"
                .formatted(
                    contender.name(),
                    memory.busy() >> 20,
                    MEMORY_PUTS,
                    memory.seconds(),
                    memory.idle() >> 20,
                    memory.idleAnonymous() >> 20));
      }
    }
  }

  private void idle() throws IOException {
    Duration span = Duration.ofSeconds(5);
    // What a start took for compiling is given back some seconds later.
    Load.pause(Duration.ofSeconds(20));
    for (Contender contender : contenders) {
      long before = contender.cpuMicros();
      Load.pause(span);
      IO.println(
          "idle, %s: %.1f %% of a core, %,d MiB resident, of which %,d MiB no mapped file"
              .formatted(
                  contender.name(),
                  (contender.cpuMicros() - before) * 100.0 / (span.toMillis() * 1000),
                  contender.memoryBytes("VmRSS") >> 20,
                  contender.memoryBytes("RssAnon") >> 20));
    }
    IO.println("");
  }

  /// Boots on a db of 1.2 GB, and takes snapshots while writes go on.
  private void big() throws IOException {
    BigData data = new BigData(root, work, SnapshotGenerator.Shape.LARGE);
    for (EtcdPrograms programs : Contender.programs(root)) {
      Path directory = work.resolve("big-" + programs.version());
      ClusterPlan plan = ClusterPlan.of(1);
      data.restore(plan, plan.members().getFirst(), directory);
      Contender contender = Contender.start(programs, directory);
      contenders.add(contender);
      boots(contender);
    }
    for (Contender contender : contenders) {
      SnapshotLoad.Cost _ = new SnapshotLoad(contender).stream(); // only warms up
    }
    for (int round = 0; round < rounds; round++) {
      for (Contender contender : contenders) {
        tell(contender, "snapshot stream", new SnapshotLoad(contender).stream());
      }
      for (Contender contender : contenders) {
        tell(
            contender, "snapshot save", new SnapshotLoad(contender).save(work.resolve("saved.db")));
      }
    }
  }

  private void boots(Contender contender) throws IOException {
    List<Double> boots = new ArrayList<>();
    for (int round = 0; round < rounds; round++) {
      boots.add(contender.restart().toMillis() / 1000.0);
    }
    IO.println(
        "boot on %,d revisions, %s: %.1f s (%s), %,d MiB resident, %,d MiB no mapped file"
            .formatted(
                SnapshotGenerator.Shape.LARGE.revisions(),
                contender.name(),
                boots.stream().sorted().toList().get((boots.size() - 1) / 2),
                boots,
                contender.memoryBytes("VmRSS") >> 20,
                contender.memoryBytes("RssAnon") >> 20));
  }

  private static void tell(Contender contender, String what, SnapshotLoad.Cost cost) {
    IO.println(
        "%s, %s: %,d bytes in %.1f s, %,.0f MB/s, server %.1f s CPU; p99 of puts %,.0f µs before, %,.0f during"
            .formatted(
                what,
                contender.name(),
                cost.bytes(),
                cost.seconds(),
                cost.megabytesPerSecond(),
                cost.serverSeconds(),
                cost.idleP99Micros(),
                cost.busyP99Micros()));
  }
}
