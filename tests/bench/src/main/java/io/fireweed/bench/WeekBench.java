package io.fireweed.bench;

import io.fireweed.fixtures.ClusterPlan;
import io.fireweed.settings.KeepSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/// What a week of three agents costs on S3, beside a day; `docs/internals/benchmarks.md` has the
/// figures.
///
/// The agent's first run takes a full snapshot and then expires, which lists every file. Its peak
/// memory includes that.
final class WeekBench {
  private static final int STATUS_ROUNDS = 3;
  private static final int AGENT_SECONDS = 6;

  private final Installation installation;
  private final ColumnTable table = new ColumnTable();

  WeekBench(Installation installation) {
    this.installation = installation;
  }

  /// Prints a table in Markdown.
  void run() throws IOException {
    measure("a day", Duration.ofDays(1));
    measure("a week", Duration.ofDays(7));
    installation.remove("");
    table.print();
  }

  private void measure(String title, Duration past) throws IOException {
    table.beginColumn(title);
    installation.remove("");
    Files.createDirectories(installation.folder());
    Machines machines = new Machines(installation, ClusterPlan.of(1));
    try {
      AgedRepository.withReadablePast(machines, past);
      table.note("files", "%,d".formatted(installation.files("store").size()));
      try (SortedBucket bucket = new SortedBucket(machines.file("store"))) {
        machines.configure(bucket.location(), SortedBucket.CREDENTIALS + "\n" + KeepSettings.USUAL);
        measure(machines, bucket);
      }
    } finally {
      machines.shell(Machines.STOP);
    }
  }

  private void measure(Machines machines, SortedBucket bucket) throws IOException {
    measureAgent(machines);

    long before = bucket.requestCount();
    List<Machines.Cost> costs = new ArrayList<>();
    for (int round = 0; round < STATUS_ROUNDS; round++) {
      costs.add(machines.time("\"$FIREWEED\" status -c m1.yaml"));
    }
    costs.sort(Comparator.comparingDouble(Machines.Cost::seconds));
    note(
        "`status`", costs.get(STATUS_ROUNDS / 2), (bucket.requestCount() - before) / STATUS_ROUNDS);

    before = bucket.requestCount();
    Machines.Cost changes =
        machines.time(
            "\"$FIREWEED\" changes -c m1.yaml --since 7d --deleted >changes; grep -q delete changes");
    note("`changes --since 7d --deleted`", changes, bucket.requestCount() - before);

    machines.shell(Machines.STOP + "; rm -r cluster/m1 state");
    before = bucket.requestCount();
    Machines.Cost recovery = machines.recover(Machines.NODE_RECOVER);
    note("`node recover`", recovery, bucket.requestCount() - before);
  }

  /// Its short `every` also spares the recovery the wait for a backup that has seen a quorum.
  private void measureAgent(Machines machines) throws IOException {
    machines.shell(
        "{ sed 's/^backup: {/&every: 1s, full: 2s, /' m1.yaml; echo 'drill: off'; } >agent.yaml");
    try (AgentProcess agent = new AgentProcess(installation, "agent.yaml")) {
      machines.shell(
          "for _ in $(seq %d); do sleep 1 & first_write; wait; done".formatted(AGENT_SECONDS));
      table.note("agent: peak memory, MB", "%.0f".formatted(agent.statusBytes("VmHWM:") / 1e6));
    }
  }

  private void note(String title, Machines.Cost cost, long requestCount) {
    table.note(title, cost);
    table.note(title + ", requests", "%,d".formatted(requestCount));
  }
}
