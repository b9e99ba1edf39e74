package io.fireweed.it.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.api.rpc.AlarmRequest;
import io.fireweed.api.rpc.AlarmType;
import io.fireweed.api.rpc.MaintenanceGrpc;
import io.fireweed.archive.object.DbUsage;
import io.fireweed.format.bbolt.DbFile;
import io.fireweed.format.bbolt.ReadTx;
import io.fireweed.format.disk.LocalDisk;
import io.fireweed.format.schema.EtcdBucket;
import io.fireweed.it.cluster.Kind;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A db that fills up. etcd 3.4 has its quota only in its metrics, and our member in its status.
@Tag("backup")
@Tag("release")
@Execution(ExecutionMode.CONCURRENT)
class QuotaIT {
  @TempDir Path folder;

  @ParameterizedTest
  @ValueSource(strings = {"GO", "OURS"})
  void statusWarnsAndStillSucceeds(@Kind.Named Kind kind) throws IOException {
    try (Site site = new Site(folder, kind, 1, "--quota-backend-bytes=2000000")) {
      Saver saver = new Saver(folder, site.urls());
      saver.command().requireSuccess();
      assertThat(saver.read("status", "").requireSuccess().out())
          .contains("of the quota of 2.0 MB")
          .doesNotContain("warning");
      try (RunningAgent agent = saver.agent().awaitWatching(1)) {
        for (int i = 0;
            i < 100 && !DbUsage.findFullest(saver.head()).orElseThrow().isNearlyFull();
            i++) {
          for (int key = 0; key < 20; key++) {
            site.client().put("key" + key, "x".repeat(5000));
          }
          // A snapshot commits the db, whose size would otherwise lag behind the writes.
          site.etcdctl("snapshot save " + folder.resolve("committed.db"));
          saver.command().requireSuccess();
        }
        agent.await(RunningAgent.raising());
        assertThat(
                saver
                    .fireweed("status", "-c", saver.configuration(), "-w", "json")
                    .requireSuccess()
                    .out())
            .contains(
                "\"source\":\"agent\",\"covered\":true", "\"quota\":2000000,\"nearly_full\":true");
      }
      assertThat(saver.read("status", "").requireSuccess().out())
          .contains("covered", "warning   the db of member", "defrag --cluster");
    }
  }

  @Test
  void restoreOfAPointDropsItsNoSpaceAlarm() throws IOException {
    Path members = folder.resolve("members");
    try (Site site = new Site(folder, Kind.GO, 1)) {
      Saver saver = new Saver(folder, site.urls());
      site.client().put("key", "value");
      site.client()
          .call(
              MaintenanceGrpc.getAlarmMethod(),
              AlarmRequest.newBuilder()
                  .setAction(AlarmRequest.AlarmAction.ACTIVATE)
                  .setMemberID(site.id(0))
                  .setAlarm(AlarmType.NOSPACE)
                  .build());
      saver.backup();

      assertThat(
              saver
                  .read(
                      "restore",
                      "@latest",
                      "--members=m=http://127.0.0.1:1",
                      "--output-dir=" + members)
                  .requireSuccess()
                  .out())
          .containsPattern("alarm NOSPACE of member \\w+ removed");
    }
    try (DbFile db = DbFile.open(new LocalDisk(), members.resolve("m/member/snap/db"));
        ReadTx tx = db.read()) {
      assertThat(tx.requireBucket(EtcdBucket.ALARM.bytes()).cursor().next()).isFalse();
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void drillFailsAndRestoreWarnsOnlyIfTheCurrentKeysDoNotFit(boolean areCurrent)
      throws IOException {
    // etcd learns the size of its db only at a commit, so these writes go far beyond the quota.
    try (Site site =
        new Site(
            folder, Kind.GO, 1, "--quota-backend-bytes=1000000", "--backend-batch-interval=10m")) {
      Saver saver = new Saver(folder, site.urls());
      for (int i = 0; i < 20; i++) {
        site.client().put("key" + (areCurrent ? i : 0), "x".repeat(70_000 + 1000 * i));
      }
      saver.backup();

      String said =
          saver
              .read(
                  "restore",
                  "@latest",
                  "--bump=auto",
                  "--members=m=http://127.0.0.1:1",
                  "--dry-run")
              .requireSuccess()
              .err();
      assertThat(said.contains("[db-near-quota]")).as(said).isEqualTo(areCurrent);
      // Without a bump, an export keeps the old revisions.
      assertThat(extract(saver, "none")).contains("[db-near-quota]");
      assertThat(extract(saver, "auto").contains("[db-near-quota]")).isEqualTo(areCurrent);

      saver.settings = "capture: off\ndrill: {every: 20s}";
      try (RunningAgent agent = saver.agent()) {
        Optional<String> failure =
            agent.await(coverage -> coverage.drill().isPresent()).drill().orElseThrow().failure();
        if (areCurrent) {
          assertThat(failure.orElseThrow())
              .contains("of the last known quota of 1.0 MB", "raise --quota-backend-bytes");
        } else {
          assertThat(failure).isEmpty();
        }
      }
    }
  }

  private String extract(Saver saver, String bump) throws IOException {
    return saver
        .read("extract", "@latest", "--bump=" + bump, "--output=" + folder.resolve(bump + ".db"))
        .requireSuccess()
        .err();
  }
}
