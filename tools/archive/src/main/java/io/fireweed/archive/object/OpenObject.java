package io.fireweed.archive.object;

import com.exceptionfactory.jagged.framework.stream.StandardDecryptingChannelFactory;
import com.github.luben.zstd.RecyclingBufferPool;
import com.github.luben.zstd.ZstdInputStreamNoFinalizer;
import io.fireweed.format.checksum.Sha256Trailer;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.CorruptException;
import io.fireweed.format.fault.FailureText;
import io.fireweed.format.fault.Fault;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.format.wire.Bytes;
import io.fireweed.host.ReadAheadInput;
import io.fireweed.host.WriteBehind;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.Channels;
import java.nio.channels.ReadableByteChannel;
import java.security.DigestOutputStream;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;

/// The body of a base, segment or witness, as a stream. Its label is checked; the body may be
/// believed only after [#finish].
///
/// Bytes that cannot be unpacked are a [CorruptException]; a store that fails keeps its own fault.
public final class OpenObject extends InputStream {
  /// A smaller body is not worth a thread.
  private static final long READ_AHEAD_BYTES = 1 << 21;

  private final Stored stored;
  private final ObjectName name;
  private final String where;
  private final Label label;
  private InputStream body;

  OpenObject(InputStream source, ObjectName name, Keys keys, String where) throws IOException {
    this.stored = new Stored(source, name.kind());
    this.name = name;
    this.where = where;
    try {
      ZstdLibrary.load();
      InputStream plain = Channels.newInputStream(name.isEncrypted() ? decrypting(keys) : stored);
      ByteBuffer frame =
          ByteBuffer.wrap(plain.readNBytes(2 * Integer.BYTES)).order(ByteOrder.LITTLE_ENDIAN);
      int length = frame.getInt() == Envelope.LABEL_MAGIC ? frame.getInt() : -1;
      if (length < 0 || length > Label.MAX_BYTES) {
        throw new CorruptException(
            where + ": the file does not begin with a label, so it is damaged or not a backup");
      }
      this.label =
          Label.decode(Bytes.of(plain.readNBytes(length)), name.kind().word(), keys, where);
      name.requireFits(label, where);
      this.body = new ZstdInputStreamNoFinalizer(plain, RecyclingBufferPool.INSTANCE);
    } catch (IOException | RuntimeException failure) {
      stored.release();
      throw translated(failure);
    }
  }

  private ReadableByteChannel decrypting(Keys keys) throws IOException {
    if (!keys.hasIdentity()) {
      throw new RefusedException(
          Code.KEYS_NEEDED,
          where + " is encrypted, and " + keys.missingIdentity(),
          "name the recovery kit, or the age identity of a recipient: --identity FILE");
    }
    try {
      return new StandardDecryptingChannelFactory().newDecryptingChannel(stored, keys.identities());
    } catch (GeneralSecurityException e) {
      name.requireDigest(stored.digestOfAll(), where);
      throw new RefusedException(
          Code.KEYS_NEEDED,
          where + ": the given secret key cannot decrypt this file",
          "the key may have been changed. Name the newest recovery kit; if that fails too, add the kit or age identity of that time with another --identity");
    }
  }

  /// Has another thread decrypt and decompress a large segment. It must come from a local file.
  public void readAhead() {
    if (label.number("bytes") >= READ_AHEAD_BYTES) {
      body = new ReadAheadInput(body);
    }
  }

  public Label label() {
    return label;
  }

  /// {@return store and name, for messages}
  public String where() {
    return where;
  }

  @Override
  public int read() {
    byte[] one = new byte[1];
    return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
  }

  @Override
  public int read(byte[] target, int from, int count) {
    try {
      return body.read(target, from, count);
    } catch (IOException | RuntimeException failure) {
      throw translated(failure);
    }
  }

  /// Refuses an object whose body goes on, or whose stored bytes are not those of its name.
  public void finish() throws IOException {
    if (read() >= 0) {
      throw new CorruptException(where + ": the content is longer than its label states");
    }
    name.requireDigest(stored.digestOfAll(), where);
  }

  private Fault translated(Exception failure) {
    return failure instanceof Fault fault
        ? fault
        : new CorruptException(
            "%s: the file is truncated or damaged%s"
                .formatted(
                    where, failure.getMessage() == null ? "" : ": " + FailureText.of(failure)),
            failure);
  }

  @Override
  public void close() throws IOException {
    try (Closeable _ = stored::release) {
      body.close();
    }
  }

  /// The stored bytes, digested on the way. A read fills its buffer, as the age library expects.
  ///
  /// Another thread digests a base, because that takes as long as its decompression.
  private static final class Stored implements ReadableByteChannel {
    private final InputStream source;
    private final MessageDigest digest = Sha256Trailer.digest();
    private final byte[] piece = new byte[1 << 15];
    private final OutputStream digesting;

    Stored(InputStream source, ObjectKind kind) {
      this.source = source;
      OutputStream sink = new DigestOutputStream(OutputStream.nullOutputStream(), digest);
      this.digesting = kind == ObjectKind.BASE ? WriteBehind.to(sink) : sink;
    }

    @Override
    public int read(ByteBuffer target) throws IOException {
      int total = 0;
      while (target.hasRemaining()) {
        int count = source.read(piece, 0, Math.min(piece.length, target.remaining()));
        if (count < 0) {
          return total == 0 ? -1 : total;
        }
        digesting.write(piece, 0, count);
        target.put(piece, 0, count);
        total += count;
      }
      return total;
    }

    Bytes digestOfAll() throws IOException {
      source.transferTo(digesting);
      digesting.close();
      return Bytes.of(digest.digest());
    }

    void release() throws IOException {
      try (source) {
        digesting.close();
      }
    }

    @Override
    public boolean isOpen() {
      return true;
    }

    @Override
    public void close() {}
  }
}
