package io.fireweed.bench;

import io.fireweed.api.rpc.PutRequest;
import io.fireweed.bench.member.BusyCluster;
import io.fireweed.host.Waiting;
import io.fireweed.testkit.GeneratedHistory;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.LongAccumulator;

/// What backups do to the puts of three members that share one core and are half idle. The agent
/// and `etcdctl` run on the other core, but on the same disk.
///
/// The writer runs on the agent's core, so that it takes no time from the members. Its threads have
/// the highest priority, so that a busy agent hardly delays a put or its answer. That needs root,
/// and makes both kinds of snapshot a little slower. A put counts from when it was due, whether or
/// not those before it are answered. The last column shows how much of that wait was the writer's.
///
/// Each round has a new agent and an empty repository. The row of its full snapshot lasts from its
/// start until that snapshot is stored, which is longer than a member sends it. The hash checks
/// that follow every few minutes are the subject of [AgentHarm].
final class AgentEffect implements AutoCloseable {
  private static final String WRITER_THREAD = "writer";

  /// Linux keeps only the beginning of the name that Netty gives the threads of connections.
  private static final String CONNECTION_THREADS = "multiThreadIo";

  private static final int WANTED_PERCENT = 50;
  private static final int FIRST_RATE = 200;
  private static final int CALIBRATION_STEPS = 7;
  private static final int WARM_UP_WINDOWS = 2;
  private static final int PUTS_AHEAD = 2_000;

  private final Installation installation;
  private final BusyCluster cluster;
  private final BlockingQueue<PutRequest> puts = new ArrayBlockingQueue<>(PUTS_AHEAD);
  private final Thread generator;
  private final Duration window;
  private final ExecutorService writer =
      Executors.newSingleThreadExecutor(Thread.ofPlatform().name(WRITER_THREAD).factory());
  private final RoundTable table =
      new RoundTable(
          "way",
          "p99 of puts, ms",
          "longest put, ms",
          "seconds",
          "the members' % of their core",
          "the backup's % of its core",
          "its MB beside mapped files",
          "the writer's longest delay, ms");
  private int putsPerSecond = FIRST_RATE;

  /// What a backup took while the puts were measured.
  private record Use(Duration cpu, long anonymousBytes) {}

  private record Turn(BusyCluster.Waits waits, Duration time, Duration membersCpu, Use use) {
    double percent(Duration cpu) {
      return 100.0 * cpu.toNanos() / time.toNanos();
    }
  }

  private interface Beside {
    Use run() throws IOException;
  }

  /// @param window how long the rows without a snapshot are measured
  AgentEffect(
      Installation installation, BusyCluster cluster, GeneratedHistory history, Duration window) {
    this.installation = installation;
    this.cluster = cluster;
    this.generator = Thread.ofPlatform().daemon().start(() -> generate(history));
    this.window = window;
  }

  /// Prints each figure as it arrives, and then a table in Markdown.
  ///
  /// @param rate of puts a second, or 0 for the rate that leaves the members half idle
  void run(String configuration, int rounds, int rate) throws IOException {
    settle();
    Turn _ = writeBeside(() -> pause(window.dividedBy(2)));
    Cores.hurryThreads(WRITER_THREAD);
    Cores.hurryThreads(CONNECTION_THREADS);
    if (rate == 0) {
      calibrate();
    } else {
      putsPerSecond = rate;
    }
    IO.println(
        "\nThree members with a db of %,d MB; %,d puts a second."
            .formatted(cluster.dbBytes() / 1_000_000, putsPerSecond));
    try {
      for (int round = 0; round < rounds; round++) {
        round(configuration);
      }
    } finally {
      IO.println("\n" + table.markdown());
    }
  }

  /// A member batches more as the rate grows, so one step of proportion does not reach the aim.
  private void calibrate() throws IOException {
    for (int step = 0; step < CALIBRATION_STEPS; step++) {
      Turn turn = writeBeside(() -> pause(window.dividedBy(CALIBRATION_STEPS)));
      double percent = turn.percent(turn.membersCpu());
      IO.println("Calibrating: %,d puts a second take %.0f %%.".formatted(putsPerSecond, percent));
      putsPerSecond = (int) Math.ceil(putsPerSecond * WANTED_PERCENT / percent);
    }
  }

  private void round(String configuration) throws IOException {
    settle();
    row("without backups", () -> pause(window));
    row(
        "during `etcdctl snapshot save`",
        () -> {
          Sample save = installation.saveSnapshot(cluster);
          return new Use(save.cpu(), save.anonymousBytes());
        });
    settle();
    try (AgentProcess agent = AgentProcess.launch(installation, configuration)) {
      row("during the agent's full snapshot", () -> useOf(agent, agent::awaitWatch));
      Turn _ = writeBeside(() -> pause(window.multipliedBy(WARM_UP_WINDOWS)));
      row("with the agent", () -> useOf(agent, () -> Waiting.pause(window)));
    }
  }

  /// No row is to wait for the files of the one before, or for pages that the machine has dropped.
  private void settle() throws IOException {
    String script = "rm -rf snapshot.db store state; cat cluster/*/member/snap/db >/dev/null";
    Sample _ = installation.run(List.of("sh", "-ec", script + "; sync -f ."));
  }

  private void row(String name, Beside beside) throws IOException {
    // With the large heap that `./dev` gives it, the writer then needs no collection in this row.
    System.gc();
    Turn turn = writeBeside(beside);
    IO.println(
        table.add(
            name,
            turn.waits().p99Micros() / 1e3,
            turn.waits().longestMicros() / 1e3,
            turn.time().toMillis() / 1e3,
            turn.percent(turn.membersCpu()),
            turn.percent(turn.use().cpu()),
            turn.use().anonymousBytes() / 1e6,
            turn.waits().longestOwnDelayMicros() / 1e3));
  }

  private Turn writeBeside(Beside beside) throws IOException {
    AtomicBoolean isOver = new AtomicBoolean();
    Duration before = cluster.cpu();
    long start = System.nanoTime();
    Future<BusyCluster.Waits> writing =
        writer.submit(
            () -> cluster.writeWhile(_ -> !isOver.get(), putsPerSecond, this::nextPut, _ -> {}));
    Use use;
    try {
      use = beside.run();
    } finally {
      isOver.set(true);
    }
    BusyCluster.Waits waits = Waiting.on(writing);
    return new Turn(
        waits, Duration.ofNanos(System.nanoTime() - start), cluster.cpu().minus(before), use);
  }

  /// A value of a megabyte takes so long to generate that the writer would be late with it.
  private void generate(GeneratedHistory history) {
    try {
      while (true) {
        puts.put(history.nextPut());
      }
    } catch (InterruptedException closed) {
      // The measurement is over.
    }
  }

  private PutRequest nextPut() {
    try {
      return puts.take();
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException(interrupted);
    }
  }

  private static Use pause(Duration time) throws IOException {
    Waiting.pause(time);
    return new Use(Duration.ZERO, 0);
  }

  private interface Wait {
    void run() throws IOException;
  }

  private static Use useOf(AgentProcess agent, Wait wait) throws IOException {
    LongAccumulator peak = new LongAccumulator(Math::max, 0);
    Duration before = agent.cpu();
    try (Sampler _ = new Sampler(() -> peak.accumulate(agent.statusBytes("RssAnon:")))) {
      wait.run();
    }
    return new Use(agent.cpu().minus(before), peak.get());
  }

  @Override
  public void close() {
    writer.close();
    generator.interrupt();
  }
}
