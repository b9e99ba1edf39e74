package io.fireweed.bench;

import io.fireweed.archive.object.Keys;
import io.fireweed.bench.member.BusyCluster;
import io.fireweed.fixtures.ClusterPlan;
import io.fireweed.fixtures.EtcdPrograms;
import io.fireweed.format.disk.LocalDisk;
import io.fireweed.testkit.GeneratedHistory;
import io.fireweed.testkit.SnapshotGenerator;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Runs `fireweed` and its rivals as a user would, in a folder that holds all they write.
record Installation(Path root, Path folder) {
  private static final Pattern HEAP_AFTER = Pattern.compile("->(\\d+)M\\(");

  /// {@return what a call cost; it must end with 0}
  Sample fireweed(String... arguments) throws IOException {
    return fireweed(Map.of(), arguments);
  }

  /// {@return the same, with further variables}
  Sample fireweed(Map<String, String> variables, String... arguments) throws IOException {
    Files.deleteIfExists(folder.resolve("gc.log"));
    String options =
        "-Xmx256m -Xlog:gc:file=gc.log " + System.getenv().getOrDefault("FIREWEED_JAVA_OPTS", "");
    List<String> command =
        new ArrayList<>(
            List.of(
                "env",
                "TMPDIR=" + folder,
                "FIREWEED_ENCRYPT=false",
                "FIREWEED_JAVA_OPTS=" + options));
    variables.forEach((name, value) -> command.add(name + "=" + value));
    command.add(root.resolve("bin/fireweed").toString());
    command.addAll(List.of(arguments));
    return run(command);
  }

  /// {@return what a command cost; it must end with 0}
  Sample run(List<String> command) throws IOException {
    Files.deleteIfExists(log());
    Sample sample = ProcessTimer.run(command, folder, log());
    if (sample.exitCode() != 0) {
      throw new IOException(
          command
              + ": expected exit code 0, found "
              + sample.exitCode()
              + ": "
              + Files.readString(log()));
    }
    return sample;
  }

  /// {@return what it cost etcdctl to save `snapshot.db` from a follower}
  Sample saveSnapshot(BusyCluster cluster) throws IOException {
    return run(
        List.of(
            goPrograms().etcdctl().toString(),
            "--endpoints=" + cluster.followerAddress(),
            "snapshot",
            "save",
            "snapshot.db"));
  }

  /// {@return what it cost to save a snapshot with etcdctl, and copy it into a folder with rclone}
  Sample copySnapshot(BusyCluster cluster, String target) throws IOException {
    Sample save = saveSnapshot(cluster);
    Sample copy = run(List.of("rclone", "--config=/dev/null", "copy", "snapshot.db", target));
    return new Sample(
        save.wall().plus(copy.wall()),
        save.cpu().plus(copy.cpu()),
        Math.max(save.residentBytes(), copy.residentBytes()),
        Math.max(save.anonymousBytes(), copy.anonymousBytes()),
        0);
  }

  /// Refuses a figure for other work than was meant, by the output of the last command.
  void requireSaid(String words) throws IOException {
    String said = Files.readString(log());
    if (!said.contains(words)) {
      throw new IOException("expected '" + words + "' in the output, found: " + said);
    }
  }

  /// {@return the most that a collection left in the heap of the last `fireweed`}
  int heapMebibytes() throws IOException {
    return HEAP_AFTER
        .matcher(Files.readString(folder.resolve("gc.log")))
        .results()
        .mapToInt(found -> Integer.parseInt(found.group(1)))
        .max()
        .orElse(0);
  }

  /// Writes `fireweed.yaml`, with more lines at its end. {@return its name}
  String configure(String repository, String endpoints, String more) throws IOException {
    String text =
        """
        repository: "%s"
        cluster: {name: bench, endpoints: "%s"}
        machine-id: machine
        """
            .formatted(repository, endpoints);
    return Files.writeString(folder.resolve("fireweed.yaml"), text + more).toString();
  }

  /// {@return the lines of a configuration that encrypt to a new key, and read with it}
  String encryption() throws IOException {
    Keys.Pair pair = Keys.newPair();
    Files.writeString(
        folder.resolve("identity"), pair.identity() + "\n" + Keys.newLinkKey() + "\n");
    return "encryption: {recipients: [%s], identity-file: identity}\n".formatted(pair.recipient());
  }

  /// {@return Go's etcd, started on the first puts of a history}
  BusyCluster startCluster(int memberCount, GeneratedHistory history, int putCount)
      throws IOException {
    ClusterPlan plan = ClusterPlan.of(memberCount);
    SnapshotGenerator.writeSnapshot(folder.resolve("first.db"), history, putCount);
    fireweed(
        "restore",
        "first.db",
        "--members",
        plan.initialCluster(),
        "--output-dir",
        "cluster",
        "--bump",
        "none");
    remove("first.db");
    return new BusyCluster(goPrograms(), plan, folder.resolve("cluster"));
  }

  /// {@return etcd 3.6 if `FIREWEED_ETCD_36` names it, or else an older release}
  static EtcdPrograms goPrograms() throws IOException {
    return EtcdPrograms.find("3.6")
        .or(() -> EtcdPrograms.find("3.5"))
        .or(() -> EtcdPrograms.find("3.4"))
        .orElseThrow(() -> new IOException("expected Go's etcd, found none; hint: .ci/etcd-3.5"));
  }

  /// {@return the files below a name, each with its size}
  Map<Path, Long> files(String name) throws IOException {
    try (Stream<Path> all = Files.walk(Files.createDirectories(folder.resolve(name)))) {
      return all.filter(Files::isRegularFile)
          .collect(Collectors.toMap(file -> file, file -> file.toFile().length()));
    }
  }

  long sizeBytes(String name) throws IOException {
    return files(name).values().stream().mapToLong(size -> size).sum();
  }

  void remove(String name) throws IOException {
    new LocalDisk().deleteTree(folder.resolve(name));
  }

  private Path log() {
    return folder.resolve("output.log");
  }
}
