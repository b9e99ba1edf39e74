package io.fireweed.undo.usage;

import io.fireweed.format.wire.Bytes;
import io.fireweed.host.NamedOutput;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.Closeable;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;

/// A scratch file of names with their counts, which one process writes once and reads once.
record CountFile(Path path, long sizeBytes) {
  private static final int BUFFER_BYTES = 1 << 16;

  /// The length of the name, and the number of counts.
  private static final int HEADER_BYTES = Integer.BYTES + 1;

  static final class Writer implements Closeable {
    private final Path path;
    private final OutputStream out;
    private long sizeBytes;

    Writer(Path path) throws IOException {
      this.path = path;
      this.out = new BufferedOutputStream(NamedOutput.open(path), BUFFER_BYTES);
    }

    void write(Bytes name, long[] counts) throws IOException {
      byte[] entry = new byte[HEADER_BYTES + name.length() + counts.length * Long.BYTES];
      ByteBuffer.wrap(entry)
          .putInt(name.length())
          .put((byte) counts.length)
          .put(name.buffer())
          .asLongBuffer()
          .put(counts);
      out.write(entry);
      sizeBytes += entry.length;
    }

    /// {@return the file, which can be read once this writer is closed}
    CountFile file() {
      return new CountFile(path, sizeBytes);
    }

    @Override
    public void close() throws IOException {
      out.close();
    }
  }

  /// Deletes the file when it is closed.
  static final class Reader implements Closeable {
    private final Path path;
    private final DataInputStream in;
    private long leftBytes;
    private Bytes name = Bytes.EMPTY;
    private long[] counts = {};

    Reader(CountFile file) throws IOException {
      this.path = file.path();
      this.leftBytes = file.sizeBytes();
      this.in =
          new DataInputStream(new BufferedInputStream(Files.newInputStream(path), BUFFER_BYTES));
    }

    boolean next() throws IOException {
      if (leftBytes == 0) {
        return false;
      }
      int nameBytes = in.readInt();
      counts = new long[in.readUnsignedByte()];
      byte[] body = new byte[nameBytes + counts.length * Long.BYTES];
      in.readFully(body);
      name = Bytes.of(Arrays.copyOf(body, nameBytes));
      ByteBuffer.wrap(body).position(nameBytes).asLongBuffer().get(counts);
      leftBytes -= HEADER_BYTES + body.length;
      return true;
    }

    Bytes name() {
      return name;
    }

    long[] counts() {
      return counts;
    }

    @Override
    public void close() throws IOException {
      in.close();
      Files.delete(path);
    }
  }
}
