package io.fireweed.undo.putback;

import static java.nio.file.StandardOpenOption.CREATE_NEW;
import static java.nio.file.StandardOpenOption.DSYNC;

import io.fireweed.format.checksum.Sha256Trailer;
import io.fireweed.format.wire.ProtoWriter;
import io.fireweed.host.NamedOutput;
import java.io.BufferedOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.security.DigestOutputStream;
import java.security.MessageDigest;

/// Writes a [PlanFile] into scratch.
final class PlanWriter implements AutoCloseable {
  /// A plan goes to the disk in pieces of this size. The disk may be a member's, whose writes would
  /// all wait while the kernel flushes a large plan at once.
  static final int PIECE_BYTES = 1 << 20;

  private final MessageDigest sha256 = Sha256Trailer.digest();
  private final Path path;
  private final DataOutputStream out;

  PlanWriter(Path path, PlanFile.Head head) throws IOException {
    this.path = path;
    this.out =
        new DataOutputStream(
            new BufferedOutputStream(
                new DigestOutputStream(NamedOutput.open(path, CREATE_NEW, DSYNC), sha256),
                PIECE_BYTES));
    out.write(head.order().magic().toArray());
    write(PlanRecords.encode(head));
  }

  void add(Wish wish) {
    try {
      write(PlanRecords.encode(wish));
    } catch (IOException e) {
      throw new UncheckedIOException(new IOException(path + ": " + e.getMessage(), e));
    }
  }

  private void write(ProtoWriter record) throws IOException {
    out.writeInt(record.length());
    out.write(record.toBytes().toArray());
    out.writeInt(record.length());
  }

  /// {@return the whole file}
  Path finish() throws IOException {
    out.flush();
    out.write(sha256.digest());
    out.flush();
    return path;
  }

  @Override
  public void close() throws IOException {
    out.close();
  }
}
