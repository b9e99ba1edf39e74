package io.fireweed.server.gateway;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;

/// Refuses texts that no UTF-8 can hold. A parser would put question marks in their place, and a
/// password or name would be stored that nobody sent.
final class JsonTexts {
  private static final char REPLACEMENT = '\uFFFD';
  private static final int HEX = 16;
  private static final int ESCAPE_CHARS = 6;

  private JsonTexts() {}

  /// {@return the text of these bytes}
  ///
  /// @throws BadJsonException if they are no UTF-8
  static String decode(byte[] utf8) throws BadJsonException {
    String text = new String(utf8, StandardCharsets.UTF_8);
    if (text.indexOf(REPLACEMENT) >= 0) {
      try {
        var _ = StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(utf8));
      } catch (CharacterCodingException e) {
        throw new BadJsonException("proto: syntax error: invalid UTF-8 in string");
      }
    }
    return text;
  }

  /// Looks at every escaped half of a character: the other half must follow.
  ///
  /// @throws BadJsonException if one stands alone
  static void requireWhole(String json) throws BadJsonException {
    int at = json.indexOf('\\');
    while (at >= 0 && at + 1 < json.length()) {
      int next = at + 2;
      int unit = unit(json, at);
      if (unit >= 0 && Character.isSurrogate((char) unit)) {
        int other = unit(json, at + ESCAPE_CHARS);
        if (other < 0 || !Character.isSurrogatePair((char) unit, (char) other)) {
          throw new BadJsonException(
              "proto: syntax error: invalid escape code \"%s\" in string"
                  .formatted(json.substring(at, at + ESCAPE_CHARS)));
        }
        next = at + 2 * ESCAPE_CHARS;
      }
      at = json.indexOf('\\', next);
    }
  }

  /// {@return what is escaped at this place with four digits, -1 if nothing is}
  private static int unit(String json, int at) {
    if (!json.startsWith("\\u", at) || at + ESCAPE_CHARS > json.length()) {
      return -1;
    }
    int unit = 0;
    for (int digit = at + 2; digit < at + ESCAPE_CHARS; digit++) {
      int value = Character.digit(json.charAt(digit), HEX);
      if (value < 0) {
        return -1;
      }
      unit = unit * HEX + value;
    }
    return unit;
  }
}
