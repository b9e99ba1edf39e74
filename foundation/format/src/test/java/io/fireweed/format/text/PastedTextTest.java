package io.fireweed.format.text;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("formats")
class PastedTextTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "`\u00a0\u00a0name: m1`|1|U+00A0 NO-BREAK SPACE",
        "`name:\u202fm1`|6|NARROW NO-BREAK SPACE",
        "`dir: /var/lib\u200b`|14|ZERO WIDTH SPACE",
        "`dir: '/var/\u00adlib'`|12|SOFT HYPHEN",
        "`password: \u201csecret\u201d`|11|LEFT DOUBLE QUOTATION MARK",
        "`urls: [\u2018a\u2019]`|8|LEFT SINGLE QUOTATION MARK",
        "`\u2013 name: m1`|1|EN DASH",
        "`data\u2011dir: x`|5|NON-BREAKING HYPHEN",
        "`dir: /nas\u20111`|10|NON-BREAKING HYPHEN",
        "`start: etcd \u2014name m1`|13|EM DASH",
        "`\ufeffkeep: {last: 1}`|1|ZERO WIDTH NO-BREAK SPACE",
        "`a: 1\u00a0# why`|5|NO-BREAK SPACE"
      })
  void whatOnlyLooksPlainIsNamedWithItsPlace(String line, int column, String name) {
    assertThatThrownBy(() -> PastedText.requireNoneInYaml("a: 1\r\n" + line + "\n", "f"))
        .hasMessageContainingAll("f: line 2, column " + column + ":", name)
        .hasMessageNotContaining("secret");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "# \u201cso\u201d\u00a0\u2013 it is",
        "a: 1 # \u00a0",
        "dir: /srv/2025\u20132026/m\u00fcller\u2019s",
        "password: '\u201c\u00a0$1'",
        "{user: \"u:\u200b\"}"
      })
  void commentsNamesAndQuotedSecretsStay(String line) {
    assertThatCode(() -> PastedText.requireNoneInYaml(line, "f")).doesNotThrowAnyException();
  }

  @Test
  void aSecretMayHaveAnythingInside() {
    PastedText.requireNoneAround("a\u00a0b", "f");
    assertThatThrownBy(() -> PastedText.requireNoneAround("ab\u200b", "f"))
        .hasMessageContainingAll("at its end", "U+200B");
  }
}
