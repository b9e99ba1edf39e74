package io.fireweed.backup;

import io.fireweed.backup.job.BackupJob;
import io.fireweed.backup.job.BackupReport;
import io.fireweed.host.Progress;
import java.io.IOException;
import java.time.InstantSource;

/// Backs up a cluster once: opens a [CaptureSession], makes one backup run, and closes the session.
public final class Backup {
  private Backup() {}

  /// Saves what has changed since the previous backup, and returns a report of what was stored.
  public static BackupReport run(BackupJob job, InstantSource clock, Progress progress)
      throws IOException {
    try (CaptureSession session = new CaptureSession(job, clock, progress)) {
      return session.step();
    }
  }
}
