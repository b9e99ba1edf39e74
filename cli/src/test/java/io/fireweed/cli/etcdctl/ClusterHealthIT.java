package io.fireweed.cli.etcdctl;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.fixtures.ClusterPlan;
import io.fireweed.fixtures.EtcdPrograms;
import io.fireweed.fixtures.Eventually;
import io.fireweed.fixtures.ProgramRun;
import io.fireweed.fixtures.RealEtcd;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// `cluster-health` beside that of Go's 3.4 under `ETCDCTL_API=2`.
@Tag("tools")
@Tag("release")
class ClusterHealthIT {
  private static final Duration PATIENCE = Duration.ofMinutes(2);
  private static final Map<String, String> OLD = Map.of("ETCDCTL_API", "2");

  @TempDir Path work;

  @Test
  void linesAndExitCodesAreTheOldToolsWhileMembersDie() {
    EtcdPrograms go = EtcdPrograms.assume("3.4");
    ClusterPlan plan = ClusterPlan.of(3);
    try (RealEtcd first = launch(go, plan, 0, "--enable-v2");
        RealEtcd second = launch(go, plan, 1)) {
      String url = first.clientUrl();
      awaitSame(go, url, 5, "no available published client urls");
      try (RealEtcd _ = launch(go, plan, 2)) {
        String healthy = awaitSame(go, url, 0, "cluster is healthy");
        // The second has no v2 API.
        for (String flag : List.of("-C", "--peers", "--endpoint", "--endpoints")) {
          awaitOut(
              healthy,
              Map.of(),
              flag,
              second.clientUrl(),
              "--no-sync",
              "--timeout",
              "20s",
              "--total-timeout=20s",
              "-o",
              "json",
              "cluster-health");
        }
        awaitOut(healthy, Map.of("ETCDCTL_PEERS", url), "cluster-health");
      }
      awaitSame(go, url, 5, "cluster is degraded");
      second.kill();
      awaitSame(go, url, 5, "cluster is unavailable");
      first.kill();
      awaitSame(go, url, 4, "failed to list members");
    }
  }

  @Test
  void foreverGoesOnUntilASignalAndEndsWell() throws InterruptedException {
    try (RealEtcd etcd = RealEtcd.start(EtcdPrograms.assumeAny().getLast(), work.resolve("m"));
        CtlProcess ours =
            CtlProcess.ours(
                OLD, "-C", etcd.clientUrl(), "--total-timeout=30s", "cluster-health", "-f")) {
      ours.awaitOut("cluster is healthy\n\nnext check after 10 second...\n\n");
      ours.terminate();
      assertThat(ours.exitCode()).isZero();
    }
  }

  private RealEtcd launch(EtcdPrograms go, ClusterPlan plan, int index, String... flags) {
    return RealEtcd.launch(
        go, plan, plan.members().get(index), work.resolve("m" + index), List.of(flags));
  }

  private static void awaitOut(String expected, Map<String, String> environment, String... words) {
    Eventually.within(
        PATIENCE,
        () -> CtlRun.of(environment, "", words).toString(),
        () -> CtlRun.of(environment, "", words).equals(new CtlRun(0, expected, "")));
  }

  /// An election may come between the two runs.
  private static String awaitSame(EtcdPrograms go, String url, int code, String text) {
    List<String> seen = new ArrayList<>();
    Eventually.within(
        PATIENCE,
        seen::toString,
        () -> {
          ProgramRun theirs =
              ProgramRun.of(
                  List.of(go.etcdctl().toString(), "-C", url, "cluster-health"), OLD, PATIENCE);
          CtlRun ours = CtlRun.of(OLD, "", "-C", url, "cluster-health");
          seen.clear();
          seen.addAll(List.of(ours.out(), ours.toString(), theirs.toString()));
          return theirs.exitCode() == code
              && ours.exitCode() == code
              && theirs.out().contains(text)
              && ours.out().equals(theirs.out())
              && ours.err().split(";", -1)[0].equals(theirs.err().split(";", -1)[0]);
        });
    return seen.getFirst();
  }
}
