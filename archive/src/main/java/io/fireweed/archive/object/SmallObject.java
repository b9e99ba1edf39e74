package io.fireweed.archive.object;

import com.github.luben.zstd.Zstd;
import io.fireweed.format.checksum.Sha256Trailer;
import io.fireweed.format.wire.Bytes;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/// What a [PackedObject] is, in memory. Most ticks have a few rows, and an agent for many clusters
/// stores hundreds a second. A file and the buffers of a stream would cost more than their content.
public record SmallObject(ObjectName name, Bytes content) {
  /// A larger body is better packed as a stream.
  public static final int MAX_BODY_BYTES = 64 << 10;

  public static SmallObject of(Label label, InputStream body, Keys keys) throws IOException {
    ZstdLibrary.load();
    Bytes text =
        (keys.hasRecipient() ? label.with("link-key", keys.linkKey()) : label).encode(keys);
    byte[] packed = Zstd.compress(body.readAllBytes(), Envelope.LEVEL);
    ByteArrayOutputStream stored = new ByteArrayOutputStream();
    try (OutputStream plain = keys.hasRecipient() ? Envelope.encrypting(stored, keys) : stored) {
      plain.write(
          ByteBuffer.allocate(2 * Integer.BYTES + text.length() + packed.length)
              .order(ByteOrder.LITTLE_ENDIAN)
              .putInt(Envelope.LABEL_MAGIC)
              .putInt(text.length())
              .put(text.buffer())
              .put(packed)
              .array());
    }
    Bytes content = Bytes.of(stored.toByteArray());
    return new SmallObject(
        ObjectName.of(
            label, Sha256Trailer.of(content.segment()), keys.hasRecipient() ? ".zst.age" : ".zst"),
        content);
  }
}
