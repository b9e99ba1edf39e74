package io.fireweed.bench;

import io.fireweed.fixtures.ClusterPlan;
import io.fireweed.fixtures.EtcdPrograms;
import io.fireweed.fixtures.ProgramRun;
import io.fireweed.testkit.SnapshotGenerator;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Seconds from the first command to the first write, when three Go members with 1.2 GB are dead.
///
/// The three machines are folders of this one, and work at the same time in every row.
final class RecoverBench {
  static final List<String> ROWS = List.of("guide", "lost", "survive", "standby");

  private static final String NODE_RECOVER = "\"$FIREWEED\" node recover -c $m.yaml --timeout 20m";

  /// etcd's "Disaster recovery", with the snapshot already on each machine.
  private static final String GUIDE =
      """
      "$ETCDUTL" snapshot restore snapshot.db --name $m --data-dir cluster/$m --initial-cluster $MEMBERS \
        --initial-cluster-token restored --initial-advertise-peer-urls $(cat $m.peer) \
        --bump-revision 1000000000 --mark-compacted && sh $m.start""";

  /// Puts the milliseconds since the start before each line, and notes those of the first write.
  private static final String RACE =
      """
      zero=${EPOCHREALTIME/[.,]/}
      now() { echo $(((${EPOCHREALTIME/[.,]/} - zero) / 1000)) "$@"; }
      for m in m1 m2 m3; do
        { recover 2>&1 || touch failed; } | while read -r line; do now "ms $line"; done >$m.said &
      done
      first_write
      now >first
      wait
      cat m?.said
      test ! -e failed
      """;

  /// Each machine gets a standby of its own, and the agent goes on beside the recovery.
  private static final String STANDBY =
"""
mkdir cluster
for m in m1 m2 m3; do
  { cat $m.yaml; echo "standby: {dir: state/standby-$m}"; } >$m-standby.yaml
  { cat $m-standby.yaml; echo "capture: off"; echo "drill: off"; } >$m-agent.yaml
  "$FIREWEED" run -c $m-agent.yaml >$m-agent.log 2>&1 &
  echo $! >$m-agent.process
  until test -e state/standby-$m/bench/mark; do kill -0 $!; sleep 1; done
done""";

  private static final String STOP =
      "for m in m1 m2 m3; do sh $m.stop; test ! -e $m-agent.process || kill -9 $(cat $m-agent.process); rm -f $m-agent.process; done";

  private final Installation installation;
  private final EtcdPrograms go = Installation.goPrograms();
  private final ClusterPlan plan = ClusterPlan.of(3);
  private final int rounds;
  private final List<String> rows;
  private final Map<String, String> steps = new LinkedHashMap<>();

  /// @param rows of [#ROWS]; none for all
  RecoverBench(Path root, Path work, int rounds, List<String> rows) throws IOException {
    this.rows = rows.isEmpty() ? ROWS : rows;
    this.installation = new Installation(root, work);
    this.rounds = rounds;
  }

  /// Prints a table in Markdown, and when the first machine said what.
  void run() throws IOException {
    installation.remove("");
    Files.createDirectories(installation.folder());
    for (ClusterPlan.Member member : plan.members()) {
      configure(member);
    }
    try {
      backUp();
      IO.println(
          "etcd %s, a db of %d MB.\n"
              .formatted(go.version(), Files.size(file("snapshot.db")) / 1_000_000));
      IO.println("| way | seconds to the first write, by round |\n|---|---|");
      List<Row> chosen = rows.stream().map(RecoverBench::row).toList();
      Map<Row, List<String>> seconds = new LinkedHashMap<>();
      for (int round = 0; round < rounds; round++) {
        for (Row row : chosen) {
          seconds.computeIfAbsent(row, _ -> new ArrayList<>()).add(race(row));
        }
      }
      seconds.forEach(
          (row, all) -> IO.println("| " + row.title() + " | " + String.join(", ", all) + " |"));
      steps.forEach((title, said) -> IO.print("\n" + title + ":\n" + said));
    } finally {
      shell(STOP);
    }
    installation.remove("");
  }

  private void configure(ClusterPlan.Member member) throws IOException {
    String name = member.name();
    Files.writeString(file(name + ".peer"), member.peerUrl());
    Files.writeString(
        file(name + ".start"),
        """
        '%1$s' --name %2$s --data-dir cluster/%2$s --listen-client-urls %3$s --advertise-client-urls %3$s \
          --listen-peer-urls %4$s >>%2$s.log 2>&1 &
        echo $! >%2$s.pid
        """
            .formatted(go.etcd(), name, member.clientUrl(), member.peerUrl()));
    Files.writeString(
        file(name + ".stop"),
        "test ! -e %s.pid || kill -9 $(cat %<s.pid); rm -f %<s.pid".formatted(name));
    Files.writeString(
        file(name + ".yaml"),
        """
        repository: file:store
        machine-id: %1$s
        cluster: {name: bench, endpoints: "%2$s"}
        backup: {work-dir: state/%1$s}
        member: {name: %1$s, data-dir: cluster/%1$s, start: sh %1$s.start, stop: sh %1$s.stop}
        """
            .formatted(name, plan.endpoints()));
  }

  private void backUp() throws IOException {
    SnapshotGenerator.Shape shape = SnapshotGenerator.Shape.LARGE;
    new GeneratedHistory(shape.keys(), GeneratedRepository.VALUE_BYTES)
        .writeSnapshot(file("first.db"), shape.revisions());
    shell(
        """
        "$FIREWEED" restore first.db --members $MEMBERS --output-dir cluster --bump none
        rm first.db
        for m in m1 m2 m3; do sh $m.start; done
        first_write
        "$ETCDCTL" --endpoints ${ENDPOINTS/,*} snapshot save snapshot.db
        "$FIREWEED" backup -c m1.yaml
        first_write
        """);
    shell(STOP + "; mv cluster disks; mv store backups");
  }

  /// @param disks makes the machines as they are before the recovery
  private record Row(String title, String disks, String command) {}

  private static Row row(String name) {
    return switch (name) {
      case "guide" -> new Row("etcd's guide in a script, all disks lost", "mkdir cluster", GUIDE);
      case "lost" ->
          new Row("`fireweed node recover`, all disks lost", "mkdir cluster", NODE_RECOVER);
      case "survive" ->
          new Row(
              "`fireweed node recover`, all disks survive", "cp -a disks cluster", NODE_RECOVER);
      default ->
          new Row(
              "`fireweed node recover` with a standby, all disks lost",
              STANDBY,
              NODE_RECOVER.replace("$m.yaml", "$m-standby.yaml"));
    };
  }

  /// {@return the seconds to the first write}
  private String race(Row row) throws IOException {
    shell("rm -rf cluster store state; cp -a backups store\n" + row.disks() + "\nsync -f .");
    shell("recover() { " + row.command() + "; }\n" + RACE);
    shell(STOP);
    steps.put(row.title(), Files.readString(file("m1.said")));
    return "%.1f".formatted(Long.parseLong(Files.readString(file("first")).strip()) / 1000.0);
  }

  private void shell(String script) throws IOException {
    Path etcdutl =
        go.etcdutl()
            .orElseThrow(
                () -> new IOException("expected Go's etcdutl, found none; hint: .ci/etcd-3.5"));
    String prelude =
        """
      cd "$0"; export TMPDIR=$PWD
      FIREWEED='%s' ETCDCTL='%s' ETCDUTL='%s' MEMBERS=%s ENDPOINTS=%s
      first_write() {
        until ls m?.pid && "$ETCDCTL" --endpoints $ENDPOINTS --command-timeout 500ms put first write; do
          test ! -e failed -a $SECONDS -lt 1200 || { touch failed; break; }
          sleep 0.2
        done >/dev/null 2>&1
      }
      """
            .formatted(
                installation.root().resolve("bin/fireweed"),
                go.etcdctl(),
                etcdutl,
                plan.initialCluster(),
                plan.endpoints());
    ProgramRun.of(
            List.of("bash", "-ec", prelude + script, installation.folder().toString()),
            Map.of(),
            Duration.ofMinutes(30))
        .requireSuccess();
  }

  private Path file(String name) {
    return installation.folder().resolve(name);
  }
}
