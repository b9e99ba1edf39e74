package io.fireweed.cli.fireweed;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.fixtures.Fixtures;
import io.fireweed.fixtures.FreePorts;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/// A wrong file or name is reported as the user knows it.
@Tag("restore")
@Tag("release")
@Execution(ExecutionMode.CONCURRENT)
class WrongInputTest {
  @TempDir Path folder;

  private Path huge() throws IOException {
    Path file = folder.resolve("huge");
    try (RandomAccessFile out = new RandomAccessFile(file.toFile(), "rw")) {
      out.setLength(3L << 30);
    }
    return file;
  }

  private Path snapshot() {
    return Fixtures.copyFile("v34-snapshot.db", folder.resolve("snapshot.db"));
  }

  @Test
  void aHugeMembersFileIsRefusedUnread() throws IOException {
    Path huge = huge();
    FireweedRun run =
        FireweedRun.of("restore", snapshot(), "--members", huge, "--output-dir", folder + "/new");
    assertThat(run.err()).contains(huge + " is larger than the limit").doesNotContain("-Xmx");
  }

  @Test
  void aHugeCaFileIsNamed() throws IOException {
    Path huge = huge();
    FireweedRun run =
        FireweedRun.of(
            "save",
            folder.resolve("new.db"),
            "--endpoints=https://127.0.0.1:" + FreePorts.one(),
            "--cacert",
            huge);
    assertThat(run.err()).contains(huge + " is larger than the limit").doesNotContain("Optional");
  }

  @Test
  void aClusterNameKeepsItsAccents() {
    Path repository = folder.resolve("repository");
    FireweedRun.of("init", repository, "--encrypt=false").requireExit(0);
    FireweedRun.of("import", snapshot(), repository, "--cluster", "prod").requireExit(0);
    assertThat(FireweedRun.of("points", repository, "--cluster", "préprod").err())
        .contains("préprod")
        .doesNotContain("\\x");
  }
}
