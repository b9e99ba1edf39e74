package io.fireweed.format.text;

import static org.assertj.core.api.Assertions.assertThat;

import java.math.BigInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("formats")
class GoIntegerTest {
  @ParameterizedTest
  @CsvSource({
    "0, 0",
    "10, 10",
    "0xfF, 255",
    "0X_1, 1",
    "010, 8",
    "0_7, 7",
    "0o17, 15",
    "0b11, 3",
    "1_000, 1000",
    "18446744073709551616, 18446744073709551616"
  })
  void aNumberMayHaveAnyOfGosBases(String text, BigInteger value) {
    assertThat(GoInteger.unsigned(text)).contains(value);
    assertThat(GoInteger.signed("+" + text)).contains(value);
    assertThat(GoInteger.signed("-" + text)).contains(value.negate());
    assertThat(GoInteger.unsigned("+" + text)).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "", "-", "+-1", "0x-1", "1e3", "0x", "08", "0b2", "1.0", "९", "_1", "1_", "1__0", "0_x1",
        " 1"
      })
  void whatIsNoNumberIsRefused(String text) {
    assertThat(GoInteger.signed(text)).isEmpty();
  }
}
