package io.fireweed.client;

import io.fireweed.format.checksum.Sha256Trailer;
import io.fireweed.format.wire.Bytes;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.zip.CRC32C;

/// SHA-256 and CRC-32C of a stream without its last 32 bytes. Both are fed the same buffers.
///
/// Invariant: of what was taken, all but `held` is digested, and `held` is 32 bytes, or all there
/// is.
final class TailDigest {
  /// The JVM uses its fastest SHA-256 only after tens of thousands of calls, however long they are.
  private static final int CALL_BYTES = 2 << 10;

  private static final ByteBuffer NOTHING = ByteBuffer.wrap(new byte[0]);

  private final MessageDigest digest = Sha256Trailer.digest();
  private final CRC32C checksum = new CRC32C();
  private ByteBuffer held = NOTHING;

  /// The last bytes of a stream, and the digest and checksum of those before.
  record Tail(Bytes digest, int crc32c, Bytes last) {}

  /// Takes the next bytes, which must lie in an array and stay as they are.
  void add(ByteBuffer piece) {
    if (piece.remaining() < Sha256Trailer.LENGTH) {
      ByteBuffer both = ByteBuffer.allocate(held.remaining() + piece.remaining());
      both.put(held).put(piece.duplicate()).flip();
      held = NOTHING;
      holdLast(both);
    } else {
      checksum.update(held.duplicate());
      digest.update(held);
      holdLast(piece);
    }
  }

  /// {@return the outcome; nothing may be added any more}
  Tail finish() {
    return new Tail(
        Bytes.of(digest.digest()),
        (int) checksum.getValue(),
        Bytes.of(MemorySegment.ofBuffer(held)));
  }

  /// Digests all of `bytes` but the last 32, which it keeps.
  private void holdLast(ByteBuffer bytes) {
    int ripe = Math.max(0, bytes.remaining() - Sha256Trailer.LENGTH);
    byte[] array = bytes.array();
    int start = bytes.arrayOffset() + bytes.position();
    checksum.update(array, start, ripe);
    for (int at = 0; at < ripe; at += CALL_BYTES) {
      digest.update(array, start + at, Math.min(CALL_BYTES, ripe - at));
    }
    held = bytes.slice(bytes.position() + ripe, bytes.remaining() - ripe);
  }
}
