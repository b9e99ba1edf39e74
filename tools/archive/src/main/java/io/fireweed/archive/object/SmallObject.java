package io.fireweed.archive.object;

import com.github.luben.zstd.Zstd;
import io.fireweed.format.checksum.Sha256Trailer;
import io.fireweed.format.wire.Bytes;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;

/// What a [PackedObject] is, in memory. Most ticks have a few rows, and an agent for many clusters
/// stores hundreds a second. A file and the buffers of a stream would cost more than their content.
public record SmallObject(ObjectName name, Bytes content) {
  /// A larger body is better packed as a stream.
  public static final int MAX_BODY_BYTES = 64 << 10;

  public static SmallObject of(Label label, InputStream body, Keys keys) throws IOException {
    ZstdLibrary.load();
    Bytes packed = Bytes.of(Zstd.compress(body.readAllBytes(), Envelope.LEVEL));
    ByteArrayOutputStream stored = new ByteArrayOutputStream();
    try (OutputStream plain = keys.hasRecipient() ? Envelope.encrypting(stored, keys) : stored) {
      plain.write(Envelope.labelFrame(label, keys).plus(packed).toArray());
    }
    Bytes content = Bytes.of(stored.toByteArray());
    return new SmallObject(
        Envelope.nameOf(label, Sha256Trailer.of(content.segment()), keys), content);
  }
}
