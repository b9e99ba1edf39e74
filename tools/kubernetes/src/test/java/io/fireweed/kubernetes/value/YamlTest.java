package io.fireweed.kubernetes.value;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("undo")
class YamlTest {
  @Test
  void aTextIsQuotedWhereItWouldReadAsSomethingElse() {
    assertThat(
            Trees.yaml(
                Trees.of(
                    """
                    {"a10": ["", "no", "1_0", "1:30", "2026-01-31", "1.2.3", "a: b", "*", "it's", "'"],
                     "a2": {"lines": " a\\n\\nb", "one": "a\\n", "space": "a \\n"},
                     "_": [[1, 0.5], {"b": 1234567.5, "c": {}}, [], null]}
                    """)))
        .isEqualTo(
            """
            _:
            - - 1
              - 0.5
            - b: 1.2345675e+06
              c: {}
            - []
            - null
            a2:
              lines: |2-
                 a

                b
              one: |
                a
              space: "a \\n"
            a10:
            - ""
            - "no"
            - "1_0"
            - "1:30"
            - "2026-01-31"
            - 1.2.3
            - 'a: b'
            - '*'
            - it's
            - ''''
            """);
  }

  @Test
  void aLongTextIsBrokenAtASpace() {
    String words = "word ".repeat(17);
    assertThat(Trees.yaml(new Node.Sequence(List.of(new Node.Text(words + "end")))))
        .isEqualTo("- " + "word ".repeat(15) + "word\n  word end\n");
  }

  @Test
  void nothingMovesTheCursorOrTurnsTheText() {
    Node tree = Trees.of("{\"\\u001b[2J\": \"a\\n\\u202eb\\u009b\\r\"}");
    assertThat(Trees.yaml(tree)).isEqualTo("\"\\e[2J\": \"a\\n\\u202Eb\\x9B\\r\"\n");
    assertThat(JsonText.of(tree)).isEqualTo("{\"\\u001b[2J\":\"a\\n\\u202eb\\u009b\\r\"}");
  }
}
