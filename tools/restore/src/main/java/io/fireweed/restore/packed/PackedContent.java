package io.fireweed.restore.packed;

import io.fireweed.format.bbolt.DbFile;
import io.fireweed.format.bbolt.Meta;
import io.fireweed.format.fault.CorruptException;
import io.fireweed.format.fault.UnsupportedException;
import java.io.BufferedInputStream;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.lang.foreign.MemorySegment;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.zip.GZIPInputStream;
import org.apache.commons.compress.compressors.bzip2.BZip2CompressorInputStream;
import org.tukaani.xz.MemoryLimitException;
import org.tukaani.xz.UnsupportedOptionsException;
import org.tukaani.xz.XZInputStream;

/// What is in a packed file: the files of an archive, or else one stream. What its streams throw
/// says that the file is damaged.
///
/// @param entries nothing if it is no archive
record PackedContent(Path path, Packing packing, Optional<List<ArchiveEntry>> entries) {
  /// Both metas of a db, whatever the size of its pages.
  static final int HEAD_BYTES = 3 * Meta.MAX_PAGE_SIZE;

  private static final int BUFFER_BYTES = 1 << 16;

  /// `xz -9` needs 65 MiB.
  private static final int XZ_MEMORY_KIB_MAX = 96 << 10;

  /// @throws UnsupportedException if this program does not read that form
  static PackedContent of(Path path, Packing packing) throws IOException {
    if (packing == Packing.ZIP) {
      return new PackedContent(path, packing, Optional.of(ZipArchive.list(path)));
    }
    try (InputStream in = new BufferedInputStream(unpack(path, packing), BUFFER_BYTES)) {
      in.mark(Packing.HEAD_BYTES);
      boolean isTar = Packing.of(in.readNBytes(Packing.HEAD_BYTES)).orElse(null) == Packing.TAR;
      in.reset();
      return new PackedContent(
          path, packing, isTar ? Optional.of(TarArchive.list(path, in)) : Optional.empty());
    } catch (MemoryLimitException large) {
      throw new UnsupportedException(
          "packed with xz so that it needs %d MiB of memory, more than %d"
              .formatted(large.getMemoryNeeded() >> 10, XZ_MEMORY_KIB_MAX >> 10),
          large);
    } catch (UnsupportedOptionsException other) {
      throw new UnsupportedException("packed with xz and an unknown filter or option", other);
    }
  }

  /// @throws UnsupportedException if it holds several
  Optional<PackedMember> findMember() {
    return entries.flatMap(files -> PackedMember.find(path, form(), files));
  }

  /// @throws UnsupportedException if it is an archive, and does not hold one db
  InputStream openDb() throws IOException {
    if (entries.isEmpty()) {
      return unpack(path, packing);
    }
    ArchiveEntry db = ArchiveEntry.choose(path, form(), entries.get());
    EntryReader reader = openEntries();
    try {
      return new FilterInputStream(reader.next(db)) {
        @Override
        public void close() throws IOException {
          reader.close();
        }
      };
    } catch (IOException | RuntimeException damaged) {
      reader.close();
      throw damaged;
    }
  }

  EntryReader openEntries() throws IOException {
    return packing == Packing.ZIP
        ? ZipArchive.open(path)
        : TarArchive.open(path, unpack(path, packing));
  }

  private Packing form() {
    return packing == Packing.ZIP ? Packing.ZIP : Packing.TAR;
  }

  private static InputStream unpack(Path path, Packing packing) throws IOException {
    InputStream file = new BufferedInputStream(Files.newInputStream(path), BUFFER_BYTES);
    try {
      return switch (packing) {
        case TAR -> file;
        case GZIP -> new GZIPInputStream(file, BUFFER_BYTES);
        case ZSTD -> new ZstdInput(file);
        case XZ -> new XZInputStream(file, XZ_MEMORY_KIB_MAX);
        case BZIP2 -> new BZip2CompressorInputStream(file, /* decompressConcatenated= */ true);
        case ZIP, LZ4, SEVEN_ZIP, COMPRESS, LZIP, LZOP, RAR, CPIO, AGE, GPG, OPENSSL ->
            throw new UnsupportedException(
                path + " is packed with " + packing.word() + ", which is not supported",
                "unpack it first: " + packing.unpacking(path));
      };
    } catch (IOException | RuntimeException damaged) {
      file.close();
      throw damaged;
    }
  }

  /// {@return whether a stream begins as a db does}
  static boolean beginsAsDb(Path path, InputStream in) throws IOException {
    return findMeta(path, in.readNBytes(HEAD_BYTES)).isPresent();
  }

  /// {@return the newest meta of the db that begins so, if it is one}
  static Optional<Meta> findMeta(Path path, byte[] head) {
    try (DbFile db = DbFile.of(path, MemorySegment.ofArray(head))) {
      return Optional.of(db.current());
    } catch (CorruptException none) {
      return Optional.empty();
    }
  }
}
