package io.fireweed.archive.object;

import io.fireweed.format.checksum.Crc32c;
import io.fireweed.format.disk.AtomicFile;
import io.fireweed.format.fault.CorruptException;
import io.fireweed.store.ObjectStore;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Optional;
import java.util.zip.CRC32C;
import java.util.zip.CheckedInputStream;

/// A base, segment or witness in a local file, as it will be stored. The file goes with this.
///
/// @param crc32c of the bytes whose SHA-256 is in the name
public record PackedObject(ObjectName name, Path file, long crc32c) implements AutoCloseable {
  public static PackedObject of(Label label, InputStream body, Keys keys, Path scratch)
      throws IOException {
    return pack(label, Envelope.compressing(label, body), keys, scratch);
  }

  /// {@return the base of a snapshot, which is compressed now unless `early` has done that}
  ///
  /// @throws CorruptException if the file no longer has the checksum in the label
  public static PackedObject ofBase(
      Label label, Path snapshot, Optional<EarlyCompression> early, Keys keys, Path scratch)
      throws IOException {
    if (early.isPresent()) {
      try (EarlyCompression compression = early.get()) {
        Optional<Envelope.Body> body = compression.await(label);
        if (body.isPresent()) {
          return pack(label, body.get(), keys, scratch);
        }
      }
    }
    try (CheckedInputStream file =
        new CheckedInputStream(Files.newInputStream(snapshot), new CRC32C())) {
      Envelope.Body body =
          out -> {
            Envelope.compressing(label, file).writeTo(out);
            if (label.find("crc32c").isPresent()
                && (int) file.getChecksum().getValue() != checksumWithTrailer(label)) {
              throw misread(snapshot);
            }
          };
      return pack(label, body, keys, scratch);
    }
  }

  private static int checksumWithTrailer(Label base) {
    return Crc32c.update((int) base.number("crc32c"), base.bytes("content").segment());
  }

  static CorruptException misread(Path file) {
    return new CorruptException(
        file + " reads back differently than it was written, so no full snapshot was stored",
        "that disk may be failing; check it, or name another disk as backup.work-dir");
  }

  private static PackedObject pack(Label label, Envelope.Body body, Keys keys, Path scratch)
      throws IOException {
    Path file = Files.createTempFile(scratch, "object", AtomicFile.PART);
    try {
      return Envelope.pack(label, body, keys, file);
    } catch (IOException | RuntimeException failure) {
      Files.delete(file);
      throw failure;
    }
  }

  public StoredObject putInto(ObjectStore store, String folder) throws IOException {
    store.put(folder + name, file);
    return new StoredObject(name, Files.size(file));
  }

  /// Reads the stored object back, and refuses it unless its bytes are those of its name.
  ///
  /// Comparing them with the local file is much faster than computing their SHA-256 again. The
  /// checksum shows whether the local disk has changed that file. After any difference, the SHA-256
  /// decides.
  public void requireStoredIn(Repository repository, String folder) throws IOException {
    if (!isIntactIn(repository.store(), folder)) {
      repository.readBack(folder, name);
    }
  }

  private boolean isIntactIn(ObjectStore store, String folder) throws IOException {
    byte[] expected = new byte[Envelope.BUFFER_BYTES];
    byte[] found = new byte[Envelope.BUFFER_BYTES];
    CRC32C checksum = new CRC32C();
    try (InputStream local = Files.newInputStream(file);
        InputStream stored = store.open(folder + name)) {
      for (int count = local.read(expected); count >= 0; count = local.read(expected)) {
        int foundCount = stored.readNBytes(found, 0, count);
        if (!Arrays.equals(expected, 0, count, found, 0, foundCount)) {
          return false;
        }
        checksum.update(found, 0, count);
      }
      return stored.read() < 0 && checksum.getValue() == crc32c;
    }
  }

  @Override
  public void close() throws IOException {
    Files.delete(file);
  }
}
