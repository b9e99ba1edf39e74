package io.fireweed.kubernetes.value;

import java.math.BigDecimal;

/// A finite number with a fraction, in the fewest digits, as Go writes it.
final class GoFloat {
  private GoFloat() {}

  static String inJson(double number) {
    BigDecimal digits = BigDecimal.valueOf(number).stripTrailingZeros();
    int exponent = exponent(digits);
    return exponent < -6 || exponent >= 21 ? scientific(digits, "") : digits.toPlainString();
  }

  static String inYaml(double number) {
    BigDecimal digits = BigDecimal.valueOf(number).stripTrailingZeros();
    int exponent = exponent(digits);
    boolean isWhole = digits.scale() <= 0 && Math.abs(number) < 0x1p63;
    return isWhole || (exponent >= -4 && exponent < 6)
        ? digits.toPlainString()
        : scientific(digits, Math.abs(exponent) < 10 ? "0" : "");
  }

  private static int exponent(BigDecimal digits) {
    return digits.precision() - digits.scale() - 1;
  }

  private static String scientific(BigDecimal digits, String padding) {
    int exponent = exponent(digits);
    return digits.scaleByPowerOfTen(-exponent).toPlainString()
        + (exponent < 0 ? "e-" : "e+")
        + padding
        + Math.abs(exponent);
  }
}
