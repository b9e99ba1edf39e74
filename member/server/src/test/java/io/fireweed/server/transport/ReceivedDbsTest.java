package io.fireweed.server.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.format.datadir.MemberDir;
import io.fireweed.format.disk.DiskFile;
import io.fireweed.format.disk.LayeredDisk;
import io.fireweed.format.disk.LocalDisk;
import io.fireweed.server.metrics.Metrics;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("server")
class ReceivedDbsTest {
  @TempDir Path work;

  /// Notes by which kind of thread files are opened and made.
  private static final class WatchedDisk extends LayeredDisk {
    private final Set<Boolean> virtual = ConcurrentHashMap.newKeySet();

    WatchedDisk() {
      super(new LocalDisk());
    }

    @Override
    protected DiskFile layered(DiskFile file) {
      virtual.add(Thread.currentThread().isVirtual());
      return file;
    }
  }

  /// Conversations share a few threads, and a db may have gigabytes.
  @Test
  void aDbIsWrittenAndProvenByAThreadOfTheSystem() throws Exception {
    Path sent = MadeDb.make(work.resolve("db"), 10, 1, 10).file();
    WatchedDisk disk = new WatchedDisk();
    ReceivedDbs dbs = new ReceivedDbs(disk, MemberDir.of(work), Metrics.basic().disk());
    FutureTask<Long> conversation = new FutureTask<>(() -> save(dbs, sent));
    Thread _ = Thread.ofVirtual().start(conversation);
    assertThat(conversation.get()).isEqualTo(Files.size(sent));
    assertThat(disk.virtual).containsExactly(false);
  }

  private static long save(ReceivedDbs dbs, Path sent) throws IOException {
    try (InputStream body = Files.newInputStream(sent)) {
      return dbs.save(10, body);
    }
  }
}
