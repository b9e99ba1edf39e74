package io.fireweed.testkit;

import io.fireweed.format.bbolt.BulkOptions;
import io.fireweed.format.bbolt.BulkWriter;
import io.fireweed.format.bbolt.Cursor;
import io.fireweed.format.bbolt.DbFile;
import io.fireweed.format.bbolt.Meta;
import io.fireweed.format.bbolt.ReadTx;
import io.fireweed.format.disk.AtomicFile;
import io.fireweed.format.disk.Disk;
import io.fireweed.format.disk.DiskFile;
import io.fireweed.format.disk.LocalDisk;
import io.fireweed.format.schema.EtcdBucket;
import io.fireweed.format.schema.KeyValue;
import io.fireweed.format.schema.MemberId;
import io.fireweed.format.schema.MemberRow;
import io.fireweed.format.schema.MetaKey;
import io.fireweed.format.schema.MetaRows;
import io.fireweed.format.schema.Revision;
import io.fireweed.format.schema.RevisionKey;
import io.fireweed.format.wire.Bytes;
import io.fireweed.format.wire.ProtoWriter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/// Makes a db of any size from a [GeneratedHistory], the same bytes for the same arguments.
///
/// It holds every revision, as a cluster does between two compactions.
public final class SnapshotGenerator {
  /// How much to make.
  ///
  /// @param revisions rows of the `key` bucket
  /// @param keys distinct keys among them, `<= revisions`
  public record Shape(String name, int revisions, int keys) {
    /// 1.2 GB.
    public static final Shape LARGE = new Shape("1.2g", 384_000, 300_000);

    /// 8 GB.
    public static final Shape HUGE = new Shape("8g", 2_560_000, 2_000_000);

    /// 50 MB, to try the benchmark itself.
    public static final Shape SMALL = new Shape("small", 16_000, 12_000);

    public static Shape find(String name) {
      return List.of(SMALL, LARGE, HUGE).stream()
          .filter(shape -> shape.name().equals(name))
          .findFirst()
          .orElseThrow(() -> new IllegalArgumentException("size " + name));
    }
  }

  private SnapshotGenerator() {}

  /// Writes a snapshot with its digest to `target`, unless it is there already.
  public static void make(Disk disk, Path target, Shape shape) throws IOException {
    if (Files.exists(target)) {
      return;
    }
    try (AtomicFile file = AtomicFile.create(disk, target)) {
      Meta meta = write(file.file(), new GeneratedHistory(shape.keys()), shape.revisions());
      BulkWriter.appendDigest(file.file(), meta);
      file.publish();
    }
  }

  /// Writes the first puts of a history as a snapshot. {@return its digest}
  public static Bytes writeSnapshot(Path target, GeneratedHistory history, int putCount)
      throws IOException {
    try (DiskFile file = new LocalDisk().create(target)) {
      return BulkWriter.appendDigest(file, write(file, history, putCount));
    }
  }

  /// Writes the first puts of a history as a plain db, which saves the time of the digest.
  public static void writeDb(Path target, GeneratedHistory history, int putCount)
      throws IOException {
    try (DiskFile file = new LocalDisk().create(target)) {
      Meta _ = write(file, history, putCount);
    }
  }

  /// Writes a copy of a member's small db, with the first puts of a history instead of its keys.
  public static void writeDbLike(Path model, Path target, GeneratedHistory history, int putCount)
      throws IOException {
    Disk disk = new LocalDisk();
    try (DbFile db = DbFile.open(disk, model);
        ReadTx tx = db.read();
        DiskFile file = disk.create(target)) {
      BulkWriter writer = new BulkWriter(file, BulkOptions.ETCD);
      for (Bytes name : tx.bucketNames()) {
        writer.startBucket(name);
        if (name.equals(EtcdBucket.KEY.bytes())) {
          rows(writer, history, putCount);
        } else {
          for (Cursor row = tx.requireBucket(name).cursor(); row.next(); ) {
            writer.add(row.key(), row.value());
          }
        }
      }
      Meta _ = writer.finish();
    }
  }

  private static Meta write(DiskFile file, GeneratedHistory history, int putCount)
      throws IOException {
    BulkWriter writer = new BulkWriter(file, BulkOptions.ETCD);
    for (EtcdBucket bucket : EtcdBucket.values()) {
      writer.startBucket(bucket.bytes());
      switch (bucket) {
        case KEY -> rows(writer, history, putCount);
        case MEMBERS -> {
          MemberId id = MemberId.atBootstrap(List.of("http://127.0.0.1:2380"), "bench");
          MemberRow member = MemberRow.voter(id, List.of("http://127.0.0.1:2380"), "bench");
          writer.add(member.key().segment(), member.value().segment());
        }
        case META ->
            writer.add(
                MetaKey.CONSISTENT_INDEX.bytes().segment(),
                MetaRows.encodeNumber(putCount + 10L).segment());
        case ALARM, AUTH, AUTH_ROLES, AUTH_USERS, CLUSTER, LEASE, MEMBERS_REMOVED -> {}
      }
    }
    return writer.finish();
  }

  private static void rows(BulkWriter writer, GeneratedHistory history, int putCount)
      throws IOException {
    ProtoWriter encoded = new ProtoWriter();
    for (int i = 0; i < putCount; i++) {
      KeyValue row = history.next();
      writer.add(
          RevisionKey.put(Revision.of(history.revision())).encode().segment(),
          row.write(encoded.clear()).segment());
    }
  }
}
