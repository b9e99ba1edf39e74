package io.fireweed.cli.fireweed;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.archive.object.Keys;
import io.fireweed.format.bbolt.Cursor;
import io.fireweed.format.bbolt.ReadTx;
import io.fireweed.format.disk.LocalDisk;
import io.fireweed.format.schema.EtcdBucket;
import io.fireweed.format.schema.SnapshotImage;
import io.fireweed.format.wire.Bytes;
import io.fireweed.testkit.page.Told;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/// `fireweed usage` and its view of the page, on what was saved of Go's etcd.
@Tag("undo")
@Tag("gate")
@Execution(ExecutionMode.CONCURRENT)
class UsageIT extends BackupScene {
  private Told usage() {
    return UsageVerbTest.parse(repo.run("usage", "", "-w", "json").requireExit(0));
  }

  private static void fill(RecordedCluster etcd) {
    for (int i = 0; i < 20; i++) {
      etcd.client.put(Bytes.ofUtf8("/app/jobs/" + i % 4), Bytes.ofUtf8("j".repeat(5000)));
    }
  }

  @Test
  void theBytesAreThoseInTheMembersDbAndThePageAgrees() throws IOException {
    repo.encrypted(Keys.newPair());
    RecordedCluster etcd = only("etcd");
    etcd.client.put(Bytes.ofUtf8("/config/a"), Bytes.ofUtf8("small"));
    repo.save(etcd, "a");
    fill(etcd);
    etcd.client.delete(Bytes.ofUtf8("/app/jobs/0"));
    repo.save(etcd, "a");
    Told full = usage();
    assertThat(full.each("largest_groups", "name")).containsExactly("/app/jobs/", "/config/");
    assertThat(full.number("total", "keys")).isEqualTo(4);
    assertThat(storedBytes(full)).isEqualTo(bytesInDb(etcd, "full.db"));

    repo.save(etcd.compact(15), "a");
    Told compacted = usage();
    assertThat(compacted.number("compact_revision")).isEqualTo(15);
    assertThat(storedBytes(compacted))
        .isEqualTo(bytesInDb(etcd, "compacted.db"))
        .isLessThan(storedBytes(full));
    assertThat(compacted.number("db_bytes")).isGreaterThan(storedBytes(compacted));
    FireweedRun.of("usage", repo.root).requireExit(4);

    try (Visitor visitor = new Visitor(repo)) {
      Told view = visitor.ask("usage");
      assertThat(view.number("total", "oldBytes"))
          .isEqualTo(compacted.number("total", "old_bytes"));
      assertThat(view.all("written").stream().mapToLong(bucket -> bucket.number()).sum())
          .isEqualTo(compacted.number("total", "written_bytes"));
      assertThat(visitor.ask("usage", "prefix", "/config/").at("keys").each("largest", "name"))
          .containsExactly("/config/a");
      assertThat(visitor.ask(400, "usage", "span", "long").text("error")).contains("span must be");
    }
  }

  @Tag("release")
  @Test
  void aRestoredClusterHasNeitherTheOldRevisionsNorTheLaterKeys() throws IOException {
    RecordedCluster old = only("old");
    fill(old);
    repo.save(old, "a");
    old.client.put(Bytes.ofUtf8("/later/a"), Bytes.ofUtf8("left behind"));
    repo.save(old, "a");
    RecordedCluster next = restored("rev:21", "new", "--bump=auto");
    repo.now = Instant.now();
    repo.save(next, "a");
    fill(next);
    repo.save(next, "a");
    Told usage =
        UsageVerbTest.parse(repo.run("usage", "", "--since=rev:0", "-w", "json").requireExit(0));
    assertThat(usage.each("largest_groups", "name")).containsExactly("/app/jobs/");
    assertThat(usage.number("total", "puts")).isEqualTo(40);
    assertThat(storedBytes(usage)).isEqualTo(bytesInDb(next, "restored.db"));
    assertThat(usage.text("warnings")).contains("restored to revision 21");
  }

  private static long storedBytes(Told usage) {
    return usage.number("total", "live_bytes") + usage.number("total", "old_bytes");
  }

  private long bytesInDb(RecordedCluster etcd, String name) throws IOException {
    Path file = folder.resolve(name);
    FireweedRun.of("save", file, "--endpoints=" + etcd.plan.endpoints()).requireExit(0);
    try (SnapshotImage image = SnapshotImage.open(new LocalDisk(), file);
        ReadTx tx = image.db().read()) {
      long bytes = 0;
      for (Cursor row = tx.requireBucket(EtcdBucket.KEY.bytes()).cursor(); row.next(); ) {
        // The empty row that a bump leaves belongs to no key.
        bytes += row.value().byteSize() == 0 ? 0 : row.key().byteSize() + row.value().byteSize();
      }
      return bytes;
    }
  }
}
