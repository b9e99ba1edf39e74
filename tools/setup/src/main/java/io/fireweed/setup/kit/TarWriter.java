package io.fireweed.setup.kit;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.fireweed.format.wire.Bytes;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.FileVisitOption;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Writes files that belong to root as a tar stream, with GNU's entry for long names.
final class TarWriter implements AutoCloseable {
  static final int PROGRAM = 0755;
  static final int PUBLIC = 0644;
  static final int SECRET = 0600;

  private static final int BLOCK_BYTES = 512;
  private static final int NAME_BYTES = 100;
  private static final int CHECKSUM_AT = 148;
  private static final int KIND_AT = 156;
  private static final int MAGIC_AT = 257;

  private final OutputStream out;
  private final InstantSource clock;

  TarWriter(OutputStream out, InstantSource clock) {
    this.out = out;
    this.clock = clock;
  }

  void add(String name, int mode, Bytes content) throws IOException {
    byte[] bytes = content.toArray();
    header(name, '0', mode, bytes.length, clock.instant());
    out.write(bytes);
    pad(bytes.length);
  }

  /// Adds a file or all files of a folder, through links and with their times.
  void addTree(String name, Path top) throws IOException {
    try (Stream<Path> all = Files.walk(top, FileVisitOption.FOLLOW_LINKS)) {
      for (Path file : all.filter(Files::isRegularFile).sorted().toList()) {
        long size = Files.size(file);
        header(
            Path.of(name).resolve(top.relativize(file)).toString(),
            '0',
            Files.isExecutable(file) ? PROGRAM : PUBLIC,
            size,
            Files.getLastModifiedTime(file).toInstant());
        long copied = Files.copy(file, out);
        if (copied != size) {
          throw new IOException(
              "%s changed from %s to %s bytes while it was packed".formatted(file, size, copied));
        }
        pad(size);
      }
    }
  }

  private void header(String name, char kind, int mode, long sizeBytes, Instant time)
      throws IOException {
    byte[] path = (name + "\0").getBytes(UTF_8);
    if (path.length > NAME_BYTES) {
      header("././@LongLink", 'L', PUBLIC, path.length, time);
      out.write(path);
      pad(path.length);
    }
    // Mode, owner, group, size, time, and blanks for the checksum.
    String numbers =
        "%07o\0%07o\0%07o\0%011o\0%011o\0%8s"
            .formatted(mode, 0, 0, sizeBytes, Math.max(0, time.getEpochSecond()), "");
    byte[] block = new byte[BLOCK_BYTES];
    ByteBuffer fields =
        ByteBuffer.wrap(block)
            .put(0, path, 0, Math.min(path.length, NAME_BYTES))
            .put(NAME_BYTES, numbers.getBytes(UTF_8))
            .put(KIND_AT, (byte) kind)
            .put(MAGIC_AT, "ustar  ".getBytes(UTF_8));
    int sum = IntStream.range(0, BLOCK_BYTES).map(i -> Byte.toUnsignedInt(block[i])).sum();
    fields.put(CHECKSUM_AT, "%06o\0".formatted(sum).getBytes(UTF_8));
    out.write(block);
  }

  private void pad(long sizeBytes) throws IOException {
    out.write(new byte[Math.floorMod(-sizeBytes, BLOCK_BYTES)]);
  }

  @Override
  public void close() throws IOException {
    try (out) {
      out.write(new byte[2 * BLOCK_BYTES]);
    }
  }
}
