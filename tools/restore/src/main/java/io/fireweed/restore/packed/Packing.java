package io.fireweed.restore.packed;

import io.fireweed.format.text.ShellWord;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Optional;
import java.util.regex.Pattern;
import org.apache.commons.compress.archivers.tar.TarConstants;
import org.apache.commons.compress.archivers.tar.TarUtils;

/// A form in which people store files, told by its first bytes, never by the name of the file.
///
/// | first bytes | form |
/// |---|---|
/// | `1f 8b 08` | gzip |
/// | `PK 03 04`, `PK 05 06` | zip |
/// | `28 b5 2f fd`, `50 2a 4d 18` | zstd; pzstd begins with the second, a frame without content |
/// | `fd 37 7a 58 5a 00` | xz |
/// | `BZh` | bzip2 |
/// | `04 22 4d 18` | lz4 |
/// | `37 7a bc af 27 1c` | 7z |
/// | `ustar` at 257, or a tar header's checksum at 148 | tar; V7 and labels lack the first |
/// | `1f 9d`, `LZIP`, `89 4c 5a 4f`, `Rar!`, `07070` | compress, lzip, lzop, rar, cpio |
/// | `age-encryption.org/`, `-----BEGIN PGP`, `Salted__` | age, gpg, openssl |
///
/// No db, log or .snap file of etcd begins like any of them.
public enum Packing {
  GZIP("gzip", 0, "gzip -dc %s >%s", "1f8b08"),
  ZIP("zip", 0, "unzip %s", "504b0304", "504b0506"),
  ZSTD("zstd", 0, "zstd -dc --long=31 %s >%s", "28b52ffd", "502a4d18"),
  XZ("xz", 0, "xz -dc %s >%s", "fd377a585a00"),
  BZIP2("bzip2", 0, "bzip2 -dc %s >%s", "425a68"),
  LZ4("lz4", 0, "lz4 -dc %s >%s", "04224d18"),
  SEVEN_ZIP("7z", 0, "7z x %s", "377abcaf271c"),
  TAR("tar", 257, "tar -xvf %s", "7573746172"),
  COMPRESS("compress", 0, "gzip -dc %s >%s", "1f9d"),
  LZIP("lzip", 0, "lzip -dc %s >%s", "4c5a4950"),
  LZOP("lzop", 0, "lzop -dc %s >%s", "894c5a4f"),
  RAR("rar", 0, "unrar x %s", "526172211a07"),
  CPIO("cpio", 0, "cpio -idv <%s", "3037303730"),
  AGE("age", 0, "age -d -i KEYFILE %s >%s", "6167652d656e6372797074696f6e2e6f72672f"),
  GPG("gpg", 0, "gpg -d %s >%s", "2d2d2d2d2d424547494e20504750"),
  OPENSSL("openssl enc", 0, "openssl enc -d CIPHER-AND-OPTIONS -in %s >%s", "53616c7465645f5f");

  /// Bytes that suffice to tell all of them.
  public static final int HEAD_BYTES = 512;

  private static final Pattern ENDING =
      Pattern.compile("(?<=.)\\.(gz|gzip|zst|zstd|xz|bz2|lz4|lz|lzo|Z|age|gpg|pgp|asc|enc)$");

  private final String word;
  private final int offset;
  private final String command;
  private final String marks;

  Packing(String word, int offset, String command, String... marks) {
    this.word = word;
    this.offset = offset;
    this.command = command;
    this.marks = String.join(" ", marks);
  }

  /// {@return the form of a file that begins so, if it is one of these}
  public static Optional<Packing> of(byte[] head) {
    return Arrays.stream(values())
        .filter(packing -> packing.begins(head))
        .findFirst()
        .or(() -> hasTarChecksum(head) ? Optional.of(TAR) : Optional.empty());
  }

  /// The library is asked only if the field holds an octal number, which it requires.
  private static boolean hasTarChecksum(byte[] head) {
    return head.length >= HEAD_BYTES
        && new String(
                head, TarConstants.CHKSUM_OFFSET, TarConstants.CHKSUMLEN, StandardCharsets.US_ASCII)
            .matches(" *[0-7]+[ \\x00]+")
        && TarUtils.verifyCheckSum(Arrays.copyOf(head, HEAD_BYTES));
  }

  /// {@return the form of an existing file, if it is one of these}
  public static Optional<Packing> find(Path path) throws IOException {
    try (InputStream in = Files.newInputStream(path)) {
      return of(in.readNBytes(HEAD_BYTES));
    }
  }

  private boolean begins(byte[] head) {
    String hex = HexFormat.of().formatHex(head, Math.min(offset, head.length), head.length);
    return Arrays.stream(marks.split(" ")).anyMatch(hex::startsWith);
  }

  /// {@return what it is called, as in "packed with gzip"}
  public String word() {
    return word;
  }

  /// {@return the command that unpacks a file of this form, which stays as it is}
  public String unpacking(Path path) {
    String name = String.valueOf(path.getFileName());
    String plain = ENDING.matcher(name).replaceFirst("");
    plain = plain.equals(name) ? "unpacked.db" : plain;
    return command.formatted(ShellWord.of(path), ShellWord.of(plain));
  }
}
