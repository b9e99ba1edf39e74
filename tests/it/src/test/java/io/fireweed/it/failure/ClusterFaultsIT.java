package io.fireweed.it.failure;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.fixtures.EtcdPrograms;
import io.fireweed.fixtures.OwnJvm;
import io.fireweed.fixtures.ProgramRun;
import io.fireweed.fixtures.TestTier;
import io.fireweed.it.cluster.Member;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Two rounds of every row of the table; with `-Dtimes=3` every variant of every row.
@Tag("cluster")
@Tag("soak")
class ClusterFaultsIT {
  private static final int ONLY_LATE = 3;

  @Test
  void promisesHoldAndControlsAreFoundOut() {
    EtcdPrograms.assume("3.5");
    ProgramRun tried =
        ProgramRun.of(
            List.of(
                "sh",
                "-c",
                "unshare --net sh -ec 'ip link add b0 type bridge; ip link add type veth;"
                    + " nsenter --version; nft add table f; nft add chain f c;"
                    + " nft add rule f c reject with tcp reset'"),
            Map.of(),
            Member.PATIENCE);
    Assumptions.assumeTrue(tried.exitCode() == 0, "no network namespaces with nftables here");
    List<String> command = new ArrayList<>(List.of("unshare", "--net"));
    command.addAll(OwnJvm.command());
    for (String name : List.of("fireweed.jar", "fireweed.archive", "fireweed.flags")) {
      command.add("-D" + name + "=" + System.getProperty(name, ""));
    }
    command.addAll(
        List.of(
            "-XX:+UseSerialGC",
            "-XX:TieredStopAtLevel=1",
            "-cp",
            OwnJvm.classPath(),
            ClusterFaults.class.getName(),
            "--jobs",
            "2",
            "--rounds",
            Integer.toString(TestTier.rounds(2, 2))));
    ProgramRun run = ProgramRun.of(command, Map.of(), Duration.ofMinutes(170));

    assertThat(run.exitCode()).as("%s%s", run.out(), run.err()).isIn(0, ONLY_LATE);
    assertThat(run.out())
        .contains("| leader-frozen | ours |", "| control-serializable-reads | ours | 1 |");
  }
}
