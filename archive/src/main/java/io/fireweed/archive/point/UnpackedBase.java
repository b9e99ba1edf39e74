package io.fireweed.archive.point;

import io.fireweed.archive.object.Label;
import io.fireweed.archive.object.ObjectName;
import io.fireweed.archive.object.OpenObject;
import io.fireweed.archive.object.Repository;
import io.fireweed.format.checksum.Sha256Trailer;
import io.fireweed.format.disk.DiskFile;
import io.fireweed.format.fault.CorruptException;
import io.fireweed.format.wire.Bytes;
import io.fireweed.host.Progress;
import io.fireweed.host.Waiting;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/// A base as a snapshot on the local disk, with the digest that its label has.
public record UnpackedBase(Label label, Path file) {
  private static final int PIECE_BYTES = 1 << 20;

  /// The JVM digests in hardware only in methods that were called often enough.
  private static final int DIGESTED_BYTES = 1 << 10;

  /// @param alsoBytes what else the scratch will have to hold
  public static UnpackedBase of(
      Repository repository,
      String folderPath,
      ObjectName name,
      Scratch scratch,
      long alsoBytes,
      Progress progress)
      throws IOException {
    Path path = scratch.fresh("base.db");
    try (OpenObject object = repository.open(folderPath, name)) {
      long size = object.label().number("bytes");
      scratch.requireRoom(size + alsoBytes, "a base and its segments");
      Bytes found = copy(object, size, scratch, path, progress);
      Bytes expected = object.label().bytes("content");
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

  /// While one piece is unpacked, another thread digests and writes the one before.
  ///
  /// @return the digest of the snapshot without its trailer
  private static Bytes copy(
      OpenObject object, long size, Scratch scratch, Path path, Progress progress)
      throws IOException {
    MessageDigest digest = Sha256Trailer.digest();
    byte[][] pieces = new byte[2][PIECE_BYTES];
    long imageBytes = size - Sha256Trailer.LENGTH;
    try (DiskFile file = scratch.disk().create(path);
        ExecutorService other = Executors.newSingleThreadExecutor()) {
      Future<Long> written = CompletableFuture.completedFuture(0L);
      for (long at = 0; at < imageBytes; at += PIECE_BYTES) {
        byte[] piece = pieces[(int) (at / PIECE_BYTES % pieces.length)];
        int wanted = (int) Math.min(PIECE_BYTES, imageBytes - at);
        int count = object.readNBytes(piece, 0, wanted);
        if (count < wanted) {
          throw new CorruptException(
              object.where()
                  + ": expected a snapshot of "
                  + size
                  + " bytes, found "
                  + (at + count));
        }
        long offset = Waiting.on(written);
        written =
            other.submit(
                () -> {
                  for (int from = 0; from < count; from += DIGESTED_BYTES) {
                    digest.update(piece, from, Math.min(DIGESTED_BYTES, count - from));
                  }
                  file.write(ByteBuffer.wrap(piece, 0, count), offset);
                  return offset + count;
                });
        progress.update("reading the base", at + count, size, Progress.Unit.BYTES);
      }
      long _ = Waiting.on(written);
    }
    return Bytes.of(digest.digest());
  }
}
