package io.fireweed.format.text;

import io.fireweed.format.fault.RefusedException;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.nio.charset.Charset;
import java.nio.charset.CodingErrorAction;
import java.nio.charset.StandardCharsets;
import org.apache.commons.io.ByteOrderMark;
import org.apache.commons.io.Charsets;
import org.apache.commons.io.input.BOMInputStream;

/// Turns the bytes of a file that a person has saved into text. The file is in UTF-8, unless it
/// begins with the byte order mark of UTF-16. The mark is not part of the text.
public final class HumanText {
  /// Stands for bytes that are invalid in the encoding. Unicode reserves it for such internal use.
  private static final String INVALID = "\uFFFF";

  private record Decoded(String text, Charset charset) {}

  private HumanText() {}

  /// @param name of the file, for the message
  /// @throws RefusedException if the file has a zero, or bytes that are invalid in its encoding
  public static String decode(byte[] bytes, String name) {
    Decoded file = read(bytes, INVALID);
    for (String flaw : new String[] {"\0", INVALID}) {
      int at = file.text().indexOf(flaw);
      if (at >= 0) {
        throw new RefusedException(
            "%s: line %d %s"
                .formatted(
                    name,
                    file.text().substring(0, at + 1).lines().count(),
                    flaw.equals(INVALID)
                        ? "is not valid " + file.charset()
                        : "has a zero byte, as in UTF-16 without a byte order mark"),
            "save it as UTF-8, or convert it: iconv -f %s -t UTF-8"
                .formatted(flaw.equals(INVALID) ? "LATIN1" : "UTF-16LE"));
      }
    }
    return file.text();
  }

  /// {@return the text, with U+FFFD for invalid bytes} This is for the files of other programs,
  /// which accept any bytes in comments.
  public static String decodeLeniently(byte[] bytes) {
    return read(bytes, "\uFFFD").text();
  }

  /// {@return the encoding in which text must be appended to a file}
  public static Charset charset(byte[] bytes) {
    return read(bytes, INVALID).charset();
  }

  private static Decoded read(byte[] bytes, String replacement) {
    try (BOMInputStream in =
        BOMInputStream.builder()
            .setByteArray(bytes)
            .setByteOrderMarks(ByteOrderMark.UTF_8, ByteOrderMark.UTF_16LE, ByteOrderMark.UTF_16BE)
            .get()) {
      Charset charset = Charsets.toCharset(in.getBOMCharsetName(), StandardCharsets.UTF_8);
      var decoder =
          charset.newDecoder().onMalformedInput(CodingErrorAction.REPLACE).replaceWith(replacement);
      return new Decoded(new InputStreamReader(in, decoder).readAllAsString(), charset);
    } catch (IOException impossible) {
      throw new UncheckedIOException(impossible);
    }
  }
}
