package io.fireweed.backup;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fireweed.backup.job.BackupReport;
import io.fireweed.client.ClientOptions;
import io.fireweed.fixtures.Eventually;
import io.fireweed.fixtures.TestTier;
import io.fireweed.format.disk.LocalDisk;
import io.fireweed.format.fault.Advice;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongPredicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/// A backup spares the member that it reads from, as the member's own metrics show.
@Tag("backup")
@Tag("gate")
@Execution(ExecutionMode.CONCURRENT)
class MemberLoadIT {
  @TempDir Path folder;
  @AutoClose private EtcdSite site;

  @BeforeEach
  void start() throws IOException {
    site = new EtcdSite(folder, "3.4", 1);
  }

  @Test
  void snapshotThatTheDiskDoesNotTakeIsBrokenOffAtTheMember() {
    IntStream.range(0, 30).forEach(i -> site.put("k" + i, "v".repeat(1 << 20)));
    Path file = folder.resolve("stalled.db");

    assertThatThrownBy(() ->
            SnapshotToFile.save(
                ClientOptions.of(site.urls().getFirst()),
                new LocalDisk(),
                file,
                (_, _, _, _) ->
                    Eventually.within(
                        EtcdSite.PATIENCE, site.member(0)::logText, this::hasEndedASnapshot)))
        .hasMessageContaining("was broken off");

    assertThat(folder).isDirectoryNotContaining("glob:**stalled*");
  }

  @Test
  @Tag("release")
  void snapshotThatWasBrokenOffIsToldThoughTheNextOneSucceeds() throws IOException {
    IntStream.range(0, 30).forEach(i -> site.put("k" + i, "v".repeat(1 << 20)));
    BackupMachine saver = new BackupMachine(folder, site.urls());
    AtomicBoolean isFirst = new AtomicBoolean(true);
    saver.progress =
        (_, done, _, _) -> {
          if (done > 0 && isFirst.getAndSet(false)) {
            Eventually.within(EtcdSite.PATIENCE, site.member(0)::logText, this::hasEndedASnapshot);
          }
        };

    BackupReport report = saver.backup();

    assertThat(report.base()).isPresent();
    assertThat(report.notes()).map(Advice::text).anyMatch(note -> note.contains("was broken off"));
  }

  /// A compaction makes room that the new rows take, so that the db does not grow.
  @Test
  @Tag("release")
  void manyBytesBehindAreReadFromASnapshotAlsoIfTheDbHasNotGrown() throws IOException {
    BackupMachine saver = new BackupMachine(folder, site.urls());
    saver.backup();
    for (int round = 0; round < TestTier.rounds(1, 2); round++) {
      IntStream.range(0, 54).forEach(_ -> site.put("a", "v".repeat(1_400_000)));
      awaitUsedBytes(bytes -> bytes > 75_000_000);

      long before = sentEventCount();

      BackupReport report = saver.backup();

      assertThat(sentEventCount() - before).as("events that the member has sent").isLessThan(5);
      assertThat(report.notes())
          .map(Advice::text)
          .singleElement()
          .asString()
          .endsWith(" MB behind");
      assertThat(report.base()).isEmpty();
      site.etcdctl("compaction --physical " + report.revision());
      awaitUsedBytes(bytes -> bytes < 10_000_000);
    }
    site.put("a", "1");
    assertThat(saver.backup().notes()).isEmpty();
  }

  private boolean hasEndedASnapshot() throws Exception {
    Thread.sleep(100); // Metrics are too dear to be polled faster.
    return metrics("grpc_server_handled_total")
        .anyMatch(line -> line.contains("\"Snapshot\"") && line.endsWith(" 1"));
  }

  private long sentEventCount() throws IOException {
    return Long.parseLong(
        metrics("etcd_debugging_mvcc_events_total ").findFirst().orElseThrow().split(" ", 2)[1]);
  }

  private Stream<String> metrics(String name) throws IOException {
    try (InputStream in =
        URI.create(site.member(0).member().metricsUrl() + "/metrics").toURL().openStream()) {
      return new String(in.readAllBytes(), UTF_8).lines().filter(line -> line.startsWith(name));
    }
  }

  /// A member counts its pages when it commits, which a write brings about.
  private void awaitUsedBytes(LongPredicate isReached) {
    Eventually.within(
        EtcdSite.PATIENCE,
        site.member(0)::logText,
        () -> site.put("tick", "") > 0 && isReached.test(site.status(0).getDbSizeInUse()));
  }
}
