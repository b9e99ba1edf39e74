package io.fireweed.kubernetes.value;

import io.fireweed.format.text.Printable;
import java.util.HexFormat;
import java.util.Set;
import java.util.regex.Pattern;

/// The ways to write a text in YAML, and the one that kubectl takes for each.
enum YamlStyle {
  PLAIN,
  SINGLE_QUOTED,
  DOUBLE_QUOTED,
  /// Line by line, after `|`.
  BLOCK;

  /// What YAML 1.1 reads as something other than a text.
  private static final Set<String> WORDS =
      Set.of(
          ("y Y yes Yes YES n N no No NO true True TRUE false False FALSE on On ON off Off OFF"
                  + " ~ null Null NULL << .nan .NaN .NAN .inf .Inf .INF +.inf +.Inf +.INF"
                  + " -.inf -.Inf -.INF")
              .split(" "));

  private static final Pattern INTEGER =
      Pattern.compile("[-+]?0([xX]\\p{XDigit}{1,16}|[oO][0-7]{1,22}|[bB][01]{1,64})");
  private static final Pattern DECIMAL =
      Pattern.compile("[-+]?(\\.[0-9]++|[0-9]++(\\.[0-9]*+)?)([eE][-+]?[0-9]++)?");
  private static final Pattern BASE_60 =
      Pattern.compile("[-+]?[0-9][0-9_]*+(:[0-5]?[0-9]){1,64}(\\.[0-9_]*+)?");
  private static final String CLOCK = "([01]?[0-9]|2[0-3]):[0-5]?[0-9]:[0-5]?[0-9]([.,][0-9]++)?";
  private static final Pattern TIME =
      Pattern.compile(
          "[0-9]{4}-(0?[1-9]|1[0-2])-(0?[1-9]|[12][0-9]|3[01])"
              + ("([Tt]" + CLOCK + "(Z|[-+][0-9]{2}:[0-9]{2})| ++" + CLOCK + ")?"));

  private static final String ESCAPED = "\0\007\b\t\n\013\f\r\033\"\\\u0085\u2028\u2029";
  private static final String ESCAPE_LETTERS = "0abtnvfre\"\\NLP";

  static YamlStyle of(String text) {
    if (text.isEmpty() || !text.codePoints().allMatch(rune -> rune == '\n' || isBare(rune))) {
      return DOUBLE_QUOTED;
    }
    if (text.contains("\n")) {
      return text.endsWith(" ") || text.contains(" \n") ? DOUBLE_QUOTED : BLOCK;
    }
    if (readsAsOtherType(text)) {
      return DOUBLE_QUOTED;
    }
    return readsAsStructure(text) ? SINGLE_QUOTED : PLAIN;
  }

  /// {@return the text in this style, on one line}
  String spell(String text) {
    return switch (this) {
      case PLAIN -> text;
      case SINGLE_QUOTED -> "'" + text.replace("'", "''") + "'";
      case DOUBLE_QUOTED, BLOCK -> escape(text);
    };
  }

  private static boolean isBare(int rune) {
    return Character.isBmpCodePoint(rune) && Printable.isShown(rune);
  }

  private static boolean readsAsOtherType(String text) {
    if (WORDS.contains(text)) {
      return true;
    }
    if ("0123456789+-.".indexOf(text.charAt(0)) < 0) {
      return false;
    }
    String digits = text.replace("_", "");
    return INTEGER.matcher(digits).matches()
        || (DECIMAL.matcher(digits).matches() && Double.isFinite(Double.parseDouble(digits)))
        || BASE_60.matcher(text).matches()
        || TIME.matcher(text).matches();
  }

  private static boolean readsAsStructure(String text) {
    String spaced = text + " ";
    return " #,[]{}&*!|>'\"%@`".indexOf(text.charAt(0)) >= 0
        || text.startsWith("---")
        || text.startsWith("...")
        || spaced.startsWith("- ")
        || spaced.startsWith("? ")
        || spaced.contains(": ")
        || text.contains(" #")
        || text.endsWith(" ");
  }

  private static String escape(String text) {
    StringBuilder quoted = new StringBuilder("\"");
    HexFormat hex = HexFormat.of().withUpperCase();
    for (int at = 0; at < text.length(); ) {
      int rune = text.codePointAt(at);
      int letter = ESCAPED.indexOf(rune);
      if (letter >= 0) {
        quoted.append('\\').append(ESCAPE_LETTERS.charAt(letter));
      } else if (isBare(rune)) {
        quoted.append((char) rune);
      } else if (rune <= 0xff) {
        quoted.append("\\x").append(hex.toHexDigits((byte) rune));
      } else if (rune <= 0xffff) {
        quoted.append("\\u").append(hex.toHexDigits((char) rune));
      } else {
        quoted.append("\\U").append(hex.toHexDigits(rune));
      }
      at += Character.charCount(rune);
    }
    return quoted.append('"').toString();
  }
}
