package io.fireweed.server.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.format.datadir.MemberDir;
import io.fireweed.format.disk.LocalDisk;
import io.fireweed.format.raftlog.Entry;
import io.fireweed.format.raftlog.EntryType;
import io.fireweed.format.raftlog.HardState;
import io.fireweed.format.wal.WalMetadata;
import io.fireweed.format.wire.Bytes;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A log many times as large as the heap is written, opened and read.
@Tag("server")
@Tag("release")
class SmallHeapTest {
  private static final int ENTRIES = 300;
  private static final int ENTRY_BYTES = 1 << 20;
  private static final String DONE = "read " + ENTRIES + " entries";

  @TempDir Path temporary;

  @Test
  void aLogOfManyHeapsIsWrittenOpenedAndRead() throws IOException, InterruptedException {
    Path output = temporary.resolve("output");
    Process process =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx48m",
                "-XX:+UseSerialGC",
                "--enable-native-access=ALL-UNNAMED",
                "-cp",
                System.getProperty("java.class.path"),
                SmallHeapTest.class.getName(),
                temporary.resolve("member").toString())
            .redirectErrorStream(true)
            .redirectOutput(output.toFile())
            .start();
    try {
      assertThat(process.waitFor(3, TimeUnit.MINUTES)).isTrue();
    } finally {
      process.destroyForcibly();
    }
    assertThat(Files.readString(output, StandardCharsets.UTF_8)).contains(DONE);
  }

  /// @param arguments the member's directory
  public static void main(String... arguments) throws IOException {
    LocalDisk disk = new LocalDisk();
    MemberDir member = MemberDir.of(Path.of(arguments[0]));
    try (DurableLog log =
        DurableLog.create(disk, member, new WalMetadata(1, 2), List.of(), LogOptions.DEFAULT)) {
      for (int i = 1; i <= ENTRIES; i++) {
        HardState state = new HardState(1, 1, i);
        OneThread.append(
            log, LogModel.ready(Optional.empty(), List.of(entry(i)), Optional.of(state)));
      }
    }
    long read = 0;
    try (DurableLog log = DurableLog.open(disk, member, LogOptions.DEFAULT).log()) {
      while (read < log.lastIndex()) {
        for (Entry entry : log.entries(read + 1, log.lastIndex() + 1, 2 * ENTRY_BYTES)) {
          if (!entry.equals(entry(entry.index()))) {
            throw new IllegalStateException("entry " + entry.index() + " was not what was written");
          }
          read = entry.index();
        }
      }
    }
    System.out.println("read " + read + " entries");
  }

  private static Entry entry(long index) {
    byte[] data = new byte[ENTRY_BYTES];
    data[(int) index] = (byte) index;
    return new Entry(1, index, EntryType.NORMAL, Bytes.of(data));
  }
}
