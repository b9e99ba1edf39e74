package io.fireweed.cli.command;

import io.fireweed.format.text.DurationText;
import io.fireweed.format.text.GoInteger;
import java.math.BigInteger;
import java.time.Duration;
import java.util.Optional;
import java.util.regex.Pattern;

/// What a flag's value must look like, and the word that stands for it in a help text.
public enum FlagKind {
  STRING("string"),
  /// Given without a value it is true.
  SWITCH(""),
  UINT("uint"),
  INT("int"),
  /// As Go writes durations: `10s`, `1m30s`, `250ms`, `0`.
  DURATION("duration"),
  /// The same, and as the settings of fireweed have them: `2d`, `5 min`.
  SPAN("duration"),
  /// Values separated by commas; the flag may be repeated.
  STRINGS("strings"),
  /// A text as it is; the flag may be repeated. A zero parts the values, since no word has one.
  REPEATED("string");

  private static final Pattern SWITCH_VALUE =
      Pattern.compile("1|t|T|TRUE|true|True|0|f|F|FALSE|false|False");

  private static final String SYNTAX = "invalid syntax";

  private final String word;

  FlagKind(String word) {
    this.word = word;
  }

  String word() {
    return word;
  }

  /// {@return what is wrong with `value`, as etcd's tools say it, or an empty text}
  String complaint(String value) {
    return switch (this) {
      case STRING, STRINGS, REPEATED -> "";
      case SWITCH ->
          SWITCH_VALUE.matcher(value).matches() ? "" : strconv("ParseBool", value, SYNTAX);
      case UINT -> complaint("ParseUint", value, GoInteger.unsigned(value), Long.SIZE);
      case INT -> complaint("ParseInt", value, GoInteger.signed(value), Long.SIZE - 1);
      case DURATION -> DurationText.parseGo(value).isPresent() ? "" : noDuration(value);
      case SPAN -> findDuration(value).isPresent() ? "" : noDuration(value);
    };
  }

  /// {@return the value of a flag of either kind of duration}
  static Optional<Duration> findDuration(String value) {
    Optional<Duration> ofGo = DurationText.parseGo(value);
    return ofGo.isPresent() ? ofGo : DurationText.parse(value).filter(DurationText::fitsNanos);
  }

  static boolean isTrue(String value) {
    return value.startsWith("1") || value.startsWith("t") || value.startsWith("T");
  }

  private static String complaint(
      String function, String value, Optional<BigInteger> number, int bits) {
    if (number.isEmpty()) {
      return strconv(function, value, SYNTAX);
    }
    return number.get().bitLength() <= bits ? "" : strconv(function, value, "value out of range");
  }

  private static String noDuration(String value) {
    boolean isNumber = value.matches("[+-]?(\\d+\\.?\\d*|\\.\\d+)");
    return (isNumber ? "time: missing unit in duration " : "time: invalid duration ")
        + GoQuote.quote(value);
  }

  private static String strconv(String function, String value, String what) {
    return "strconv." + function + ": parsing " + GoQuote.quote(value) + ": " + what;
  }
}
