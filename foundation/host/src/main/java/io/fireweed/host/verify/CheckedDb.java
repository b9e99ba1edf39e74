package io.fireweed.host.verify;

import io.fireweed.format.bbolt.DbFile;
import io.fireweed.format.bbolt.Meta;
import io.fireweed.format.bbolt.ReadTx;
import io.fireweed.format.disk.Disk;
import io.fireweed.format.schema.hash.RowChecksum;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.Optional;

/// A db that this process has written and read back, with the checksums by which it is recognized
/// later. The file has no SHA-256, because only a failing disk can change it.
///
/// @param otherRowsHash of all buckets but `key`; 0 if the pages are damaged
/// @param modified the file's time when the check began
/// @param checkedNanos when the check ended, by [System#nanoTime]
public record CheckedDb(
    Examination examination, Meta meta, int otherRowsHash, FileTime modified, long checkedNanos) {
  /// A second check within this time would only read the same pages from the page cache.
  private static final Duration CHECK_LIFE = Duration.ofMinutes(1);

  public static CheckedDb of(Disk disk, Path file) throws IOException {
    FileTime modified = Files.getLastModifiedTime(file);
    try (DbFile db = DbFile.open(disk, file);
        ReadTx tx = db.readDamaged(db.current())) {
      Examination found = Examination.of(tx);
      return new CheckedDb(
          found,
          tx.meta(),
          found.pages().isClean() ? RowChecksum.ofOtherBuckets(tx) : 0,
          modified,
          System.nanoTime());
    }
  }

  public Path file() {
    return examination.file();
  }

  /// {@return whether the check was made a moment ago, and nobody has written to the file since}
  ///
  /// @param renamed the file's present name
  public boolean isFreshAt(Path renamed) throws IOException {
    return System.nanoTime() - checkedNanos < CHECK_LIFE.toNanos()
        && Files.getLastModifiedTime(renamed).equals(modified);
  }

  /// {@return this state in the same file, if exactly one transaction has changed the file since}
  public Optional<Meta> findBeforeLastCommit(DbFile changed) {
    if (!changed.current().txid().previous().equals(meta.txid())) {
      return Optional.empty();
    }
    return changed.older().filter(older -> older.withTxid(meta.txid()).equals(meta));
  }
}
