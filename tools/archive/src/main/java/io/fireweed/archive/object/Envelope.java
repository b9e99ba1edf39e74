package io.fireweed.archive.object;

import com.exceptionfactory.jagged.framework.stream.StandardEncryptingChannelFactory;
import com.github.luben.zstd.ZstdOutputStreamNoFinalizer;
import io.fireweed.format.checksum.Sha256Trailer;
import io.fireweed.format.fault.FailureText;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.format.wire.Bytes;
import io.fireweed.host.NamedOutput;
import io.fireweed.host.WriteBehind;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.Channels;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.DigestOutputStream;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.zip.CRC32C;
import java.util.zip.CheckedOutputStream;

/// Packs a label and a body into the file that is stored: zstd, inside age if there are recipients.
final class Envelope {
  /// Of a frame that every zstd decoder passes over.
  static final int LABEL_MAGIC = 0x184d2a50;

  static final int BUFFER_BYTES = 1 << 17;
  static final int LEVEL = 1;

  /// A thread of zstd compresses a base while the caller reads and encrypts, and a third thread
  /// digests and writes. The result is still a single frame.
  private static final int BASE_WORKERS = 1;

  private Envelope() {}

  /// Writes the compressed body of an object.
  interface Body {
    void writeTo(OutputStream out) throws IOException;
  }

  /// {@return a body that compresses a stream}
  static Body compressing(Label label, InputStream body) {
    return out -> {
      ZstdLibrary.load();
      try (ZstdOutputStreamNoFinalizer packing = new ZstdOutputStreamNoFinalizer(out, LEVEL)) {
        if (isBase(label)) {
          packing.setWorkers(BASE_WORKERS);
        }
        copy(body, packing);
      }
    };
  }

  static void copy(InputStream in, OutputStream out) throws IOException {
    byte[] piece = new byte[BUFFER_BYTES];
    for (int count = in.read(piece); count >= 0; count = in.read(piece)) {
      out.write(piece, 0, count);
    }
  }

  private static boolean isBase(Label label) {
    return label.kind().equals(ObjectKind.BASE.word());
  }

  /// Writes the object into an existing, empty file.
  static PackedObject pack(Label label, Body body, Keys keys, Path target) throws IOException {
    MessageDigest digest = Sha256Trailer.digest();
    CRC32C checksum = new CRC32C();
    try (OutputStream file =
            new DigestOutputStream(
                new BufferedOutputStream(
                    new CheckedOutputStream(
                        NamedOutput.open(target, StandardOpenOption.WRITE), checksum),
                    BUFFER_BYTES),
                digest);
        OutputStream stored = isBase(label) ? WriteBehind.to(file) : file;
        OutputStream plain = keys.hasRecipient() ? encrypting(stored, keys) : stored) {
      plain.write(labelFrame(label, keys).toArray());
      body.writeTo(plain);
    }
    return new PackedObject(
        nameOf(label, Bytes.of(digest.digest()), keys), target, checksum.getValue());
  }

  /// {@return the frame with which an object begins}
  static Bytes labelFrame(Label label, Keys keys) {
    Bytes text =
        (keys.hasRecipient() ? label.with("link-key", keys.linkKey()) : label).encode(keys);
    ByteBuffer header = ByteBuffer.allocate(2 * Integer.BYTES).order(ByteOrder.LITTLE_ENDIAN);
    return Bytes.of(header.putInt(LABEL_MAGIC).putInt(text.length()).array()).plus(text);
  }

  /// @param digest of the stored bytes
  static ObjectName nameOf(Label label, Bytes digest, Keys keys) {
    return ObjectName.of(label, digest, keys.hasRecipient() ? ".zst.age" : ".zst");
  }

  static OutputStream encrypting(OutputStream stored, Keys keys) throws IOException {
    try {
      return Channels.newOutputStream(
          new StandardEncryptingChannelFactory()
              .newEncryptingChannel(Channels.newChannel(stored), keys.recipients()));
    } catch (GeneralSecurityException e) {
      throw new RefusedException("encryption failed: " + FailureText.of(e), e);
    }
  }
}
