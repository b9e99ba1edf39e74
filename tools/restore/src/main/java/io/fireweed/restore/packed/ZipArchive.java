package io.fireweed.restore.packed;

import io.fireweed.format.fault.UnsupportedException;
import io.fireweed.format.text.RawWords;
import io.fireweed.host.PrivateFolder;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32;
import java.util.zip.CheckedInputStream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipException;
import java.util.zip.ZipFile;

/// Lists the files of a zip archive, and reads some of them.
final class ZipArchive {
  private ZipArchive() {}

  /// @throws UnsupportedException if the archive exceeds a limit
  static List<ArchiveEntry> list(Path path) throws IOException {
    try (ZipFile zip = zipFile(path)) {
      if (zip.size() > ArchiveEntry.ENTRIES_MAX) {
        throw new UnsupportedException(
            "%s: this zip archive exceeds the limit of %d files"
                .formatted(path, ArchiveEntry.ENTRIES_MAX),
            "if you trust it, unpack it and name its snapshot: " + Packing.ZIP.unpacking(path));
      }
      List<? extends ZipEntry> files = files(zip);
      List<ArchiveEntry> entries = new ArrayList<>();
      for (ZipEntry file : files) {
        try (InputStream in = zip.getInputStream(file)) {
          // An only file is read in any case, so that its checksum tells of damage.
          boolean isDb = files.size() == 1 || PackedContent.beginsAsDb(path, in);
          entries.add(new ArchiveEntry(entries.size(), file.getName(), file.getSize(), isDb));
        }
      }
      return entries;
    }
  }

  /// {@return a reader of the entries that [#list] has found}
  static EntryReader open(Path path) throws IOException {
    ZipFile zip = zipFile(path);
    return new EntryReader() {
      @Override
      public InputStream next(ArchiveEntry entry) throws IOException {
        return new ZipContent(zip, files(zip).get(entry.index()), new CRC32());
      }

      @Override
      public void close() throws IOException {
        zip.close();
      }
    };
  }

  private static List<? extends ZipEntry> files(ZipFile zip) {
    return zip.stream()
        .filter(entry -> !entry.isDirectory() && !entry.getName().startsWith("__MACOSX/"))
        .toList();
  }

  /// The JDK tells a feature that it lacks from damage only by its words.
  private static ZipFile zipFile(Path path) throws IOException {
    try {
      return openByAnyName(path);
    } catch (ZipException refusal) {
      String words = String.valueOf(refusal.getMessage());
      if (words.contains("encrypted entry")) {
        throw new UnsupportedException("packed with zip and a password", refusal);
      }
      if (words.contains("bad compression method")) {
        throw new UnsupportedException("packed with zip and a method other than deflate", refusal);
      }
      throw refusal;
    }
  }

  /// Names inside that are not marked as UTF-8 may be of any code page. The JDK opens a zip only by
  /// a name that is text, so another one gets a link for the moment.
  private static ZipFile openByAnyName(Path path) throws IOException {
    if (!RawWords.isGarbled(path.toString())) {
      return new ZipFile(path.toFile(), StandardCharsets.ISO_8859_1);
    }
    try (PrivateFolder folder =
        PrivateFolder.createIn(Path.of(System.getProperty("java.io.tmpdir")))) {
      Path link = Files.createSymbolicLink(folder.path().resolve("zip"), path.toAbsolutePath());
      return new ZipFile(link.toFile(), StandardCharsets.ISO_8859_1);
    }
  }

  /// One entry, which must have the checksum that the zip names.
  private static final class ZipContent extends FilterInputStream {
    private final ZipEntry entry;
    private final CRC32 sum;

    ZipContent(ZipFile zip, ZipEntry entry, CRC32 sum) throws IOException {
      super(new CheckedInputStream(zip.getInputStream(entry), sum));
      this.entry = entry;
      this.sum = sum;
    }

    @Override
    public int read(byte[] target, int offset, int length) throws IOException {
      int count = super.read(target, offset, length);
      if (count < 0 && entry.getCrc() != sum.getValue()) {
        throw new ZipException(
            "checksum expected %08x, found %08x".formatted(entry.getCrc(), sum.getValue()));
      }
      return count;
    }
  }
}
