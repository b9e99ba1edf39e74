package io.fireweed.restore.folder;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.format.bbolt.BulkOptions;
import io.fireweed.format.bbolt.BulkWriter;
import io.fireweed.format.bbolt.DbFile;
import io.fireweed.format.bbolt.ReadTx;
import io.fireweed.format.disk.DiskFile;
import io.fireweed.format.disk.LocalDisk;
import io.fireweed.format.schema.EtcdBucket;
import io.fireweed.format.schema.KeyValue;
import io.fireweed.format.schema.Revision;
import io.fireweed.format.schema.RevisionKey;
import io.fireweed.format.wire.Bytes;
import io.fireweed.restore.folder.ClusterTraits.Relation;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("restore")
class OldestKeysTest {
  private static final int KEY_COUNT = 3000;

  @TempDir Path folder;

  /// Creates more keys than are held, and then deletes the oldest.
  private OldestKeys afterDeleting(String prefix, int deletedCount) throws IOException {
    Path path = folder.resolve(prefix + deletedCount);
    try (DiskFile file = new LocalDisk().create(path)) {
      BulkWriter writer = new BulkWriter(file, BulkOptions.ETCD);
      writer.startBucket(EtcdBucket.KEY.bytes());
      for (int n = 0; n < KEY_COUNT + deletedCount; n++) {
        Bytes key = Bytes.ofUtf8(prefix + n % KEY_COUNT);
        Revision revision = Revision.of(n + 2);
        boolean isPut = n < KEY_COUNT;
        writer.add(
            (isPut ? RevisionKey.put(revision) : RevisionKey.tombstone(revision))
                .encode()
                .segment(),
            (isPut ? new KeyValue(key, n + 2, n + 2, 1, key, 0) : KeyValue.tombstone(key))
                .encode()
                .segment());
      }
      writer.finish();
    }
    try (DbFile db = DbFile.open(new LocalDisk(), path);
        ReadTx tx = db.read()) {
      return OldestKeys.of(tx);
    }
  }

  @Test
  void deletionsNeverMakeOneHistoryLookLikeTwo() throws IOException {
    OldestKeys first = afterDeleting("a", 0);
    long revision = KEY_COUNT + 1;
    assertThat(first.keys()).hasSize(128);
    assertThat(first.compareWithLater(afterDeleting("a", 100), revision)).isEqualTo(Relation.SAME);
    for (int deletedCount : new int[] {500, 2000, KEY_COUNT}) {
      assertThat(first.compareWithLater(afterDeleting("a", deletedCount), revision))
          .isEqualTo(Relation.UNKNOWN);
    }
    assertThat(first.compareWithLater(afterDeleting("b", 0), revision))
        .isEqualTo(Relation.DIFFERENT);
  }
}
