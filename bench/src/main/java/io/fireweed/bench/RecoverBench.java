package io.fireweed.bench;

import io.fireweed.testkit.SnapshotGenerator;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Seconds from the first command to the first write, when all members of Go's etcd are dead.
///
/// The machines are folders of this one, and work at the same time in every row.
///
/// The benchmark needs 20 GB of disk. With `megabytes=N` the db has that size and values of 1,000
/// bytes, and `members=1` measures one machine alone. It also times the first `fireweed backup`
/// beside `etcdctl snapshot save`.
///
/// Part of each time is etcd's own start. Fireweed hands etcd a compacted db, while the guide's
/// snapshot has all revisions. A surviving db takes longer if its log ends with a compaction, the
/// end of a lease, or more than 2,000 entries that the db lacks: the salvage then builds an index
/// of all keys.
final class RecoverBench {
  static final List<String> ROWS = List.of("guide", "lost", "survive", "standby");

  /// Without `megabytes`, the db is the large one of the offline tools.
  static final Map<String, Integer> USUAL = Map.of("members", 3, "megabytes", 0);

  /// etcd's "Disaster recovery", with the snapshot already on each machine.
  private static final String GUIDE =
      """
      "$ETCDUTL" snapshot restore snapshot.db --name $m --data-dir cluster/$m --initial-cluster $MEMBERS \
        --initial-cluster-token restored --initial-advertise-peer-urls $(cat $m.peer) \
        --bump-revision 1000000000 --mark-compacted && sh $m.start""";

  /// Each machine gets a standby of its own, and the agent goes on beside the recovery.
  private static final String STANDBY =
"""
mkdir cluster
for m in $MACHINES; do
  { cat $m.yaml; echo "standby: {dir: state/standby-$m}"; } >$m-standby.yaml
  { cat $m-standby.yaml; echo "capture: off"; echo "drill: off"; } >$m-agent.yaml
  "$FIREWEED" run -c $m-agent.yaml >$m-agent.log 2>&1 &
  echo $! >$m-agent.process
  until test -e state/standby-$m/bench/mark; do kill -0 $!; sleep 1; done
done""";

  private final Installation installation;
  private final Machines machines;
  private final int rounds;
  private final Arguments arguments;
  private final Map<String, String> steps = new LinkedHashMap<>();

  RecoverBench(Path root, Path work, int rounds, Arguments arguments) throws IOException {
    this.installation = new Installation(root, work);
    this.machines = new Machines(installation, arguments.number("members"));
    this.rounds = rounds;
    this.arguments = arguments;
  }

  /// Prints tables in Markdown, and when the first machine said what.
  void run() throws IOException {
    installation.remove("");
    Files.createDirectories(installation.folder());
    machines.configure("file:store", "");
    Map<Row, List<String>> seconds = new LinkedHashMap<>();
    try {
      start();
      backUp();
      for (int round = 0; round < rounds; round++) {
        for (Row row : arguments.parts().stream().map(RecoverBench::row).toList()) {
          seconds.computeIfAbsent(row, _ -> new ArrayList<>()).add(race(row));
        }
      }
    } finally {
      IO.println("| way | seconds to the first write, by round |\n|---|---|");
      seconds.forEach(
          (row, all) -> IO.println("| " + row.title() + " | " + String.join(", ", all) + " |"));
      steps.forEach((title, said) -> IO.print("\n" + title + ":\n" + said));
      machines.shell(Machines.STOP);
    }
    installation.remove("");
  }

  /// Each key is written 2.6 times, whatever the size.
  private void start() throws IOException {
    SnapshotGenerator.Shape shape = SnapshotGenerator.Shape.LARGE;
    int putCount = arguments.number("megabytes") * AgentHarm.KEYS_PER_MEGABYTE;
    if (putCount == 0) {
      machines.start(
          new GeneratedHistory(shape.keys(), GeneratedRepository.VALUE_BYTES),
          shape.revisions(),
          "none");
    } else {
      int keyCount = Math.toIntExact((long) putCount * shape.keys() / shape.revisions());
      machines.start(new GeneratedHistory(keyCount, AgentHarm.VALUE_BYTES), putCount, "none");
    }
  }

  private void backUp() throws IOException {
    double ours =
        machines
            .time(
                "\"$FIREWEED\" backup -c m1.yaml >backup.said 2>&1 || { cat backup.said; false; }")
            .seconds();
    steps.put("`fireweed backup`", Files.readString(machines.file("backup.said")));
    double guide =
        machines
            .time("\"$ETCDCTL\" --endpoints ${ENDPOINTS/,*} snapshot save snapshot.db")
            .seconds();
    machines.shell("first_write; " + Machines.STOP + "; mv store backups");
    machines.shell(arguments.parts().contains("survive") ? "mv cluster disks" : "rm -r cluster");
    IO.println(
        """
        etcd %s; members: %d.

        | backup | seconds | MB |
        |---|---:|---:|
        | `etcdctl snapshot save` | %.1f | %,d |
        | `fireweed backup` | %.1f | %,d |
        """
            .formatted(
                Installation.goPrograms().version(),
                arguments.number("members"),
                guide,
                Files.size(machines.file("snapshot.db")) / 1_000_000,
                ours,
                installation.sizeBytes("backups") / 1_000_000));
  }

  /// @param disks makes the machines as they are before the recovery
  private record Row(String title, String disks, String command) {}

  private static Row row(String name) {
    return switch (name) {
      case "guide" -> new Row("etcd's guide in a script, all disks lost", "mkdir cluster", GUIDE);
      case "lost" ->
          new Row(
              "`fireweed node recover`, all disks lost", "mkdir cluster", Machines.NODE_RECOVER);
      case "survive" ->
          new Row(
              "`fireweed node recover`, all disks survive",
              "cp -a disks cluster",
              Machines.NODE_RECOVER);
      default ->
          new Row(
              "`fireweed node recover` with a standby, all disks lost",
              STANDBY,
              Machines.NODE_RECOVER.replace("$m.yaml", "$m-standby.yaml"));
    };
  }

  /// {@return the seconds to the first write}
  private String race(Row row) throws IOException {
    machines.shell(
        "rm -rf cluster store state; cp -a backups store\n" + row.disks() + "\nsync -f .");
    double seconds = machines.recover(row.command()).seconds();
    steps.put(row.title(), Files.readString(machines.file("m1.said")));
    return "%.1f".formatted(seconds);
  }
}
