package io.fireweed.it.node.releases;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.format.bbolt.Bucket;
import io.fireweed.format.bbolt.Db;
import io.fireweed.format.bbolt.DbFile;
import io.fireweed.format.bbolt.DbOptions;
import io.fireweed.format.bbolt.ReadTx;
import io.fireweed.format.bbolt.WriteBucket;
import io.fireweed.format.bbolt.WriteTx;
import io.fireweed.format.checksum.Crc32c;
import io.fireweed.format.disk.Disk;
import io.fireweed.format.disk.DiskFile;
import io.fireweed.format.disk.LocalDisk;
import io.fireweed.format.raftlog.Dialect;
import io.fireweed.format.raftlog.Entry;
import io.fireweed.format.raftlog.EntryType;
import io.fireweed.format.raftlog.HardState;
import io.fireweed.format.schema.EtcdBucket;
import io.fireweed.format.schema.EtcdRelease;
import io.fireweed.format.schema.LeaseRow;
import io.fireweed.format.schema.MetaKey;
import io.fireweed.format.schema.MetaRows;
import io.fireweed.format.wal.WalContinuation;
import io.fireweed.format.wal.WalEnd;
import io.fireweed.format.wal.WalLocks;
import io.fireweed.format.wal.WalWriter;
import io.fireweed.format.wire.Bytes;
import io.fireweed.format.wire.ProtoWriter;
import io.fireweed.it.node.site.Site;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.zip.CRC32C;

/// Changes the files of a stopped member into what an etcd of the future might write.
final class NewerFiles {
  static final EtcdRelease RELEASE = new EtcdRelease(3, 12);
  static final String UPGRADE = "upgrade Fireweed";
  static final Bytes UNKNOWN_FIELD = new ProtoWriter().varint(15, 1).toBytes();
  static final Bytes UNKNOWN_REQUEST = new ProtoWriter().bytes(77, Bytes.EMPTY).toBytes();

  private static final Disk DISK = new LocalDisk();
  private static final Bytes FUTURE = Bytes.ofUtf8("future");
  private static final Bytes NESTED = Bytes.ofUtf8("nested");
  private static final Bytes LARGE = Bytes.ofUtf8("more than a page ".repeat(500));

  private NewerFiles() {}

  static void edit(Path db, Consumer<WriteTx> change) throws IOException {
    // The kernel may release the lock of a killed member only after its other files.
    Site.run("flock", "--wait", Site.PATIENCE.toSeconds(), db, "true");
    try (Db opened = Db.open(DISK, db, DbOptions.existing());
        WriteTx tx = opened.begin()) {
      change.accept(tx);
      tx.commit();
    }
  }

  /// Adds a storage version, a row and a bucket, all of which etcd 3.5 ignores.
  static void addUnknownBucket(WriteTx tx) {
    WriteBucket meta = tx.requireBucket(EtcdBucket.META.bytes());
    meta.put(MetaKey.STORAGE_VERSION.bytes(), RELEASE.version().encode());
    meta.put(FUTURE, UNKNOWN_FIELD);
    WriteBucket future = tx.createBucket(FUTURE);
    future.setSequence(7);
    future.put(FUTURE, UNKNOWN_FIELD);
    future.createBucket(NESTED).put(FUTURE, LARGE);
  }

  static void requireUnknownBucket(Path db) throws IOException {
    try (DbFile file = DbFile.open(DISK, db);
        ReadTx tx = file.read()) {
      Bucket future = tx.requireBucket(FUTURE);
      assertThat(future.header().sequence()).isEqualTo(7);
      assertThat(future.find(FUTURE).map(Bytes::of)).contains(UNKNOWN_FIELD);
      assertThat(future.findBucket(NESTED).orElseThrow().find(FUTURE).map(Bytes::of))
          .contains(LARGE);
      assertThat(tx.requireBucket(EtcdBucket.META.bytes()).find(FUTURE).map(Bytes::of))
          .contains(UNKNOWN_FIELD);
    }
  }

  static Optional<EtcdRelease> findRelease(Path db) throws IOException {
    try (DbFile file = DbFile.open(DISK, db);
        ReadTx tx = file.read()) {
      return MetaRows.findNewerRelease(tx);
    }
  }

  /// Its id is 1.
  static void addLeaseWithUnknownField(WriteTx tx) {
    LeaseRow lease = new LeaseRow(1, 36_000, 0);
    tx.requireBucket(EtcdBucket.LEASE.bytes()).put(lease.key(), lease.value().plus(UNKNOWN_FIELD));
  }

  /// Appends a committed entry.
  static void append(Path walDir, Bytes request) throws IOException {
    WalEnd end = WalContinuation.examine(DISK, walDir, _ -> {}).complete(DISK).end();
    HardState state = end.state().orElseThrow();
    long index = end.lastIndex() + 1;
    try (WalWriter log =
        WalWriter.open(
            DISK,
            walDir,
            end,
            Dialect.IMPLICIT_ZEROS,
            WalWriter.SEGMENT_BYTES,
            WalLocks.acquire(DISK, walDir))) {
      log.save(
          List.of(new Entry(state.term(), index, EntryType.NORMAL, request)),
          new HardState(state.term(), state.vote(), index));
    }
  }

  /// Appends a record with a right checksum, whatever its type and data are.
  static void appendRecord(Path walDir, int type, Bytes data) throws IOException {
    WalEnd end = WalContinuation.examine(DISK, walDir, _ -> {}).complete(DISK).end();
    CRC32C crc = Crc32c.seeded(end.crc());
    data.feed(crc);
    Bytes record =
        new ProtoWriter().varint(1, type).varint(2, crc.getValue()).bytes(3, data).toBytes();
    long padding = -record.length() & 7;
    long length = record.length() | (padding == 0 ? 0 : (0x80 | padding) << 56);
    try (DiskFile file = DISK.openWrite(walDir.resolve(end.segment().fileName()))) {
      file.write(Bytes.ofLong(Long.reverseBytes(length)).plus(record).buffer(), end.offset());
    }
  }
}
