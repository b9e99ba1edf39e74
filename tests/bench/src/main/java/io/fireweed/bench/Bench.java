package io.fireweed.bench;

import io.fireweed.bench.member.ClusterBench;
import io.fireweed.bench.member.MemberBench;
import io.fireweed.bench.member.StartBench;
import io.fireweed.bench.raft.RaftBench;
import io.fireweed.testkit.SnapshotGenerator;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/// `./dev bench NAME [ARG...]`.
///
/// | name | arguments | what |
/// |---|---|---|
/// | `commands` | `[installation] [part...] [rounds=N]` | each command; see [CommandsBench] |
/// | `offline` | `[small\|1.2g\|8g] [rounds]` | the offline tools beside Go's; see [OfflineBench] |
/// | `raft` | `[forks]` | the consensus core in memory; see [RaftBench] |
/// | `member` | `[rounds [seconds [row...]]]` | a member beside Go's; see [MemberBench] |
/// | `cluster` | the same | three members beside three of Go's; see [ClusterBench] |
/// | `start` | `[rounds [installation]]` | starts of a package beside Go's; see [StartBench] |
/// | `backup` | `[rounds [installation] [part...]]` | backups and restores; see [BackupBench] |
/// | `agent` | `[rounds [installation] [part...]]` | its lag and its effect; see [AgentBench] |
/// | `agent harm` | `[name=number...]` | whether agents stall a cluster; see [AgentHarm] |
/// | `recover` | `[rounds [installation] [row...]]` | a lost cluster returns; see [RecoverBench] |
/// | `objects` | `[store] [name=number...]` | a million objects; see [ObjectsBench] |
/// | `week` | `[installation]` | a week of backups beside a day; see [WeekBench] |
/// | `fleet` | `[name=number...]` | many clusters; see [FleetBench] |
/// | `undo`, `ui` | `[rounds [installation]]` | see [UndoBench] and [UiBench] |
/// | `undo-objects` | | an undo in Kubernetes; see [UndoObjectsBench] |
/// | `idle` | `[name=number...]` | requests beside an idle Kubernetes; see [IdleCostBench] |
/// | `replay` | `DIRECTORY OUTPUT` | one [ReplayPhase], which `offline` runs in JVMs of their own |
public final class Bench {
  private Bench() {}

  static void main(String[] args) throws IOException {
    List<String> words = List.of(args);
    Path root = Path.of("").toAbsolutePath();
    Path work = root.resolve(".fireweed").resolve("bench");
    if (!words.isEmpty() && words.getFirst().equals("offline")) {
      machine();
      String size = words.size() > 1 ? words.get(1) : SnapshotGenerator.Shape.LARGE.name();
      int rounds = words.size() > 2 ? Integer.parseInt(words.get(2)) : 5;
      new OfflineBench(root, work, SnapshotGenerator.Shape.find(size), rounds).run();
      return;
    }
    if (words.size() == 3 && words.getFirst().equals("replay")) {
      new ReplayPhase().run(Path.of(words.get(1)), Path.of(words.get(2)));
      return;
    }
    if (!words.isEmpty() && words.getFirst().equals("raft")) {
      machine();
      new RaftBench(words.size() > 1 ? Integer.parseInt(words.get(1)) : 3).run();
      return;
    }
    if (!words.isEmpty() && List.of("member", "cluster").contains(words.getFirst())) {
      machine();
      int rounds = words.size() > 1 ? Integer.parseInt(words.get(1)) : 3;
      int seconds = words.size() > 2 ? Integer.parseInt(words.get(2)) : 4;
      List<String> rows = words.size() > 3 ? words.subList(3, words.size()) : List.of();
      Path folder = work.resolve(words.getFirst());
      Path ours = root.resolve(System.getenv().getOrDefault("FIREWEED_INSTALLATION", "."));
      if (words.getFirst().equals("member")) {
        new MemberBench(ours, folder, rounds, Duration.ofSeconds(seconds), rows).run();
      } else {
        new ClusterBench(ours, folder, rounds, Duration.ofSeconds(seconds), rows).run();
      }
      System.exit(0); // the threads of connections linger
    }
    if (words.size() == 3 && words.getFirst().equals("start")) {
      machine();
      int rounds = Integer.parseInt(words.get(1));
      new StartBench(root.resolve(words.get(2)), work.resolve("start"), rounds).run();
      System.exit(0);
    }
    if (words.size() >= 3 && words.getFirst().equals("backup")) {
      List<String> parts = words.size() > 3 ? words.subList(3, words.size()) : BackupBench.PARTS;
      if (words.get(1).matches("[1-9]\\d?") && BackupBench.PARTS.containsAll(parts)) {
        machine();
        int rounds = Integer.parseInt(words.get(1));
        new BackupBench(root.resolve(words.get(2)), work.resolve("backup"), rounds).run(parts);
        System.exit(0);
      }
    }
    if (words.size() >= 2 && words.subList(0, 2).equals(List.of("agent", "harm"))) {
      Optional<AgentHarm.Scale> scale = AgentHarm.Scale.parse(words.subList(2, words.size()));
      if (scale.isPresent()) {
        machine();
        new AgentHarm(new Installation(root, work.resolve("harm")), scale.get()).run();
        System.exit(0);
      }
    }
    if (words.size() >= 3 && words.getFirst().equals("agent")) {
      Optional<Arguments> given =
          Arguments.parse(words.subList(3, words.size()), AgentBench.USUAL, AgentBench.PARTS);
      if (words.get(1).matches("[1-9]") && given.isPresent()) {
        machine();
        int rounds = Integer.parseInt(words.get(1));
        new AgentBench(root.resolve(words.get(2)), work.resolve("agent"), rounds, given.get())
            .run();
        System.exit(0);
      }
    }
    if (words.size() == 3 && words.getFirst().equals("undo") && words.get(1).matches("[1-9]")) {
      machine();
      new UndoBench(
              root.resolve(words.get(2)), work.resolve("undo"), Integer.parseInt(words.get(1)))
          .run();
      System.exit(0);
    }
    if (words.size() == 3 && words.getFirst().equals("ui") && words.get(1).matches("[1-9]")) {
      machine();
      int rounds = Integer.parseInt(words.get(1));
      new UiBench(root.resolve(words.get(2)), work.resolve("ui"), rounds).run();
      Arguments visitor = new Arguments(AgentBench.USUAL, List.of("visitor"));
      new AgentBench(root.resolve(words.get(2)), work.resolve("agent"), 2, visitor).run();
      System.exit(0);
    }
    if (words.size() >= 3 && words.getFirst().equals("recover") && words.get(1).matches("\\d")) {
      Optional<Arguments> given =
          Arguments.parse(words.subList(3, words.size()), RecoverBench.USUAL, RecoverBench.ROWS);
      if (given.isPresent()) {
        machine();
        new RecoverBench(
                root.resolve(words.get(2)),
                work.resolve("recover"),
                Integer.parseInt(words.get(1)),
                given.get())
            .run();
        System.exit(0);
      }
    }
    if (words.size() >= 2 && words.getFirst().equals("commands")) {
      Optional<Arguments> given =
          Arguments.parse(words.subList(2, words.size()), CommandsBench.USUAL, CommandsBench.PARTS);
      if (given.isPresent()) {
        machine();
        Installation ours = new Installation(root.resolve(words.get(1)), work.resolve("commands"));
        new CommandsBench(ours, given.get()).run();
        System.exit(0);
      }
    }
    if (!words.isEmpty() && words.getFirst().equals("fleet")) {
      Optional<Arguments> given =
          Arguments.parse(words.subList(1, words.size()), FleetBench.USUAL, List.of());
      if (given.isPresent()) {
        machine();
        new FleetBench(new Installation(root, work.resolve("fleet")), given.get()).run();
        System.exit(0);
      }
    }
    if (!words.isEmpty() && words.getFirst().equals("objects")) {
      Optional<Arguments> given =
          Arguments.parse(words.subList(1, words.size()), ObjectsBench.USUAL, ObjectsBench.STORES);
      if (given.isPresent()) {
        machine();
        new ObjectsBench(new Installation(root, work.resolve("objects")), given.get()).run();
        System.exit(0);
      }
    }
    if (!words.isEmpty() && words.size() <= 2 && words.getFirst().equals("week")) {
      machine();
      Path ours = root.resolve(words.size() == 2 ? words.get(1) : ".");
      new WeekBench(new Installation(ours, work.resolve("week"))).run();
      System.exit(0);
    }
    if (words.equals(List.of("undo-objects"))) {
      machine();
      new UndoObjectsBench(new Installation(root, work.resolve("undo-objects"))).run();
      System.exit(0);
    }
    if (!words.isEmpty() && words.getFirst().equals("idle")) {
      Optional<Arguments> given =
          Arguments.parse(words.subList(1, words.size()), IdleCostBench.USUAL, List.of());
      if (given.isPresent()) {
        machine();
        new IdleCostBench(new Installation(root, work.resolve("idle")), given.get()).run();
        System.exit(0);
      }
    }
    IO.print(
        """
        usage: ./dev bench offline [small|1.2g|8g] [rounds]  or  ./dev bench raft [forks]  or
               ./dev bench commands [installation] [mixed|kubernetes|sealed] [small|large] [directory|bucket] [get|drill|...] [rounds=1]  or
               ./dev bench start|undo|ui [rounds [installation]]  or
               ./dev bench recover [rounds [installation] [backup|guide|lost|later|survive|standby|bucket-guide|bucket...] [megabytes=2000] [members=1]]  or
               ./dev bench fleet [clusters=100] [megabytes=1000] [warm=40] [seconds=30]  or
               ./dev bench objects [file|s3] [objects=1000000] [seconds=60]  or
               ./dev bench week [installation]  or  ./dev bench undo-objects  or
               ./dev bench idle [seconds=600] [changes=100]  or
               ./dev bench backup [rounds [installation] [runs|harm|replay|tenfold|file|s3|base...]]  or
               ./dev bench agent [rounds [installation] [lag|effect|idle|flat|visitor|standby...] [megabytes=300] [seconds=30] [rate=N]]  or
               ./dev bench agent harm [megabytes=1000] [compaction=120] [seconds=600] [runs=3] [every=30]  or
               ./dev bench member|cluster [rounds [seconds [row...]]]
        """);
    System.exit(2);
  }

  private static void machine() throws IOException {
    String processor = Processor.of(Files.readAllLines(Path.of("/proc/cpuinfo"))).describe();
    IO.println(
        "Machine: %s, %d cores; Java %s."
            .formatted(processor, Runtime.getRuntime().availableProcessors(), Runtime.version()));
  }
}
