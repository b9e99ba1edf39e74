package io.fireweed.format.text;

import io.fireweed.format.wire.Bytes;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.Optional;

/// Bytes from outside, fit for a terminal.
///
/// On a terminal, text is shown as it is; whatever could move a cursor or hide itself, and bytes
/// that are not UTF-8, become `\xNN`, a backslash becomes `\\`: so what is shown names the bytes.
public final class Printable {
  private static final char DELETE = 0x7f;

  private Printable() {}

  /// {@return one line of text}
  public static String text(Bytes bytes) {
    return text(bytes, Integer.MAX_VALUE);
  }

  /// {@return one line of text made of at most `limit` bytes, and `…` if there are more}
  public static String text(Bytes bytes, int limit) {
    byte[] content = bytes.toArray();
    int end = Math.min(content.length, limit);
    StringBuilder text = new StringBuilder(end);
    int at = 0;
    while (at < end) {
      if (content[at] >= ' ' && content[at] < DELETE && content[at] != '\\') {
        text.append((char) content[at++]);
        continue;
      }
      int length = runeLength(content, at, end);
      int rune = length == 0 ? -1 : decode(content, at, length);
      if (rune >= 0 && isShown(rune)) {
        text.append(rune == '\\' ? "\\\\" : Character.toString(rune));
        at += length;
      } else {
        text.append("\\x").append(HexFormat.of().toHexDigits(content[at]));
        at++;
      }
    }
    return end < content.length ? text.append('…').toString() : text.toString();
  }

  /// {@return the bytes that an uncut [#text] names; nothing if it has another backslash}
  public static Optional<Bytes> parse(String text) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    int at = 0;
    for (int slash = text.indexOf('\\'); slash >= 0; slash = text.indexOf('\\', at)) {
      bytes.writeBytes(text.substring(at, slash).getBytes(StandardCharsets.UTF_8));
      String escape = text.substring(slash + 1, Math.min(text.length(), slash + 4));
      if (escape.startsWith("\\")) {
        bytes.write('\\');
        at = slash + 2;
      } else if (escape.matches("x[0-9a-f]{2}")) {
        bytes.write(HexFormat.fromHexDigits(escape, 1, 3));
        at = slash + 4;
      } else {
        return Optional.empty();
      }
    }
    bytes.writeBytes(text.substring(at).getBytes(StandardCharsets.UTF_8));
    return Optional.of(Bytes.of(bytes.toByteArray()));
  }

  private static int runeLength(byte[] content, int at, int end) {
    int lead = content[at] & 0xff;
    int length = lead < 0x80 ? 1 : lead < 0xc2 ? 0 : lead < 0xe0 ? 2 : lead < 0xf0 ? 3 : 4;
    return at + length > end ? 0 : length;
  }

  private static int decode(byte[] content, int at, int length) {
    try {
      return StandardCharsets.UTF_8
          .newDecoder()
          .decode(ByteBuffer.wrap(content, at, length))
          .toString()
          .codePointAt(0);
    } catch (CharacterCodingException notText) {
      return -1;
    }
  }

  /// {@return whether a terminal shows a character as text}
  public static boolean isShown(int rune) {
    return switch (Character.getType(rune)) {
      case Character.CONTROL,
          Character.FORMAT,
          Character.SURROGATE,
          Character.PRIVATE_USE,
          Character.UNASSIGNED,
          Character.LINE_SEPARATOR,
          Character.PARAGRAPH_SEPARATOR ->
          false;
      default -> true;
    };
  }
}
