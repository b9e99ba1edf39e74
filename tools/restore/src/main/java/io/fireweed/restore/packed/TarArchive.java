package io.fireweed.restore.packed;

import io.fireweed.format.fault.UnsupportedException;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveInputStream;
import org.apache.commons.compress.archivers.tar.TarConstants;

/// Lists the files of a tar archive, and reads some of them.
///
/// A tar has no index, so it is read twice: to its end to see what it holds, and then up to the
/// last file that is needed.
final class TarArchive {
  private static final int GIB_MAX = 64;
  private static final long BYTES_MAX = (long) GIB_MAX << 30;

  /// The library keeps long names and other headers in memory.
  private static final int HEADER_BYTES_MAX = 1 << 20;

  /// A file may have a long name, a long link and extended attributes, each in its own header.
  private static final int HEADERS_OF_A_FILE_MAX = 16;

  private static final String CHARSET = StandardCharsets.UTF_8.name();
  private static final int NAME_LENGTH_MAX = 256;
  private static final int BLOCK_BYTES = 512;

  /// With `--listed-incremental`, GNU tar writes entries of this type that list a folder's files.
  private static final byte INCREMENTAL_FOLDER = 'D';

  private TarArchive() {}

  /// {@return the files of an archive} It reads all of the stream, whose checksum is at its end.
  ///
  /// @throws UnsupportedException if the archive exceeds a limit
  static List<ArchiveEntry> list(Path path, InputStream unpacked) throws IOException {
    Metered in = new Metered(path, unpacked);
    TarArchiveInputStream tar = new ShallowReader(path, in);
    List<ArchiveEntry> files = new ArrayList<>();
    long statedBytes = 0;
    for (int index = 0; ; index++) {
      long start = Math.ceilDiv(in.allow(HEADER_BYTES_MAX), BLOCK_BYTES) * BLOCK_BYTES;
      TarArchiveEntry entry = tar.getNextEntry();
      in.allow(BYTES_MAX);
      if (entry == null) {
        in.transferTo(OutputStream.nullOutputStream());
        // The library takes a cut between two entries for the end.
        if (in.countBytes - start < BLOCK_BYTES) {
          throw new EOFException("the archive lacks its end");
        }
        return files;
      }
      requireWhole(path, entry);
      if (index == ArchiveEntry.ENTRIES_MAX || entry.getRealSize() > BYTES_MAX - statedBytes) {
        throw tooLarge(path);
      }
      statedBytes += entry.getRealSize();
      if (entry.isFile()) {
        String name = entry.getName();
        files.add(
            new ArchiveEntry(
                index,
                name.substring(Math.max(0, name.length() - NAME_LENGTH_MAX)),
                entry.getRealSize(),
                PackedContent.beginsAsDb(path, tar)));
      }
      tar.transferTo(OutputStream.nullOutputStream());
    }
  }

  /// {@return a reader of the entries that [#list] has found} Closing it closes the stream.
  static EntryReader open(Path path, InputStream unpacked) {
    TarArchiveInputStream tar = new ShallowReader(path, new Metered(path, unpacked));
    return new EntryReader() {
      private int nextIndex;

      @Override
      public InputStream next(ArchiveEntry entry) throws IOException {
        for (; nextIndex <= entry.index(); nextIndex++) {
          if (tar.getNextEntry() == null) {
            throw new EOFException("the archive was shortened while it was read");
          }
        }
        return tar;
      }

      @Override
      public void close() throws IOException {
        tar.close();
      }
    };
  }

  /// A later volume begins with the rest of a file.
  private static void requireWhole(Path path, TarArchiveEntry entry) {
    if (entry.getLinkFlag() == TarConstants.LF_MULTIVOLUME) {
      throw new UnsupportedException(
          path + ": a tar archive in several volumes is not supported",
          "unpack it first: " + Packing.TAR.unpacking(path));
    }
  }

  private static UnsupportedException tooLarge(Path path) {
    return new UnsupportedException(
        "%s: this tar archive exceeds the limit of %d GiB, of %d files, or of 1 MiB in %d headers for one file"
            .formatted(path, GIB_MAX, ArchiveEntry.ENTRIES_MAX, HEADERS_OF_A_FILE_MAX),
        "if you trust it, unpack it and name its snapshot: " + Packing.TAR.unpacking(path));
  }

  /// The library calls itself for each further header of a file, so a long chain of them would
  /// overflow the stack.
  private static final class ShallowReader extends TarArchiveInputStream {
    private final Path path;
    private int depth;

    ShallowReader(Path path, InputStream in) {
      super(in, CHARSET);
      this.path = path;
    }

    @Override
    public TarArchiveEntry getNextEntry() throws IOException {
      if (++depth > HEADERS_OF_A_FILE_MAX) {
        throw tooLarge(path);
      }
      try {
        TarArchiveEntry entry = super.getNextEntry();
        if (depth == 1 && entry != null) {
          skipListing(entry);
        }
        return entry;
      } finally {
        depth--;
      }
    }

    /// The library expects no content in a folder's entry, and would read it as the next header.
    private void skipListing(TarArchiveEntry entry) throws IOException {
      if (entry.getLinkFlag() == INCREMENTAL_FOLDER && entry.isDirectory()) {
        in.skipNBytes(Math.ceilDiv(entry.getSize(), BLOCK_BYTES) * BLOCK_BYTES);
      }
    }
  }

  /// Counts the unpacked bytes, and ends the reading when they exceed what is allowed.
  ///
  /// It fills every read. Within a sparse file, the library takes a short read for the end of a
  /// stretch of data, and would go on with zeros.
  private static final class Metered extends InputStream {
    private final Path path;
    private final InputStream in;
    private long countBytes;
    private long limitBytes = BYTES_MAX;

    Metered(Path path, InputStream in) {
      this.path = path;
      this.in = in;
    }

    /// {@return how many bytes have been read so far}
    long allow(long moreBytes) {
      limitBytes = Math.min(BYTES_MAX, countBytes + moreBytes);
      return countBytes;
    }

    @Override
    public int read() throws IOException {
      byte[] one = new byte[1];
      return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
    }

    @Override
    public int read(byte[] target, int offset, int length) throws IOException {
      int count = in.readNBytes(target, offset, length);
      countBytes += count;
      if (countBytes > limitBytes) {
        throw tooLarge(path);
      }
      return count == 0 && length > 0 ? -1 : count;
    }

    @Override
    public void close() throws IOException {
      in.close();
    }
  }
}
