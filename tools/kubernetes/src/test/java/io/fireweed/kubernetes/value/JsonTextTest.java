package io.fireweed.kubernetes.value;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("undo")
class JsonTextTest {
  @Test
  void whatATerminalWouldNotShowIsEscaped() {
    Node text = new Node.Text("<&>é😀\u2028\033\uD83D." + Character.toString(0xE0001));
    assertThat(JsonText.of(text)).isEqualTo("\"<&>é😀\\u2028\\u001b\uFFFD.\\udb40\\udc01\"");
  }

  @Test
  void indentingKeepsTheOrderAndTheDigits() {
    assertThat(JsonText.indented("{\"b\":[1.10,1e400,{}], \"a\":[],\"c\":\"\u202e\"}"))
        .isEqualTo(
            """
            {
              "b": [
                1.10,
                1e400,
                {}
              ],
              "a": [],
              "c": "\\u202e"
            }\
            """);
  }
}
