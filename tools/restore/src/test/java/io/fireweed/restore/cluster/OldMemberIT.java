package io.fireweed.restore.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.fixtures.ClusterPlan;
import io.fireweed.fixtures.EtcdCluster;
import io.fireweed.fixtures.EtcdPrograms;
import io.fireweed.fixtures.Eventually;
import io.fireweed.fixtures.GateCases;
import io.fireweed.fixtures.ProgramRun;
import io.fireweed.fixtures.RealEtcd;
import io.fireweed.format.disk.LocalDisk;
import io.fireweed.host.Progress;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A cluster is restored on the addresses of the lost one, and a forgotten machine starts its old
/// directory beside it. That member has the longest log of all.
@Tag("restore")
@Tag("gate")
class OldMemberIT {
  private static final Duration LIMIT = Duration.ofMinutes(2);

  @TempDir Path scratch;

  @ParameterizedTest
  @ValueSource(strings = {"3.4", "3.5"})
  @GateCases(2)
  void anOldMemberIsKeptOutOfARestoredCluster(String release) throws IOException {
    EtcdPrograms programs = EtcdPrograms.assume(release);
    ClusterPlan plan = ClusterPlan.of(3);
    Path old = Files.createDirectory(scratch.resolve("old"));
    Path snapshot = scratch.resolve("backup.db");
    try (EtcdCluster lost = EtcdCluster.start(programs, plan, old)) {
      RealEtcd first = lost.members().getFirst();
      put(first, "kept", "1");
      assertThat(first.etcdctl("snapshot", "save", snapshot.toString()).exitCode()).isZero();
      for (int i = 0; i < 20; i++) {
        put(first, "later/" + i, "lost");
      }
    }
    Path restored = scratch.resolve("new");
    RestorePlan restore =
        RestorePlan.ofAll(
            snapshot, MembersFile.ofPairs(plan.initialCluster()), restored, Proof.DIGEST);
    assertThat(new Restore(new LocalDisk(), Progress.NONE).execute(restore))
        .isInstanceOf(RestoreOutcome.Restored.class);

    List<RealEtcd> running = new ArrayList<>();
    try {
      RealEtcd forgotten = start(running, programs, plan, 2, old.resolve("m3"));
      RealEtcd one = start(running, programs, plan, 0, restored.resolve("m1"));
      RealEtcd two = start(running, programs, plan, 1, restored.resolve("m2"));
      one.awaitReady(LIMIT);
      two.awaitReady(LIMIT);
      Eventually.within(
          LIMIT,
          () -> "the old member is told that it belongs elsewhere",
          () -> forgotten.logText().contains("cluster ID mismatch"));
      put(one, "after", "1");
      assertThat(insist(two, "get", "", "--prefix", "--keys-only").out().split("\\s+"))
          .containsExactly("after", "kept");
      assertThat(forgotten.etcdctl("--command-timeout=2s", "get", "after").exitCode()).isNotZero();
    } finally {
      running.forEach(RealEtcd::close);
    }
  }

  private static RealEtcd start(
      List<RealEtcd> running, EtcdPrograms programs, ClusterPlan plan, int member, Path directory) {
    RealEtcd etcd =
        RealEtcd.launch(programs, plan, plan.members().get(member), directory, List.of());
    running.add(etcd);
    return etcd;
  }

  private static void put(RealEtcd member, String key, String value) {
    var _ = insist(member, "put", key, value);
  }

  /// {@return the first run that succeeds} One that meets an election does not.
  private static ProgramRun insist(RealEtcd member, String... words) {
    List<ProgramRun> tries = new ArrayList<>();
    Eventually.within(
        LIMIT,
        () -> "success among " + tries,
        () -> {
          tries.add(member.etcdctl(words));
          return tries.getLast().exitCode() == 0;
        });
    return tries.getLast();
  }
}
