package io.fireweed.server.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.fixtures.ProgramRun;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A db that is many times larger than the heap of both sides.
@Tag("server")
@Tag("release")
class SnapshotTransferIT {
  private static final int MEGABYTES = 400;

  @TempDir Path work;

  @Test
  void aLargeDbNeedsNoLargeHeap() throws Exception {
    ProgramRun run =
        ProgramRun.of(
            List.of(
                Path.of(System.getProperty("java.home"), "bin/java").toString(),
                "-Xmx48m",
                "-XX:+ExitOnOutOfMemoryError",
                "--enable-native-access=ALL-UNNAMED",
                "-cp",
                System.getProperty("java.class.path"),
                SnapshotInSmallHeap.class.getName(),
                work.toString(),
                "" + MEGABYTES),
            Map.of(),
            Duration.ofMinutes(8));
    System.out.println(run.requireSuccess().out().strip());
    assertThat(run.out()).contains("arrived");
    Path received = work.resolve("m2/member/snap/000000000000000a.snap.db");
    assertThat(Files.size(received)).isGreaterThan((long) MEGABYTES << 20);
  }
}
