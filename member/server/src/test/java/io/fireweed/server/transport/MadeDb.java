package io.fireweed.server.transport;

import io.fireweed.format.bbolt.BulkOptions;
import io.fireweed.format.bbolt.BulkWriter;
import io.fireweed.format.bbolt.DbFile;
import io.fireweed.format.bbolt.Meta;
import io.fireweed.format.bbolt.ReadTx;
import io.fireweed.format.bbolt.SnapshotSink;
import io.fireweed.format.disk.AtomicFile;
import io.fireweed.format.disk.LocalDisk;
import io.fireweed.format.raftlog.ConfState;
import io.fireweed.format.raftlog.RaftSnapshot;
import io.fireweed.format.schema.EtcdBucket;
import io.fireweed.format.schema.MetaKey;
import io.fireweed.format.schema.MetaRows;
import io.fireweed.format.wire.Bytes;
import io.fireweed.server.state.RaftImage;
import io.fireweed.server.state.Upkeep.DbImage;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;

/// A db of any size on the disk, as the state that a leader sends.
record MadeDb(Path file, long index, ConfState members, String json) {
  private static final int VALUE_BYTES = 1 << 20;

  MadeDb(Path file, long index) {
    this(file, index, ConfState.ofVoters(List.of(1L, 2L)), "{}");
  }

  /// @param megabytes of values
  /// @param reflected the index that the db itself names
  static MadeDb make(Path file, long index, int megabytes, long reflected) throws IOException {
    Random random = new Random(7);
    byte[] value = new byte[VALUE_BYTES];
    try (AtomicFile made = AtomicFile.create(new LocalDisk(), file)) {
      BulkWriter writer = new BulkWriter(made.file(), BulkOptions.ETCD);
      for (EtcdBucket bucket : EtcdBucket.values()) {
        writer.startBucket(bucket.bytes());
        if (bucket == EtcdBucket.KEY) {
          for (int i = 0; i < megabytes; i++) {
            random.nextBytes(value);
            writer.add(Bytes.ofLong(i).segment(), Bytes.of(value).segment());
          }
        }
        if (bucket == EtcdBucket.META) {
          writer.add(
              MetaKey.CONSISTENT_INDEX.bytes().segment(),
              MetaRows.encodeNumber(reflected).segment());
        }
      }
      Meta _ = writer.finish();
      made.publish();
    }
    return new MadeDb(file, index);
  }

  RaftImage open() throws IOException {
    DbFile db = DbFile.open(new LocalDisk(), file);
    ReadTx tx = db.read();
    return new RaftImage(
        new RaftSnapshot(Bytes.ofUtf8(json), members, index, 2),
        new DbImage() {
          @Override
          public String storageVersion() {
            return "";
          }

          @Override
          public long sizeBytes() {
            return tx.sizeBytes();
          }

          @Override
          public void copyTo(SnapshotSink sink) throws IOException {
            long _ = tx.copyTo(sink);
          }

          @Override
          public void close() {
            tx.close();
            db.close();
          }
        });
  }
}
