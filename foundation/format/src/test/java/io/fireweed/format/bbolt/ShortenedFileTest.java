package io.fireweed.format.bbolt;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.fixtures.OwnJvm;
import io.fireweed.fixtures.ProgramRun;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A mapped file that is shortened under compiled code gives an error, and does not abort the JVM.
@Tag("formats")
@Tag("release")
class ShortenedFileTest {
  private static final int PAGE_SIZE = 4096;
  private static final int CALLS_UNTIL_COMPILED = 100_000;

  @TempDir Path folder;

  @Test
  void aSizeThatIsGoneIsAnError() throws IOException {
    List<String> command = OwnJvm.command();
    command.addAll(
        List.of(
            "-Xbatch",
            "-XX:-TieredCompilation",
            "-XX:CompileCommand=dontinline,*ShortenedFileTest::widen",
            "-XX:ErrorFile=" + folder.resolve("crash.log"),
            "-cp",
            OwnJvm.classPath(),
            ShortenedFileTest.class.getName(),
            Files.createFile(folder.resolve("db")).toString()));

    assertThat(ProgramRun.of(command, Map.of(), Duration.ofMinutes(5)).requireSuccess().out())
        .contains("refused: ");
  }

  static void main(String[] arguments) throws IOException {
    Path path = Path.of(arguments[0]);
    try (FileChannel file =
        FileChannel.open(path, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
      MemorySegment bytes = file.map(FileChannel.MapMode.READ_WRITE, 0, PAGE_SIZE, Arena.global());
      BranchPage page =
          new BranchPage(new Pages(path, bytes, PAGE_SIZE, 1), new Pgid(0), 0, PAGE_SIZE, 1);
      readOften(page);
      file.truncate(0);
      try {
        readOften(page);
      } catch (InternalError refusal) {
        IO.println("refused: " + refusal);
      }
    }
  }

  private static void readOften(BranchPage page) {
    long sum = 0;
    for (int i = 0; i < CALLS_UNTIL_COMPILED; i++) {
      sum += widen(page);
    }
    IO.println(sum);
  }

  /// Callers add a size to an offset, so the compiler may load and widen it in one instruction.
  private static long widen(BranchPage page) {
    return page.keySize(0);
  }
}
