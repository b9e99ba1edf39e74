package io.fireweed.recovery.build;

import io.fireweed.format.fault.Advice;
import io.fireweed.host.Room;
import io.fireweed.recovery.probe.ClientProbe;
import io.fireweed.recovery.saved.Backups;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/// A temporary copy of a serving member's db, which is downloaded when it is first needed.
final class ClusterSnapshot implements Closeable {
  private final Backups backups;
  private final ClientProbe.Responder serving;
  private Optional<Path> fetched = Optional.empty();

  ClusterSnapshot(Backups backups, ClientProbe.Responder serving) {
    this.backups = backups;
    this.serving = serving;
  }

  boolean isFetched() {
    return fetched.isPresent();
  }

  boolean fits() throws IOException {
    return Room.fits(backups.scratch().fresh("room"), serving.status().getDbSize());
  }

  Path fetch() throws IOException {
    if (fetched.isEmpty()) {
      Path file = backups.scratch().fresh("cluster.db");
      Room.require(
          file,
          serving.status().getDbSize(),
          "a snapshot, with which this machine's directory is compared",
          Advice.of(
                  "free some; TMPDIR names the disk for temporary files. To give up what only this directory has: ")
              .run("fireweed node join --directory ignore"));
      fetched = Optional.of(file);
      serving.connection().save(backups.scratch().disk(), file, backups.progress());
    }
    return fetched.get();
  }

  @Override
  public void close() throws IOException {
    if (fetched.isPresent()) {
      Files.deleteIfExists(fetched.get());
    }
  }
}
