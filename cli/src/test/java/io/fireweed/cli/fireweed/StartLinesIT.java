package io.fireweed.cli.fireweed;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.fixtures.EtcdPrograms;
import io.fireweed.fixtures.Fixtures;
import io.fireweed.fixtures.FreePorts;
import io.fireweed.fixtures.LoggedProcess;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/// The last lines of a restore, typed as they are.
@Tag("restore")
@Tag("gate")
@Execution(ExecutionMode.CONCURRENT)
class StartLinesIT {
  private static final Duration LIMIT = Duration.ofMinutes(2);

  @TempDir Path scratch;

  @Test
  void theLastLineStartsTheMember() {
    EtcdPrograms programs = EtcdPrograms.assumeAny().getFirst();
    List<Integer> ports = neighbours();
    FireweedRun restore = restore("m1=http://127.0.0.1:" + ports.getLast()).requireExit(0);
    String line = restore.lines().getLast();
    assertThat(line).startsWith("etcd --name m1 ");
    List<String> command =
        List.of("sh", "-c", "exec " + programs.etcd().resolveSibling("") + "/" + line);
    try (LoggedProcess etcd = LoggedProcess.start(command, scratch.resolve("log"))) {
      String url = "http://127.0.0.1:" + ports.getFirst();
      etcd.await(
          LIMIT,
          "keys are served at " + url + " by: " + line,
          () -> programs.etcdctl(List.of("--endpoints=" + url, "get", "a")).out().contains("a\n3"));
    }
  }

  @Test
  void everyMemberHasAddressesOfItsOwn() {
    FireweedRun restore =
        restore(
                "a=http://127.0.0.1:2380,b=http://127.0.0.1:2381,"
                    + "c=https://db_1.example:2380,d=https://[::1]:2380")
            .requireExit(0);
    List<String> lines =
        restore.lines().subList(restore.lines().size() - 4, restore.lines().size());
    assertThat(lines.get(0)).contains("--listen-client-urls http://127.0.0.1:2379 ");
    assertThat(lines.get(1)).contains("--listen-client-urls http://127.0.0.1:2382 ");
    assertThat(lines.get(2))
        .contains("--listen-peer-urls https://0.0.0.0:2380 ")
        .contains("--initial-advertise-peer-urls https://db_1.example:2380 ")
        .endsWith("--advertise-client-urls https://db_1.example:2379");
    assertThat(lines.get(3)).contains("--listen-client-urls 'https://[::1]:2379' ");
  }

  private FireweedRun restore(String members) {
    Path snapshot = Fixtures.copyFile("v34-snapshot.db", scratch.resolve("backup.db"));
    return FireweedRun.of(
        "restore", snapshot, "--members", members, "--output-dir", scratch.resolve("new"));
  }

  /// {@return two free ports, one behind the other: clients are served before the peers' port}
  private static List<Integer> neighbours() {
    List<Integer> ports = FreePorts.several(2);
    while (ports.getLast() != ports.getFirst() + 1) {
      ports = FreePorts.several(2);
    }
    return ports;
  }
}
