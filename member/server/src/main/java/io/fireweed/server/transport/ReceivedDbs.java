package io.fireweed.server.transport;

import io.fireweed.format.bbolt.CheckReport;
import io.fireweed.format.bbolt.Checker;
import io.fireweed.format.bbolt.DbFile;
import io.fireweed.format.bbolt.ReadTx;
import io.fireweed.format.datadir.MemberDir;
import io.fireweed.format.disk.AtomicFile;
import io.fireweed.format.disk.Disk;
import io.fireweed.format.disk.DiskFile;
import io.fireweed.format.fault.CorruptException;
import io.fireweed.format.schema.MetaRows;
import io.fireweed.host.Waiting;
import io.fireweed.server.metrics.DiskMetrics;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.FutureTask;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The dbs that leaders send, beside the member's own. One appears under its name when it is whole,
/// forced and proven.
///
/// There is no digest to compare with. So every page is looked at, and the db must reflect the log
/// exactly as far as the snapshot says. No member starts on another one, so its sender must hear
/// that it is of no use.
///
/// A db needs as much memory as one piece of it, however large it is.
public final class ReceivedDbs {
  private static final Logger LOG = LoggerFactory.getLogger(ReceivedDbs.class);

  private static final int PIECE_BYTES = 1 << 20;

  /// Forced now and then, so that the last time does not hold up the log on the same disk.
  private static final long FORCE_BYTES = 64L << 20;

  private static final String PART = ".snap.db" + AtomicFile.PART;

  private final Disk disk;
  private final MemberDir places;
  private final DiskMetrics metrics;

  /// @param places where the member's directories are; that for snapshots may not be there yet
  public ReceivedDbs(Disk disk, MemberDir places, DiskMetrics metrics) {
    this.disk = disk;
    this.places = places;
    this.metrics = metrics;
  }

  /// Deletes what a member that was killed had received in part.
  void clean() throws IOException {
    if (!disk.exists(places.snapDir())) {
      return;
    }
    for (Path file : disk.list(places.snapDir())) {
      if (String.valueOf(file.getFileName()).endsWith(PART)) {
        disk.delete(file);
      }
    }
  }

  /// Keeps the db that comes with the snapshot at `index`. One that is there already stays: the log
  /// may name it.
  ///
  /// A thread of the system does it, and the caller waits. Conversations of members share a few
  /// threads, which writing, forcing and proving gigabytes would hold.
  ///
  /// @return its length in bytes
  /// @throws CorruptException if it is not what a leader sends
  /// @throws IOException if it breaks off, or the disk fails; nothing is left behind
  long save(long index, InputStream body) throws IOException {
    FutureTask<Long> saving = new FutureTask<>(() -> saveHere(index, body));
    Thread.ofPlatform().daemon().name("received-db").start(saving);
    return Waiting.on(saving);
  }

  private long saveHere(long index, InputStream body) throws IOException {
    Path target = places.receivedDb(index);
    if (disk.exists(target)) {
      return body.transferTo(java.io.OutputStream.nullOutputStream());
    }
    long began = System.nanoTime();
    disk.createDirectories(places.snapDir());
    try (AtomicFile part = AtomicFile.create(disk, target)) {
      long size = copy(body, part.file());
      long forcing = System.nanoTime();
      part.file().force();
      metrics.snapDbFsync().observeSince(forcing);
      prove(part.file().path(), index);
      part.publish();
      metrics.snapDbSave().observeSince(began);
      LOG.atInfo()
          .addKeyValue("path", target)
          .addKeyValue("bytes", size)
          .addKeyValue("snapshot-index", index)
          .log("saved database snapshot to disk");
      return size;
    }
  }

  private static long copy(InputStream body, DiskFile file) throws IOException {
    byte[] piece = new byte[PIECE_BYTES];
    long size = 0;
    long forced = 0;
    for (int count = body.readNBytes(piece, 0, piece.length);
        count > 0;
        count = body.readNBytes(piece, 0, piece.length)) {
      file.write(ByteBuffer.wrap(piece, 0, count), size);
      size += count;
      if (size - forced >= FORCE_BYTES) {
        file.forceData();
        forced = size;
      }
    }
    return size;
  }

  private void prove(Path file, long index) throws IOException {
    try (DbFile db = DbFile.open(disk, file);
        ReadTx tx = db.read()) {
      CheckReport report = Checker.check(tx);
      if (!report.isClean()) {
        throw new CorruptException(
            "received db: %d findings, the first: %s"
                .formatted(report.findingCount(), List.copyOf(report.findings()).getFirst()));
      }
      long reflected = MetaRows.of(tx).consistentIndex().orElse(0);
      if (reflected != index) {
        throw new CorruptException(
            "received db: expected the log up to index %d, found it up to %d"
                .formatted(index, reflected));
      }
    }
  }
}
