package io.fireweed.format.wal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fireweed.fixtures.ClusterPlan;
import io.fireweed.fixtures.EtcdPrograms;
import io.fireweed.fixtures.RealEtcd;
import io.fireweed.format.datadir.InUse;
import io.fireweed.format.datadir.MemberDir;
import io.fireweed.format.disk.Disk;
import io.fireweed.format.disk.LocalDisk;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.format.raftlog.EntryType;
import io.fireweed.format.wire.Bytes;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Real etcd reads our log, and we read the log of a running etcd.
@Tag("formats")
@Tag("gate")
class GoEtcdIT {
  private static final int VALUE_BYTES = 1_040_000;
  private static final int PUTS = 70;

  private final Disk disk = new LocalDisk();

  private final EtcdPrograms programs = EtcdPrograms.assumeLenient().getFirst();
  @TempDir Path temporary;

  @Test
  void etcdStartsFromALogThatWeWroteAndWeReadWhatItAdded() throws Exception {
    ClusterPlan plan = ClusterPlan.of(1);
    Path dataDir = temporary.resolve("m1");
    MemberDir member = MemberDir.of(dataDir);
    String json =
        "{\"id\":77,\"peerURLs\":[\"%s\"],\"name\":\"m1\"}"
            .formatted(plan.members().getFirst().peerUrl());
    RestoreWal.write(
        disk,
        member.walDir(),
        new RestoreWal.Recipe(
            77, 88, List.of(new RestoreWal.Member(77, Bytes.ofUtf8(json))), RestoreRelease.V3_4));
    disk.createDirectories(member.snapDir());
    assertThat(member.inUse(disk)).isEqualTo(new InUse.Free());

    try (RealEtcd etcd = RealEtcd.start(programs, plan, dataDir)) {
      etcd.etcdctl("put", "greeting", "hello from the other side").requireSuccess();
      assertThat(etcd.etcdctl("member", "list").out()).contains("4d, started, m1");

      assertThat(member.inUse(disk)).isInstanceOf(InUse.Held.class);
      assertThatThrownBy(() -> member.requireFree(disk)).isInstanceOf(RefusedException.class);
      assertThat(etcd.etcdctl("get", "greeting").out()).contains("hello from the other side");
      etcd.stop();
    }

    Map<Path, FileTime> before = times(dataDir);
    assertThat(member.inUse(disk)).isEqualTo(new InUse.Free());
    assertThat(times(dataDir)).isEqualTo(before);
    StrictRead read = StrictWal.read(disk, member.walDir(), SnapshotPoint.of(1, 1));
    assertThat(read).isInstanceOf(StrictRead.Whole.class);
    boolean found = false;
    try (EntryCursor cursor = read.contents().entries(disk)) {
      while (cursor.next()) {
        assertThat(cursor.entry().type()).isEqualTo(EntryType.NORMAL);
        found |= cursor.entry().data().toUtf8().contains("hello from the other side");
      }
    }
    assertThat(found).isTrue();
  }

  @Test
  @Tag("release")
  void weReadTheLogOfARunningEtcdAcrossACut() throws Exception {
    Path dataDir = temporary.resolve("s1");
    MemberDir member = MemberDir.of(dataDir);
    String value = "B".repeat(VALUE_BYTES);
    try (RealEtcd etcd = RealEtcd.start(programs, dataDir, "--snapshot-count=20")) {
      for (int i = 1; i <= PUTS; i++) {
        programs
            .etcdctlReading(value, List.of("--endpoints=" + etcd.clientUrl(), "put", "blob/" + i))
            .requireSuccess();
      }
      WalSurvey live = LenientWal.scan(disk, member.walDir());
      assertThat(live.segments()).hasSizeGreaterThan(1);
      assertThat(live.isWhole()).as("%s", live.findings()).isTrue();
      assertThat(live.log().lastIndex()).isGreaterThanOrEqualTo(PUTS);
      etcd.stop();
    }
    WalSurvey survey = LenientWal.scan(disk, member.walDir());
    SnapshotPoint newest = survey.validSnapshots().getLast();
    assertThat(newest.index()).isGreaterThan(20);
    StrictRead read = StrictWal.read(disk, member.walDir(), newest);
    assertThat(read).isInstanceOf(StrictRead.Whole.class);
    long blobs = 0;
    try (EntryCursor cursor = survey.log().read(disk)) {
      while (cursor.next()) {
        blobs += cursor.entry().data().length() > VALUE_BYTES ? 1 : 0;
      }
    }
    assertThat(blobs).isEqualTo(PUTS);
  }

  private static Map<Path, FileTime> times(Path root) throws Exception {
    Map<Path, FileTime> times = new HashMap<>();
    try (Stream<Path> files = Files.walk(root)) {
      for (Path file : files.toList()) {
        times.put(file, Files.getLastModifiedTime(file));
      }
    }
    return times;
  }
}
