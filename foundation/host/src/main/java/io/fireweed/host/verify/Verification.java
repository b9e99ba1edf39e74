package io.fireweed.host.verify;

import io.fireweed.format.bbolt.CheckReport;
import io.fireweed.format.bbolt.Checker;
import io.fireweed.format.bbolt.ReadTx;
import io.fireweed.format.disk.Disk;
import io.fireweed.format.fault.CorruptException;
import io.fireweed.format.schema.SnapshotImage;
import io.fireweed.format.schema.SnapshotImage.Digest;
import io.fireweed.format.schema.check.SchemaCheck;
import io.fireweed.format.schema.check.SchemaReport;
import io.fireweed.format.schema.hash.HashKv;
import io.fireweed.format.schema.hash.StatusHash;
import io.fireweed.format.schema.hash.StatusVisitor;
import io.fireweed.host.Waiting;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/// Verifies one file: the digest on one thread, pages and rows in a single walk on another.
public final class Verification {
  private Verification() {}

  /// {@return what the file is worth; damage is a result and not an exception}
  ///
  /// @throws io.fireweed.format.fault.CorruptException if the file is no db at all
  public static VerifyReport of(Disk disk, Path path) throws IOException {
    try (ExecutorService other = Executors.newSingleThreadExecutor();
        SnapshotImage image = SnapshotImage.open(disk, path);
        ReadTx tx = image.db().readDamaged(image.db().current())) {
      Future<Digest> digest = other.submit(image::digest);
      try {
        return walk(path, tx, digest);
      } finally {
        Digest _ = Waiting.on(digest);
      }
    }
  }

  private static VerifyReport walk(Path path, ReadTx tx, Future<Digest> digest) throws IOException {
    try (StatusVisitor status = new StatusVisitor(tx);
        SchemaCheck schema = new SchemaCheck(tx)) {
      CheckReport structure = Checker.check(tx, new BothVisitors(status, schema));
      if (!structure.isClean()) {
        return new VerifyReport(
            path,
            Waiting.on(digest),
            structure,
            Optional.empty(),
            Optional.empty(),
            Optional.empty());
      }
      SchemaReport rows = schema.finish();
      Optional<StatusHash> hash = hash(status, tx, rows);
      Optional<HashKv> hashKv = rows.isSound() ? Optional.of(status.hashKv(tx)) : Optional.empty();
      return new VerifyReport(path, Waiting.on(digest), structure, Optional.of(rows), hash, hashKv);
    }
  }

  /// Rows that cannot be read have no hash; what is wrong with them is among the findings.
  private static Optional<StatusHash> hash(StatusVisitor status, ReadTx tx, SchemaReport rows) {
    try {
      return Optional.of(status.finish(tx.sizeBytes()));
    } catch (CorruptException unreadable) {
      if (rows.isSound()) {
        throw unreadable;
      }
      return Optional.empty();
    }
  }
}
