package io.fireweed.setup.kit;

import io.fireweed.format.wire.Bytes;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.FileVisitOption;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.stream.Stream;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveOutputStream;

/// Writes files that belong to root as a tar stream.
final class TarWriter implements AutoCloseable {
  static final int PROGRAM = 0755;
  static final int PUBLIC = 0644;
  static final int SECRET = 0600;

  private final TarArchiveOutputStream out;
  private final InstantSource clock;

  TarWriter(OutputStream out, InstantSource clock) {
    this.out = new TarArchiveOutputStream(out, "UTF-8");
    this.out.setLongFileMode(TarArchiveOutputStream.LONGFILE_GNU);
    this.out.setBigNumberMode(TarArchiveOutputStream.BIGNUMBER_STAR);
    this.clock = clock;
  }

  void add(String name, int mode, Bytes content) throws IOException {
    begin(name, mode, content.length(), clock.instant());
    out.write(content.toArray());
    out.closeArchiveEntry();
  }

  /// Adds a file or all files of a folder, through links and with their times.
  void addTree(String name, Path top) throws IOException {
    try (Stream<Path> all = Files.walk(top, FileVisitOption.FOLLOW_LINKS)) {
      for (Path file : all.filter(Files::isRegularFile).sorted().toList()) {
        begin(
            Path.of(name).resolve(top.relativize(file)).toString(),
            Files.isExecutable(file) ? PROGRAM : PUBLIC,
            Files.size(file),
            Files.getLastModifiedTime(file).toInstant());
        Files.copy(file, out);
        out.closeArchiveEntry();
      }
    }
  }

  private void begin(String name, int mode, long sizeBytes, Instant time) throws IOException {
    TarArchiveEntry entry = new TarArchiveEntry(name);
    entry.setMode(mode);
    entry.setSize(sizeBytes);
    entry.setModTime(time.toEpochMilli());
    out.putArchiveEntry(entry);
  }

  @Override
  public void close() throws IOException {
    out.close();
  }
}
