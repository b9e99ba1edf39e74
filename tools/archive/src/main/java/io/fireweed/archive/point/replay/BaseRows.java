package io.fireweed.archive.point.replay;

import io.fireweed.archive.catalog.Folder;
import io.fireweed.archive.object.ObjectName;
import io.fireweed.archive.object.Position;
import io.fireweed.archive.object.Repository;
import io.fireweed.archive.point.choose.BaseCheck;
import io.fireweed.archive.rows.BaseRest;
import io.fireweed.archive.rows.ClusterMetadata;
import io.fireweed.archive.rows.Row;
import io.fireweed.archive.rows.RowSource;
import io.fireweed.format.bbolt.Cursor;
import io.fireweed.format.bbolt.ReadTx;
import io.fireweed.format.fault.CorruptException;
import io.fireweed.format.schema.EtcdBucket;
import io.fireweed.format.schema.Revision;
import io.fireweed.format.schema.RevisionKey;
import io.fireweed.format.schema.SnapshotImage;
import io.fireweed.format.schema.hash.HashKv;
import io.fireweed.format.wire.Origin;
import io.fireweed.host.Progress;
import io.fireweed.host.verify.Examination;
import java.io.IOException;
import java.lang.foreign.ValueLayout;

/// The rows of a base that has been unpacked and examined. A scratch directory holds one base at a
/// time.
public final class BaseRows implements AutoCloseable {
  private final Scratch scratch;
  private final UnpackedBase base;
  private final SnapshotImage image;
  private final ReadTx tx;
  private final HashKv hash;

  private BaseRows(Scratch scratch, UnpackedBase base, SnapshotImage image, HashKv hash)
      throws IOException {
    this.hash = hash;
    this.scratch = scratch;
    this.base = base;
    this.image = image;
    this.tx = image.db().read();
  }

  /// @throws CorruptException if the base is damaged, or belongs to another history
  public static BaseRows open(
      Repository repository, Folder folder, ObjectName name, Scratch scratch, Progress progress)
      throws IOException {
    String where = repository.where(folder.path() + name);
    UnpackedBase base =
        UnpackedBase.of(repository, folder.path(), name, BaseCheck.FAST, scratch, 0, progress);
    folder.requireOwn(base.label(), where);
    SnapshotImage image = SnapshotImage.open(scratch.disk(), base.file());
    try {
      try (ReadTx tx = image.db().read()) {
        Examination examined = Examination.of(tx);
        if (!examined.isSound()) {
          throw new CorruptException(where + ": " + examined.damage().getFirst());
        }
        return new BaseRows(scratch, base, image, examined.requireSound().hashKv());
      }
    } catch (IOException | RuntimeException failure) {
      image.close();
      throw failure;
    }
  }

  /// {@return the position at the base's revision}
  public Position position() {
    return Position.of(base.label());
  }

  public ClusterMetadata metadata() {
    return ClusterMetadata.of(tx);
  }

  public BaseRest rest(ObjectName name) {
    return BaseRest.of(name, base.label(), tx);
  }

  public HashKv hash() {
    return hash;
  }

  /// Passes the base's rows in a range of revisions to a sink, in order.
  public void read(long after, long upTo, RowSource.Sink sink) throws IOException {
    Cursor cursor = tx.requireBucket(EtcdBucket.KEY.bytes()).cursor();
    Origin where = new Origin(base.file() + ": bucket key", 0);
    boolean found = cursor.seek(RevisionKey.put(Revision.of(after + 1)).encode().segment());
    for (; found && RevisionKey.mainAt(cursor.key(), 0) <= upTo; found = cursor.next()) {
      // The empty row that a bump leaves is no change.
      if (cursor.value().byteSize() > 0) {
        sink.take(
            Row.of(
                RevisionKey.decode(cursor.key(), where),
                cursor.value().toArray(ValueLayout.JAVA_BYTE)));
      }
    }
  }

  @Override
  public void close() throws IOException {
    try (image;
        tx) {
      scratch.disk().delete(base.file());
    }
  }
}
