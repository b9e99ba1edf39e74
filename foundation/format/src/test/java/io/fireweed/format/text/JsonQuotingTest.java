package io.fireweed.format.text;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@Tag("formats")
class JsonQuotingTest {
  @ParameterizedTest
  @EnumSource
  void allAgreeOnWhatJsonDemands(JsonQuoting quoting) {
    assertThat(quoting.quote("")).isEqualTo("\"\"");
    assertThat(quoting.quote("a\"b\\c\n\r\t\0\037 é😀/"))
        .isEqualTo("\"a\\\"b\\\\c\\n\\r\\t\\u0000\\u001f é😀/\"");
  }

  @Test
  void eachKeepsItsOwnBytesForTheRest() {
    String text = "<&>\u2028\b\f\uD83D.";

    assertThat(JsonQuoting.HTTP.quote(text)).isEqualTo("\"<&>\u2028\\u0008\\u000c\uD83D.\"");
    assertThat(JsonQuoting.LOG.quote(text)).isEqualTo("\"<&>\u2028\\u0008\\u000c\\ufffd.\"");
    assertThat(JsonQuoting.STORED.quote(text))
        .isEqualTo("\"\\u003c\\u0026\\u003e\\u2028\\u0008\\u000c\uD83D.\"");
    assertThat(JsonQuoting.PRINTED.quote(text))
        .isEqualTo("\"\\u003c\\u0026\\u003e\\u2028\\b\\f\uFFFD.\"");
  }
}
