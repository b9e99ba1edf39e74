package io.fireweed.cli.command;

import static org.assertj.core.api.Assertions.assertThatCode;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("tools")
class HeadStartTest {
  /// Its thread tells nobody of a failure.
  @Test
  void theClassesThatItNamesExist() {
    assertThatCode(HeadStart::memberSteps).doesNotThrowAnyException();
  }
}
