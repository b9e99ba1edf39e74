package io.fireweed.net.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchIOException;

import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("formats")
class PemFilesTest {
  @TempDir Path directory;

  @Test
  void aFileThatCannotBeReadIsNamed() {
    Path missing = directory.resolve("ca.pem");

    assertThat(failureOf(missing)).isEqualTo("open " + missing + ": no such file or directory");
    assertThat(failureOf(directory)).isEqualTo("open " + directory + ": Is a directory");
  }

  private static String failureOf(Path file) {
    return PemFiles.inGosWords(catchIOException(() -> PemFiles.certificates(file)));
  }
}
