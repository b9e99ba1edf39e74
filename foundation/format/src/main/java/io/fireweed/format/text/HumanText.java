package io.fireweed.format.text;

import io.fireweed.format.fault.RefusedException;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.Charset;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CoderResult;
import java.nio.charset.CodingErrorAction;
import java.nio.charset.StandardCharsets;

/// Text as editors save it.
///
/// | begins with | is |
/// |---|---|
/// | `EF BB BF`, or no mark | UTF-8 |
/// | `FF FE`, or a zero as second byte | UTF-16, low byte first, as Windows writes it |
/// | `FE FF`, or a zero as first byte | UTF-16, high byte first |
///
/// Anything else is of a code page, which the text does not name: nobody can say which letters it
/// means.
public final class HumanText {
  private static final char MARK = '\uFEFF';

  private HumanText() {}

  /// {@return the text without the mark at its begin}
  ///
  /// @param name of the file, for the message
  /// @throws RefusedException if it is of another encoding
  public static String decode(byte[] bytes, String name) {
    Charset charset = charset(bytes);
    CharsetDecoder decoder =
        charset
            .newDecoder()
            .onMalformedInput(CodingErrorAction.REPORT)
            .onUnmappableCharacter(CodingErrorAction.REPORT);
    ByteBuffer in = ByteBuffer.wrap(bytes);
    CharBuffer out = CharBuffer.allocate(bytes.length + 1);
    CoderResult result = decoder.decode(in, out, true);
    if (result.isError()) {
      throw refused(bytes, in.position(), name, charset);
    }
    return withoutMark(out.flip().toString());
  }

  /// {@return the same, with U+FFFD for what is of another encoding}
  public static String decodeLeniently(byte[] bytes) {
    return withoutMark(new String(bytes, charset(bytes)));
  }

  private static String withoutMark(String text) {
    return !text.isEmpty() && text.charAt(0) == MARK ? text.substring(1) : text;
  }

  /// {@return the encoding that a text begins with}
  public static Charset charset(byte[] bytes) {
    if (bytes.length < 2) {
      return StandardCharsets.UTF_8;
    }
    int first = Byte.toUnsignedInt(bytes[0]);
    int second = Byte.toUnsignedInt(bytes[1]);
    if ((first == 0xFF && second == 0xFE) || (first != 0 && second == 0)) {
      return StandardCharsets.UTF_16LE;
    }
    return (first == 0xFE && second == 0xFF) || (first == 0 && second != 0)
        ? StandardCharsets.UTF_16BE
        : StandardCharsets.UTF_8;
  }

  private static RefusedException refused(byte[] bytes, int at, String name, Charset charset) {
    long line = 1;
    for (int i = 0; i < at; i++) {
      line += bytes[i] == '\n' ? 1 : 0;
    }
    return new RefusedException(
        "%s: line %d: text in %s expected, found byte 0x%02x"
            .formatted(name, line, charset.name(), bytes[at]),
        "it was saved in a code page of older systems: save it as UTF-8, or iconv -f LATIN1 -t UTF-8");
  }
}
