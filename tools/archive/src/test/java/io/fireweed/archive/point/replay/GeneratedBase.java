package io.fireweed.archive.point.replay;

import io.fireweed.archive.object.Keys;
import io.fireweed.archive.object.Label;
import io.fireweed.archive.object.ObjectKind;
import io.fireweed.format.checksum.Crc32c;
import io.fireweed.format.checksum.Sha256Trailer;
import io.fireweed.format.wire.Bytes;
import java.time.Instant;
import java.util.SplittableRandom;

/// Bytes that stand for the db of a base, for tests that do not look into the db.
record GeneratedBase(Bytes db) {
  static GeneratedBase of(int sizeBytes) {
    byte[] bytes = new byte[sizeBytes];
    SplittableRandom random = new SplittableRandom(1);
    for (int at = 0; at < sizeBytes; at += 32) {
      bytes[at] = (byte) random.nextInt();
    }
    return new GeneratedBase(Bytes.of(bytes));
  }

  /// {@return the db with its trailer}
  byte[] snapshot() {
    return db.plus(Sha256Trailer.of(db.segment())).toArray();
  }

  /// {@return the label as releases up to 0.3.0 wrote it}
  Label labelWithoutChecksum() {
    return Label.of(ObjectKind.BASE, 1, 2, 1, Instant.EPOCH)
        .with("link", Keys.NONE.digest("base", Bytes.EMPTY))
        .with("bytes", db.length() + Sha256Trailer.LENGTH)
        .with("content", Sha256Trailer.of(db.segment()));
  }

  Label label() {
    return labelWithoutChecksum().with("crc32c", Integer.toUnsignedLong(Crc32c.of(db.segment())));
  }
}
