package io.fireweed.archive.point;

import io.fireweed.archive.Progress;
import io.fireweed.archive.catalog.Folder;
import io.fireweed.archive.object.Label;
import io.fireweed.archive.object.ObjectName;
import io.fireweed.archive.object.OpenObject;
import io.fireweed.archive.object.Repository;
import io.fireweed.format.checksum.Sha256Trailer;
import io.fireweed.format.disk.DiskFile;
import io.fireweed.format.fault.CorruptException;
import io.fireweed.format.wire.Bytes;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.security.MessageDigest;

/// A base as a snapshot on the local disk, with the digest that its label has.
record UnpackedBase(Label label, Path file) {
  /// @param alsoBytes what else the scratch will have to hold
  static UnpackedBase of(
      Repository repository,
      Folder folder,
      ObjectName name,
      Scratch scratch,
      long alsoBytes,
      Progress progress)
      throws IOException {
    Path path = scratch.fresh("base.db");
    try (OpenObject object = repository.open(folder.path(), name)) {
      long size = object.label().number("bytes");
      scratch.requireRoom(size + alsoBytes, "a base and its segments");
      MessageDigest digest = Sha256Trailer.digest();
      try (DiskFile file = scratch.disk().create(path)) {
        byte[] piece = new byte[1 << 18];
        long imageBytes = size - Sha256Trailer.LENGTH;
        for (long at = 0; at < imageBytes; ) {
          int count = object.readNBytes(piece, 0, (int) Math.min(piece.length, imageBytes - at));
          if (count == 0) {
            throw new CorruptException(
                object.where() + ": expected a snapshot of " + size + " bytes, found " + at);
          }
          digest.update(piece, 0, count);
          file.write(ByteBuffer.wrap(piece, 0, count), at);
          at += count;
          progress.update("reading the base", at, size, Progress.Unit.BYTES);
        }
      }
      Bytes expected = object.label().bytes("content");
      Bytes found = Bytes.of(digest.digest());
      if (!found.equals(expected)
          || !Bytes.of(object.readNBytes(Sha256Trailer.LENGTH)).equals(expected)) {
        throw new CorruptException(
            object.where()
                + ": sha256 of the snapshot expected "
                + expected.toHex()
                + ", found "
                + found.toHex());
      }
      object.finish();
      return new UnpackedBase(object.label(), path);
    }
  }
}
