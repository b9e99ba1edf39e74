package io.fireweed.archive.object;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.fixtures.OwnJvm;
import io.fireweed.fixtures.ProgramRun;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("backup")
@Tag("gate")
class ZstdLibraryIT {
  @TempDir Path temporary;

  /// A process that loads the native library, and then dies without cleaning up.
  static final class LoadAndDie {
    static void main() throws IOException {
      ZstdLibrary.load();
      Runtime.getRuntime().halt(0);
    }
  }

  @Test
  void loadsInSilenceAndLeavesNoFileAlthoughTheFirstFolderIsMissing() {
    List<String> command = new ArrayList<>(OwnJvm.command());
    command.addAll(
        List.of(
            "-Djava.io.tmpdir=" + temporary,
            "-cp",
            OwnJvm.classPath(),
            LoadAndDie.class.getName()));

    ProgramRun run =
        ProgramRun.of(command, Map.of("TMPDIR", temporary + "/none"), Duration.ofMinutes(3))
            .requireSuccess();

    assertThat(run.out() + run.err()).isEmpty();
    assertThat(temporary).isEmptyDirectory();
  }
}
