package io.fireweed.format.text;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fireweed.format.fault.RefusedException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("formats")
class HumanTextTest {
  private static final String TEXT = "name: größe\r\nurl: http://a:1\n";

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
  void itIsTheSameInEveryEncodingThatItsMarkNames(String name) {
    byte[] marked = ("\uFEFF" + TEXT).getBytes(Charset.forName(name));
    assertThat(HumanText.decode(marked, "f")).isEqualTo(TEXT);
    assertThat(HumanText.charset(marked).name()).isEqualTo(name);
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-16LE", "UTF-16BE"})
  void nothingIsGuessedFromZeros(String name) {
    assertThatThrownBy(() -> HumanText.decode(TEXT.getBytes(Charset.forName(name)), "f"))
        .hasMessage("f: line 1 has a zero byte, as in UTF-16 without a byte order mark");
  }

  @Test
  void aReplacementCharacterThatWasSavedAsSuchIsText() {
    assertThat(HumanText.decode("# \uFFFD".getBytes(StandardCharsets.UTF_8), "f"))
        .isEqualTo("# \uFFFD");
  }

  @Test
  void aCodePageIsToldWithItsLine() {
    byte[] latin = ("a: 1\n" + TEXT).getBytes(StandardCharsets.ISO_8859_1);
    assertThatThrownBy(() -> HumanText.decode(latin, "members.yaml"))
        .isInstanceOfSatisfying(
            RefusedException.class,
            refused -> {
              assertThat(refused).hasMessage("members.yaml: line 2 is not valid UTF-8");
              assertThat(refused.hint().orElseThrow().text()).contains("save it as UTF-8");
            });
  }

  @Test
  void nothingIsAnEmptyText() {
    assertThat(HumanText.decode(new byte[0], "f")).isEmpty();
  }
}
