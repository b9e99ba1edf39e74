package io.fireweed.format.text;

import java.math.BigInteger;
import java.util.Optional;

/// Integers as flags of Go programs take them: decimal, `0x`, `0o` or `0`, `0b`, with one `_` at
/// most before each digit but the first of all. Their range is the caller's to check.
///
/// Source: Go's `strconv.ParseInt` with base 0.
public final class GoInteger {
  private GoInteger() {}

  /// {@return the number, if the text is one, with or without a sign}
  public static Optional<BigInteger> signed(String text) {
    if (text.startsWith("-")) {
      return unsigned(text.substring(1)).map(BigInteger::negate);
    }
    return unsigned(text.startsWith("+") ? text.substring(1) : text);
  }

  /// {@return the number, if the text is one without a sign}
  public static Optional<BigInteger> unsigned(String text) {
    if (text.startsWith("_") || text.endsWith("_") || text.contains("__")) {
      return Optional.empty();
    }
    if (text.length() < 2 || text.charAt(0) != '0') {
      return digits(text, 10);
    }
    return switch (text.charAt(1)) {
      case 'x', 'X' -> digits(text.substring(2), 16);
      case 'o', 'O' -> digits(text.substring(2), 8);
      case 'b', 'B' -> digits(text.substring(2), 2);
      default -> digits(text.substring(1), 8);
    };
  }

  private static Optional<BigInteger> digits(String text, int radix) {
    String digits = text.replace("_", "");
    for (int at = 0; at < digits.length(); at++) {
      // The JDK takes the digits of every script.
      if (digits.charAt(at) > 'f' || Character.digit(digits.charAt(at), radix) < 0) {
        return Optional.empty();
      }
    }
    return digits.isEmpty() ? Optional.empty() : Optional.of(new BigInteger(digits, radix));
  }
}
