package io.fireweed.undo.changes;

import io.fireweed.archive.timeline.WriteTime;
import io.fireweed.format.wire.Bytes;
import io.fireweed.host.NamedOutput;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/// How bytes and times stand in the files that this package writes for itself.
final class Spooled {
  private static final int BUFFER_BYTES = 1 << 16;

  private Spooled() {}

  static DataOutputStream create(Path file) throws IOException {
    return new DataOutputStream(new BufferedOutputStream(NamedOutput.open(file), BUFFER_BYTES));
  }

  static DataInputStream open(Path file) throws IOException {
    return new DataInputStream(new BufferedInputStream(Files.newInputStream(file), BUFFER_BYTES));
  }

  static void write(DataOutputStream out, Bytes bytes) throws IOException {
    out.writeInt(bytes.length());
    out.write(bytes.toArray());
  }

  static Bytes readBytes(DataInputStream in) throws IOException {
    byte[] bytes = new byte[in.readInt()];
    in.readFully(bytes);
    return Bytes.of(bytes);
  }

  static void write(DataOutputStream out, WriteTime seen) throws IOException {
    out.writeLong(seen.afterMillis());
    out.writeLong(seen.byMillis());
    out.writeBoolean(seen.isExact());
  }

  static WriteTime readSeen(DataInputStream in) throws IOException {
    return new WriteTime(
        in.readLong(),
        in.readLong(),
        in.readBoolean() ? WriteTime.Precision.SECOND : WriteTime.Precision.BOUNDS);
  }
}
