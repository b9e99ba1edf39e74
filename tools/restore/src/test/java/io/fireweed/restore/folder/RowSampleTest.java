package io.fireweed.restore.folder;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.format.bbolt.BulkOptions;
import io.fireweed.format.bbolt.BulkWriter;
import io.fireweed.format.disk.DiskFile;
import io.fireweed.format.disk.LocalDisk;
import io.fireweed.format.schema.EtcdBucket;
import io.fireweed.format.schema.KeyValue;
import io.fireweed.format.schema.Revision;
import io.fireweed.format.schema.RevisionKey;
import io.fireweed.format.wire.Bytes;
import io.fireweed.restore.folder.RowSample.Overlap;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("restore")
class RowSampleTest {
  @TempDir Path folder;

  /// @param fork from which revision on the values are others
  private RowSample upTo(int last, int fork) throws IOException {
    Path path = folder.resolve(last + "-" + fork);
    try (DiskFile file = new LocalDisk().create(path)) {
      BulkWriter writer = new BulkWriter(file, BulkOptions.ETCD);
      writer.startBucket(EtcdBucket.KEY.bytes());
      for (int main = 2; main <= last; main++) {
        Bytes value = Bytes.ofUtf8(main < fork ? "usual" : "other");
        writer.add(
            RevisionKey.put(Revision.of(main)).encode().segment(),
            new KeyValue(Bytes.ofUtf8("key"), 2, main, main - 1, value, 0).encode().segment());
      }
      writer.finish();
    }
    return RowSample.of(path);
  }

  @Test
  void samplesOfDifferentSharesAgreeWithinOneHistoryAndShowAFork() throws IOException {
    RowSample later = upTo(50_000, Integer.MAX_VALUE);
    for (int last : new int[] {100, 20_000}) {
      assertThat(upTo(last, Integer.MAX_VALUE).overlapWith(later))
          .isEqualTo(new Overlap(true, false, true));
      assertThat(later.overlapWith(upTo(last, last - 20)))
          .isEqualTo(new Overlap(true, true, false));
    }
  }
}
