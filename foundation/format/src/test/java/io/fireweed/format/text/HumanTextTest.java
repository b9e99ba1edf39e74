package io.fireweed.format.text;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fireweed.format.fault.RefusedException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class HumanTextTest {
  private static final String TEXT = "name: größe\r\nurl: http://a:1\n";

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
  void itIsTheSameInEveryEncodingWithAMarkAndWithout(String name) {
    Charset charset = Charset.forName(name);
    assertThat(HumanText.decode(TEXT.getBytes(charset), "f")).isEqualTo(TEXT);
    assertThat(HumanText.decode(("\uFEFF" + TEXT).getBytes(charset), "f")).isEqualTo(TEXT);
  }

  @Test
  void aCodePageIsToldWithItsLine() {
    byte[] latin = ("a: 1\n" + TEXT).getBytes(StandardCharsets.ISO_8859_1);
    assertThatThrownBy(() -> HumanText.decode(latin, "members.yaml"))
        .isInstanceOfSatisfying(
            RefusedException.class,
            refused -> {
              assertThat(refused)
                  .hasMessage("members.yaml: line 2: text in UTF-8 expected, found byte 0xf6");
              assertThat(refused.hint().orElseThrow().text()).contains("save it as UTF-8");
            });
  }

  @Test
  void nothingIsAnEmptyText() {
    assertThat(HumanText.decode(new byte[0], "f")).isEmpty();
  }
}
