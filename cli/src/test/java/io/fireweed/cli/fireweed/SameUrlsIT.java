package io.fireweed.cli.fireweed;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.fixtures.ClusterPlan;
import io.fireweed.fixtures.EtcdPrograms;
import io.fireweed.fixtures.RealEtcd;
import io.fireweed.format.fault.Code;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Real clusters of one member with the same URLs, and so with the same member id.
@Tag("restore")
@Tag("release")
class SameUrlsIT {
  private final ClusterPlan plan = ClusterPlan.of(1);

  @TempDir Path scratch;
  private EtcdPrograms programs;
  private int folderCount;

  /// Saves some nights as `OWNER-1` and so on. All clusters begin with the same writes.
  private void live(String owner, int nightCount, boolean compacts) {
    boolean isNew = !Files.exists(scratch.resolve(owner));
    try (RealEtcd etcd = RealEtcd.start(programs, plan, scratch.resolve(owner))) {
      for (int seed = 0; isNew && seed < 6; seed++) {
        etcd.etcdctl("put", "seed" + seed, "x").requireSuccess();
      }
      for (int night = 1; night <= nightCount; night++) {
        String put = etcd.etcdctl("put", "owner", owner + "-" + night, "-w", "fields").out();
        if (compacts) {
          String revision = put.replaceFirst("(?s).*\"Revision\" : (\\d+).*", "$1");
          etcd.etcdctl("compact", "--physical", revision).requireSuccess();
        }
        etcd.etcdctl("snapshot", "save", scratch.resolve(owner + "-" + night).toString())
            .requireSuccess();
      }
    }
  }

  private void restore(String snapshot, String owner) {
    ClusterPlan.Member member = plan.members().getFirst();
    programs
        .offlineTool(
            List.of(
                "snapshot",
                "restore",
                scratch.resolve(snapshot).toString(),
                "--data-dir=" + scratch.resolve(owner),
                "--name=" + member.name(),
                "--initial-cluster=" + member.name() + "=" + member.peerUrl(),
                "--initial-advertise-peer-urls=" + member.peerUrl()))
        .requireSuccess();
  }

  /// Reads the newest of some snapshots that a job has written 12 hours apart.
  private FireweedRun ownerIn(String... snapshots) throws IOException {
    Path folder = Files.createDirectory(scratch.resolve("folder" + ++folderCount));
    Instant time = Instant.parse("2026-01-01T00:00:00Z");
    for (String snapshot : snapshots) {
      time = time.plus(Duration.ofHours(12));
      Path file = Files.copy(scratch.resolve(snapshot), folder.resolve("etcd-" + time + ".db"));
      Files.setLastModifiedTime(file, FileTime.from(time));
    }
    return FireweedRun.of("get", folder + "@latest", "owner", "--value-only");
  }

  private void requireNewest(String... snapshots) throws IOException {
    FireweedRun run = ownerIn(snapshots).requireExit(0);
    assertThat(run.out().strip()).isEqualTo(snapshots[snapshots.length - 1]);
    assertThat(run.err()).doesNotContain("warning", "note");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void twoClustersAreRefusedAndARestoredOneIsNot(boolean compacts) throws IOException {
    programs = EtcdPrograms.assumeAny().getLast();
    live("prod", 4, compacts);
    live("staging", 2, compacts);
    restore("prod-1", "restored");
    live("restored", 2, compacts);

    ownerIn("prod-1", "staging-1").requireExit(4, Code.SEVERAL_SERIES);
    ownerIn("prod-1", "staging-1", "prod-2", "staging-2").requireExit(4, Code.SEVERAL_SERIES);
    ownerIn("prod-3", "staging-1", "prod-4").requireExit(4, Code.SEVERAL_SERIES);
    requireNewest("prod-1", "prod-2", "prod-3", "prod-4");
    requireNewest("prod-1", "prod-2", "prod-3", "prod-4", "restored-1");
    requireNewest("prod-1", "prod-2", "prod-3", "restored-1", "restored-2");
    requireNewest("prod-3", "prod-4", "restored-2");
  }
}
