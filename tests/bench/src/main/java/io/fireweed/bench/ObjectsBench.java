package io.fireweed.bench;

import io.fireweed.fixtures.ClusterPlan;
import io.fireweed.fixtures.LoggedProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// What a million objects in a repository cost, beside 10,000; `docs/internals/benchmarks.md` has
/// the figures.
///
/// The past has a segment every 30 seconds, a proof and a checksum every 5 minutes, and a base
/// every 6 hours. The agent is watched for 60 seconds with a put every second, and runs and lists
/// ten times as often as usual. A directory cannot be read from a name on, so each listing of
/// `file:` still passes all names.
final class ObjectsBench {
  static final Map<String, Integer> USUAL = Map.of("objects", 1_000_000, "seconds", 60);
  static final List<String> STORES = List.of("file", "s3");

  private static final int FEW_OBJECTS = 10_000;
  private static final int AGENT_WARMING_SECONDS = 15;

  private final Installation installation;
  private final Arguments arguments;
  private final ColumnTable table = new ColumnTable();

  ObjectsBench(Installation installation, Arguments arguments) {
    this.installation = installation;
    this.arguments = arguments;
  }

  /// Prints a table in Markdown.
  void run() throws IOException {
    for (String store : arguments.parts()) {
      for (int objectCount : List.of(FEW_OBJECTS, arguments.number("objects"))) {
        table.beginColumn("%s, %,d".formatted(store, objectCount));
        measure(store, objectCount);
      }
    }
    installation.remove("");
    table.print();
  }

  private void measure(String store, int objectCount) throws IOException {
    installation.remove("");
    Files.createDirectories(installation.folder());
    Machines machines = new Machines(installation, ClusterPlan.of(1));
    try {
      AgedRepository.withNames(machines, objectCount);
      if (store.equals("file")) {
        measure(machines, Optional.empty());
      } else {
        try (SortedBucket bucket = new SortedBucket(machines.file("store"))) {
          machines.configure(bucket.location(), SortedBucket.CREDENTIALS);
          measure(machines, Optional.of(bucket));
        }
      }
    } finally {
      machines.shell(Machines.STOP);
    }
  }

  private void measure(Machines machines, Optional<SortedBucket> bucket) throws IOException {
    // The writes that follow show that this restore was only a trial.
    table.note(
        "`restore @latest`",
        machines.time(
            "\"$FIREWEED\" restore @latest -c m1.yaml --members $MEMBERS --output-dir restored"));
    measureAgent(machines, bucket);
    long before = requestCount(bucket);
    table.note("`status`", machines.time("\"$FIREWEED\" status -c m1.yaml"));
    bucket.ifPresent(
        one -> table.note("`status`, requests", Long.toString(one.requestCount() - before)));
    machines.shell(Machines.STOP + "; rm -r cluster/m1 state");
    table.note("the page's overview", timeOverview());
    table.note(
        "`node guard` on a wiped machine",
        machines.time(
            "\"$FIREWEED\" node guard -c m1.yaml && code=0 || code=$?; echo $code >code"));
    table.note(
        "its exit code; 0 if the store was too slow",
        Files.readString(machines.file("code")).strip());
    table.note("`node recover`", machines.recover(Machines.NODE_RECOVER));
  }

  /// The agent runs and lists ten times as often as usual, and its member gets a put every second.
  private void measureAgent(Machines machines, Optional<SortedBucket> bucket) throws IOException {
    machines.shell(
        "{ sed 's/^backup: {/&every: 3s, witness: 24s, /' m1.yaml; echo 'drill: off'; } >agent.yaml");
    try (AgentProcess agent = new AgentProcess(installation, "agent.yaml")) {
      machines.shell(
          "for _ in $(seq %d); do sleep 1 & first_write; wait; done"
              .formatted(AGENT_WARMING_SECONDS));
      long before = requestCount(bucket);
      Duration cpu = agent.cpu();
      List<Double> megabytes = new ArrayList<>();
      for (int i = 0; i < arguments.number("seconds"); i++) {
        machines.shell("sleep 1 & first_write; wait");
        megabytes.add(agent.residentMegabytes());
      }
      Collections.sort(megabytes);
      table.note("agent: median memory, MB", "%.0f".formatted(megabytes.get(megabytes.size() / 2)));
      table.note("agent: CPU, s", "%.1f".formatted(agent.cpu().minus(cpu).toMillis() / 1e3));
      bucket.ifPresent(
          one -> table.note("agent: requests", Long.toString(one.requestCount() - before)));
    }
  }

  /// {@return the cost from the start of the server}
  private Machines.Cost timeOverview() throws IOException {
    long began = System.nanoTime();
    Path folder = installation.folder();
    List<String> command =
        List.of(
            installation.root().resolve("bin/fireweed").toString(),
            "ui",
            "-c",
            "m1.yaml",
            "--listen=0");
    try (LoggedProcess server =
            LoggedProcess.start(
                command, folder.resolve("ui.log"), folder, Map.of("TMPDIR", folder.toString()));
        PageClient page = new PageClient(server)) {
      String answer = page.ask("overview");
      if (!answer.contains("\"covered\"")) {
        throw new IOException("the page does not show the cluster as covered: " + answer);
      }
      return new Machines.Cost(
          (System.nanoTime() - began) / 1e9,
          ProcessTimer.cpuTime(server.pid()).orElseThrow().toMillis() / 1e3,
          ProcessTimer.statusBytes(server.pid(), "RssAnon:"));
    }
  }

  private static long requestCount(Optional<SortedBucket> bucket) {
    return bucket.map(SortedBucket::requestCount).orElse(0L);
  }
}
