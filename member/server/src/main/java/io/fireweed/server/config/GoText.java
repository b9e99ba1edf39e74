package io.fireweed.server.config;

import io.fireweed.format.text.DurationText;
import io.fireweed.format.text.GoInteger;
import java.math.BigInteger;
import java.time.Duration;

/// Values as Go writes them, and its two complaints about others.
public final class GoText {

  private GoText() {}

  static BadSettingException unreadable() {
    return new BadSettingException("parse error");
  }

  private static BadSettingException outOfRange() {
    return new BadSettingException("value out of range");
  }

  static boolean bool(String text) {
    return switch (text) {
      case "1", "t", "T", "true", "TRUE", "True" -> true;
      case "0", "f", "F", "false", "FALSE", "False" -> false;
      default -> throw unreadable();
    };
  }

  /// {@return a number of 64 bits, with or without a sign}
  static long integer(String text) {
    BigInteger value = GoInteger.signed(text).orElseThrow(GoText::unreadable);
    if (value.bitLength() > 63) {
      throw outOfRange();
    }
    return value.longValue();
  }

  /// {@return a number without a sign, up to [Long#MAX_VALUE]}
  static long unsigned(String text, int bits) {
    BigInteger value = magnitude(text);
    if (value.bitLength() > bits) {
      throw outOfRange();
    }
    return value.bitLength() > 63 ? Long.MAX_VALUE : value.longValue();
  }

  static BigInteger magnitude(String text) {
    return GoInteger.unsigned(text).orElseThrow(GoText::unreadable);
  }

  /// {@return a span as `1h30m`, `100ms` or `0`}
  public static Duration duration(String text) {
    return DurationText.parseGo(text).orElseThrow(GoText::unreadable);
  }
}
