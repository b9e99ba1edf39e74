package io.fireweed.setup.kit;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.fixtures.ProgramRun;
import io.fireweed.format.wire.Bytes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("operation")
class TarWriterTest {
  @TempDir Path folder;

  @Test
  void tarListsTheFilesAsRootsWithTheirModesTimesAndLongNames() throws IOException {
    Path jar = Files.writeString(folder.resolve("jar"), "abc");
    Files.setLastModifiedTime(jar, FileTime.from(Instant.parse("2026-01-02T03:04:05Z")));
    Path archive = folder.resolve("kit.tar");
    String longName = "lib/" + "n".repeat(200);

    try (TarWriter tar = new TarWriter(Files.newOutputStream(archive), () -> Instant.EPOCH)) {
      tar.add("config/key", TarWriter.SECRET, Bytes.ofUtf8("k"));
      tar.addTree(longName, jar);
    }

    List<String> command = List.of("tar", "--full-time", "-tvf", archive.toString());
    ProgramRun listed = ProgramRun.of(command, Map.of("TZ", "UTC"), Duration.ofMinutes(5));
    assertThat(listed.requireSuccess().out().replaceAll(" +", " ").lines())
        .containsExactly(
            "-rw------- 0/0 1 1970-01-01 00:00:00 config/key",
            "-rw-r--r-- 0/0 3 2026-01-02 03:04:05 " + longName);
  }
}
