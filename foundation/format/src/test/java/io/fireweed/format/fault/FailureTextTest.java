package io.fireweed.format.fault;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.EOFException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.AccessDeniedException;
import java.util.concurrent.ExecutionException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("formats")
class FailureTextTest {
  @Test
  void wrappersWithoutWordsAreSkipped() {
    assertThat(
            FailureText.of(
                new ExecutionException(new UncheckedIOException(new AccessDeniedException("/a")))))
        .isEqualTo("/a: permission denied");
    assertThat(FailureText.of(new IOException("cannot read a", new EOFException())))
        .isEqualTo("cannot read a");
  }

  @Test
  void aFailureWithoutAMessageIsNamedInWords() {
    assertThat(FailureText.of(new EOFException())).isEqualTo("the data ends too early");
    assertThat(FailureText.ofDefect(new NullPointerException()))
        .isEqualTo("defect in this program: null pointer");
  }

  @Test
  void classNamesInsideAMessageAreRemoved() {
    assertThat(
            FailureText.of(
                new IOException("PKIX: sun.security.validator.ValidatorException: no path")))
        .isEqualTo("PKIX: no path");
    assertThat(FailureText.of(new IOException("put: java.net.SocketTimeoutException")))
        .isEqualTo("put: socket timeout");
  }
}
