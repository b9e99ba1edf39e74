package io.fireweed.backup;

import io.fireweed.backup.job.BackupJob;
import io.fireweed.backup.job.BackupReport;
import io.fireweed.host.Progress;
import java.io.IOException;
import java.time.InstantSource;

/// One run of a backup: a [CaptureSession] of one step.
public final class Backup {
  private Backup() {}

  /// {@return what [CaptureSession#step] does}
  public static BackupReport run(BackupJob job, InstantSource clock, Progress progress)
      throws IOException {
    try (CaptureSession session = new CaptureSession(job, clock, progress)) {
      return session.step();
    }
  }
}
