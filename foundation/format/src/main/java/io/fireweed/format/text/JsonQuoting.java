package io.fireweed.format.text;

import java.util.HexFormat;

/// A text between the quotes of JSON. All escape the quote, the backslash and control characters;
/// in the rest each follows the part of etcd whose bytes it has to match.
///
/// | | `<`, `>`, `&`, U+2028, U+2029 | backspace, form feed | half of a surrogate pair |
/// |---|---|---|---|
/// | [#HTTP] | as they are | four digits | as it is |
/// | [#LOG] | as they are | four digits | U+FFFD, in four digits |
/// | [#STORED] | four digits | four digits | as it is |
/// | [#PRINTED] | four digits | one letter | U+FFFD |
///
/// Source: Go's `encoding/json`, before 1.22 and since; the encoder of zap.
public enum JsonQuoting {
  /// In the answers of a member's pages.
  HTTP,
  /// In the lines of a member's log.
  LOG,
  /// In rows of the db and in the v2 store.
  STORED,
  /// In what the tools print.
  PRINTED;

  /// {@return `text` between quotes}
  public String quote(String text) {
    return append(new StringBuilder(text.length() + 2), text).toString();
  }

  /// Appends `text` between quotes.
  ///
  /// @return `out`
  public StringBuilder append(StringBuilder out, String text) {
    out.append('"');
    int plainFrom = 0;
    for (int at = 0; at < text.length(); ) {
      int rune = text.codePointAt(at);
      if (!isPlain(rune)) {
        out.append(text, plainFrom, at).append(escaped(rune));
        plainFrom = at + Character.charCount(rune);
      }
      at += Character.charCount(rune);
    }
    return out.append(text, plainFrom, text.length()).append('"');
  }

  private boolean isPlain(int rune) {
    return switch (rune) {
      case '"', '\\' -> false;
      case '<', '>', '&', 0x2028, 0x2029 -> this == HTTP || this == LOG;
      default ->
          (Character.isBmpCodePoint(rune) && Character.isSurrogate((char) rune))
              ? (this == HTTP || this == STORED)
              : rune >= ' ';
    };
  }

  private String escaped(int rune) {
    char c = (char) rune;
    if (Character.isSurrogate(c)) {
      return this == LOG ? inDigits('\uFFFD') : "\uFFFD";
    }
    return switch (c) {
      case '"' -> "\\\"";
      case '\\' -> "\\\\";
      case '\n' -> "\\n";
      case '\r' -> "\\r";
      case '\t' -> "\\t";
      case '\b' -> this == PRINTED ? "\\b" : inDigits(c);
      case '\f' -> this == PRINTED ? "\\f" : inDigits(c);
      default -> inDigits(c);
    };
  }

  private static String inDigits(char c) {
    return "\\u" + HexFormat.of().toHexDigits(c);
  }
}
